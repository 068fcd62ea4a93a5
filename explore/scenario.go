package explore

import (
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Scenario is a test and the limits of its search. Only Test is required.
type Scenario struct {
	// Options configure the cluster of each run. [fakekafka.WaitLimit] defaults to 3 minutes of
	// virtual time in a bubble and to 50 seconds over TCP, because a client may retry for 30.
	// The time spent in faults does not count. Each run gets its own copy of a [fakekafka.DataDir].
	Options []fakekafka.Option
	// Test is called once per run. It must report failures to its own t and create or reset all
	// state that it uses.
	Test func(t testing.TB, k *fakekafka.Cluster)

	// Promises are checked after Test has returned. See [Promise].
	Promises []Promise
	// HTMLReport, if set, is the path of an HTML file to write. It has the summary, and the timeline
	// and rebalance chart of each failure.
	HTMLReport string

	// Faults selects the kinds of fault. The default is [DefaultFaults], which implies six more.
	Faults []Kind
	// Filter, if set, limits the search to the faults for which it returns true.
	Filter func(Fault) bool
	// MaxFaults is the largest number of faults in one schedule, at most 16. The default is 3.
	MaxFaults int
	// Combinations is how many random combinations are drawn after the systematic schedules.
	// The default is 100. A negative number means none.
	Combinations int
	// Seed selects the combinations and seeds each cluster. The default is 1. Any other seed also
	// shuffles the single faults outside the core.
	Seed uint64
	// Delay is the duration of the [Delay] fault for Produce. Other requests have shorter client
	// timeouts and are delayed by a third of it. The default is 6 seconds in a bubble, which exceeds
	// the usual auto-commit interval, and 150 milliseconds over TCP.
	Delay time.Duration

	// StallLimit is how long a [Stall] waits for a commit. The default is 6 seconds, or longer than the
	// commit interval of the run without faults. If every process uses an adapter over TCP, the core
	// then tries a shorter stall first. If set, it also limits the wait for the checkpoint of a
	// consumer that keeps its own position, which is otherwise 33 seconds.
	StallLimit time.Duration
	// OutageLimit is how long an outage waits for the application to react. The default is 6 minutes
	// in a bubble and 35 seconds over TCP, or longer than two commit intervals. Over TCP, the core then
	// also tries a shorter outage.
	OutageLimit time.Duration

	// CoreOnly ends the search after its core: the faults that most often lose data, at the first
	// occurrence of each side effect and commit. If a side effect occurs before the input is fetched,
	// the core also has its first occurrence after that. A shortened fault that the application outlasts
	// is repeated at its full length.
	CoreOnly bool
	// MaxRuns stops the search after this many runs. The default is no limit. Runs that shrink and
	// confirm a failure may exceed it.
	MaxRuns int
	// MaxTime stops the search from starting new schedules after this much real time. The default
	// is 2 minutes, or as long as the core takes. The search also ends before the deadline of go test.
	MaxTime time.Duration
	// MaxFailures stops the search after this many confirmed causes. The default is no limit.
	MaxFailures int
	// RunTimeout is the real time after which a run is reported as stuck. The default is 30 seconds
	// in a bubble and 2 minutes over TCP. The time spent in faults does not count.
	RunTimeout time.Duration
	// Parallel is how many runs execute at once, at most 1024. The default is 1, because runs may
	// share a database. The first replay of a failure has no other run beside it.
	Parallel int
}
