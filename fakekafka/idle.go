package fakekafka

import (
	"context"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/progress"
	"github.com/fakekafka/fakekafka/internal/check/wait"
)

// Idle is like [Cluster.AwaitIdle], but returns an error. The context bounds the wait.
func (k *Cluster) Idle(ctx context.Context) error { return k.idle(ctx, busyOrUnread) }

// busyFunc describes the groups and processes that are not idle.
type busyFunc func(c *progress.Checker) []string

func (k *Cluster) idle(ctx context.Context, findBusy busyFunc) error {
	if k.scope != nil {
		return k.scopeIdle(ctx, findBusy)
	}
	// A consumer may write with acks=0 just before the commit that makes the cluster look idle.
	// So a second round must confirm the result, with no new work in between.
	const unsettled = -1
	produced := int64(unsettled)
	c := k.progress()
	for confirmed := false; !confirmed; {
		var before int64
		err := k.untilNothing(ctx, c, "nothing in flight, stable groups and a lag of 0", func() []string {
			before = k.embedded().Data.ProduceCount()
			requests, groups := k.embedded().Busy(), findBusy(c)
			if len(groups) > 0 {
				produced = unsettled
			}
			confirmed = produced == k.embedded().Data.ProduceCount()
			return append(requests, groups...)
		})
		if err != nil {
			return err
		}
		produced = before
	}
	return nil
}

// scopeIdle is Idle for a scope, which must not wait for the requests of other tests. The second
// round covers records written with acks=0 just before the last commit.
func (k *Cluster) scopeIdle(ctx context.Context, findBusy busyFunc) error {
	c := k.progress()
	for range 2 {
		err := k.untilNothing(ctx, c, "stable groups and a lag of 0", func() []string {
			return append(k.embedded().Servers.Undelivered(k.core.Prefix), findBusy(c)...)
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// untilNothing is one round of Idle. It waits until find describes nothing that is busy.
func (k *Cluster) untilNothing(ctx context.Context, c *progress.Checker, wanted string, find func() []string) error {
	check := wait.Condition(func() (bool, string) {
		busy := find()
		return len(busy) == 0, strings.Join(few(busy, "reasons"), "; ")
	})
	if err := k.waits.Until(ctx, wait.Spec{Wanted: wanted, Check: check, Checker: c, AllGroups: true, Drain: true, AwaitsSearch: true}); err != nil {
		return k.explainWait(err, diagnose.Wait{For: diagnose.Commits})
	}
	return nil
}

func busyOrInStep(c *progress.Checker) []string {
	busy := c.Busy()
	if len(busy) > 0 && !c.Explains() {
		return busy
	}
	return append(busy, c.UnfinishedSteps()...)
}

// busyOrUnread looks for unread input last, because a busy service may be about to fetch it.
func busyOrUnread(c *progress.Checker) []string {
	if busy := busyOrInStep(c); len(busy) > 0 {
		return busy
	}
	return append(c.Quits(), c.UnreadInput()...)
}

// AwaitIdle waits until the cluster is idle:
//   - The brokers have processed all that clients have written, including records sent with acks=0.
//   - No request is in flight, except for fetches and heartbeats that wait for an event.
//   - No response is on its way under [BrokerHandle.Latency] or [BrokerHandle.Bandwidth], except those that an idle
//     client keeps asking for: a heartbeat's, an empty fetch's, and that of a commit or a metadata request
//     that succeeds and repeats the previous one.
//   - Every group with members is stable and has a lag of 0, and no member is about to join.
//   - A group without members has a lag of 0 if one of its processes has finished by itself. Call
//     [App.AwaitExit] first if that is expected. A stop or a crash of that process also exempts it.
//   - No supervised process is starting or restarting, or has a transaction open while it is neither
//     paused nor held.
//   - No supervised process is in a [Process.Step]. Because a call may block or poll forever, steps
//     delay the wait for at most half of [WaitLimit], plus the time that a search holds them.
//   - If there is input, every process has connected to its own address and logged in, unless the test
//     has stopped or crashed it. Input means records that the test has written through a [TopicHandle]
//     and no client has fetched.
//   - The broker does not keep rejecting the login, join or access of a client that may be the reader of
//     input. The errors of fault rules and of lockstep do not count. A client that has stopped trying
//     can delay the wait by 6 s.
//   - No consumer asks for a misspelling of a topic with input, as [Group.AwaitLag] defines it.
//
// If the application commits only after it has written, call RequireNoMore afterwards to assert that
// nothing else was produced. AwaitIdle does not wait for work after a commit or between steps, such
// as a backoff. If a group subscribes to a topic that it never reads, use [Group.Only] and
// [Group.AwaitLag] instead.
//
// AwaitIdle cannot see inside a client. Flush producers that buffer records, and wait for the group
// of an unsupervised client that has only just started. Written bytes are tracked with
// [InMemoryNetwork] and over loopback. Those from another host or a container can be missed. A scope
// waits for its own groups and for those that its processes have joined. It does not wait for a
// connection that a hook of another scope blocks.
func (k *Cluster) AwaitIdle(tb testing.TB) {
	tb.Helper()
	k.skipIfReal(tb)
	k.await(tb, "", k.Idle)
}
