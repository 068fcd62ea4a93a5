package fakekafka_test

import (
	"context"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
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
		"slow response at a broker's stop": {
			opts: []fk.Option{fk.Brokers(2), fk.Topic("r", 1, fk.Replicas(2))},
			play: func(t *testing.T, k *fk.Cluster) {
				require.NoError(t, k.Topic("r").MoveLeader(0, 2))
				k.On(fk.Fetch).Observe(func(*fk.Call) { time.Sleep(2 * time.Second) })
				req := brokertest.FetchRequest("r", time.Minute, 0)
				req.Version = 4 // the leader change ends its wait
				dialBroker(t, k, "slow", k.Addrs()[1]).Send(req)
				synctest.Wait()
				require.NoError(t, k.Broker(2).Stop())
				time.Sleep(2 * time.Second)
			}, want: `broker 2 stops after 1s, although client "slow" has not received its response`,
		},
		"exit after a write": {
			opts: []fk.Option{fk.Topic("unread", 1)},
			play: func(t *testing.T, k *fk.Cluster) { produceAndExit(t, k, 0) },
		},
		"exit before a write is handled": {
			opts: []fk.Option{fk.Topic("unread", 1)},
			play: func(t *testing.T, k *fk.Cluster) { produceAndExit(t, k, time.Second) },
			want: `process "a" is disconnected after 250ms, although broker 1 has not processed all that it has written`,
		},
		"exit with an open connection": {play: func(t *testing.T, k *fk.Cluster) {
			app := k.Go("a", runUntilStopped)
			dialBroker(t, k, "a", app.Process().Bootstrap()).Do(metadataRequest())
			app.Stop()
		}},
		"unfinished first join": {play: func(t *testing.T, k *fk.Cluster) {
			app := k.Go("a", runUntilStopped)
			m := &manualMember{raw: dialBroker(t, k, "a", app.Process().Bootstrap())}
			join := m.join("").(*kmsg.JoinGroupRequest)
			join.Version, join.Group = 4, "other" // the response is MEMBER_ID_REQUIRED
			join.SessionTimeoutMillis = 6000      // the member ID expires within WaitLimit
			m.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: join.Group})
			m.Do(join)
			k.AwaitIdle(t)
			k.AwaitIdle(t)
			require.Equal(t, 1, strings.Count(k.Timeline(), "time limit"))
		}, want: `a wait continues after 5s, although process "a" has not finished its first join of group other`},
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

func runUntilStopped(ctx context.Context, _ *fk.Process) error {
	<-ctx.Done()
	return nil
}

// produceAndExit stops a process right after a write with acks=0, which the broker delays.
func produceAndExit(t *testing.T, k *fk.Cluster, delay time.Duration) {
	k.On(fk.Produce).Before(func(*fk.Call) { time.Sleep(delay) })
	app := k.Go("a", runUntilStopped)
	c := dialBroker(t, k, "a", app.Process().Bootstrap())
	c.Do(metadataRequest())
	req := brokertest.ProduceRequest("unread", 0, brokertest.Batch(t, 1, 1))
	req.Acks = 0
	c.Send(req)
	require.NoError(t, c.Close())
	app.Stop()
	time.Sleep(delay)
}

func TestLateHeartbeatAddsNoTimeLimitRow(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		time.AfterFunc(time.Second, func() { m.Do(m.heartbeat(nil)) })
		k.FastForward(time.Second)
		require.NotContains(t, k.Timeline(), "time limit")
	})
}

func TestTimeLimitRowNamesAnOverdueMember(t *testing.T) {
	inEveryProtocol(t, func(t *testing.T, k *fk.Cluster, _ *manualMember) {
		time.Sleep(2 * heartbeatInterval)
		k.FastForward(time.Second)
		k.FastForward(time.Minute)
		require.Contains(t, k.Group("g").Timeline(), `time is skipped after 10s, although client "m" has sent no heartbeat to group g`)
		require.Equal(t, 1, strings.Count(k.Timeline(), "time limit"))
	})
}

func TestTimeLimitRowNamesAMemberThatStopsDuringASkip(t *testing.T) {
	rebalancing(t, func(t *testing.T, k *fk.Cluster, m *manualMember) {
		time.AfterFunc(heartbeatInterval, func() { m.Send(m.heartbeat(nil)) })
		require.NoError(t, k.FastForward(time.Hour))
		require.Contains(t, k.Timeline(), `time is skipped after 10s, although client "m" has sent no heartbeat to group g`)
	})
}
