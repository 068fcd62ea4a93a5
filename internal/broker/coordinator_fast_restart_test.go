package broker_test

import (
	"maps"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// restartBed is a cluster in a bubble. Its clients have franz-go's default ID, and sessions of 45 s.
type restartBed struct {
	*testing.T
	k        *fakekafka.Cluster
	protocol string
	group    string
	clientID string
	instance *string
}

func withRestartBed(t *testing.T, protocol string, fast bool, test func(*restartBed)) {
	synctest.Test(t, func(t *testing.T) {
		k := fakekafka.Start(t, fakekafka.Topic("t", 1), fakekafka.InMemoryNetwork(), core.Set(func(o *core.Options) {
			o.Broker.FastRestart, o.Broker.ImmediateCoordinators = fast, true
		}))
		test(&restartBed{T: t, k: k, protocol: protocol, group: "g", clientID: "kgo"})
	})
}

// forBothProtocols runs a test for classic and for KIP-848 groups.
func forBothProtocols(t *testing.T, fast bool, test func(*restartBed)) {
	for _, protocol := range []string{"classic", "consumer"} {
		t.Run(protocol, func(t *testing.T) { withRestartBed(t, protocol, fast, test) })
	}
}

func (b *restartBed) dial() *rawclient.Client {
	conn, err := b.k.DialContext(b.Context(), "tcp", b.k.Bootstrap())
	require.NoError(b, err)
	return rawclient.New(b.T, conn, b.clientID)
}

func (b *restartBed) joinRequest(id string) kmsg.Request {
	topics, none := []string{"t"}, []kmsg.TaskIDs{}
	switch b.protocol {
	case "consumer":
		return &kmsg.ConsumerGroupHeartbeatRequest{
			Version: 1, Group: b.group, MemberID: id, InstanceID: b.instance, RebalanceTimeoutMillis: 60_000,
			SubscribedTopicNames: topics, Topics: []kmsg.ConsumerGroupHeartbeatRequestTopic{},
		}
	case "share":
		return &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: b.group, MemberID: id, SubscribedTopicNames: topics}
	case "streams":
		return &kmsg.StreamsGroupHeartbeatRequest{
			Group: b.group, MemberID: id, ProcessID: &id, RebalanceTimeoutMillis: 60_000,
			ActiveTasks: none, StandbyTasks: none, WarmupTasks: none,
			Topology: &kmsg.StreamsGroupHeartbeatRequestTopology{
				Subtopologies: []kmsg.StreamsGroupHeartbeatRequestTopologySubtopology{{SubtopologyID: "0", SourceTopics: topics}},
			},
		}
	}
	subscription := kmsg.ConsumerMemberMetadata{Topics: topics}
	join := &kmsg.JoinGroupRequest{
		Version: 3, Group: b.group, SessionTimeoutMillis: 45_000, RebalanceTimeoutMillis: 60_000, ProtocolType: "consumer",
		Protocols: []kmsg.JoinGroupRequestProtocol{{Name: "range", Metadata: subscription.AppendTo(nil)}},
	}
	if b.instance != nil {
		join.Version, join.InstanceID = 5, b.instance
	}
	return join
}

// restartedMember is a member's connection to its coordinator.
type restartedMember struct {
	*rawclient.Client
	heartbeat kmsg.Request
}

// join adds a member. In a classic group, it takes the only partition.
func (b *restartBed) join(id string) restartedMember {
	m := restartedMember{Client: b.dial()}
	resp := m.Do(b.joinRequest(id))
	require.Empty(b, slices.DeleteFunc(brokertest.ErrorCodes(resp), func(c wire.Code) bool { return c == wire.None }))
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		all := kmsg.ConsumerMemberAssignment{Topics: []kmsg.ConsumerMemberAssignmentTopic{{Topic: "t", Partitions: []int32{0}}}}
		m.Do(&kmsg.SyncGroupRequest{
			Group: b.group, MemberID: resp.MemberID, Generation: resp.Generation,
			GroupAssignment: []kmsg.SyncGroupRequestGroupAssignment{{MemberID: resp.MemberID, MemberAssignment: all.AppendTo(nil)}},
		})
		m.heartbeat = &kmsg.HeartbeatRequest{Group: b.group, MemberID: resp.MemberID, Generation: resp.Generation}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		m.heartbeat = &kmsg.ConsumerGroupHeartbeatRequest{
			Version: 1, Group: b.group, MemberID: id, MemberEpoch: resp.MemberEpoch, RebalanceTimeoutMillis: -1,
		}
	}
	time.Sleep(time.Millisecond)
	return m
}

