package broker_test

import (
	"log/slog"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// The scenarios in clienttests/conformance/golden/share-groups/dead-letters compare the letters with Kafka's.

const letterTopicConfig = "errors.deadletterqueue.topic.name"

var (
	takesLetters = fakekafka.With("errors.deadletterqueue.group.enable", "true")
	stoppedClock = fakekafka.ManualClock(time.Date(2025, 1, 1, 0, 0, 0, 0, time.UTC))
)

// startLetters is like startShare. The group copies its dead letters to "dlq.in", and the member
// holds the three records.
func startLetters(t *testing.T, opts ...fakekafka.Option) (shareFixture, *shareMember) {
	fx := startShare(t, append(opts, fakekafka.Version("4.4"), fakekafka.Topic("dlq.in", 1, takesLetters, fakekafka.Replicas(1)))...)
	fx.g.SetConfig(letterTopicConfig, "dlq.in")
	fx.g.SetConfig("errors.deadletterqueue.copy.record.enable", "true")
	a := fx.member("a", 1)
	require.Equal(t, "0:0-2/1", a.fetch(0))
	return fx, a
}

func (fx shareFixture) letterEvents() (causes []string) {
	for _, e := range fx.k.Events(0, 1000).Events {
		if e.Kind == fakekafka.EventDeadLetters {
			causes = append(causes, e.Cause)
		}
	}
	return causes
}

// requireLetters checks the source offsets of the letters in a topic that no earlier call has seen.
func (fx shareFixture) requireLetters(topic string, offsets ...string) {
	fx.t.Helper()
	var want []fakekafka.Record
	for _, offset := range offsets {
		want = append(want, fakekafka.V("v").HasHeader("__dlq.errors.offset", offset))
	}
	fx.k.Topic(topic).RequireRecords(fx.t, fakekafka.InOrder(want...))
}

func TestDeadLettersAreWrittenBeforeTheRecordIsArchived(t *testing.T) {
	t.Parallel()
	fx, a := startLetters(t, stoppedClock)
	fx.g.SetConfig("share.delivery.count.limit", "2")
	require.Zero(t, a.ack(0, ackReject, ackAccept, ackRelease))
	fx.requireLetters("dlq.in", "0")
	require.Equal(t, "0:2-2/2", a.fetch())
	fx.k.FastForward(30 * time.Second)
	fx.g.RequireLag(t, 0)
	fx.requireLetters("dlq.in", "2")
	require.True(t, fx.k.Now().Equal(fx.k.Topic("dlq.in").Records()[1].Timestamp))
	require.Equal(t, []string{"offset 0 (delivery 1): written to dlq.in-0", "offset 2 (delivery 2): written to dlq.in-0"}, fx.letterEvents())
}

func TestDroppedDeadLetterIsExplained(t *testing.T) {
	t.Parallel()
	for reason, breakIt := range map[string]func(shareFixture){
		"dlq.in: the topic does not exist": func(fx shareFixture) { fx.k.Topic("dlq.in").Delete() },
		"dlq.in: the topic lacks errors.deadletterqueue.group.enable=true": func(fx shareFixture) {
			fx.k.Topic("dlq.in").SetConfig("errors.deadletterqueue.group.enable", "false")
		},
		"dlq.in: MESSAGE_TOO_LARGE":                   func(fx shareFixture) { fx.k.Topic("dlq.in").SetConfig("max.message.bytes", "100") },
		`in: the topic's name must start with "dlq."`: func(fx shareFixture) { fx.g.SetConfig(letterTopicConfig, "in") },
	} {
		fx, a := startLetters(t)
		breakIt(fx)
		require.Zero(t, a.ack(0, ackReject))
		fx.g.RequireArchived(t, "in", 0, 0)
		require.Len(t, fx.letterEvents(), 1)
		require.Contains(t, fx.letterEvents()[0], "offset 0 (delivery 1): not written to "+reason)
	}
}

func TestFailedWaitExplainsMissingDeadLetter(t *testing.T) {
	t.Parallel()
	fx, a := startLetters(t, fakekafka.WaitLimit(time.Millisecond))
	fx.k.Topic("dlq.in").SetConfig("errors.deadletterqueue.group.enable", "false")
	require.Zero(t, a.ack(0, ackReject))
	message := faketb.FatalMessage(t, func(t testing.TB) { fx.k.Topic("dlq.in").AwaitRecords(t, fakekafka.InOrder(fakekafka.V("v"))) })
	require.Contains(t, message, "dead letters of share group g for in-0 offset 0 (delivery 1): not written to dlq.in: the topic lacks")
}

func TestDeadLetterTopicIsCreated(t *testing.T) {
	t.Parallel()
	fx, a := startLetters(t, fakekafka.Config("errors.deadletterqueue.auto.create.topics.enable", "true"),
		fakekafka.Config("errors.deadletterqueue.topic.name.prefix", ""))
	fx.g.SetConfig(letterTopicConfig, "no/name")
	require.Zero(t, a.ack(0, ackReject))
	fx.g.AwaitArchived(t, "in", 0, 0)
	require.Contains(t, fx.letterEvents()[0], "the topic cannot be created")

	fx.g.SetConfig(letterTopicConfig, "new")
	require.Zero(t, a.ack(1, ackReject, ackReject))
	fx.g.AwaitLag(t, 0)
	fx.requireLetters("new", "1", "2")
}

func TestDeadLettersFillSeveralBatches(t *testing.T) {
	t.Parallel()
	fx, a := startLetters(t)
	fx.k.Topic("dlq.in").SetConfig("max.message.bytes", "500")
	require.Zero(t, a.ack(0, ackReject, ackReject, ackReject))
	fx.requireLetters("dlq.in", "0", "1", "2")
	require.Equal(t, []string{"offsets 0-2 (delivery 1): written to dlq.in-0"}, fx.letterEvents())
}

// rejectWithoutLeader rejects offset 0 while the only replica of dlq.in, on broker 1, is stopped.
func rejectWithoutLeader(t *testing.T, opts ...fakekafka.Option) shareFixture {
	fx, _ := startLetters(t, append(opts, fakekafka.Brokers(3))...)
	fx.in.MoveLeader(0, 2)
	fx.k.Broker(1).Stop()
	a := fx.member("a", 2)
	require.Equal(t, "0:0-2/1", a.fetch(0))
	require.Zero(t, a.ack(0, ackReject, ackAccept, ackAccept))
	fx.g.RequireLag(t, 1)
	require.Equal(t, []string{"offset 0 (delivery 1): delayed, because dlq.in-0 has no leader"}, fx.letterEvents())
	return fx
}

func TestDeadLetterWaitsForALeader(t *testing.T) {
	t.Parallel()
	fx := rejectWithoutLeader(t, stoppedClock)
	fx.k.FastForward(10 * time.Second)
	fx.in.MoveLeader(0, 3) // the new leader starts its attempts again
	fx.k.FastForward(29 * time.Second)
	require.Empty(t, fx.member("b", 3).fetch(0))
	fx.k.Broker(1).Start()
	fx.g.RequireLag(t, 0)
	fx.requireLetters("dlq.in", "0")
}

func TestFailedWaitNamesADelayOnlyWhileItLasts(t *testing.T) {
	t.Parallel()
	fx := rejectWithoutLeader(t, stoppedClock, fakekafka.WaitLimit(time.Millisecond))
	failure := func() string {
		two := fakekafka.InOrder(fakekafka.V("v"), fakekafka.V("v"))
		return faketb.FatalMessage(t, func(t testing.TB) { fx.k.Topic("dlq.in").AwaitRecords(t, two) })
	}
	const hint = "dead letters of share group g for in-0 offset 0 (delivery 1): delayed"
	require.Contains(t, failure(), hint)
	fx.k.Broker(1).Start()
	fx.g.RequireLag(t, 0)
	require.NotContains(t, failure(), hint)
}

func TestDeadLetterWithoutLeaderIsDroppedAfter30Seconds(t *testing.T) {
	t.Parallel()
	fx := rejectWithoutLeader(t, stoppedClock)
	fx.k.FastForward(30 * time.Second)
	fx.g.RequireArchived(t, "in", 0, 0)
	fx.k.Broker(1).Start()
	require.Empty(t, fx.k.Topic("dlq.in").Records())
	require.Equal(t, "offset 0 (delivery 1): not written to dlq.in: dlq.in-0 has no leader", fx.letterEvents()[1])
}

func reopenLetters(t *testing.T, dir string, opts ...fakekafka.Option) shareFixture {
	copied := t.TempDir()
	require.NoError(t, os.CopyFS(copied, os.DirFS(dir)))
	return openShare(t, append(append(storedIn(copied), fakekafka.Version("4.4")), opts...)...)
}

func TestDeadLettersSurviveARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	_, a := startLetters(t, storedIn(dir)...)
	require.Zero(t, a.ack(0, ackReject))
	fx := reopenLetters(t, dir)
	a = fx.member("a", 1)
	require.Equal(t, "0:1-2/1", a.fetch(0))
	require.Zero(t, a.ack(1, ackReject))
	fx.requireLetters("dlq.in", "0", "1")

	older := reopenShare(t, dir) // the default release ignores the configs
	a = older.member("a", 1)
	require.Equal(t, "0:1-2/1", a.fetch(0))
	require.Zero(t, a.ack(1, ackReject))
	older.g.RequireArchived(t, "in", 0, 1)
	older.requireLetters("dlq.in", "0")
}

