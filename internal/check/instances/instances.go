// Package instances describes the present state of processes and clients, for a failure. It reports
// facts, and infers no cause.
package instances

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// The limits of a Report.
const (
	maxEntries   = 5 // instances with equal states are one entry
	maxDelays    = 2 // this and the following are per entry
	maxErrors    = 2
	maxPlaces    = 3
	maxPositions = 3
	maxOutput    = 3 // lines
)

// Process is what the supervisor knows about a process.
type Process struct {
	FullName string // with the prefix of its scope
	Restarts int
	Label    goroutines.Label // zero unless its function is running
	Output   string
}

// Returned is a static member that has returned with a subscription that no assignor has seen.
type Returned struct {
	Client          journal.ClientKey
	Group, Instance string
	Topics          []string
}

// Source has the facts of one cluster or scope.
type Source struct {
	Journal   *journal.Journal
	Servers   *transport.Servers
	Scope     string
	Processes []Process
	Events    []groups.Event
	Returned  []Returned
	Group     string // if set, the clients that have joined only other groups are left out
	Topic     string // the awaited topic, or ""
	Only      string // if set, the FullName of the only process to describe
}

// Report is a snapshot of the instances. The zero value is empty.
type Report struct {
	started   time.Time
	repeats   []string
	instances []*instance
}

// instance is a process, or the clients outside processes that share a client ID.
type instance struct {
	Process
	name   string
	delays []transport.Delay
	errors []journal.ClientError

	givenUp   *transport.GivenUp
	returned  *Returned
	positions positions
}

// Report takes a snapshot of everything but the goroutines.
func (s Source) Report() Report {
	byKey := map[journal.ClientKey]*instance{}
	of := func(key journal.ClientKey) *instance {
		key.Name, key.Scope = cmp.Or(strings.TrimPrefix(key.Process, s.Scope), display.Bounded(key.Name)), ""
		if byKey[key] == nil {
			byKey[key] = &instance{name: key.Name, Process: Process{FullName: key.Process}}
		}
		return byKey[key]
	}
	for _, p := range s.Processes {
		of(journal.ClientKey{Process: p.FullName}).Process = p
	}
	scopes := map[uint64]string{} // of the open connections
	for _, c := range s.Servers.Connections() {
		scopes[c.ID] = c.Scope()
		if d := c.Delay(); d.Kind != transport.NoDelay && journal.Visible(s.Scope, c.Scope()) {
			in := of(c.ClientKey())
			in.delays = append(in.delays, d)
		}
	}
	errors := s.Journal.Clients.Errors(s.Scope)
	for _, key := range sorted.KeysFunc(errors, func(a, b journal.ClientKey) int { return strings.Compare(a.Scope, b.Scope) }) {
		in := of(key)
		for _, e := range errors[key] {
			// Without a name of this scope, an error may be that of an earlier test.
			scope, isOpen := scopes[e.Conn]
			if strings.HasPrefix(key.Scope, s.Scope) || (isOpen && scope == key.Scope) {
				in.errors = append(in.errors, e)
			}
		}
	}
	for _, g := range s.Servers.GivenUp() {
		if strings.HasPrefix(g.Client.Scope, s.Scope) || s.hasProcess(g.Client.Process) {
			of(g.Client).givenUp = &g
		}
	}
	for _, m := range s.Returned {
		of(m.Client).returned = &m
	}
	for key, at := range s.readers() {
		of(key).positions = at
	}

	r, elsewhere := Report{started: s.Journal.StartedAt(), repeats: s.repeats()}, s.inOtherGroups()
	for _, in := range byKey {
		in.errors = s.selectErrors(in.errors)
		// A client of another group may have been rejected by this one.
		isUnrelated := (elsewhere[in.name] && !in.isFailing()) || (s.Only != "" && in.FullName != s.Only)
		if !isUnrelated {
			r.instances = append(r.instances, in)
		}
	}
	sorted.Func(r.instances, func(a, b *instance) int {
		return cmp.Or(a.rank()-b.rank(), strings.Compare(a.name, b.name), strings.Compare(a.FullName, b.FullName))
	})
	return r
}

// inOtherGroups returns the clients that have joined groups, but never s.Group.
func (s Source) inOtherGroups() map[string]bool {
	elsewhere := map[string]bool{}
	for _, e := range s.Events {
		if s.Group != "" && isJoin(e.Kind) {
			name := display.Bounded(e.ClientID)
			before, seen := elsewhere[name]
			elsewhere[name] = e.Group != s.Group && (before || !seen)
		}
	}
	return elsewhere
}

// isWrite reports whether the application may have lost a record or a commit because of the error.
func isWrite(e journal.ClientError) bool {
	return (e.Key == wire.Produce || e.Key == wire.OffsetCommit || e.Key == wire.TxnOffsetCommit) && e.Code != wire.ConcurrentTransactions
}

// isRoutine reports whether a client has overcome the error by retrying, as new clients do.
func isRoutine(e journal.ClientError) bool {
	return e.Passed && e.Code.Retriable() && !isWrite(e) && (!e.Recurred || e.Code == wire.ConcurrentTransactions)
}

// selectErrors returns the errors to show: first those that persist, and then the latest. It always
// includes a failed write, if possible to the awaited topic.
func (s Source) selectErrors(all []journal.ClientError) []journal.ClientError {
	all = slices.DeleteFunc(all, isRoutine)
	slices.Reverse(all) // in virtual time, many errors have the same time
	sorted.Stable(all, func(a, b journal.ClientError) int {
		switch {
		case a.Passed == b.Passed:
			return b.At.Compare(a.At)
		case a.Passed:
			return 1
		}
		return -1
	})
	write := slices.IndexFunc(all, func(e journal.ClientError) bool { return isWrite(e) && e.Resource == s.Topic })
	if write < 0 {
		write = slices.IndexFunc(all, isWrite)
	}
	if write >= maxErrors {
		return append(all[:maxErrors], all[write])
	}
	return all[:min(len(all), maxErrors)]
}

// isFailing ignores a single error that may be expected, such as TOPIC_ALREADY_EXISTS at the start.
func (in *instance) isFailing() bool {
	return slices.ContainsFunc(in.errors, func(e journal.ClientError) bool { return !e.Passed && (e.Count > 1 || e.Group != "" || isWrite(e)) })
}

func (in *instance) rank() int {
	switch {
	case in.isFailing():
		return 0
	case len(in.delays)+len(in.errors) > 0, in.givenUp != nil, in.returned != nil:
		return 1
	}
	return 2
}

// HasPersistentError reports whether an instance has an error that probably keeps it from working.
func (r Report) HasPersistentError() bool {
	return slices.ContainsFunc(r.instances, (*instance).isFailing)
}
