//go:build long || e2e

package assertions

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestEveryWaitNamesTheCause(t *testing.T) {
	const input, all = "records lag commit", "records lag commit members fetching"
	rejectRestart := func(r relayTest) *fk.App {
		a := r.start("a", kgo.InstanceID("pod"), kgo.ServerSideBalancer())
		r.g.AwaitFetching(r)
		a.Crash()
		a.Restart()
		return a
	}
	for name, c := range map[string]struct {
		breakIt     func(relayTest)
		waits       string
		want, wrong string // regular expressions
	}{
		"rejected join": {func(r relayTest) { r.start("a", kgo.SessionTimeout(4*time.Second)) },
			all, `client "a" was rejected at .* INVALID_SESSION_TIMEOUT`, "no client has asked|WaitLimit"},
		"rejected while the crashed member counts": {func(r relayTest) { rejectRestart(r) },
			all + " idle", `"a" was rejected .* UNRELEASED_INSTANCE_ID.*\n.*its process ended without leaving`, "no commit yet"},
		"rejected, and the crashed member has expired": {func(r relayTest) {
			a := rejectRestart(r)
			time.Sleep(time.Second)
			a.Stop() // franz-go would retry
			r.k.FastForward(time.Minute)
		}, all, `"a" was rejected .* UNRELEASED_INSTANCE_ID`, "heartbeats"},
		"rejected with a member's client ID": {func(r relayTest) {
			r.client(kgo.Balancers(kgo.RangeBalancer()))
			r.g.AwaitStable(r, 1)
			r.client()
		}, input + " members idle", `"kgo" was rejected .* INCONSISTENT_GROUP_PROTOCOL.* the members use "range"`, "no other client"},
		"skipped input": {func(r relayTest) {
			r.start("a", kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		}, input + " idle", "1 record is skipped", "no commit yet|not fetched"},
		"no members": {func(r relayTest) {
			r.g.SetCommitted("orders", map[int32]int64{0: 0})
			cl := r.client()
			r.g.AwaitStable(r, 1)
			cl.LeaveGroup()
		}, input, `orders 0 has lag and no owner: the group has no members; at \S+, kgo left`, "no commit yet"},
		"stopped heartbeats": {func(r relayTest) {
			var hung atomic.Bool
			r.client(kgo.HeartbeatInterval(time.Second), kgo.WithHooks(afterHeartbeat(func() {
				if hung.Load() {
					<-r.Context().Done()
				}
			})))
			r.g.AwaitStable(r, 1)
			time.Sleep(time.Minute)
			hung.Store(true)
		}, input + " members idle", "kgo is not sending heartbeats; its client is still connected", "FastForward|no commit yet"},
		"paused partition": {func(r relayTest) { r.client().PauseFetchTopics("orders") },
			input + " idle", "kgo owns orders 0, but has not fetched", "heartbeats"},
		"stuck handler": {func(r relayTest) { r.client() },
			input + " idle", "have fetched all input, and have not committed 1 record", "has not fetched"},
		"null key for a compacted topic": {func(r relayTest) {
			r.k.Topic("receipts").SetConfig("cleanup.policy", "compact")
			r.start("a")
		}, "records", "INVALID_RECORD, .*compacted.* key", "other topics"},
		"one partition without a group": {func(r relayTest) {
			r.k.Topic("orders").AddPartitions(1)
			r.k.Topic("orders").Produce(fk.V("unread").On(1))
			cl, err := kgo.NewClient(kgo.SeedBrokers(r.k.Bootstrap()), kgo.Dialer(r.k.DialContext),
				kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{"orders": {0: kgo.NewOffset()}}))
			require.NoError(r, err)
			r.Cleanup(cl.Close)
		}, "records", "have fetched only orders 0; orders 1 has records too", "owner"},
		"rebalance loop": {func(r relayTest) {
			cl := r.client()
			for range 20 {
				time.Sleep(10 * time.Second)
				cl.ForceRebalance()
			}
		}, input + " idle", `it has rebalanced 2\d times without a commit`, "heartbeats"},
		"restarted": {func(r relayTest) {
			r.start("a", kgo.DefaultProduceTopic("")).Restart()
		}, "records", `has committed all of its input(?s:.*)state of a:\s+restarted once`, "not connected"},
		"rejected before another client with its ID joins": {func(r relayTest) {
			rejected := r.client(kgo.SessionTimeout(4 * time.Second))
			time.Sleep(time.Second)
			rejected.Close()
			r.client()
		}, "members", "was rejected .* INVALID_SESSION_TIMEOUT", "no other client|has not joined since"},
		"seeks past a record": {func(r relayTest) {
			r.order()
			r.client(kgo.ConsumeResetOffset(kgo.NewOffset().At(1)))
		}, input, "1 record is skipped", "earliest"},
		"never had a member": {func(r relayTest) { r.g.SetCommitted("orders", map[int32]int64{0: 0}) },
			"lag", "no client has connected", "no owner"},
		"wrong input": {func(r relayTest) {
			r.k.Topic("purchases").Create(1)
			r.start("a", kgo.ConsumeTopics("purchases"))
		}, "records commit", `read only \["purchases"\], to which nothing was produced; records are in \["orders"\]`, "misspelled"},
		"rejected commit": {func(r relayTest) {
			r.order()
			cl := r.client()
			cl.PollFetches(r.Context())
			require.Error(r, cl.CommitUncommittedOffsets(kgo.PreCommitFnContext(r.Context(), func(req *kmsg.OffsetCommitRequest) error {
				req.Generation += 10
				return nil
			})))
		}, "lag commit idle", `state of kgo:\s+OffsetCommit failed once with ILLEGAL_GENERATION`, "no commit yet"},
		"blocked rebalance": {func(r relayTest) {
			r.client(kgo.Balancers(kgo.RangeBalancer()), kgo.OnPartitionsRevoked(func(context.Context, *kgo.Client, map[string][]int32) { <-r.Context().Done() }))
			r.g.AwaitStable(r, 1)
			r.start("b", kgo.Balancers(kgo.RangeBalancer()))
		}, all + " idle", "kgo.* has not rejoined", "heartbeats"},
		"not connected": {func(r relayTest) { r.start("a", kgo.SeedBrokers("fakekafka.invalid:1")) },
			all, `process "a" has not connected to its address`, "address of this cluster"},
		"old address": {func(r relayTest) {
			var first string
			a := r.k.Go("a", func(ctx context.Context, p *fk.Process) error {
				first = cmp.Or(first, p.Bootstrap())
				return r.run(ctx, first)
			})
			r.g.AwaitFetching(r)
			a.Restart()
		}, all, `process "a" has not connected since its restart: its address is now`, "address of this cluster"},
		"crashed": {func(r relayTest) {
			a := r.start("a")
			r.g.AwaitFetching(r)
			a.Crash()
		}, all + " idle", `process "a" has crashed and was not started again`, "FastForward"},
	} {
		t.Run(name, func(t *testing.T) {
			inRelayTest(t, func(r relayTest) {
				c.breakIt(r)
				r.order()
				time.Sleep(12 * time.Second)
				waits := map[string]waitFunc{
					"records": r.receipt, "lag": r.noLag, "members": r.stable(2), "fetching": r.g.Fetching, "idle": r.k.Idle,
					"commit": func(ctx context.Context) error { return r.g.CommittedAt(ctx, "orders", 0, 1) },
				}
				for _, wait := range strings.Fields(c.waits) {
					text := r.message(time.Second, waits[wait])
					require.Regexp(r, c.want, text, wait)
					require.NotRegexp(r, c.wrong, text, wait)
				}
			}, fk.KafkaTimings())
		})
	}
}

