package fakekafka_test

import (
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// slowAccept keeps the broker from accepting each connection for a minute.
var slowAccept fk.Option = core.Set(func(o *core.Options) {
	o.Broker.Sharing = &transport.Sharing{Identify: func(net.Conn) (any, bool) {
		time.Sleep(time.Minute)
		return nil, true
	}}
})

// A call that continues without what it waited for can change a test's result.
func TestTimelineNamesAnExpiredTimeLimit(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		opts []fk.Option
		play func(*testing.T, *fk.Cluster)
		want string
	}{
		"none": {play: func(t *testing.T, k *fk.Cluster) {
			dialRaw(t, k, "c").Do(metadataRequest())
			k.FastForward(time.Second)
			k.AwaitIdle(t)
		}},
		"unread request": {play: func(t *testing.T, k *fk.Cluster) {
			c := dialRaw(t, k, "slow")
			c.Do(metadataRequest())
			_, err := c.Write(rawclient.Encode("slow", metadataRequest(), 2)[:10])
			require.NoError(t, err)
			k.FastForward(time.Second)
		}, want: `time is skipped after 1s, although broker 1 has not processed all that client "slow" has written`},
		"stuck listener": {
			opts: []fk.Option{slowAccept},
			play: func(t *testing.T, k *fk.Cluster) {
				dialRaw(t, k, "c")
				synctest.Wait()
				k.AwaitIdle(t)
				time.Sleep(time.Minute)
			}, want: "a check continues after 5s, although broker 1 may have connections that it has not accepted",
		},
		"busy scripted member": {play: func(t *testing.T, k *fk.Cluster) {
			k.On(fk.ConsumerGroupHeartbeat).Times(1).Before(func(*fk.Call) { time.Sleep(3 * time.Second) })
			k.Join("g", fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}})
			k.Group("g").AwaitStable(t, 2)
		}, want: "a call continues after 2s, although scripted members are still reacting"},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				g := k.Group("g")
				k.Join("g", fk.Member{Protocol: fk.Consumer, Topics: []string{"o"}})
				c.play(t, k)
				for _, timeline := range []string{k.Timeline(), g.Timeline()} {
					require.Equal(t, c.want != "", strings.Contains(timeline, "time limit"), timeline)
					require.Contains(t, timeline, c.want)
				}
				for _, e := range g.History() {
					require.NotEqual(t, "time limit", string(e.Kind))
				}
			}, append(c.opts, fk.Topic("o", 2))...)
		})
	}
}
