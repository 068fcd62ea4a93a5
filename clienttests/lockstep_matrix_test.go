package clienttests

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/internal/testkit/soak"
)

var lockstepRuns = flag.Int("lockstep-runs", 2, "runs of each cell of the lockstep matrix; Java gets a fifth, or two fifths with instances, and at least 2")

// isSoak reports whether the run includes the cells that TestRandomLockstep covers, and the slow ones.
func isSoak() bool { return *lockstepRuns > 2 }

const matrixPartitions = 12

// matrixRun is one run of a scenario with one client.
type matrixRun struct {
	t       *testing.T
	k       *fakekafka.Cluster
	g       *fakekafka.Group
	client  matrixClient
	number  int
	workers map[string]*worker
	result  strings.Builder
	size    int // the members for each name

	// These are set in the cells with instances.
	apps        map[string]*fakekafka.App
	stopTraffic func()
	steps       int // the stops and starts of instances since the first admission

	// This is set where the client varies, for a cause that docs/reference/groups.md names.
	leaderRejoin bool // a closing leader may add a rebalance, with its moves and interruptions
}

var matrixScenarios = map[string]func(*matrixRun){
	"start together": func(r *matrixRun) { r.begin("w1", "w2", "w3") },
	"grow": func(r *matrixRun) {
		r.begin("w2")
		r.start("w4")
		r.await("w2", "w4")
		r.start("w1", "w3")
		r.await("w1", "w2", "w3", "w4")
	},
	"shrink twice": func(r *matrixRun) {
		r.begin("w1", "w2", "w3", "w4")
		r.stop("w1")
		r.await("w2", "w3", "w4")
		r.stop("w3")
		r.await("w2", "w4")
	},
	"rolling restart": func(r *matrixRun) {
		r.begin("w1", "w2", "w3")
		for _, id := range []string{"w1", "w2", "w3"} {
			r.stop(id)
			r.start(id)
			r.await("w1", "w2", "w3")
		}
	},
	"evict": func(r *matrixRun) {
		r.begin("w1", "w2", "w3")
		r.g.Member("w2").Evict()
		r.await("w1", "w3")
		r.await("w1", "w2", "w3")
	},
	"evict with a commit in flight": func(r *matrixRun) {
		r.begin("w1", "w2", "w3")
		r.g.AwaitFetching(r.t)
		commit := r.k.On(fakekafka.OffsetCommit).From("w2").Times(1).Hold()
		r.k.Topic("orders").Produce(fakekafka.V("order").On(r.g.Assignment()["w2"]["orders"][0]))
		commit.Await(r.t)
		r.g.Member("w2").Evict()
		commit.Release()
		r.await("w1", "w3")
		// The partition's new owner commits the order too. If franz-go does that during the next
		// rebalance, it waits for a mutex, which freezes a bubble.
		if r.k.InMemory() {
			r.g.AwaitLag(r.t, 0)
		}
		r.await("w1", "w2", "w3")
	},
	"fence": func(r *matrixRun) {
		r.begin("w1", "w2", "w3")
		r.g.Member("w2").Fence()
		r.await("w1", "w2", "w3")
		require.Positive(r.t, r.events(groups.EventFenced))
	},
	"one expires": func(r *matrixRun) { r.expire([]string{"w1", "w2", "w4"}, "w3") },
	"two expire":  func(r *matrixRun) { r.expire([]string{"w2", "w4"}, "w1", "w3") },
}

// start starts members, in another order in each run.
func (r *matrixRun) start(ids ...string) {
	for i := range ids {
		id := ids[(i+r.number)%len(ids)]
		if r.apps != nil {
			r.startInstance(id)
			continue
		}
		var opts []fakekafka.ClientOption
		if r.client.slow { // the broker sets its heartbeat interval, and short fetches would only use CPU time
			opts = append(opts, fakekafka.KeepTimers())
		}
		r.workers[id] = r.client.start(r.t, r.k, id, opts...)
	}
}