// afterHeartbeat runs before the client handles a heartbeat's response.
type afterHeartbeat func()

func (fn afterHeartbeat) OnBrokerRead(_ kgo.BrokerMetadata, key int16, _ int, _, _ time.Duration, _ error) {
	if key == kmsg.Heartbeat.Int16() {
		fn()
	}
}

func TestHealthyGroupAddsNoCause(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		rejected := r.start("a", kgo.SessionTimeout(4*time.Second))
		require.Contains(r, r.message(time.Second, r.receipt), "was rejected")
		rejected.Stop()
		r.start("a")
		r.start("b")
		r.order()
		require.Empty(r, r.message(time.Minute, r.receipt))
		r.client(kgo.ConsumerGroup("mail"), kgo.ConsumeTopics("receipts"), kgo.ConsumeResetOffset(kgo.NewOffset().AtEnd()))
		text := r.message(time.Minute, r.receipt)
		require.Contains(r, text, "1 Produce request")
		require.Contains(r, text, "group billing: it has committed all of its input, with no partition for 1 of its 2 members")
		require.Equal(r, 1, strings.Count(text, "group"))
		require.NotContains(r, text, "process")
	})
}

func TestOnlyIsNotAdvisedForATopicThatIsAboutToBeAssigned(t *testing.T) {
	inRelayTest(t, func(r relayTest) {
		r.start("leader")
		r.g.AwaitStable(r, 1)
		r.k.Join("billing", fk.Member{Topics: []string{"refunds"}, Assignors: []string{"cooperative-sticky"}})
		r.g.AwaitStable(r, 2)
		time.Sleep(2 * time.Minute) // the leader stops retrying the missing topic
		r.k.Topic("refunds").Create(1)
		r.k.Topic("refunds").Produce(fk.V("refund"))
		for _, wait := range []waitFunc{r.noLag, r.receipt, r.g.Fetching, r.k.Idle} {
			text := r.message(0, wait)
			require.Contains(r, text, "does not subscribe to this topic")
			require.NotRegexp(r, "Only|metadata refresh", text)
		}
	})
}

