package fault

import (
	"reflect"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Scope confines rules to one of the tests that share a cluster.
type Scope struct {
	// Prefix starts the names of the test's topics, groups, transactional IDs and clients.
	Prefix string
	// Report fails the test.
	Report func(text string, stack []byte)

	idle []string // like rules.idle, and guarded by rules.mu
}

// EndScope removes a scope's rules and describes those that never acted.
func (in *Injector) EndScope(s *Scope) (unused []string) {
	for _, r := range in.rules.all() {
		if r.Scope == s {
			in.RemoveRule(r)
		}
	}
	in.rules.mu.Lock()
	defer in.rules.mu.Unlock()
	unused, s.idle = s.idle, nil
	return unused
}

// inScope reports whether a request carries any of the scope's names.
func (in *Injector) inScope(s *Scope, call *Call) bool {
	owns := func(name string) bool { return strings.HasPrefix(name, s.Prefix) }
	if owns(call.Client) || slices.ContainsFunc(protocol.GroupsOf(call.Request), owns) || slices.ContainsFunc(transactionalIDs(call.Request), owns) {
		return true
	}
	if !protocol.NamesTopics(call.Key) {
		return false
	}
	meta, found := in.Meta.Load(), false
	protocol.Filter(call.Request, false, func(e *protocol.Resource) bool {
		byID := meta.TopicByID(e.ID)
		found = found || e.OfTopic && (owns(e.Topic) || byID != nil && owns(byID.Name))
		return false
	})
	if f, ok := call.Request.(*kmsg.FetchRequest); ok && !found && f.SessionEpoch > 0 {
		return slices.ContainsFunc(meta.TopicNames(), func(topic string) bool {
			return owns(topic) && in.Data.SessionHas(call.Broker, f.SessionID, topic, -1)
		})
	}
	return found
}

func transactionalIDs(req kmsg.Request) []string {
	switch req := req.(type) {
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
