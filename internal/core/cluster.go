package core

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// Cluster is the state of a cluster or of a scope. Its methods take the full names of topics and
// groups.
type Cluster struct {
	Test
	Backend backend.Backend
	Options *Options
	Parent  *Cluster                  // of a scope
	Prefix  string                    // of the names in a scope
	OnClose *concurrent.List[*func()] // shared with scopes

	// Reset closes the cluster and returns the *fakekafka.Cluster that replaces it. Only the command
	// sets it. After an error the cluster may be closed, and Reset can be called again.
	Reset func() (successor any, err error)

	registry concurrent.Pointer[attachedRegistry]
}

// Test has the operations that involve the cluster's test, if it has one.
type Test interface {
	// Embedded returns the in-process broker. On a real cluster it skips the test instead.
	Embedded() *broker.Cluster
	// ClientView returns a group's state with what its clients own, as Group.Assignment reports it.
	// Each member's Revoking is a part of its Owned.
	ClientView(group string) model.State
	// CheckMember returns an error unless a name stands for one member, or for those of one process.
	CheckMember(group, name string) error
	// Report returns the error of a call as package fakekafka does, and fails the test.
	Report(call string, err error) error
	// Abort is Cluster.Close, but crashes the processes instead of stopping them.
	Abort()
	// Within runs a wait with the cluster's WaitLimit, and fails tb if it returns an error.
	Within(tb testing.TB, wait func(context.Context) error)
	// IdleInSearch is Cluster.Idle without its rules on input, because a search has its own. It waits for
	// processes that are in a step only if awaitsSteps is set.
	IdleInSearch(ctx context.Context, awaitsSteps bool) error
	// TestContext ends when the function of a test has returned; nil stands for the cluster's test.
	// It never ends if there is no such test, or if its cleanups have begun.
	TestContext(tb testing.TB) context.Context
	// Timeline is Group.Timeline, or Cluster.Timeline for "", in at most this many rows. It omits
	// commits before other events.
	Timeline(group string, rows int) string
	// UnusedRules returns the failures that the end of a test reports for rules and controls that never acted.
	UnusedRules() []string
	// Release is Cluster.ReleaseAll. It returns the failures that the end of a test reports for holds
	// that still block something.
	Release() (stillHeld []string)
	// Load is TopicHandle.Load for parsed records. It calls next until that returns io.EOF.
	Load(topic string, e schemas.Encoder, next func() (jsonl.Record, error)) error
	// Await is AwaitCount of a *fakekafka.TopicHandle if want is an int, and otherwise AwaitMatches.
	// The records share the log's memory.
	Await(tb testing.TB, topic, want any) []*match.Record
	// CompareKeyAsJSON makes an expected *fakekafka.Record match every key that is equal to its own
	// as JSON.
	CompareKeyAsJSON(record any)
	// Pattern returns what a fakekafka.Record expects.
	Pattern(record any) match.Pattern
	// View returns a topic as a *fakekafka.TopicHandle reads it.
	View(topic any) match.Topic
	// Diagnose returns what explains a failed wait for a group. It considers only the lag of one topic.
	Diagnose(w diagnose.Wait, topic string) diagnose.Cluster
	// ProduceInTransaction writes a fakekafka.Record to its partition, in a transaction that it then
	// commits or aborts.
	ProduceInTransaction(topic string, record any, commit bool) error
	// Link returns what connects a *fakekafka.Process to the brokers.
	Link(incarnation any) Link
	// Resources returns the label of the goroutines of a *fakekafka.Process, or zero for a child. It also
	// counts its connections to the brokers, including those that it has left for the brokers to close.
	Resources(incarnation any) (label goroutines.Label, connections int)
}

// Link has the methods of process.Link for an instance that the test stops and starts itself.
type Link interface {
	BeginStop()
	Stopped()
	StartAgain()
	KeepPorts()
}

// EventProcess is the kind of event that reports the start or the end of a process.
const EventProcess = journal.EventProcess

// ProcessEnd describes how an incarnation of a process has ended.
type ProcessEnd = process.End

// IsReal reports whether the cluster is a real Kafka cluster.
func (c *Cluster) IsReal() bool { return c.Options.Connect != nil }

// GroupIDs returns the groups of the scope or cluster. It runs on the control loop.
func (c *Cluster) GroupIDs() []string {
	return slices.DeleteFunc(c.Embedded().Groups.IDs(), func(id string) bool { return !strings.HasPrefix(id, c.Prefix) })
}

// EndDelays lets the requests that fault rules are delaying continue.
func (c *Cluster) EndDelays() {
	c.Embedded().Faults.EndDelays()
	c.Settle()
}

// Settle waits until the scripted members are idle, and until the requests that a control has freed
// are handled or wait again. A real cluster has neither.
func (c *Cluster) Settle() {
	if b, ok := c.Backend.(backend.Embedded); ok {
		b.Settle(c.Prefix)
	}
}

// EndLockstep ends lockstep for one group.
func (c *Cluster) EndLockstep(id string) {
	c.Embedded().Controls.EndLockstep(func(group string) bool { return group == id })
}

// CancelExpectations undoes ExpectMembers for the groups of this scope, or for all outside a scope.
func (c *Cluster) CancelExpectations() {
	c.Embedded().Controls.CancelExpectations(func(group string) bool { return strings.HasPrefix(group, c.Prefix) })
}

// Broker describes a broker.
type Broker struct {
	ID            int
	Address, Rack string
	Running       bool
}

// Brokers returns the brokers, including the stopped ones.
func (c *Cluster) Brokers() (brokers []Broker) {
	for _, b := range c.Embedded().Servers.Describe() {
		address := net.JoinHostPort(b.Host, strconv.Itoa(int(b.Port)))
		brokers = append(brokers, Broker{ID: int(b.ID), Address: address, Rack: b.Rack, Running: b.Alive})
	}
	return brokers
}

// LastEvents is [journal.Journal.Last].
func (c *Cluster) LastEvents(group string, from int64, n int) journal.LastEvents {
	return c.Embedded().Journal.Last(group, from, n)
}

// DeleteGroup deletes a group that has no members, with its offsets.
func (c *Cluster) DeleteGroup(id string) error {
	return backend.Embedded{Cluster: c.Embedded()}.DeleteGroup(id)
}
