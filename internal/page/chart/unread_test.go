package chart

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// runUntilStopped starts the process "a", which returns result when it is stopped.
func runUntilStopped(k *fakekafka.Cluster, result error) *fakekafka.App {
	k.Group("g").ReloadCoordinator() // creates __consumer_offsets, as FindCoordinator would
	return k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return result })
}

// joinFrom adds a KIP-848 member that never leaves. Its client ID is "a".
func joinFrom(t *testing.T, k *fakekafka.Cluster, addr, id string) {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Version, req.Group, req.MemberID, req.RebalanceTimeoutMillis = 1, k.Name("g"), id, 1000
	req.SubscribedTopicNames, req.Topics = []string{k.Name("t")}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	require.Zero(t, rawclient.Dial(t, addr, "a").Do(req).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
}

func TestPartitionsAreUnreadAfterTheirProcessEnds(t *testing.T) {
	stop := func(a *fakekafka.App) { a.Stop() }
	for label, c := range map[string]struct {
		result error
		end    func(*fakekafka.App)
		fault  bool
	}{
		"a crashed":         {nil, (*fakekafka.App).Crash, true},
		"a failed: no disk": {errors.New("no disk"), stop, true},
		"a exited":          {nil, stop, false},
	} {
		t.Run(label, func(t *testing.T) {
			root, _ := start(t, 1)
			k := root.Scope(t, fakekafka.Topic("t", 2), fakekafka.RestartOnError())
			app, r := runUntilStopped(k, c.result), NewRecorder(k, "g")
			joinFrom(t, k, app.Process().Bootstrap(), "old")
			require.Empty(t, r.Chart().Unread)

			c.end(app)
			ended := r.Chart()
			step := len(ended.Steps) - 1
			require.Equal(t, []Mark{{Step: step, Label: label, Fault: c.fault, Count: 1}}, ended.Marks)
			require.Equal(t, []Period{{Span{step, Open}, 0}}, ended.Unread)

			app.Restart()
			joinFrom(t, k, app.Process().Bootstrap(), "new")
			restarted := r.Chart()
			require.Len(t, restarted.Lanes[0].Periods, 2)
			require.Equal(t, []Period{{Span{step, restarted.Lanes[0].Periods[0].To}, 0}}, restarted.Unread)
			require.Equal(t, Of(k, "g"), []Chart{restarted}, "reading in pieces gives the same chart")
		})
	}
}

func TestCrashCoversOnlyTheMembersOfItsProcess(t *testing.T) {
	k, g := start(t, 2)
	app := runUntilStopped(k, nil)
	joinFrom(t, k, app.Process().Bootstrap(), "x")
	joinFrom(t, k, app.Process().Bootstrap(), "y")
	joinFrom(t, k, k.Bootstrap(), "outsider")
	app.Crash()
	c := Of(k)[0]
	require.Len(t, c.Marks, 1)
	require.Len(t, c.Unread, 2)
	require.ElementsMatch(t, []string{"a#1", "a#2"}, []string{c.Members[c.Unread[0].Member], c.Members[c.Unread[1].Member]})

	g.Member("outsider").Evict()
	k.FastForward(46 * time.Second)
	c = Of(k)[0]
	require.Contains(t, c.Steps[c.Unread[0].To].Text, "expired")
	require.Contains(t, c.Steps[c.Unread[1].To].Text, "expired")
}

func TestCrashSurvivesTheLossOfItsEvent(t *testing.T) {
	k, _ := start(t, 1, fakekafka.MaxMemory(1<<20))
	app := runUntilStopped(k, nil)
	joinFrom(t, k, app.Process().Bootstrap(), "x")
	app.Crash()
	busy := k.Join("other", fakekafka.Member{Topics: []string{"t"}})
	k.Group("other").AwaitStable(t, 1)
	for offset := range int64(5000) {
		busy.Commit("t", 0, offset)
	}
	c := Of(k, "g")[0]
	require.True(t, c.Truncated)
	require.Equal(t, []Period{{Span{0, Open}, 0}}, c.Unread)
}
