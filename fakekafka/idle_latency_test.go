package fakekafka_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestIdleWaitsForAResponseOnItsWay(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		m := joinRaw(t, k, "g", "a")
		k.Broker(1).Latency(time.Second)
		k.On(fk.OffsetCommit).After(3).Times(2).Fail(fk.CoordinatorLoadInProgress)
		for _, c := range []struct {
			name string
			req  kmsg.Request
			want time.Duration
		}{
			{"an empty fetch", fetchFrom(0, 0, -1, "orders", 0), 0},
			{"a heartbeat", m.heartbeat(), 0},
			{"a write", produceTo(t, "other", 0), time.Second},
			{"a fetch with records", fetchFrom(0, 0, -1, "other", 0), time.Second},
			{"a commit", m.commit(0), time.Second},
			{"the same commit", m.commit(0), 0},
			{"a lookup", &kmsg.MetadataRequest{Version: 9}, time.Second},
			{"the same lookup", &kmsg.MetadataRequest{Version: 9}, 0},
			{"another commit", m.commit(1), time.Second},
			{"a commit that fails", m.commit(1), time.Second},
			{"a retry that fails", m.commit(1), time.Second},
			{"a retry that succeeds", m.commit(1), time.Second},
		} {
			m.Send(c.req)
			began := time.Now()
			k.AwaitIdle(t)
			require.Equal(t, c.want, time.Since(began), c.name)
			m.Receive(c.req)
		}
	}, fk.Topic("orders", 1), fk.Topic("other", 1))
}

func TestScopeWaitsOnlyForItsOwnResponses(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		mine, other := k.Scope(t, fk.Topic("o", 1)), k.Scope(t, fk.Topic("o", 1))
		k.Broker(1).Latency(time.Second)
		dialRaw(t, k, "c").Send(produceTo(t, mine.Name("o"), 0))
		synctest.Wait()
		require.NoError(t, checkNow(other.Idle))
		require.ErrorContains(t, checkNow(mine.Idle), `a response of broker 1 to client "c" is on its way`)
		mine.AwaitIdle(t)
	})
}
