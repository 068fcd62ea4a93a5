package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// awaitBacklog waits until a hold or pause blocks a request of the API.
func awaitBacklog(t *testing.T, k *fk.Cluster, api string) {
	t.Helper()
	never := func(ctx context.Context) error { return k.Requests(fk.DeleteTopics).Counted(ctx, 1) }
	require.Eventually(t, func() bool { return strings.Contains(checkNow(never).Error(), "blocks the "+api) }, time.Minute, time.Millisecond)
}

func TestFailuresNameTheRequestThatBlocksACommit(t *testing.T) {
	t.Parallel()
	for name, block := range map[string]func(*fk.Group){
		"hold":  func(g *fk.Group) { g.Hold(fk.Beat) },
		"pause": func(g *fk.Group) { g.Member("m").Pause(fk.GroupTraffic) },
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, fk.Topic("o", 1), fk.ManualClock(startTime))
			k.Topic("o").Produce(fk.V("a"))
			k.Join("other", fk.Member{Topics: []string{"o"}})
			g, m := k.Group("g"), joinManualMember(t, k, "classic", "m")
			committed := func(g *fk.Group) func(context.Context) error {
				return func(ctx context.Context) error { return g.CommittedAt(ctx, "o", 0, 1) }
			}
			require.ErrorContains(t, checkNow(committed(g)), "sent no commit")

			block(g)
			m.Send(m.heartbeat(nil))
			m.Send(&kmsg.OffsetCommitRequest{Version: 2, Group: "g", MemberID: m.id, Generation: m.epoch, RetentionTimeMillis: -1,
				Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "o", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}}}}})
			awaitBacklog(t, k, "Heartbeat")
			for _, wait := range []func(context.Context) error{
				committed(g),
				func(ctx context.Context) error { return g.LagAtMost(ctx, 0) },
				func(ctx context.Context) error { return k.Requests(fk.OffsetCommit).Counted(ctx, 1) },
				g.Hold(fk.Commit).Reached,
				g.Hold(fk.Leave).Reached,
				k.On(fk.OffsetCommit).Optional().Hold().Reached,
			} {
				err := checkNow(wait)
				require.ErrorContains(t, err, `blocks the Heartbeat of client "m", and with it all later requests on that connection`)
				require.NotRegexp(t, "sent no commit|no client sent|no member has left", err.Error())
			}
			require.ErrorContains(t, checkNow(committed(k.Group("other"))), "sent no commit")
			k.ReleaseAll()
			g.AwaitCommitted(t, "o", 0, 1)
		})
	}
}
