package clienttests

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
)

// In these cells, a name stands for an instance: a supervised process whose clients keep their
// library's timers and have no client IDs of their own.

// instanceScenarios run with three members in each instance.
var instanceScenarios = map[string]func(*matrixRun){
	"scale in": func(r *matrixRun) {
		r.begin("a", "b", "c")
		r.stop("a")
		r.await("b", "c")
	},
	"rolling restart": func(r *matrixRun) {
		r.begin("a", "b", "c")
		for _, name := range []string{"a", "b", "c"} {
			require.NoError(r.t, r.apps[name].Restart())
			r.steps += 2
			r.leaderRejoin = r.client.name == "kafka-go"
			r.await("a", "b", "c")
		}
	},
	"hang": func(r *matrixRun) {
		r.begin("a", "b", "c")
		r.g.Member("b").Pause()
		r.k.FastForward(46 * time.Second)
		r.await("a", "c")
		require.Equal(r.t, 3, r.events(groups.EventExpired))
	},
	"evict": func(r *matrixRun) {
		r.begin("a", "b", "c")
		r.g.AwaitFetching(r.t)
		r.g.Member("b").Evict()
		r.await("a", "c")
		r.await("a", "b", "c")
	},
}

// hangTransactional hangs one of two exactly-once workers while both are in a transaction.
func hangTransactional(r *matrixRun) {
	require.NoError(r.t, r.k.Topic("invoices").Create(1))
	r.client.launch = r.client.launchTransactional
	r.begin("healthy", "hung")
	r.g.AwaitFetching(r.t)
	for name, owned := range r.g.Assignment() {
		r.k.Topic("orders").Produce(fakekafka.V("order for " + name).On(owned["orders"][0]))
	}
	for _, name := range []string{"healthy", "hung"} {
		r.k.Requests(fakekafka.Produce).From(name).AwaitCount(r.t, 1)
	}
	r.g.Member("hung").Pause()
	r.k.FastForward(71 * time.Second) // every client's transaction timeout, and the coordinator's check interval
	r.await("healthy")

	r.stopTraffic()
	for _, e := range r.k.Events(0, 1<<20).Events {
		timedOut := strings.HasPrefix(e.Cause, "healthy is PrepareAbort: its timeout")
		require.False(r.t, timedOut, e.Cause)
	}
	var orders []fakekafka.Record
	for _, order := range r.k.Topic("orders").Records() {
		orders = append(orders, fakekafka.V(string(order.Value)))
	}
	r.g.AwaitLag(r.t, 0)
	invoices := r.k.Topic("invoices").ReadCommitted()
	invoices.AwaitRecords(r.t, fakekafka.AnyOrder(orders...))
	require.Len(r.t, invoices.Records(), len(orders))
}

// startInstance starts a process with r.size members.
func (r *matrixRun) startInstance(name string) {
	r.apps[name] = r.k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
		members := make([]*worker, r.size)
		for i := range members {
			spec := memberSpec{id: r.client.defaultID(i), group: "billing", topic: "orders", opts: []fakekafka.ClientOption{fakekafka.KeepTimers()}}
			spec.transactionalID = name
			members[i] = r.client.launch(r.t, p, spec)
		}
		<-ctx.Done()
		r.closeMembers(name, members, (r.number+1)/2+p.Incarnation())
		return nil
	})
}

// closeMembers closes the members of an instance. An odd turn closes them one after another, in one
// of the six orders. An even turn and the end of the test close them at the same time.
func (r *matrixRun) closeMembers(name string, members []*worker, turn int) {
	ending := r.t.Context().Err() != nil
	if turn/2%2 == 1 {
		slices.Reverse(members)
	}
	var closing sync.WaitGroup
	for i := range members {
		w := members[(i+turn/2)%len(members)]
		closing.Go(func() {
			err := w.close()
			if !ending { // at the end, a hung member finds itself fenced
				assert.NoError(r.t, err, name)
			}
			if r.t.Failed() && (err != nil || len(w.errors()) > 0) {
				r.t.Logf("a member of %s got the errors %q, and %v from Close", name, w.errors(), err)
			}
		})
		if turn%2 == 1 && !ending {
			closing.Wait()
		}
	}
	closing.Wait()
}

// startTraffic writes orders to all partitions until stopTraffic or the end of the test.
func (r *matrixRun) startTraffic() {
	ctx, cancel := context.WithCancel(r.t.Context())
	var writing sync.WaitGroup
	writing.Go(func() {
		for n := int32(0); ctx.Err() == nil; n++ {
			r.k.Topic("orders").Produce(fakekafka.V(fmt.Sprint("order ", n)).On(n % matrixPartitions))
			time.Sleep(20 * time.Millisecond)
		}
	})
	r.stopTraffic = func() { cancel(); writing.Wait() }
	r.t.Cleanup(r.stopTraffic)
}

// withInstances returns scenarios whose names stand for instances of a size. If traffic is set, every
// second run has continuous traffic, which must not change the result.
func withInstances(scenarios map[string]func(*matrixRun), size int, traffic bool) map[string]func(*matrixRun) {
	cells := map[string]func(*matrixRun){}
	for name, scenario := range scenarios {
		cells[name] = func(r *matrixRun) {
			r.apps, r.size, r.stopTraffic = map[string]*fakekafka.App{}, size, func() {}
			require.NoError(r.t, r.g.LeaveTogether())
			if traffic && r.number%2 == 1 {
				r.startTraffic()
			}
			scenario(r)
			r.t.Cleanup(r.stopInstances)
		}
	}
	return cells
}

// stopInstances stops all instances at the same time. Their own cleanups would each wait for a
// rebalance.
func (r *matrixRun) stopInstances() {
	var stopping sync.WaitGroup
	for app := range maps.Values(r.apps) {
		stopping.Go(func() { app.Stop() })
	}
	stopping.Wait()
}

// playInstances plays the cells of clients with at most seats runs at a time. More runs would starve
// each other until sessions expire. A bubble gets no traffic, because franz-go freezes it with a commit
// during a rebalance.
func playInstances(t *testing.T, clients []matrixClient, network string, runs, seats int) {
	onSockets, scenarios := network != "bubble", instanceScenarios
	if onSockets && !isSoak() { // at default timers, the others would add minutes to a default run
		scenarios = map[string]func(*matrixRun){"scale in": scenarios["scale in"]}
	}
	m := newMatrix(seats)
	m.slowSeats = m.seats
	for _, c := range clients {
		isGoClient := slices.ContainsFunc(goMatrixClients(), func(other matrixClient) bool { return other.name == c.name })
		if !onSockets || !isGoClient || isSoak() {
			m.add(t, c, network, runs, withInstances(scenarios, 3, onSockets))
		}
	}
	m.cells.Wait()
	// These run apart, because FastForward gives a transaction only one second.
	for _, c := range clients {
		if c.launchTransactional != nil {
			m.add(t, c, network, runs, withInstances(map[string]func(*matrixRun){"transactional": hangTransactional}, 1, onSockets))
		}
	}
	m.cells.Wait()
}

// With LeaveTogether, every scenario with instances has one result for each client.
func TestLockstepMatrixInstances(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	playInstances(t, goMatrixClients(), "bubble", *lockstepRuns, 1)
	playInstances(t, append(goMatrixClients(), librdkafkaMatrixClients()...), "loopback", *lockstepRuns, 20)
}

func TestLockstepMatrixInstancesJava(t *testing.T) {
	soak.Only(t)
	embeddedOnly(t)
	playInstances(t, javaMatrixClients(startJVM(t)), "loopback", max(*lockstepRuns*2/5, 2), 6)
}