// kill closes the connections of a member that is fetching.
func (b *restartBed) kill(m restartedMember) {
	b.fetch(b.dial()).Close()
	m.Close()
}

// askToJoin sends a join without waiting for its response.
func (b *restartBed) askToJoin() {
	time.Sleep(time.Millisecond)
	b.dial().Send(b.joinRequest("new"))
}

// fetch sends three fetches, which show that a connection is in use.
func (b *restartBed) fetch(c *rawclient.Client) *rawclient.Client {
	for range 3 {
		c.Do(&kmsg.FetchRequest{Version: 4, ReplicaID: -1, Topics: []kmsg.FetchRequestTopic{
			{Topic: "t", Partitions: []kmsg.FetchRequestTopicPartition{{}}},
		}})
	}
	return c
}

// begin opens a transaction, and returns its connection.
func (b *restartBed) begin(id string) *rawclient.Client {
	c := b.dial()
	c.ClientID = "producer-" + id
	p := c.Do(&kmsg.InitProducerIDRequest{TransactionalID: &id, TransactionTimeoutMillis: 60_000}).(*kmsg.InitProducerIDResponse)
	c.Do(&kmsg.AddPartitionsToTxnRequest{
		TransactionalID: id, ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch,
		Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: "t", Partitions: []int32{0}}},
	})
	return c
}

func (b *restartBed) evictions() []fakekafka.Event {
	return slices.DeleteFunc(b.k.Group("g").History(), func(e fakekafka.Event) bool { return e.Kind != groups.EventEvicted })
}

func (b *restartBed) requireEviction() {
	b.Helper()
	require.Len(b, b.evictions(), 1)
	require.Contains(b, b.k.Timeline(), "-fast-restart")
}

func TestFastRestartReplacesAKilledMember(t *testing.T) {
	for _, protocol := range []string{"classic", "consumer", "share", "streams"} {
		t.Run(protocol, func(t *testing.T) {
			withRestartBed(t, protocol, true, func(b *restartBed) {
				b.kill(b.join("old"))
				killed := time.Now()
				b.join("new")
				require.Less(b, time.Since(killed), 2*time.Second)
				b.requireEviction()
				require.Len(b, b.k.Group("g").State().Members, 1)
				require.Empty(b, b.k.Diagnoses())
			})
		})
	}
}

func TestFastRestartReplacesAMemberThatWasNotFetching(t *testing.T) {
	forBothProtocols(t, true, func(b *restartBed) {
		b.join("old").Close()
		killed := time.Now()
		b.join("new")
		require.Less(b, time.Since(killed), 7*time.Second)
		b.requireEviction()
	})
}

// If the eviction came first, a healthy member could take partitions that it must then give back.
func TestFastRestartEvictsWhenTheDelayedJoinContinues(t *testing.T) {
	withRestartBed(t, "consumer", true, func(b *restartBed) {
		old, idle := b.join("old"), b.join("idle")
		b.join("healthy")
		b.kill(old)
		time.Sleep(500 * time.Millisecond)
		idle.Close() // so the join waits beyond the old member's time to reconnect
		time.Sleep(time.Millisecond)
		b.join("new")
		history := b.k.Group("g").History()
		joined := slices.IndexFunc(history, func(e fakekafka.Event) bool { return e.Kind == groups.EventJoined && e.Member == "new" })
		require.Len(b, b.evictions(), 2)
		require.Equal(b, history[joined].At, b.evictions()[0].At)
	})
}