func TestFailureOfAScopeOmitsOtherScopes(t *testing.T) {
	inRelayTest(t, func(whole relayTest) {
		other, own := whole.scope(), whole.scope()
		other.k.On(fk.Produce).Times(1).Fail(fk.NotLeaderOrFollower)
		other.start("svc")
		other.start("foreign-1", kgo.SessionTimeout(4*time.Second))
		other.start("foreign-2", kgo.ConsumeTopics(other.k.Name("oders")), kgo.AllowAutoTopicCreation())
		other.start("same-name", kgo.ConsumeTopics("foreign-topic"))
		other.start("foreign-3", kgo.SASL(plain.Auth{User: "u", Pass: "p"}.AsMechanism()))
		other.order()
		require.Empty(whole, other.message(time.Minute, other.receipt))
		other.openTransaction("receipts")

		own.start("same-name", kgo.ConsumeTopics(own.k.Name("oders")))
		hold := own.k.On(fk.Produce).Optional().Hold()
		counted := func(ctx context.Context) error { return own.k.Requests(fk.Produce).Counted(ctx, 1) }
		time.Sleep(time.Second)
		for _, wait := range []waitFunc{own.receipt, own.noLag, own.stable(1), own.g.Fetching, counted, hold.Reached} {
			err := wait(canceled(whole.T))
			require.Error(whole, err)
			require.NotRegexp(whole, other.k.Prefix()+"|foreign|transactional|svc|has acted|arrived", err.Error())
		}
		require.Contains(whole, own.message(0, own.receipt), fmt.Sprintf("did you mean %q?", own.k.Name("orders")))
	})
}

func TestTimelineOfAScopeOmitsTheEndOfAnotherTest(t *testing.T) {
	k := fk.Start(t)
	own := k.Scope(t, fk.Topic("orders", 1))
	own.Join("billing", fk.Member{Topics: []string{"orders"}})
	t.Run("other", func(t *testing.T) { k.Scope(t).On(fk.Produce).Optional().Hold() })
	require.Contains(t, k.Timeline(), "function ended")
	require.NotContains(t, own.Timeline()+own.Group("billing").Timeline(), "function ended")
}
