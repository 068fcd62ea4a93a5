//go:build long || e2e

package assertions

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestFencedClientDoesNotHaveItsAssignmentUntilItRejoins(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		want := fakekafka.Assignment{"w": {"in": {0}}}
		// The client rejoins once its callback returns. A hold would exempt it from the wait.
		blocked, rejoin := context.WithCancel(t.Context())
		defer rejoin()
		f.consumer("w", kgo.ServerSideBalancer(),
			kgo.OnPartitionsLost(func(context.Context, *kgo.Client, map[string][]int32) { <-blocked.Done() }))
		f.g.AwaitAssignment(t, want)
		require.NoError(t, f.g.Member("w").Fence())
		time.Sleep(10 * time.Second) // of the bubble's time, for the next heartbeat
		require.ErrorContains(t, f.g.Assigned(canceled(t), want), "w was fenced and has not rejoined")
		rejoin()
		f.g.AwaitAssignment(t, want)
	})
}

func TestLockstepCountsOnlyTheMissingMembers(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		require.NoError(t, f.g.Lockstep())
		f.k.Join("g", fakekafka.Member{ClientID: "a", Topics: []string{"in"}})
		f.g.AwaitStable(t, 1)
		f.k.Join("g", fakekafka.Member{ClientID: "b", Topics: []string{"in"}})
		synctest.Wait()
		require.ErrorContains(t, f.g.Stable(canceled(t), 3), "lockstep admits the 2 missing members together, and only 1 asked to join")
	})
}

func TestSkipThatExplainsPartOfTheLagKeepsTheCommitHint(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(3)
		f.consumer("w", latest)
		f.g.AwaitFetching(t)
		err := f.g.LagAtMost(canceled(t), 0)
		require.ErrorContains(t, err, "the lag of in-0 includes skipped records")
		require.NotContains(t, err.Error(), "no commit yet")

		f.fill(1) // the consumer receives this record and does not commit it
		synctest.Wait()
		err = f.g.LagAtMost(canceled(t), 0)
		require.ErrorContains(t, err, "the lag of in-0 includes skipped records")
		require.ErrorContains(t, err, "no commit yet")
	})
}

func TestMissingTopicIsDiagnosedWithoutAGroup(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		admin := kadm.NewClient(f.client("reader"))
		_, err := admin.Metadata(t.Context())
		require.NoError(t, err)
		require.Empty(t, f.k.Diagnoses(), "a request for all topics names no missing topic")

		_, err = admin.Metadata(t.Context(), "payments")
		require.NoError(t, err)
		require.Equal(t, []fakekafka.Diagnosis{{
			Kind: fakekafka.DiagnosisMissingTopic, Topic: "payments", ClientID: "reader",
			Message: `client "reader" asked for topic "payments", which does not exist`,
		}}, f.k.Diagnoses())

		require.NoError(t, f.k.Topic("payments").Create(1))
		require.Empty(t, f.k.Diagnoses())
	})
}
