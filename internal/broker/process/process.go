// Package process is the brokers' view of a supervised process. It gives each incarnation (one run
// of the process) its own listener, disconnects it when it ends, and expires the group members and
// transactions that it leaves behind.
//
// The listener identifies a process. The name of the process replaces Request.ClientID, so fault
// rules, pauses and timelines need no special case. Quotas and the ledger also use SentClientID. A
// process in a scope also has a prefixed Owner.FullName, which pauses use. Other connections belong
// to the scope whose names they last used.
//
// An instance of the HTTP API is a process without code. The test reports its starts and stops
// through core.Link.
//
// phase.go defines the phases of a process, and selections.go lists which of them each wait counts.
package process

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/share"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Deps are the components that a Registry uses.
type Deps struct {
	eventloop.Env
	Journal  *journal.Journal
	Servers  *transport.Servers
	Groups   *coordinator.Groups
	Controls *coordinator.Controls
	Txns     *coordinator.Transactions
	Shares   *share.Manager
	Faults   *fault.Injector
	// KafkaTimings keeps a restart from skipping timeouts.
	KafkaTimings bool
}

// Registry records which incarnation is behind each group member and transactional ID.
type Registry struct {
	Deps
	mu           sync.Mutex
	members      map[memberKey]member
	transactions map[string]origin
	unreleased   map[memberKey]*unreleased
	latest       map[*transport.Owner]*Link // of each running application; see also finishedUnconnected
	quits        []*Link                    // see quits.go
	bypasses     []*Bypass
	connected    map[string]string // the scope by full name; see hasConnected
}

type memberKey struct{ group, id string }

type member struct {
	origin
	clientID string // as sent
}

// NewRegistry returns an empty registry.
func NewRegistry(d Deps) *Registry {
	reg := &Registry{
		Deps: d, members: map[memberKey]member{}, transactions: map[string]origin{},
		latest: map[*transport.Owner]*Link{}, unreleased: map[memberKey]*unreleased{}, connected: map[string]string{},
	}
	d.Groups.AttachProcesses(reg)
	return reg
}

// Link connects one incarnation to the brokers.
type Link struct {
	reg      *Registry
	owner    *transport.Owner
	listener *transport.Listener
	cleanUp  context.CancelFunc // ends owner.Cleanup
	startup
	steps      steps
	outcomes   joinOutcomes
	suspect    *Bypass // see noteOutsider; Registry.mu guards it
	beforeStop *Link   // the state at Stopped, until StartAgain; Registry.mu guards it

	stopAnnounced atomic.Bool

	portsMu      sync.Mutex
	returned     bool                            // the application's code no longer runs
	releasePorts func()                          // set by CutOff
	keepPorts    func(count int, release func()) // see HandOverPorts; may be nil
}

// Open gives a new incarnation its addresses. handle represents it in fault rules, and the functions are
// as in transport.Owner. The caller must then call Link.Supervise.
func (reg *Registry) Open(name, fullName string, handle any, toldToStop, crashed func() bool) (*Link, error) {
	if err := reg.Runner.CheckOpen(); err != nil {
		return nil, err
	}
	owner := &transport.Owner{Name: name, FullName: fullName, Handle: handle, ToldToStop: toldToStop, Crashed: crashed}
	link := &Link{reg: reg, owner: owner}
	owner.Cleanup, link.cleanUp = context.WithCancel(context.Background())
	var err error
	if link.listener, err = reg.Servers.AddListener(owner); err != nil {
		return nil, err
	}
	return link, nil
}

// Addrs returns the incarnation's broker addresses.
func (l *Link) Addrs() []string { return l.listener.Addrs() }

// BeginStop marks the incarnation as stopping, so that its members leave each group together.
func (l *Link) BeginStop() {
	l.owner.MarkedStopping.Store(true)
	l.AnnounceStop()
}

// AnnounceStop keeps lockstep and an unmet ExpectMembers from blocking the stop that follows.
func (l *Link) AnnounceStop() {
	// The loop may react before the application is told to stop, and nothing would wake it afterwards.
	l.stopAnnounced.Store(true)
	l.reg.Groups.StopBegan(l.owner)
}