func (r *matrixRun) begin(ids ...string) {
	r.start(ids...)
	r.await(ids...)
	require.Equal(r.t, 1, r.events(groups.EventGeneration, groups.EventTarget), "they share one assignment")
}

func (r *matrixRun) stop(id string) {
	r.leaderRejoin = r.client.name == "kafka-go"
	if app := r.apps[id]; app != nil {
		require.NoError(r.t, app.Stop())
		r.steps++
		return
	}
	require.NoError(r.t, r.workers[id].close())
}

func (r *matrixRun) expire(survivors []string, ids ...string) {
	r.begin("w1", "w2", "w3", "w4")
	for i := range ids {
		r.g.Member(ids[(i+r.number)%len(ids)]).Pause()
	}
	r.k.FastForward(46 * time.Second)
	r.await(survivors...)
	var expired []string
	for _, e := range r.g.History() {
		if e.Kind == groups.EventExpired {
			expired = append(expired, e.ClientID)
		}
	}
	require.Equal(r.t, ids, expired)
}

func (r *matrixRun) events(kinds ...groups.EventKind) (n int) {
	for _, e := range r.g.History() {
		if slices.Contains(kinds, e.Kind) {
			n++
		}
	}
	return n
}

// await waits for exactly these members or instances, and adds the group's state to the result.
func (r *matrixRun) await(ids ...string) {
	r.t.Helper()
	members := len(ids) * r.size
	r.g.AwaitStable(r.t, members)
	shares := map[string][][]int32{}
	for _, m := range r.g.State().Members {
		owned := slices.Sorted(slices.Values(m.Owned["orders"]))
		require.Contains(r.t, []int{matrixPartitions / members, (matrixPartitions + members - 1) / members}, len(owned), m.ClientID)
		shares[m.ClientID] = append(shares[m.ClientID], owned)
	}
	require.Equal(r.t, ids, slices.Sorted(maps.Keys(shares)))
	var all []int32
	byName := fakekafka.Assignment{}
	for _, id := range ids {
		require.Len(r.t, shares[id], r.size, id)
		slices.SortFunc(shares[id], slices.Compare) // nothing else tells an instance's members apart
		owned := slices.Concat(shares[id]...)
		all, byName[id] = append(all, owned...), map[string][]int32{"orders": owned}
		fmt.Fprintf(&r.result, "%s %v ", id, shares[id])
	}
	require.Len(r.t, all, matrixPartitions)
	if r.client.isRange { // consecutive partitions, in order of member ID
		require.IsIncreasing(r.t, all)
	}
	r.g.RequireAssignment(r.t, byName)
	if r.leaderRejoin {
		others := slices.DeleteFunc(r.g.History(), func(e fakekafka.Event) bool {
			return e.Kind != groups.EventRebalance || strings.HasSuffix(e.Cause, "the leader, joined again")
		})
		switch rejoined := len(others) < r.events(groups.EventRebalance); {
		case r.size == 1:
			fmt.Fprintf(&r.result, "%d rebalances for a join or leave\n", len(others))
		case !rejoined: // otherwise the leader's rebalance may have separated the leaves of its instance
			require.Len(r.t, others, 1+r.steps)
		}
		return
	}
	interruptions, moves := r.g.Interruptions(), 0
	for _, in := range interruptions {
		if in.From != in.To {
			moves++
		}
	}
	fmt.Fprintf(&r.result, "epoch %d, %d rebalances, %d moves, %d interruptions\n",
		r.g.State().Epoch, r.events(groups.EventGeneration, groups.EventTarget), moves, len(interruptions))
}

// matrix runs cells at the same time. Most of a run is waiting, and CI's -parallel is 2.
type matrix struct {
	seats, slowSeats chan struct{}
	cells            sync.WaitGroup
}

