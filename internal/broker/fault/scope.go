package fault

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Scope confines rules to one of the tests that share a cluster.
type Scope struct {
	// Prefix starts the names of the test's topics, groups, transactional IDs and clients.
	Prefix string
	// Report fails the test.
	Report func(text string, stack []byte)

	idle []string // like rules.idle, and guarded by rules.mu
}

// prefix returns "" for nil, which stands for the whole cluster.
func (s *Scope) prefix() string {
	if s == nil {
		return ""
	}
	return s.Prefix
}

// BeginScope makes NoteScope inspect requests from now on.
func (in *Injector) BeginScope() { in.scoped.Store(true) }

// NoteScope attributes a request's session to the scope of the first scoped name in the request.
// A request without one, such as an incremental Fetch, leaves the session in its scope.
func (in *Injector) NoteScope(r *transport.Request) {
	if !in.scoped.Load() {
		return
	}
	in.anyName(r.Session.FullName(r.ClientID), r.Body, func(name string) bool {
		scope := journal.ScopeOf(name)
		if scope != "" {
			r.Session.SetScope(scope)
		}
		return scope != ""
	})
}

// EndScope removes a scope's rules and describes its rules and controls that never acted.
func (in *Injector) EndScope(s *Scope) (unused []string) {
	for _, r := range in.rules.all() {
		if r.Scope == s {
			in.RemoveRule(r)
		}
	}
	in.rules.mu.Lock()
	unused, s.idle = s.idle, nil
	in.rules.mu.Unlock()
	defer in.forgetUnknown(s.Prefix)
	defer in.forgetGroupCalls(s.Prefix)
	return slices.Concat(unused, in.unknownIn(s.Prefix), in.unknownGroupsIn(s.Prefix))
}

// isFrom reports whether the rule selects a client. In a scope, it may have either form of the name.
func (r *Rule) isFrom(client string) bool {
	return r.Client == "" || r.Client == client || display.OtherName(r.Scope.prefix(), r.Client) == client
}

// inScope reports whether a request carries any of the scope's names. It is false if a process or
// client ID of another scope only asks about them, because it names every topic if it lists the cluster.
func (in *Injector) inScope(s *Scope, call *Call) bool {
	client := call.Session.FullName(call.Client)
	if wire.OnlyDescribes(call.Key) && !journal.Visible(s.Prefix, client) {
		return false
	}
	owns := func(name string) bool { return strings.HasPrefix(name, s.Prefix) }
	meta, found := in.Meta.Load(), in.anyName(client, call.Request, owns)
	if f, ok := call.Request.(*kmsg.FetchRequest); ok && !found && f.SessionEpoch > 0 {
		return slices.ContainsFunc(meta.TopicNames(), func(topic string) bool {
			return owns(topic) && in.Data.SessionHas(call.Session, call.Broker, f.SessionID, topic, -1)
		})
	}
	return found
}

// hookOf describes a rule's hook for the checks of other scopes. It returns nil outside a scope.
func (in *Injector) hookOf(rule *Rule, call *Call) *transport.Hook {
	if rule.Scope == nil {
		return nil
	}
	h := &transport.Hook{Scope: rule.Scope.Prefix, Client: call.Session.FullName(call.Client), NoAcks: wire.NoAcks(call.Request)}
	if call.Key == wire.Produce {
		in.anyName(h.Client, call.Request, func(name string) bool {
			h.Written = append(h.Written, strings.Clone(name)) // a check may read it after the request
			return false
		})
	}
	return h
}

// anyName reports whether match returns true for the client, or for a group, transactional ID or
// topic of its request.
func (in *Injector) anyName(client string, req kmsg.Request, match func(name string) bool) (found bool) {
	if match(client) || slices.ContainsFunc(wire.GroupsOf(req), match) || slices.ContainsFunc(transactionalIDs(req), match) {
		return true
	}
	if !protocol.NamesTopics(wire.Key(req.Key())) {
		return false
	}
	meta := in.Meta.Load()
	protocol.Filter(req, false, func(e *protocol.Resource) bool {
		byID := meta.TopicByID(e.ID)
		found = found || e.OfTopic && (match(e.Topic) || byID != nil && match(byID.Name))
		return false
	})
	return found
}

func transactionalIDs(req kmsg.Request) []string {
	switch req := req.(type) {
	case *kmsg.FetchRequest:
		return nil
	case *kmsg.ProduceRequest:
		if req.TransactionID == nil {
			return nil
		}
		return []string{*req.TransactionID}
	case *kmsg.FindCoordinatorRequest:
		return append([]string{req.CoordinatorKey}, req.CoordinatorKeys...)
	case *kmsg.DescribeTransactionsRequest:
		return req.TransactionalIDs
	}
	if id := reflect.Indirect(reflect.ValueOf(req).Elem().FieldByName("TransactionalID")); id.Kind() == reflect.String {
		return []string{id.String()}
	}
	return nil
}