// BeginCleanup lifts the delays of fault rules for this incarnation, because its test has ended.
func (l *Link) BeginCleanup() {
	l.cleanUp()
	l.reg.mu.Lock()
	defer l.reg.mu.Unlock()
	l.reg.forgetQuit(l)
	if !l.Running() {
		delete(l.reg.latest, l.owner)
	}
}

// EndStop undoes BeginStop, and applies the leaves that still wait. CutOff applies them too.
func (l *Link) EndStop() {
	l.owner.MarkedStopping.Store(false)
	l.stopAnnounced.Store(false)
	l.reg.Groups.StopEnded(l.owner)
}

// CutOff closes the incarnation's listener and connections and discards its unhandled requests.
// Its TCP ports stay reserved until Returned is called, even if the cluster closes first.
func (l *Link) CutOff() {
	l.owner.CutOff.Store(true)
	l.reg.Groups.StopEnded(l.owner)
	l.limit.Stop()
	l.portsMu.Lock()
	defer l.portsMu.Unlock()
	l.releasePorts = l.reg.Servers.RemoveListener(l.listener, "its process has ended", !l.returned || l.keepPorts != nil)
	l.giveUpPorts()
}

// HandOverPorts makes keep decide when the incarnation's ports become free. It is called once, when
// they would otherwise be released.
func (l *Link) HandOverPorts(keep func(count int, release func())) {
	l.portsMu.Lock()
	defer l.portsMu.Unlock()
	l.keepPorts = keep
}

// giveUpPorts does nothing until both CutOff and Returned have been called. It requires l.portsMu.
func (l *Link) giveUpPorts() {
	release := l.releasePorts
	if release == nil || !l.returned {
		return
	}
	l.releasePorts = nil
	if l.keepPorts != nil {
		l.keepPorts(l.listener.PortCount(), release)
	} else {
		release()
	}
}

// Returned must be called when the application's code no longer runs, before or after CutOff.
func (l *Link) Returned() {
	l.portsMu.Lock()
	defer l.portsMu.Unlock()
	l.returned = true
	l.giveUpPorts()
}

// drainLimit bounds Drain, since an application may leave a connection open.
const drainLimit = 250 * time.Millisecond

// Drain waits until the incarnation's connections have ended. After a normal exit, that lets the
// brokers handle what it wrote last, such as a Produce with acks=0.
func (l *Link) Drain() {
	ctx, cancel := context.WithTimeout(context.Background(), drainLimit)
	defer cancel()
	err := l.reg.Loop.Await(ctx, func() bool { return !l.connected() })
	if errors.Is(err, context.DeadlineExceeded) {
		l.noteUnprocessed()
	}
}

// noteUnprocessed adds a timeline row if a client has closed a connection whose requests are still
// unprocessed. A connection that the application has left open adds none, because it is no sign of load.
func (l *Link) noteUnprocessed() {
	for _, c := range l.reg.Servers.Connections() {
		if c.Owner == l.owner && c.Abandoned() && c.HasUnprocessed() {
			l.reg.Journal.NoteTimeLimitIn(c.Scope(), fmt.Sprintf("process %q is disconnected", display.Bounded(l.owner.Name)), drainLimit,
				fmt.Sprintf("broker %d has not processed all that it has written", c.NodeID()))
			return
		}
	}
}

func (l *Link) connected() bool {
	return slices.ContainsFunc(l.reg.Servers.Connections(), func(c *transport.Conn) bool { return c.Owner == l.owner })
}

// IdledOut counts the connections that the brokers have closed because they were idle.
func (l *Link) IdledOut() int { return int(l.owner.IdledOut.Load()) }

// OpenConnections counts the incarnation's connections that its clients have not closed.
func (l *Link) OpenConnections() (n int) {
	for _, c := range l.reg.Servers.Connections() {
		if c.Owner == l.owner && c.IsOpen() && !c.Abandoned() {
			n++
		}
	}
	return n
}
