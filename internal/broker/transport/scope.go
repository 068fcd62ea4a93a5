package transport

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/concurrent"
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
	Written []string // the request's names, if it is a Produce
}

// SetHook records the hook that is about to run, or nil after it has returned.
func (s *Session) SetHook(h *Hook) { concurrent.Store(&s.hook, h) }

// isInHookOutside reports whether a hook of another scope blocks the session, and nothing suggests
// that it writes for this scope too. A client that scopes share can do that in the same request, or
// in an unread one.
func (s *Session) isInHookOutside(scope string) bool {
	h := concurrent.Load(&s.hook)
	if h == nil || journal.Visible(scope, h.Scope) {
		return false
	}
	writesNow := slices.ContainsFunc(h.Written, func(name string) bool { return strings.HasPrefix(name, scope) })
	return !writesNow && !s.Requests.Has(journal.RequestQuery{Key: wire.Produce, Scope: scope})
}