func TestFastRestartWaitsForAJoin(t *testing.T) {
	forBothProtocols(t, true, func(b *restartBed) {
		b.kill(b.join("old"))
		time.Sleep(30 * time.Second)
		require.Empty(b, b.evictions())
		b.join("new")
		b.requireEviction()
	})
}

func TestFastRestartOfAMemberThatIsKilledInARebalance(t *testing.T) {
	withRestartBed(t, "classic", true, func(b *restartBed) {
		old := b.join("old")
		b.askToJoin()
		time.Sleep(2 * time.Second)
		b.kill(old)
		time.Sleep(2 * time.Second)
		b.requireEviction()
	})
}

func TestFastRestartOfAClientThatIsKilledBetweenItsJoins(t *testing.T) {
	withRestartBed(t, "classic", true, func(b *restartBed) {
		old, join := b.dial(), b.joinRequest("")
		join.SetVersion(5)
		require.EqualValues(b, wire.MemberIDRequired, old.Do(join).(*kmsg.JoinGroupResponse).ErrorCode)
		old.Close()
		b.askToJoin()
		time.Sleep(2 * time.Second)
		b.requireEviction()
	})
}

func TestFastRestartWithAnotherAssignor(t *testing.T) {
	withRestartBed(t, "classic", true, func(b *restartBed) {
		b.kill(b.join("old"))
		join := b.joinRequest("").(*kmsg.JoinGroupRequest)
		join.Protocols[0].Name = "sticky"
		require.Zero(b, b.dial().Do(join).(*kmsg.JoinGroupResponse).ErrorCode)
	})
}

func TestFastRestartEndsOnlyTheTransactionsOfTheKilledProcess(t *testing.T) {
	for name, instance := range map[string]*string{"dynamic": nil, "static": new("a")} {
		t.Run(name, func(t *testing.T) {
			forBothProtocols(t, true, func(b *restartBed) {
				b.instance = instance
				b.begin("connected")
				b.begin("idle").Close()
				old, producer := b.join("old"), b.begin("killed")
				time.Sleep(5 * time.Second)
				old.Close()
				producer.Close()
				time.Sleep(time.Millisecond)
				b.join("new")
				for id, want := range map[string]string{"connected": "Ongoing", "idle": "Ongoing", "killed": "CompleteAbort"} {
					require.Equal(b, want, b.k.Transaction(id).State().State, id)
				}
				takesOver := instance != nil && b.protocol == "classic"
				require.Equal(b, takesOver, len(b.evictions()) == 0)
			})
		})
	}
}

func TestFastRestartIgnoresOtherConsumersWithTheSameClientID(t *testing.T) {
	for name, joins := range map[string]bool{"standalone": false, "in another group": true} {
		t.Run(name, func(t *testing.T) {
			forBothProtocols(t, true, func(b *restartBed) {
				old, fetcher := b.join("old"), b.fetch(b.dial())
				if joins {
					other := *b
					other.group = "other"
					other.join("other")
				}
				b.fetch(b.dial())
				b.fetch(fetcher).Close()
				old.Close()
				b.askToJoin()
				time.Sleep(2 * time.Second)
				b.requireEviction()
			})
		})
	}
}

// The other groups fetch first. Their connections could be the member's, but each group needs one.
func TestFastRestartCountsTheConnectionsOfGroupsWithOneClientID(t *testing.T) {
	for name, stillFetches := range map[string]bool{"killed": false, "still fetches": true} {
		t.Run(name, func(t *testing.T) {
			forBothProtocols(t, true, func(b *restartBed) {
				old := b.join("old")
				for _, group := range []string{"second", "third"} {
					other := *b
					other.group = group
					other.join(group)
					b.fetch(b.dial())
				}
				if fetcher := b.fetch(b.dial()); !stillFetches {
					fetcher.Close()
				}
				old.Close()
				b.askToJoin()
				time.Sleep(2 * time.Second)
				require.Equal(b, stillFetches, len(b.evictions()) == 0)
			})
		})
	}
}

