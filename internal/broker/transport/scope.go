package transport

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// FullName returns the name that distinguishes a client from those of other scopes. That is its
// client ID or, for a supervised process, its name with the prefix of its scope. s may be nil.
func (s *Session) FullName(client string) string {
	if s != nil && s.Owner != nil {
		return s.Owner.FullName
	}
	return client
}

// Scope returns the prefix of the scope whose names the session used last, or "". It is safe for
// concurrent use.
func (s *Session) Scope() string {
	if scope := concurrent.Load(&s.scope); scope != nil {
		return *scope
	}
	return ""
}

// SetScope records that the request in progress uses the names of a scope.
func (s *Session) SetScope(scope string) {
	before := s.Scope()
	if scope == before {
		return
	}
	own := strings.Clone(scope)
	concurrent.Store(&s.scope, &own)
	if before == "" && s.ID != 0 { // scripted members share their log
		s.Requests.Claim(own)
	}
}

// Hook describes a rule's function that runs for a session's request.
type Hook struct {
	Scope   string   // the prefix of the rule's scope, or ""
	Client  string   // the full name of the request's client
	NoAcks  bool     // the request is a Produce with acks=0
	Written []string // the request's names, if it is a Produce
}

// SetHook records the hook that is about to run, or nil after it has returned.
func (s *Session) SetHook(h *Hook) { concurrent.Store(&s.hook, h) }

// hookOutside returns the hook that blocks the session, if it belongs to another scope.
func (s *Session) hookOutside(scope string) *Hook {
	if h := concurrent.Load(&s.hook); h != nil && !journal.Visible(scope, h.Scope) {
		return h
	}
	return nil
}

// mayWriteFor reports whether there is a sign that a hook delays a write for a scope.
func (c *Conn) mayWriteFor(scope string, h *Hook) bool {
	if slices.ContainsFunc(h.Written, func(name string) bool { return strings.HasPrefix(name, scope) }) {
		return true
	}
	// After a write with acks=0, kafka-go's default transport gives the connection to any other writer.
	mayBeShared := (h.NoAcks && journal.Visible(scope, h.Client)) || c.Requests.Has(journal.RequestQuery{Key: wire.Produce, Scope: scope})
	return mayBeShared && c.input.hasBacklog()
}
