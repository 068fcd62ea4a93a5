package broker_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func TestEvictionAtARestartNamesKafkasError(t *testing.T) {
	t.Parallel()
	const skipped = "^the test skipped its session timeout"
	for name, c := range map[string]struct {
		instance *string
		expire   bool
		opts     []fakekafka.Option
		cause    string
		code     wire.Code
	}{
		"static":       {instance: new("pod-0"), cause: skipped + " with a restart.*Kafka would reject.*UNRELEASED_INSTANCE_ID$"},
		"dynamic":      {cause: skipped + "$"},
		"Expire":       {instance: new("pod-0"), expire: true, cause: skipped + "$"},
		"KafkaTimings": {instance: new("pod-0"), opts: []fakekafka.Option{fakekafka.KafkaTimings()}, cause: "^$", code: wire.UnreleasedInstanceID},
	} {
		t.Run(name, func(t *testing.T) {
			k := fakekafka.Start(t, append(c.opts, fakekafka.Topic("t", 1))...)
			g := k.Group("g")
			g.ReloadCoordinator() // creates __consumer_offsets, as FindCoordinator would
			app := k.Go("a", func(ctx context.Context, _ *fakekafka.Process) error { <-ctx.Done(); return nil })
			join := func(id string) wire.Code {
				req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
				req.Version, req.Group, req.MemberID, req.InstanceID, req.RebalanceTimeoutMillis = 1, "g", id, c.instance, 1000
				req.SubscribedTopicNames, req.Topics = []string{"t"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
				return wire.Code(rawclient.Dial(t, app.Process().Addrs()[0], id).Do(req).(*kmsg.ConsumerGroupHeartbeatResponse).ErrorCode)
			}
			require.Zero(t, join("old"))
			if app.Crash(); c.expire {
				app.Process().Expire()
			}
			app.Restart()
			require.Equal(t, c.code, join("new"))
			cause := ""
			for _, e := range g.History() {
				if e.Kind == groups.EventEvicted {
					cause += e.Cause
				}
			}
			require.Regexp(t, c.cause, cause)
			require.Contains(t, g.Timeline(), cause)
		})
	}
}
