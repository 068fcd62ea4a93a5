package fakekafka_test

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// joinAt connects a classic member of g, which assigns itself orders-0.
func (x *adviceRun) joinAt(addr, client string) *rawMember {
	m := &rawMember{raw: dialBroker(x, x.k, client, addr), group: "g", software: "apache-kafka-java"}
	m.joinAndSync()
	return m
}

// joinConsumerAt connects a KIP-848 member of g.
func (x *adviceRun) joinConsumerAt(addr, id string) {
	r := dialBroker(x, x.k, id, addr)
	r.Do(findGroup("g"))
	r.assertServed(&kmsg.ConsumerGroupHeartbeatRequest{
		Version: 1, Group: "g", MemberID: id, RebalanceTimeoutMillis: 60_000,
		SubscribedTopicNames: []string{"orders"}, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
	})
}

func (r *raw) fetchOrdersAt(offset int64) {
	req := fetchFrom(0, 0, -1, "orders", 0)
	req.Topics[0].Partitions[0].FetchOffset = offset
	r.Do(req)
}

func TestAdviceOfDiagnoses(t *testing.T) {
	largeBatch := func(limit func(bytes string) []fk.Option) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start(limit(ifFixed(x, "2000", "1000"))...)
			x.dial().assertServed(brokertest.ProduceRequest("t", 0, oneRecord(x, string(make([]byte, 1500)))))
		}
	}
	asksForTopic := func(create bool) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start()
			req := metadataOf(ifFixed(x, "orders", "ordres"))
			req.AllowAutoTopicCreation = create
			x.dial().assertServed(req)
		}
	}
	twoMembers := func(m fk.Member) func(*adviceRun) {
		return func(x *adviceRun) {
			if orders := x.start(fk.Topic("refunds", 1)); x.fixed {
				orders.AddPartitions(1)
			}
			members := x.k.JoinAll("g", m, m)
			x.g.AwaitStable(x, 2)
			assert.NotEmpty(x, members[0].Owned())
			assert.NotEmpty(x, members[1].Owned())
		}
	}
	adviceCases{
		`does not exist; did you mean "orders"?`: asksForTopic(false),
		`asked for it; did you mean "orders"?`:   asksForTopic(true),
		"add partitions or run fewer consumers":  twoMembers(fk.Member{Topics: []string{"orders"}}),
		"the range assignor needs a topic":       twoMembers(fk.Member{Topics: []string{"orders", "refunds"}}),
		"and the group has 2 members":            twoMembers(fk.Member{Regex: "ord.*", Protocol: fk.Consumer}),
		"the topic's max.message.bytes": largeBatch(func(n string) []fk.Option {
			return []fk.Option{fk.Topic("t", 1, fk.With("max.message.bytes", n))}
		}),
		"the broker's message.max.bytes": largeBatch(func(n string) []fk.Option {
			return []fk.Option{fk.Topic("t", 1), fk.Config("message.max.bytes", n)}
		}),
		"its session.timeout.ms must be from 6000": func(x *adviceRun) {
			x.start(fk.Config("group.min.session.timeout.ms", "6000"))
			x.join(fk.Member{SessionTimeout: ifFixed(x, 6*time.Second, time.Second)})
			x.g.AwaitStable(x, 1)
		},
		"only with auto.offset.reset=earliest": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			x.joinAt(x.k.Bootstrap(), "app").fetchOrdersAt(ifFixed[int64](x, 0, 1))
			x.g.RequireNothingSkipped(x)
		},
		"only another rebalance can assign it": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			m := x.joinAt(x.k.Bootstrap(), "app")
			rebalance := func(assign bool) {
				m.generation = m.Do(m.join()).(*kmsg.JoinGroupResponse).Generation
				sync := m.sync()
				if !assign {
					sync.GroupAssignment[0].MemberAssignment = new(kmsg.ConsumerMemberAssignment).AppendTo(nil)
				}
				m.assertServed(sync)
			}
			if rebalance(false); x.fixed {
				rebalance(true)
			}
			time.Sleep(10 * time.Second) // virtual; a new topic is not diagnosed
			x.g.RequireOwner(x, "orders", 0, "app")
		},
		"give it the process's addresses": func(x *adviceRun) {
			x.start()
			app := startService(x.k)
			m := x.joinAt(ifFixed(x, app.Process().Addrs()[0], x.k.Bootstrap()), "app")
			app.Crash()
			_, err := rawclient.RoundTrip(m.Conn, m.ClientID, m.commit(0))
			assert.Error(x, err, "the crash has cut the client off")
		},
	}.check(t)
}