func TestRestartRepeatsTheDeliveryOfAnUnwrittenDeadLetter(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	rejectWithoutLeader(t, storedIn(dir)...)
	fx := reopenLetters(t, dir, fakekafka.Brokers(3))
	a := fx.member("a", fx.in.Leader(0))
	require.Equal(t, "0:0-0/1", a.fetch(0))
	require.Zero(t, a.ack(0, ackReject))
	fx.requireLetters("dlq.in", "0")
}

func TestDeadLetterWaitsForMemory(t *testing.T) {
	t.Parallel()
	var used atomic.Int64
	guard := memguard.New(memguard.Options{Limit: 1 << 30, Log: slog.New(slog.DiscardHandler), InUse: func(bool) int64 { return used.Load() }})
	fx, a := startLetters(t, stoppedClock, core.Set(func(o *core.Options) { o.Broker.Guard = guard }))
	used.Store(1 << 30)
	guard.Count(1 << 30)
	require.Zero(t, a.ack(0, ackReject, ackAccept, ackAccept))
	fx.k.FastForward(time.Minute)
	fx.g.RequireLag(t, 1)
	require.Len(t, fx.letterEvents(), 1)
	require.Regexp(t, "delayed, because .*memory", fx.letterEvents()[0])

	used.Store(0)
	guard.Freed()
	fx.k.FastForward(5 * time.Second)
	fx.g.RequireLag(t, 0)
	fx.requireLetters("dlq.in", "0")
}

func TestDeadLetterWaitsForTheDisk(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var fails atomic.Bool
		fx, a := startLetters(t, fakekafka.InMemoryNetwork(), fakekafka.DataDir(t.TempDir()), core.Set(func(o *core.Options) {
			o.Broker.Storage.WriteAt = func(f *os.File, b []byte, at int64) (int, error) {
				if fails.Load() && strings.Contains(f.Name(), "dlq.in") {
					return 0, syscall.ENOSPC
				}
				return f.WriteAt(b, at)
			}
		}))
		fails.Store(true)
		a.ack(0, ackReject, ackAccept, ackAccept)
		time.Sleep(36 * time.Second) // longer than a letter waits for a leader
		fx.g.RequireLag(t, 1)
		fails.Store(false)
		time.Sleep(5 * time.Second)
		fx.g.RequireLag(t, 0)
		fx.requireLetters("dlq.in", "0")
	})
}
