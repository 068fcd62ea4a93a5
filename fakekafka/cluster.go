package fakekafka

import (
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/dataplane"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/bubble"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Cluster is a running fakekafka: one or more brokers in this process.
type Cluster struct {
	handle
	core          *core.Cluster                    // k.embedded() has the operations that a real cluster lacks
	scope         *fault.Scope                     // nil outside a scope
	parent        *Cluster                         // nil outside a scope
	scopes        atomic.Int64                     // created so far
	openScopes    concurrent.List[*Cluster]        // whose tests have not ended
	members       concurrent.List[*ScriptedMember] // of a scope
	tb            testing.TB                       // nil under New
	helper        interface{ Helper() }            // tb, or a stub; makes failures point to the test's line
	holds         concurrent.List[*Hold]           // that have not been released
	faults        concurrent.List[*FaultRule]      // that have no action yet
	noEndSignal   bool                             // the test's context does not end before its cleanups; see releaseBeforeCleanups
	pauses        concurrent.List[*func() error]   // each ends a pause or an isolation
	sharedPause   concurrent.Pointer[string]       // describes the latest pause that reached more members than it named
	apps          apps
	unchecked     sync.Map // what logUnchecked has logged
	releaseMu     sync.Mutex
	beginRelease  func() // releases the test's blocks before its end; nil under New
	finishRelease func() // returns once the test's blocks are released; nil under New
	shown         timeline.Shown
	monitor       diagnose.Monitor
	topics        topicState
	skipped       *skippedTime // by FastForward
	joined        atomic.Int64 // scripted members so far
	closing       atomic.Bool  // Close has begun to end its holds and processes
	aborting      atomic.Bool  // Close is crashing the processes that still run
	ended         atomic.Bool  // the test has ended, and closed the cluster

	began      faketime.Mark
	scopeStart time.Time   // on the broker's clock; zero unless it is a scope
	lockstep   atomic.Bool // Group.Lockstep was called
	waits      wait.Runner
	evictions  dataplane.Evictions // of fetch sessions
}

// Start starts a cluster and closes it when the test ends. It fails the test at once if an option
// is invalid, or if the test is in a synctest bubble without [InMemoryNetwork].
func Start(tb testing.TB, opts ...Option) *Cluster {
	tb.Helper()
	o, err := core.Collect(opts)
	if err != nil {
		tb.Fatal(err)
	}
	if o.Memory == nil && !o.OwnListeners && bubble.Active() {
		tb.Fatal("fakekafka: the test is in a synctest bubble, where sockets stop the clock: use fakekafka.Bubble, or pass InMemoryNetwork() to Start and k.DialContext to the clients")
	}
	k, err := start(o, tb)
	if err != nil {
		tb.Fatal(err)
	}
	if k.IsReal() {
		tb.Cleanup(k.endReal)
		return k
	}
	k.releaseAtEnd()
	k.releaseBeforeDeadline()
	tb.Cleanup(k.endTest)
	return k
}

// New starts a cluster outside a test. The caller closes it.
func New(opts ...Option) (*Cluster, error) {
	o, err := core.Collect(opts)
	if err != nil {
		return nil, textfmt.Malformed(err)
	}
	return start(o, nil)
}

// Bootstrap returns the first broker's address as HOST:PORT.
func (k *Cluster) Bootstrap() string { return k.core.Backend.Addrs()[0] }

// Addrs returns the addresses of all brokers in order of node ID.
func (k *Cluster) Addrs() []string { return k.core.Backend.Addrs() }