func TestFastRestartKeepsTheSessionOfARunningClient(t *testing.T) {
	heartbeats := func(m restartedMember) fakekafka.API { return fakekafka.API(m.heartbeat.Key()) }
	giveUp := func(m restartedMember, req kmsg.Request) {
		m.Send(req)
		time.Sleep(time.Second)
		m.Close()
		time.Sleep(time.Millisecond)
	}
	cases := map[string]func(*restartBed, restartedMember){
		"is silent": func(*restartBed, restartedMember) {},
		"reconnects": func(b *restartBed, m restartedMember) {
			m.Close()
			time.AfterFunc(900*time.Millisecond, func() { b.dial().Send(m.heartbeat) })
		},
		"reconnects for its next heartbeat": func(b *restartBed, m restartedMember) {
			fetcher := b.fetch(b.dial()) // it then pauses its partition
			time.Sleep(2 * time.Second)
			interval := 3 * time.Second
			if resp, ok := m.Do(m.heartbeat).(*kmsg.ConsumerGroupHeartbeatResponse); ok {
				interval = time.Duration(resp.HeartbeatIntervalMillis) * time.Millisecond
			}
			fetcher.Close()
			m.Close()
			time.AfterFunc(interval, func() { b.dial().Send(m.heartbeat) })
		},
		"still fetches": func(b *restartBed, m restartedMember) {
			b.fetch(b.dial())
			m.Close()
		},
		"fetches again": func(b *restartBed, m restartedMember) {
			b.fetch(b.dial()).Close()
			m.Close()
			time.Sleep(time.Millisecond)
			b.fetch(b.dial())
		},
		"closes the connection of its latest request": func(b *restartBed, m restartedMember) {
			second := b.dial()
			second.Do(m.heartbeat)
			second.Close()
		},
		"has an idle connection": func(b *restartBed, m restartedMember) {
			b.dial().Do(&kmsg.MetadataRequest{})
			m.Close()
			b.clientID = "another"
		},
		"is paused": func(b *restartBed, m restartedMember) {
			b.k.Group("g").Member("worker").Pause()
			giveUp(m, m.heartbeat)
			b.clientID = "another"
		},
		"gets an error": func(b *restartBed, m restartedMember) {
			b.k.On(heartbeats(m)).Times(1).Fail(fakekafka.NotCoordinator)
			giveUp(m, m.heartbeat)
		},
		"gives up a delayed heartbeat": func(b *restartBed, m restartedMember) {
			b.k.On(heartbeats(m)).Times(1).Delay(2 * time.Second)
			giveUp(m, m.heartbeat)
		},
		"cannot find its coordinator": func(b *restartBed, m restartedMember) {
			b.k.On(fakekafka.FindCoordinator).Fail(fakekafka.CoordinatorNotAvailable)
			m.Close()
			giveUp(restartedMember{Client: b.dial()}, &kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
		},
		"has a slow network": func(b *restartBed, m restartedMember) {
			b.k.Broker(b.k.Group("g").Coordinator()).Latency(2 * time.Second)
			giveUp(m, m.heartbeat)
		},
		"is disconnected":  func(b *restartBed, _ restartedMember) { b.k.DropConnections("worker") },
		"loses its broker": func(b *restartBed, _ restartedMember) { b.k.Broker(b.k.Group("g").Coordinator()).Restart() },
		"loses its coordinator": func(b *restartBed, m restartedMember) {
			b.k.Group("g").ReloadCoordinator()
			m.Close()
		},
	}
	for _, name := range slices.Sorted(maps.Keys(cases)) {
		t.Run(name, func(t *testing.T) {
			forBothProtocols(t, true, func(b *restartBed) {
				b.clientID = "worker"
				cases[name](b, b.join("old"))
				b.askToJoin()
				time.Sleep(20 * time.Second)
				require.Empty(b, b.evictions())
				require.Len(b, b.k.Group("g").State().Members, 2)
			})
		})
	}
}

func TestFastRestartCountsTheGraceFromTheLastClose(t *testing.T) {
	forBothProtocols(t, true, func(b *restartBed) {
		old, second := b.join("old"), b.dial()
		second.Do(old.heartbeat)
		second.Close()
		time.Sleep(20 * time.Second)
		b.kill(old)
		b.askToJoin()
		time.Sleep(900 * time.Millisecond)
		require.Empty(b, b.evictions())
		time.Sleep(6 * time.Second)
		b.requireEviction()
	})
}

func TestFastRestartKeepsAShareMemberThatStillFetches(t *testing.T) {
	withRestartBed(t, "share", true, func(b *restartBed) {
		const id = "AAAAAAAAAAAAAAAAAAAAAQ"
		old, fetcher := b.join(id), b.dial()
		fetcher.Do(&kmsg.ShareFetchRequest{Version: 1, GroupID: &b.group, MemberID: new(id)})
		old.Close()
		b.askToJoin()
		time.Sleep(20 * time.Second)
		require.Empty(b, b.evictions())
		fetcher.Close()
		time.Sleep(time.Millisecond)
		b.join("third")
		b.requireEviction()
	})
}

// A waiting fetch with a request behind it keeps the broker from reading the close.
func TestFastRestartWaitsAgainAfterAnUnreadClose(t *testing.T) {
	withRestartBed(t, "consumer", true, func(b *restartBed) {
		b.instance = new("a")
		b.k.Topic("other").Create(1)
		old := b.join("old")
		old.Send(&kmsg.FetchRequest{Version: 4, ReplicaID: -1, MinBytes: 1, MaxBytes: 1, MaxWaitMillis: 500, Topics: []kmsg.FetchRequestTopic{
			{Topic: "other", Partitions: []kmsg.FetchRequestTopicPartition{{}}},
		}})
		old.Send(&kmsg.MetadataRequest{})
		time.Sleep(time.Millisecond)
		old.Close()
		time.Sleep(time.Millisecond)
		b.join("new") // it fails on UNRELEASED_INSTANCE_ID
		b.requireEviction()
	})
}

func TestFastRestartAfterAMemberHasRecoveredFromAFault(t *testing.T) {
	forBothProtocols(t, true, func(b *restartBed) {
		old := b.join("old")
		b.k.On(fakekafka.API(old.heartbeat.Key())).Times(1).Fail(fakekafka.NotCoordinator)
		old.Do(old.heartbeat)
		time.Sleep(time.Second)
		old.Do(old.heartbeat)
		b.kill(old)
		b.join("new")
		b.requireEviction()
	})
}

func TestWaitForAKilledMemberIsDiagnosed(t *testing.T) {
	forBothProtocols(t, false, func(b *restartBed) {
		b.kill(b.join("old"))
		time.Sleep(2 * time.Second)
		require.Empty(b, b.k.Diagnoses(), "no client waits")

		b.askToJoin()
		time.Sleep(time.Second)
		first := b.k.Diagnoses()
		require.Len(b, first, 1)
		require.Regexp(b, `^group "g" waits for member kgo .* 45s .* disconnected without leaving`, first[0].Message)
		require.Len(b, core.Of(b.k).Embedded().Groups.Absences("g").Open, 1, "the chart agrees")

		time.Sleep(40 * time.Second)
		require.Equal(b, first, b.k.Diagnoses(), "the terminal would log a changed message again")
		time.Sleep(3 * time.Second)
		require.Empty(b, b.k.Diagnoses())
		require.Empty(b, b.evictions())
	})
}

func TestWaitForAMemberThatWasCutOffIsDiagnosedWithoutAdvice(t *testing.T) {
	forBothProtocols(t, true, func(b *restartBed) {
		b.join("old")
		b.k.DropConnections("kgo")
		b.askToJoin()
		time.Sleep(3 * time.Second)
		require.Empty(b, b.k.Diagnoses(), "its next heartbeat may not be due yet")
		time.Sleep(time.Second)
		require.Regexp(b, "has not reconnected since a fault or a broker restart$", b.k.Diagnoses()[0].Message)
	})
}
