// Package inject executes one run of a search. It records the steps of the application, fires the
// faults of one schedule, and returns the trace.
//
// Three types divide the work, and each depends only on those after it: Run executes the test,
// injector fires the faults, and recorder records the steps.
package inject

import (
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Config is the input of one run.
type Config struct {
	// TB is the test that runs the search, or nil under the command. A bubble needs a *testing.T.
	TB   testing.TB
	Name string // of the search

	Options []fakekafka.Option
	Test    func(testing.TB, *fakekafka.Cluster)
	// Begin has the functions to call before Test, when the cluster has started.
	Begin []func(*Run)
	// Finish is called when Test has returned without a failure.
	Finish func(*Run)
	// Watcher, if not nil, receives the events of the run.
	Watcher Watcher

	// ProcessWide is called before t.Setenv or t.Chdir, with that name. An error stops the run.
	ProcessWide func(method string) error

	Schedule schedule.Schedule
	Limits   plan.Limits
	Baseline plan.Baseline // zero in the first run
	// AnyInstance lets a fault fire in another process of the same group.
	AnyInstance bool
	// ChecksMembers shows the guests of TakePartitions to the test, and keeps all its checks in force.
	ChecksMembers bool

	Brokers          int
	InMemory, Bubble bool
	Chart            bool // a failed run keeps its rebalance chart
	RunTimeout       time.Duration
	// Recovery is the least that a shortened wait allows an application to recover from a fault.
	Recovery time.Duration
}

// Probe starts a cluster as a run would, and describes it.
func Probe(opts []fakekafka.Option) (inMemory bool, brokers int, _ error) {
	r := newRun(new(Config), nil)
	defer r.data.remove()
	k, err := fakekafka.New(r.withHooks(opts)...)
	if err != nil {
		return false, 0, err
	}
	defer k.Close()
	return k.InMemory(), len(k.Addrs()), nil
}
