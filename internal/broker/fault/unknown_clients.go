package fault

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// A control that names a client which never sends a request has caused no fault. Like a rule that never
// acts, it fails its test.

// maxUnknownClients limits the memory of a cluster without a test.
const maxUnknownClients = 100

// unknownClient is a control whose client had sent no request when the control ended.
type unknownClient struct {
	scope, control, client string
	failure                string // fixed at its first report, so that a client of the HTTP API can recognize it
}

type unknownClients struct {
	mu   sync.Mutex
	list []unknownClient
}

// NoteIfUnknown records and logs a control of a scope that has had no effect, if its client has never sent
// a request.
func (in *Injector) NoteIfUnknown(scope, control, client string) {
	u := unknownClient{scope: scope, control: control, client: client}
	if in.isKnown(u) {
		return
	}
	in.Log.Warn(in.describeUnknown(u))
	in.unknown.mu.Lock()
	defer in.unknown.mu.Unlock()
	if len(in.unknown.list) < maxUnknownClients && !slices.Contains(in.unknown.list, u) {
		in.unknown.list = append(in.unknown.list, u)
	}
}

// unknownIn describes a scope's entries whose client has still sent no request. The name of any other is right.
func (in *Injector) unknownIn(scope string) (texts []string) {
	in.unknown.mu.Lock()
	defer in.unknown.mu.Unlock()
	for i := range in.unknown.list {
		if u := &in.unknown.list[i]; u.scope == scope && !in.isKnown(*u) {
			u.failure = cmp.Or(u.failure, in.describeUnknown(*u)+"; correct the name, or remove the call")
			texts = append(texts, u.failure)
		}
	}
	return texts
}

func (in *Injector) forgetUnknown(scope string) {
	in.unknown.mu.Lock()
	defer in.unknown.mu.Unlock()
	in.unknown.list = slices.DeleteFunc(in.unknown.list, func(u unknownClient) bool { return u.scope == scope })
}

func (in *Injector) isKnown(u unknownClient) bool {
	n, _ := in.Journal.Requests(journal.RequestQuery{Key: protocol.AnyKey, Client: u.client, VisibleTo: u.scope})
	return n > 0
}

func (in *Injector) describeUnknown(u unknownClient) string {
	return fmt.Sprintf("%s did nothing: no client of this client.id ever sent a request; %s", u.control, in.Journal.Senders(u.scope))
}
