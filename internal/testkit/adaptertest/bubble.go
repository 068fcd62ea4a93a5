package adaptertest

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func (cl Client) bubble(t *testing.T, name string, test func(*testing.T, *fk.Cluster), opts ...fk.Option) {
	t.Run(name, func(t *testing.T) {
		if !cl.SerialBubbles {
			t.Parallel()
		}
		fk.Bubble(t, test, opts...)
	})
}

// TestBubble runs clients in virtual time, within the default WaitLimit.
func (cl Client) TestBubble(t *testing.T) {
	cl.bubble(t, "join and leave", cl.joinAndLeave, fk.Topic("orders", 4), fk.NoLeaks())
	cl.bubble(t, "three brokers, TLS and SASL", cl.joinAndLeave,
		fk.Topic("orders", 4), fk.Brokers(3), fk.TLS(nil), fk.User("alice", "secret"))
	cl.bubble(t, "process", cl.restartProcess, fk.Topic("orders", 1))
	cl.bubble(t, "own timers", func(t *testing.T, k *fk.Cluster) { cl.RoundTrip(t, k, fk.KeepTimers()) },
		fk.Topic("orders", 1), fk.WaitLimit(time.Minute))
	t.Run("synctest.Test", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			cl.RoundTrip(t, fk.Start(t, fk.InMemoryNetwork(), fk.Topic("orders", 1)))
		})
	})
}

func (cl Client) joinAndLeave(t *testing.T, k *fk.Cluster) {
	g := k.Group("billing")
	cl.Join(t, To(k, "worker-1"))
	g.AwaitFetching(t)
	cl.Produce(t, To(k, "producer"), "a", "b", "c", "d")
	g.AwaitLag(t, 0)
	leave := cl.Join(t, To(k, "worker-2"))
	g.AwaitStable(t, 2)
	leave()
	g.AwaitStable(t, 1)
	epoch := g.State().Epoch
	time.Sleep(50 * time.Second) // longer than any session timeout
	cl.Produce(t, To(k, "producer"), "e", "f", "g", "h")
	k.AwaitIdle(t)
	g.RequireLag(t, 0)
	g.RequireNothingSkipped(t)
	if now := g.State().Epoch; now != epoch {
		t.Errorf("the epoch went from %d to %d while the member was idle", epoch, now)
	}
}

// wallTimers gives a client in a bubble the timers that it would have on the wall clock. The tests
// of outages can then use long ones, with exact lengths.
type wallTimers struct{ *fk.Cluster }

func (w wallTimers) ClientConfig(id string, opts ...fk.ClientOption) fk.ClientConfig {
	c := w.Cluster.ClientConfig(id, opts...)
	c.InBubble = false
	return c
}

// HiddenBubble returns the cluster if the target hides its bubble from the adapter, or else nil.
func (c Conn) HiddenBubble() *fk.Cluster {
	w, _ := c.Target.(wallTimers)
	return w.Cluster
}

// TestOutages checks that a producer and a member survive the same incidents with short timers as
// with their own. outage must be near the longest that the client survives at its defaults.
func (cl Client) TestOutages(t *testing.T, outage time.Duration) {
	for name, tc := range map[string]struct {
		brokers  int
		incident func(k *fk.Cluster)
	}{
		"restart": {1, func(k *fk.Cluster) { k.Broker(1).Restart() }},
		"outage": {1, func(k *fk.Cluster) {
			k.Broker(1).Stop()
			time.Sleep(outage)
			k.Broker(1).Start()
		}},
		"leader move": {2, func(k *fk.Cluster) { k.Topic("orders").MoveLeader(0, 3-k.Topic("orders").Leader(0)) }},
	} {
		for timers, opts := range map[string][]fk.ClientOption{"short": nil, "own": {fk.KeepTimers()}} {
			cl.bubble(t, fmt.Sprintf("%s/%s timers", name, timers), func(t *testing.T, k *fk.Cluster) {
				producer, worker := To(k, "producer", opts...), To(k, "worker", opts...)
				producer.Target, worker.Target = wallTimers{k}, wallTimers{k}
				produce, closeProducer, err := cl.Producer(producer)
				Must(t, err)
				defer closeProducer()
				cl.Join(t, worker)
				Must(t, produce("before"))
				k.Group("billing").AwaitLag(t, 0)
				tc.incident(k)
				Must(t, produce("after"))
				k.Group("billing").AwaitLag(t, 0)
			}, fk.Brokers(tc.brokers), fk.Topic("orders", 1, fk.Replicas(tc.brokers)), fk.WaitLimit(time.Minute))
		}
	}
}
