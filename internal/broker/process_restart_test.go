package broker_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func TestRestartKeepsAStaticKIP848MemberForSomeJoins(t *testing.T) {
	t.Parallel()
	const never = 10
	restart := func(app *fakekafka.App) { app.Restart() }
	for name, c := range map[string]struct {
		old, next  *string // the instance IDs
		restart    func(*fakekafka.App)
		opts       []fakekafka.Option
		rejections int
	}{
		"static":         {old: new("pod-0"), next: new("pod-0"), restart: restart, rejections: 4},
		"dynamic":        {restart: restart},
		"another ID":     {old: new("pod-0"), next: new("pod-1"), restart: restart},
		"no ID any more": {old: new("pod-0"), restart: restart},
		"Expire":         {old: new("pod-0"), next: new("pod-0"), restart: func(app *fakekafka.App) { app.Process().Expire(); app.Restart() }},
		"two restarts":   {old: new("pod-0"), next: new("pod-0"), restart: func(app *fakekafka.App) { app.Restart(); app.Restart() }},
		"KafkaTimings":   {old: new("pod-0"), next: new("pod-0"), restart: restart, opts: []fakekafka.Option{fakekafka.KafkaTimings()}, rejections: never},
	} {
		t.Run(name, func(t *testing.T) {
			k := fakekafka.Start(t, append(c.opts, fakekafka.Topic("t", 1))...)
			g := k.Group("g")
			g.ReloadCoordinator() // creates __consumer_offsets, as FindCoordinator would
			app := k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
			join := func(id string, instance *string) wire.Code {
				req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
				req.Version, req.Group, req.MemberID, req.InstanceID, req.RebalanceTimeoutMillis = 1, "g", id, instance, 1000
				req.SubscribedTopicNames, req.Topics = []string{"t"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
				return wire.Code(rawclient.Dial(t, app.Process().Addrs()[0], id).Do(req).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
			}
			require.Zero(t, join("old", c.old))
			app.Crash()
			c.restart(app)
			for range c.rejections {
				require.Equal(t, wire.UnreleasedInstanceID, join("new", c.next))
			}
			if c.rejections == never {
				return
			}
			require.Zero(t, join("new", c.next))
			require.Len(t, g.State().Members, 1)
			require.Contains(t, g.Timeline(), "the test skipped its session timeout")
		})
	}
}