func newMatrix(seats int) *matrix {
	return &matrix{seats: make(chan struct{}, seats), slowSeats: make(chan struct{}, 40)}
}

// add starts a client's cells. Each requires that all of its runs have one result.
func (m *matrix) add(t *testing.T, client matrixClient, network string, runs int, scenarios map[string]func(*matrixRun)) {
	seats := m.seats
	if client.slow {
		seats = m.slowSeats
	}
	for name, scenario := range scenarios {
		m.cells.Go(func() {
			t.Run(client.name+"/"+network+"/"+name, func(t *testing.T) {
				var mu sync.Mutex
				var running sync.WaitGroup
				results := map[string]int{}
				for number := range runs {
					seats <- struct{}{}
					running.Go(func() {
						defer func() { <-seats }()
						t.Run(fmt.Sprint(number), func(t *testing.T) {
							result := playScenario(t, client, network, number, scenario)
							mu.Lock()
							defer mu.Unlock()
							results[result]++
						})
					})
				}
				running.Wait()
				for result, n := range results {
					t.Logf("%d of %d runs:\n%s", n, runs, result)
				}
				require.Len(t, results, 1)
			})
		})
	}
}

func playScenario(t *testing.T, client matrixClient, network string, number int, scenario func(*matrixRun)) (result string) {
	opts := []fakekafka.Option{fakekafka.Topic("orders", matrixPartitions), fakekafka.WaitLimit(time.Minute)}
	play := func(t *testing.T, k *fakekafka.Cluster) {
		r := &matrixRun{t: t, k: k, g: k.Group("billing"), client: client, number: number, size: 1, workers: map[string]*worker{}}
		r.g.Lockstep()
		scenario(r)
		r.g.RequireNoDoubleOwner(t)
		result = r.result.String()
	}
	if network == "bubble" {
		fakekafka.Bubble(t, play, opts...)
	} else {
		play(t, fakekafka.Start(t, opts...))
	}
	return result
}

// In lockstep, every scenario has one result for each client. No run sets a Seed.
func TestLockstepMatrix(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	m := newMatrix(8)
	for _, client := range goMatrixClients() {
		if isSoak() {
			m.add(t, client, "loopback", *lockstepRuns, matrixScenarios)
		}
		m.add(t, client, "bubble", *lockstepRuns, matrixScenarios)
	}
	for _, client := range librdkafkaMatrixClients() {
		m.add(t, client, "loopback", *lockstepRuns, matrixScenarios)
	}
	m.cells.Wait()
}

// A resumed member reads the records that arrived during its pause, and its commit races with its
// heartbeat. Before franz-go 1.22.4, a cooperative member claimed its old partitions if the commit won.
func TestLockstepMatrixResumeAfterExpiry(t *testing.T) {
	long.Only(t)
	embeddedOnly(t)
	scenarios := map[string]func(*matrixRun){
		"records arrive": func(r *matrixRun) {
			r.begin("w1", "w2", "w3")
			r.g.AwaitFetching(r.t)
			r.g.Member("w2").Pause()
			for p := range int32(matrixPartitions) {
				r.k.Topic("orders").Produce(fakekafka.V("order").On(p))
			}
			r.k.FastForward(46 * time.Second)
			r.g.Member("w2").Resume()
			r.await("w1", "w3")
			r.await("w1", "w2", "w3")
		},
	}
	m := newMatrix(8)
	m.add(t, matrixClient{name: "franz-go cooperative-sticky", launch: launchFranz()}, "loopback", max(*lockstepRuns, 16), scenarios)
	m.cells.Wait()
}

func TestLockstepMatrixJava(t *testing.T) {
	soak.Only(t)
	embeddedOnly(t)
	m := newMatrix(4)
	for _, client := range javaMatrixClients(startJVM(t)) {
		m.add(t, client, "loopback", max(*lockstepRuns/5, 2), matrixScenarios)
	}
	m.cells.Wait()
}