func TestAdviceOfAssertions(t *testing.T) {
	// handover sends a record to one member, and lets its successor start at the latest offset.
	handover := func(fix func(*adviceRun, *rawMember)) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			m := x.joinAt(x.k.Bootstrap(), "old")
			if m.fetchOrdersAt(0); x.fixed {
				fix(x, m)
			}
			x.g.Member("old").Evict()
			successor := x.joinAt(x.k.Bootstrap(), "new")
			successor.assertServed(&kmsg.ListOffsetsRequest{Version: 1, ReplicaID: -1, Topics: []kmsg.ListOffsetsRequestTopic{
				{Topic: "orders", Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Timestamp: -1}}},
			}})
			successor.fetchOrdersAt(1)
			x.g.RequireNothingSkipped(x)
		}
	}
	adviceCases{
		"these records; commit an offset first": handover(func(_ *adviceRun, m *rawMember) { m.assertServed(m.commit(1)) }),
		"call MarkHandled in the handler":       handover(func(x *adviceRun, _ *rawMember) { x.g.MarkHandled("orders", 0, 0) }),
		"use the same client.id to join and to fetch": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			x.joinAt(x.k.Bootstrap(), "app")
			dialRaw(x, x.k, ifFixed(x, "app", "fetcher")).fetchOrdersAt(0)
			x.g.RequireNothingSkipped(x)
		},
		"give each consumer its own client.id": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			other := ifFixed(x, "other", "app")
			x.k.Group("h").SetCommitted("orders", map[int32]int64{0: 1})
			x.k.Join("h", fk.Member{ClientID: other, Topics: []string{"orders"}})
			x.join(fk.Member{ClientID: "app"})
			x.k.Group("h").AwaitStable(x, 1)
			x.g.AwaitStable(x, 1)
			dialRaw(x, x.k, other).fetchOrdersAt(1)
			x.dial().fetchOrdersAt(0)
			x.g.RequireNothingSkipped(x)
		},
		"commit an offset first, and give each consumer": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			m := x.joinAt(x.k.Bootstrap(), "old")
			if x.fixed {
				m.fetchOrdersAt(0)
				m.assertServed(m.commit(1))
			}
			x.g.Member("old").Evict()
			m.fetchOrdersAt(0)
			x.joinAt(x.k.Bootstrap(), "new").fetchOrdersAt(1)
			x.g.RequireNothingSkipped(x)
		},
		"MarkHandled was never called": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			if x.joinAt(x.k.Bootstrap(), "app").fetchOrdersAt(0); x.fixed {
				x.g.MarkHandled("orders", 0, 0)
			}
			x.g.RequireHandledOnce(x)
		},
		"set the start position with SetCommitted": func(x *adviceRun) {
			x.start(fk.Topic("t", 1))
			if x.k.Topic("t").Produce(fk.V("a"), fk.V("b")); x.fixed {
				x.g.SetCommitted("t", map[int32]int64{0: 1})
			}
			m := x.join(fk.Member{})
			x.g.AwaitStable(x, 1)
			x.g.MarkHandled("t", 0, 1)
			assert.Zero(x, m.Commit("t", 0, 2))
			x.g.RequireHandled(x)
		},
	}.check(t)
}

