// Package diagnose explains why a group or a topic is not in the expected state: a misspelled name,
// a client that never joined, a fault that is still active. Diagnoses are computed on demand, off
// the control loop, and need no running test.
//
// [Cluster.Explain] returns the causes that the message of a failed wait shows. A [Monitor] finds
// mistakes without a wait.
//
// Where possible, print what the broker has observed instead of inferring a cause. Package
// instances does that. It prints each connection's transport.Delay, the errors in journal.Clients,
// and the goroutines of a process. A handler gives the reason for an error with Request.Explain.
// A component that discards or rejects something adds it to journal.Discards.
package diagnose

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/authz"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/broker/share"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
)

// Broker holds the components of a cluster that diagnoses read.
type Broker struct {
	eventloop.Env
	Journal      *journal.Journal
	Meta         *metadata.Store
	Servers      *transport.Servers
	Groups       *coordinator.Groups
	Txns         *coordinator.Transactions
	Shares       *share.Manager
	Authorizer   *authz.Authorizer // nil without ACLs
	Faults       *fault.Injector
	Processes    *process.Registry
	ClientTraces func(scope string) []*broker.ClientTrace
}

// Cluster diagnoses one cluster or scope.
type Cluster struct {
	Broker   Broker
	InMemory bool   // clients need the cluster's dialer
	Scope    string // the prefix of the scope's names

	// Searching means that a search chooses the order of events, so that races are intended.
	Searching bool

	Test // only Explain needs it
}

// Test has the facts that the test's handle knows. Each text is one line.
type Test struct {
	Real, Closed bool      // in both cases, Explain does not read the Broker
	ScopeStart   time.Time // on the broker's clock; zero for a whole cluster

	Processes      []Process
	Blocks         []string // the pauses, holds and stopped brokers
	SharedPause    []string // a pause that has reached more members than it named
	RegistryFaults []string
	StoppedMembers []string // the scripted members of the wait's group that have given up

	Lag       func(group string) Lag
	Unencoded func(except string) []string // describes input that a deserializer would reject
}

// isVisible reports whether a name belongs to this scope, or to none.
func (c Cluster) isVisible(name string) bool { return journal.Visible(c.Scope, name) }

// timeOf formats a time as the timeline does.
func (c Cluster) timeOf(at time.Time) string {
	return fmt.Sprintf("+%.3fs", at.Sub(c.Broker.Journal.StartedAt()).Seconds())
}

// obstacles returns the causes that concern every failure.
func (c Cluster) obstacles(w Wait, events []groups.Event) []Cause {
	var open, misspelled []string
	c.Broker.Loop.Inspect(func() { open = c.Broker.Txns.OpenTransactions(c.Scope) })
	for _, f := range c.createdByMistake(c.Scope) {
		misspelled = append(misspelled, f.Message)
	}
	var unencoded []string
	if w.For == Commits || w.For == Records {
		unencoded = c.Unencoded(w.Topic)
	}
	return []Cause{
		Certain.Of("pauses, holds or brokers", c.Blocks...),
		Possible.Of("", c.SharedPause...),
		Possible.Of("topics", unencoded...),
		Certain.Of("groups", c.keptOutOfGroups(w)...),
		Certain.Of("", c.fullMemory()...),
		Certain.Of("rejected connections", c.Broker.Servers.Realm.Rejections.List(c.isVisible)...),
		Certain.Of("denials", denials(events)...),
		Possible.Of("faults", c.Broker.Faults.RulesThatActed(c.Scope)...),
		Possible.Of("transactions", open...),
		Possible.Of("topics", misspelled...),
	}
}
