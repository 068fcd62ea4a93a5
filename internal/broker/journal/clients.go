package journal

import (
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The limits of Clients. The oldest entries make room.
const (
	maxDisconnected = 256
	maxClientErrors = 8
)

// ClientKey identifies the connections that messages treat as one client.
type ClientKey struct {
	Name    string // its client ID, or the name of its process
	Process string // the name of its process with the scope's prefix, or ""
	Scope   string // the prefix of the scope whose names it uses, or ""
}

func (key ClientKey) bounded() ClientKey {
	key.Name, key.Scope = display.Bounded(key.Name), display.Bounded(key.Scope)
	return key
}

// ClientError describes the responses of one API with one error code for one resource. The other
// fields are those of the latest.
type ClientError struct {
	Key       wire.Key
	Code      wire.Code
	Group     string // of the request, or ""
	Conn      uint64 // the ID of its connection
	Resource  string // such as a topic or a group, or ""
	Partition int32  // -1 for none
	Detail    string
	ByBroker  bool // the broker has found the error and explained it; no rule or hook has caused it
	At        time.Time
	First     time.Time // the At of the first
	Count     int
	Passed    bool // a later response of the API, for the same group, had no error
	Recurred  bool // it has returned after it had passed, as if only one broker or topic is affected
}

// Clients keeps the errors and the library of each client. A connection takes the lock only when its
// ClientKey changes. The zero value is ready for concurrent use.
type Clients struct {
	mu           sync.Mutex
	byKey        map[ClientKey]*Client
	disconnected []*Client // oldest first
}

// Client is an entry of Clients.
type Client struct {
	key         ClientKey
	connections int // guarded by Clients.mu

	failing   atomic.Bool // one of the errors has not passed
	mu        sync.Mutex
	errors    []ClientError            // oldest first
	libraries []*clientprofile.Library // of its consumers; nil stands for an unknown one
}

// Connect returns a connection's entry. The caller passes it to Disconnect when it is done.
func (cs *Clients) Connect(key ClientKey) *Client {
	key = key.bounded()
	cs.mu.Lock()
	defer cs.mu.Unlock()
	if cs.byKey == nil {
		cs.byKey = map[ClientKey]*Client{}
	}
	c := cs.byKey[key]
	switch {
	case c == nil:
		c = &Client{key: key}
		cs.byKey[key] = c
	case c.connections == 0:
		cs.disconnected = slices.DeleteFunc(cs.disconnected, func(other *Client) bool { return other == c })
	}
	c.connections++
	return c
}

// Disconnect undoes Connect. It does nothing for nil.
func (cs *Clients) Disconnect(c *Client) {
	if c == nil {
		return
	}
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c.connections--
	switch {
	case c.connections > 0:
	case len(c.errors) == 0 && len(c.libraries) == 0: // without a connection, nothing changes these
		delete(cs.byKey, c.key)
	default:
		cs.disconnected = append(cs.disconnected, c)
	}
	if len(cs.disconnected) > maxDisconnected {
		delete(cs.byKey, cs.disconnected[0].key)
		cs.disconnected = slices.Delete(cs.disconnected, 0, 1)
	}
}

// IsConnected reports whether a client has a connection on which it has sent a request.
func (cs *Clients) IsConnected(key ClientKey) bool {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	c := cs.byKey[key.bounded()]
	return c != nil && c.connections > 0
}

// NoteError records a response with an error.
func (c *Client) NoteError(e ClientError) {
	e.Resource, e.Detail, e.Count = display.Bounded(e.Resource), textfmt.Truncate(e.Detail, maxMessageBytes), 1
	e.First = e.At
	c.mu.Lock()
	defer c.mu.Unlock()
	isOfAPI := func(old ClientError) bool { return old.Key == e.Key }
	isSame := func(old ClientError) bool { return isOfAPI(old) && old.Code == e.Code && old.Resource == e.Resource }
	if i := slices.IndexFunc(c.errors, isSame); i >= 0 {
		e.Count, e.First = e.Count+c.errors[i].Count, c.errors[i].First
		e.Recurred = c.errors[i].Recurred || c.errors[i].Passed
		c.errors = slices.Delete(c.errors, i, i+1)
	} else if len(c.errors) == maxClientErrors {
		oldest := max(0, slices.IndexFunc(c.errors, isOfAPI)) // one API must not displace the others
		c.errors = slices.Delete(c.errors, oldest, oldest+1)
	}
	c.errors = append(c.errors, e)
	c.failing.Store(true)
}

// NoteSuccess records a response without an error.
func (c *Client) NoteSuccess(key wire.Key, group string) {
	if !c.failing.Load() {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	failing := false
	for i := range c.errors {
		e := &c.errors[i]
		e.Passed = e.Passed || (e.Key == key && e.Group == group)
		failing = failing || !e.Passed
	}
	c.failing.Store(failing)
}

// NoteLibrary records the library of a consumer, which is nil if it is unknown.
func (c *Client) NoteLibrary(l *clientprofile.Library) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !slices.Contains(c.libraries, l) {
		c.libraries = append(c.libraries, l)
	}
}

// Errors returns the errors of the clients that may belong to a scope, oldest first.
func (cs *Clients) Errors(scope string) map[ClientKey][]ClientError {
	all := map[ClientKey][]ClientError{}
	cs.each(func(c *Client) {
		if Visible(scope, c.key.Scope) && len(c.errors) > 0 {
			all[c.key] = slices.Clone(c.errors)
		}
	})
	return all
}

// Library returns the library of a group's client. It returns nil unless all consumers of that name
// in the group's scope certainly use the same one.
func (cs *Clients) Library(group, name string) *clientprofile.Library {
	var all []*clientprofile.Library
	name, scope := display.Bounded(name), ScopeOf(group)
	cs.each(func(c *Client) {
		if c.key.Name == name && Visible(scope, c.key.Scope) {
			all = slices.Compact(append(all, c.libraries...))
		}
	})
	if len(all) != 1 {
		return nil
	}
	return all[0]
}

// each calls fn for every client, with both locks held.
func (cs *Clients) each(fn func(*Client)) {
	cs.mu.Lock()
	defer cs.mu.Unlock()
	for _, c := range cs.byKey {
		c.mu.Lock()
		fn(c)
		c.mu.Unlock()
	}
}