func TestAdviceOnMembers(t *testing.T) {
	twins := func(second, name string) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start().AddPartitions(1)
			x.join(fk.Member{ClientID: "a", InstanceID: "first"})
			x.join(fk.Member{ClientID: ifFixed(x, second, "a")})
			x.g.AwaitStable(x, 2)
			assert.NoError(x, x.g.Member(ifFixed(x, name, "a")).Evict())
		}
	}
	inScope := func(control func(scope *fk.Cluster, client string) error) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start()
			scope := x.k.Scope(x, fk.Topic("t", 1))
			client := ifFixed(x, scope.Name("a"), "a")
			scope.Join("g", fk.Member{ClientID: client, Topics: []string{"t"}})
			scope.Group("g").AwaitStable(x, 1)
			assert.NoError(x, control(scope, client))
		}
	}
	adviceCases{
		"give each client a client.id of its own": twins("b", "a"),
		"or use an instance ID":                   twins("a", "first"),
		"the scope's Name method # Pause":         inScope(func(k *fk.Cluster, id string) error { return k.Group("g").Member(id).Pause() }),
		"the scope's Name method # Isolate":       inScope(func(k *fk.Cluster, id string) error { return k.Broker(1).Isolate(id) }),
		"rename one of them": func(x *adviceRun) {
			x.start().AddPartitions(1)
			x.joinConsumerAt(startService(x.k).Process().Bootstrap(), "m1")
			x.join(fk.Member{ClientID: ifFixed(x, "other", "service"), Protocol: fk.Consumer})
			assert.NoError(x, x.g.Member("service").Evict())
		},
		"use FastForward to expire its sessions": func(x *adviceRun) {
			x.start(fk.KafkaTimings())
			x.join(fk.Member{Protocol: fk.Consumer}).Leave() // loads the coordinator
			app := startService(x.k)
			x.joinConsumerAt(app.Process().Bootstrap(), "m1")
			app.Crash()
			if app.Restart(); x.fixed {
				x.k.FastForward(46 * time.Second)
			}
			x.joinConsumerAt(app.Process().Bootstrap(), "m2")
			assert.NoError(x, x.g.Member("service").Evict())
		},
		`name it "new"`: func(x *adviceRun) {
			x.start()
			old := x.join(fk.Member{ClientID: "old", InstanceID: "i"})
			x.g.AwaitStable(x, 1)
			old.FallSilent()
			x.join(fk.Member{ClientID: "new", InstanceID: "i"})
			x.g.AwaitStable(x, 1)
			assert.NoError(x, x.g.Member(ifFixed(x, "new", "old")).Pause())
		},
		"which a pause requires: set one": func(x *adviceRun) {
			x.start()
			assert.NoError(x, x.g.Member(x.joinAt(x.k.Bootstrap(), ifFixed(x, "a", "")).id).Pause())
		},
		"give each client its own, or run each instance": func(x *adviceRun) {
			x.start()
			hung := x.join(fk.Member{ClientID: "a"})
			x.k.Join("audit", fk.Member{ClientID: ifFixed(x, "b", "a"), Topics: []string{"orders"}})
			x.g.Member(hung.ID()).Pause()
			x.k.FastForward(46 * time.Second)
			x.k.Group("audit").AwaitStable(x, 1)
		},
		"give each client its own client.id, run each": func(x *adviceRun) {
			x.start().AddPartitions(1)
			hung := x.join(fk.Member{ClientID: "a"})
			x.join(fk.Member{ClientID: ifFixed(x, "b", "a")})
			x.g.AwaitStable(x, 2)
			x.g.Member(hung.ID()).Pause()
			x.k.FastForward(46 * time.Second)
			x.g.AwaitStable(x, 1)
		},
		"or use Pause(GroupTraffic)": func(x *adviceRun) {
			x.start().AddPartitions(1)
			hung := x.join(fk.Member{ClientID: "a"})
			x.join(fk.Member{ClientID: "a"})
			x.g.AwaitStable(x, 2)
			x.g.Member(hung.ID()).Pause(ifFixed(x, fk.GroupTraffic, fk.Everything))
			x.k.FastForward(46 * time.Second)
			x.g.AwaitStable(x, 1)
		},
		"call Resume first, or use Crash": func(x *adviceRun) {
			x.start()
			members := make(chan *rawMember, 1)
			app := x.k.Go("a", func(ctx context.Context, _ *fk.Process) error {
				m := <-members
				<-ctx.Done()
				_, err := rawclient.RoundTrip(m.Conn, m.ClientID, m.commit(0))
				return err
			})
			members <- x.joinAt(app.Process().Bootstrap(), "a")
			if x.g.Member("a").Pause(); x.fixed {
				x.g.Member("a").Resume()
			}
			assert.NoError(x, app.Stop())
		},
	}.check(t)
}

