package fakekafka_test

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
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
	file := newFailureFile(t)
	for name, block := range map[string]func(*fk.Group){
		"hold":  func(g *fk.Group) { g.Hold(fk.Beat) },
		"pause": func(g *fk.Group) { g.Member("m").Pause(fk.GroupTraffic) },
	} {
		t.Run(name, func(t *testing.T) {
			file.run(t, func(t *testing.T, k *fk.Cluster, f *failures) {
				k.Topic("o").Produce(fk.V("a"))
				k.Join("other", fk.Member{Topics: []string{"o"}})
				g, m := k.Group("g"), joinManualMember(t, k, "classic", "m")
				committed := func(g *fk.Group) func(context.Context) error {
					return func(ctx context.Context) error { return g.CommittedAt(ctx, "o", 0, 1) }
				}
				f.canceled("not-blocked", "sent no commit", committed(g))

				block(g)
				m.Send(m.heartbeat(nil))
				m.Send(&kmsg.OffsetCommitRequest{Version: 2, Group: "g", MemberID: m.id, Generation: m.epoch, RetentionTimeMillis: -1,
					Topics: []kmsg.OffsetCommitRequestTopic{{Topic: "o", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1}}}}})
				const blocked = "blocks the Heartbeat, and all later requests"
				synctest.Wait() // until the heartbeat is blocked
				commit, leave, rule := g.Hold(fk.Commit), g.Hold(fk.Leave), k.On(fk.OffsetCommit).Optional().Hold()
				f.canceled("offset/"+name, blocked, committed(g))
				f.canceled("lag/"+name, blocked, caughtUp(g))
				f.canceled("requests/"+name, blocked, func(ctx context.Context) error { return k.Requests(fk.OffsetCommit).Counted(ctx, 1) })
				f.canceled("commit-step/"+name, blocked, commit.Reached)
				f.canceled("leave-step/"+name, blocked, leave.Reached)
				f.canceled("rule/"+name, blocked, rule.Reached)
				f.canceled("other-group/"+name, "sent no commit", committed(k.Group("other")))
				k.ReleaseAll()
				g.AwaitCommitted(t, "o", 0, 1)
			}, fk.Topic("o", 1), fk.ManualClock(startTime))
		})
	}
}
