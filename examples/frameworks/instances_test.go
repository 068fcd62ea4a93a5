//go:build unix && soak

package frameworks_test

import (
	"flag"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

var runs = flag.Int("runs", 2, "runs of each scenario of TestInstances")

const (
	membersPerInstance = 3
	partitions         = 18 // of each topic; two and three instances can share them evenly

	springService = java + "shipping.Shipping --fixed --spring.kafka.listener.concurrency=3"
)

// A service forwards its topics to the topic "out", in the group "shipping". It gets only an
// address from the test, and keeps its default client IDs and timers.
type service struct {
	name    string
	worker  framework
	topics  []string
	isRange bool
}

var services = []service{
	{"watermill", framework{name: "watermill", install: "GOWORK=off CGO_ENABLED=0 go build", command: "./watermill"},
		[]string{"orders", "payments", "returns"}, true},
	{"spring-classic", framework{name: "spring", install: maven, command: springService}, []string{"in"}, true},
	{"spring-kip848", framework{name: "spring", install: maven,
		command: springService + " --spring.kafka.consumer.properties.group.protocol=consumer"}, []string{"in"}, false},
}

// Each scenario starts with the instances a, b and c.
var scenarios = []struct {
	name string
	play func(*deployment)
}{
	{"scale-in", func(d *deployment) {
		d.apps["a"].Stop()
		d.await(1, "b", "c")
		d.apps["c"].Stop()
		d.await(1, "b")
	}},
	{"rolling-restart", func(d *deployment) {
		for _, name := range []string{"a", "b", "c"} {
			d.apps[name].Restart()
			d.await(2, "a", "b", "c") // one rebalance for the leaves, and one for the joins
		}
	}},
	{"hang", func(d *deployment) {
		d.g.Member("b").Pause()
		d.k.FastForward(46 * time.Second)
		d.await(1, "a", "c")
		d.g.Member("b").Resume()
		d.g.Admit("b")
		d.await(1, "a", "b", "c")
	}},
}

// TestInstances requires that all runs of a scenario have the same assignments, rebalances and
// interruptions. No run sets a Seed.
func TestInstances(t *testing.T) {
	for _, s := range services {
		t.Run(s.name, func(t *testing.T) {
			dir := s.worker.prepare(t)
			for _, scenario := range scenarios {
				t.Run(scenario.name, func(t *testing.T) {
					results := map[string]int{}
					for run := range *runs {
						t.Run(fmt.Sprint(run), func(t *testing.T) {
							d := deploy(t, s, dir)
							scenario.play(d)
							d.requireNoLoss()
							results[d.result.String()]++
						})
					}
					for result, n := range results {
						t.Logf("%d of %d runs:\n%s", n, *runs, result)
					}
					require.Equal(t, 1, len(results), "distinct results")
				})
			}
		})
	}
}

// A deployment is one run of a scenario.
type deployment struct {
	service
	t          *testing.T
	k          *fakekafka.Cluster
	g          *fakekafka.Group
	apps       map[string]*fakekafka.App
	produced   []string
	rebalances int // up to the last wait
	result     strings.Builder
}

func deploy(t *testing.T, s service, dir string) *deployment {
	// Three JVMs can take a long time to start on a busy machine.
	opts := []fakekafka.Option{fakekafka.WaitLimit(3 * time.Minute), fakekafka.Topic("out", 1)}
	for _, topic := range s.topics {
		opts = append(opts, fakekafka.Topic(topic, partitions))
	}
	args := strings.Fields(strings.ReplaceAll(s.worker.command, "{dir}", "."))
	k := fakekafka.Start(t, opts...)
	d := &deployment{service: s, t: t, k: k, g: k.Group("shipping"), apps: map[string]*fakekafka.App{}}
	d.g.Lockstep()
	d.g.LeaveTogether()
	for _, name := range []string{"a", "b", "c"} {
		d.apps[name] = k.Exec(name, func(*fakekafka.Process) *exec.Cmd {
			cmd := exec.Command(args[0], args[1:]...)
			cmd.Dir = dir
			return cmd
		})
	}
	d.await(1, "a", "b", "c")
	return d
}

// await waits for exactly these instances, requires the number of rebalances since the last wait,
// and adds the group's state to the result. It leaves records in flight for the next step.
func (d *deployment) await(rebalances int, names ...string) {
	d.t.Helper()
	d.g.AwaitStable(d.t, membersPerInstance*len(names))
	d.requireShares(names)

	// Watermill starts at the latest offset, so each partition needs a commit before it moves.
	d.g.AwaitFetching(d.t)
	d.produce()
	d.g.AwaitLag(d.t, 0)

	d.rebalances += rebalances
	assignments := slices.DeleteFunc(d.g.History(), func(e fakekafka.Event) bool {
		return e.Kind != groups.EventGeneration && e.Kind != groups.EventTarget
	})
	require.Equal(d.t, d.rebalances, len(assignments), d.g.Timeline())

	var members []string
	for _, m := range d.g.State().Members {
		members = append(members, fmt.Sprint(m.ClientID, " ", m.Owned))
	}
	slices.Sort(members)
	fmt.Fprintf(&d.result, "epoch %d, %d rebalances, %d interruptions: %s\n",
		d.g.State().Epoch, len(assignments), len(d.g.Interruptions()), strings.Join(members, ", "))
	d.produce()
}

// requireShares requires an equal share for each instance. The range assignor gives out consecutive
// partitions in order of member ID, which starts with the instance's name.
func (d *deployment) requireShares(names []string) {
	d.t.Helper()
	share := partitions / len(names)
	want := fakekafka.Assignment{}
	for i, name := range names {
		want[name] = map[string][]int32{}
		for _, topic := range d.topics {
			var owned []int32
			if d.isRange {
				for p := range share {
					owned = append(owned, int32(i*share+p))
				}
			} else {
				owned = d.ownedBy(name, topic)
				require.Len(d.t, owned, share, name)
			}
			want[name][topic] = owned
			d.g.RequireOwner(d.t, topic, owned[0], name)
		}
	}
	d.g.RequireAssignment(d.t, want)
}

func (d *deployment) ownedBy(name, topic string) (owned []int32) {
	for _, m := range d.g.State().Members {
		if m.ClientID == name {
			owned = append(owned, m.Owned[topic]...)
		}
	}
	return owned
}

// produce writes a new value to each partition.
func (d *deployment) produce() {
	for _, topic := range d.topics {
		for p := range int32(partitions) {
			value := fmt.Sprint("record ", len(d.produced))
			d.produced = append(d.produced, value)
			d.k.Topic(topic).Produce(fakekafka.V(value).On(p))
		}
	}
}

// requireNoLoss allows duplicates, because both services deliver at least once.
func (d *deployment) requireNoLoss() {
	d.t.Helper()
	d.g.AwaitLag(d.t, 0)
	var forwarded []string
	for _, r := range d.k.Topic("out").Records() {
		forwarded = append(forwarded, string(r.Value))
	}
	require.Subset(d.t, forwarded, d.produced)
	d.g.RequireNothingSkipped(d.t)
	d.g.RequireNoDoubleOwner(d.t)
}