func TestAdviceOnHolds(t *testing.T) {
	// holds holds a step of a stable group, and then lets a second member join.
	holds := func(m fk.Member, broken, fixed fk.Step) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start().AddPartitions(1)
			x.join(m)
			x.g.AwaitStable(x, 1)
			hold := x.g.Hold(ifFixed(x, fixed, broken))
			defer hold.Release()
			x.join(m)
			hold.Await(x)
		}
	}
	// needs holds a step that a stable group reaches only after fix.
	needs := func(protocol fk.Protocol, step fk.Step, fix func(*adviceRun)) func(*adviceRun) {
		return func(x *adviceRun) {
			x.start().AddPartitions(1)
			x.join(fk.Member{Protocol: protocol})
			x.g.AwaitStable(x, 1)
			hold := x.g.Hold(step)
			defer hold.Release()
			if x.fixed {
				fix(x)
			}
			hold.Await(x)
		}
	}
	consumer := fk.Member{Protocol: fk.Consumer}
	adviceCases{
		"Assign holds the assignment there":        holds(consumer, fk.Sync, fk.Assign),
		"Sync holds the leader's assignment there": holds(fk.Member{}, fk.Assign, fk.Sync),
		"so hold Join":                        holds(fk.Member{Assignors: []string{"cooperative-sticky"}}, fk.RevokeAck, fk.Join),
		"or start another rebalance":          needs(fk.Classic, fk.Sync, func(x *adviceRun) { x.g.Rebalance() }),
		"a member must lose partitions first": needs(fk.Consumer, fk.RevokeAck, func(x *adviceRun) { x.join(consumer) }),
		"call Hold before the clients start": func(x *adviceRun) {
			if x.start(); !x.fixed {
				x.join(consumer)
			}
			hold := x.g.Hold(fk.Join)
			defer hold.Release()
			if x.fixed {
				x.join(consumer)
			}
			hold.Await(x)
		},
		"call Await before Release": func(x *adviceRun) {
			x.start()
			hold := x.g.Hold(fk.Join)
			defer hold.Release()
			if x.join(consumer); !x.fixed {
				hold.Release()
			}
			hold.Await(x)
		},
		"Release it": func(x *adviceRun) {
			x.start()
			hold := x.g.Hold(fk.Join)
			x.join(consumer)
			if hold.Await(x); x.fixed {
				hold.Release()
			}
		},
	}.check(t)
}

// TestBlocksAreReleasedBeforeDeadline has the broken run, which needs the wall clock.
func TestAdviceToCloseInCleanup(t *testing.T) {
	t.Parallel()
	k := startRaw(t)
	m := joinRaw(t, k, "g", "a")
	t.Cleanup(func() { m.assertServed(m.commit(0)) })
	assert.NoError(t, k.Group("g").Member("a").Pause())
}

// TestBubbleFailsOnlyItsOwnTest has the broken run, which needs a child process.
func TestAdviceToReleaseBeforeSleepingInABubble(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		var mu sync.Mutex
		r, hold := dialRaw(t, k, "app"), k.On(fk.Metadata).Hold()
		request := func() {
			mu.Lock()
			defer mu.Unlock()
			r.assertServed(metadataRequest())
		}
		go request()
		hold.Await(t)
		go request()
		hold.Release()
		time.Sleep(time.Second)
		assert.Equal(t, 2, k.Requests(fk.Metadata).Count())
	})
}

func TestAdviceOnRules(t *testing.T) {
	adviceCases{
		"has no action; add Fail": func(x *adviceRun) {
			x.start()
			if rule := x.k.On(fk.Produce); x.fixed {
				rule.Fail(fk.NotLeaderOrFollower)
			}
			assert.Equal(x, fk.NotLeaderOrFollower, producedCodes(x.dial().Do(produceTo(x, "orders", 0)))[0])
		},
		"add Optional() if that is intended": func(x *adviceRun) {
			x.start()
			rule := x.k.On(fk.Metadata)
			if x.fixed {
				rule = rule.Optional()
			}
			rule.Handle(func(*fk.Call) (kmsg.Response, bool) { return nil, false })
			x.dial().assertServed(metadataRequest())
		},
		"use t.Error there": func(x *adviceRun) {
			x.start()
			user := faketb.New(x)
			report := ifFixed(x, user.Error, user.Fatal)
			x.k.On(fk.Metadata).Observe(func(*fk.Call) { report("unexpected request") })
			user.Stops(func() { x.dial().assertServed(metadataRequest()) })
			assert.Equal(x, "unexpected request", user.Errors())
		},
		"Times(n) bounds it": func(x *adviceRun) {
			orders := x.start()
			rule := x.k.On(fk.Produce)
			if x.fixed {
				rule = rule.Times(3)
			}
			rule.Fail(fk.NotLeaderOrFollower)
			r, req := x.dial(), produceTo(x, "orders", 0)
			for tries := 0; tries < 1000 && orders.EndOffset(0) == 0; tries++ {
				r.Do(req)
			}
			assert.Len(x, orders.Records(), 1)
		},
		"call Evict or EvictAll once the client is fetching": func(x *adviceRun) {
			x.start()
			r, open := x.dial(), fetchFrom(0, 0, 0, "orders", 0)
			if x.fixed {
				r.Do(open)
			}
			x.k.FetchSessions().EvictAll()
			r.Do(open)
			x.k.FetchSessions().AwaitReopened(x)
		},
	}.check(t)
}
