package journal

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// RequestEntry is one request in the request log.
type RequestEntry struct {
	At      time.Time // the wall-clock time at which it was read
	Key     wire.Key
	Version int16
	Client  string
	Broker  int32
	Group   string // set for group requests
	scope   string
}

// InScope reports whether the request is known to belong to the scope with this prefix.
func (e *RequestEntry) InScope(prefix string) bool { return strings.HasPrefix(e.scope, prefix) }

// maxLogged limits the individual requests that a log keeps. Older ones are only counted.
const maxLogged = 4096

// RequestLog records the requests of one connection. Each log has its own lock, so connections do
// not contend.
type RequestLog struct {
	mu      sync.Mutex
	recent  []logEntry // the last maxLogged requests; a ring buffer once it is full
	next    int
	changes int              // grows by 1 for a new entry, and by more than maxLogged for any other change
	who     *requester       // that of the previous entry, which the next one usually shares
	dropped map[countKey]int // counts of the entries that recent has overwritten
}

// logEntry is the compact stored form of an entry. A connection has thousands of them.
type logEntry struct {
	at      int64 // Unix nanoseconds
	who     *requester
	key     wire.Key
	version int16
}

// requester identifies the client, group and broker of a request.
type requester struct {
	client string
	group  string
	scope  string // the prefix of its scope, if it is known
	broker int32
}

type countKey struct {
	key wire.Key
	requester
}

// entry returns the public form of the entry.
func (l *logEntry) entry() RequestEntry {
	return RequestEntry{At: time.Unix(0, l.at), Key: l.key, Version: l.version, Client: l.who.client, Broker: l.who.broker, Group: l.who.group, scope: l.who.scope}
}

// Add records a request that arrived at the given wall-clock time, in Unix nanoseconds.
func (l *RequestLog) Add(at int64, broker int32, client, scope string, req kmsg.Request) {
	key := wire.Key(req.Key())
	who := requester{client: display.Bounded(client), scope: scope, broker: broker}
	if wire.IsGroupKey(key) || key == wire.FindCoordinator {
		who.group = display.Bounded(wire.GroupOf(req))
		// A client of one scope stays in it when it asks about the group of another.
		ofGroup := ScopeOf(who.group)
		if strings.HasPrefix(ofGroup, scope) || (ofGroup != "" && !wire.OnlyDescribes(key)) {
			who.scope = ofGroup
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.who == nil || *l.who != who {
		fresh := who
		l.who = &fresh
	}
	l.put(logEntry{at: at, who: l.who, key: key, version: req.GetVersion()})
}

// Last returns the API name of the latest request, for messages.
func (l *RequestLog) Last() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.recent) == 0 {
		return "request"
	}
	at := len(l.recent) - 1
	if l.next > 0 {
		at = l.next - 1
	}
	return l.recent[at].key.String()
}

// put adds an entry. The caller holds l.mu.
func (l *RequestLog) put(e logEntry) {
	l.changes++
	if l.recent == nil {
		l.recent = make([]logEntry, 0, 8)
	}
	if len(l.recent) < maxLogged {
		l.recent = append(l.recent, e)
		return
	}
	old := &l.recent[l.next]
	l.drop(countKey{old.key, *old.who}, 1)
	*old = e
	l.next = (l.next + 1) % maxLogged
}

// drop counts overwritten entries by client and group. A client can use a new name for each
// request, so after maxLogged distinct keys, further entries are counted without their names. The
// caller holds l.mu.
func (l *RequestLog) drop(k countKey, n int) {
	if l.dropped == nil {
		l.dropped = map[countKey]int{}
	}
	if _, known := l.dropped[k]; !known && len(l.dropped) >= maxLogged {
		k.requester = requester{broker: k.broker}
	}
	l.dropped[k] += n
}

// takeOver moves the contents of ended into l without copying, if l is empty. It reports whether it
// did. The caller holds l.mu.
func (l *RequestLog) takeOver(ended *RequestLog) bool {
	if len(l.recent) > 0 || len(l.dropped) > 0 {
		return false
	}
	l.recent, l.next, l.dropped = ended.recent, ended.next, ended.dropped
	ended.recent, ended.next, ended.dropped = nil, 0, nil
	return true
}

// absorb moves the entries of a closed connection's log into l.
func (l *RequestLog) absorb(ended *RequestLog) {
	ended.mu.Lock()
	defer ended.mu.Unlock()
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes += maxLogged + 1
	if l.takeOver(ended) {
		return
	}
	for i := range ended.recent {
		l.put(ended.recent[(ended.next+i)%len(ended.recent)])
	}
	for k, n := range ended.dropped {
		l.drop(k, n)
	}
	ended.recent, ended.dropped = nil, nil
}

// RequestQuery selects entries of the request log. A zero field matches everything, except for Key.
type RequestQuery struct {
	Key    wire.Key // protocol.AnyKey for every API
	Client string   // in either form, if the query has a scope
	Group  string
	Broker *int32
	Scope  string // a scope's prefix
	// VisibleTo is a scope's prefix. Unlike Scope, it keeps the requests that belong to no scope.
	VisibleTo string

	otherClient string // the other form of Client
}

// asLogged returns the query with its names as the log stores them.
func (q RequestQuery) asLogged() RequestQuery {
	q.otherClient = display.Bounded(display.OtherName(cmp.Or(q.Scope, q.VisibleTo), q.Client))
	q.Client, q.Group = display.Bounded(q.Client), display.Bounded(q.Group)
	return q
}

func (q RequestQuery) matches(e *RequestEntry) bool {
	isFromClient := q.Client == "" || q.Client == e.Client || q.otherClient == e.Client
	return (q.Key == protocol.AnyKey || q.Key == e.Key) && isFromClient && (q.Group == "" || q.Group == e.Group) &&
		(q.Broker == nil || *q.Broker == e.Broker) && e.InScope(q.Scope) && Visible(q.VisibleTo, e.scope)
}

// Has reports whether q selects one of the log's recent requests.
func (l *RequestLog) Has(q RequestQuery) bool {
	q = q.asLogged()
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.recent, func(logged logEntry) bool {
		e := logged.entry()
		return q.matches(&e)
	})
}

// Requests returns the number of requests that a query selects, and the recent ones among them in
// order of arrival.
func (j *Journal) Requests(q RequestQuery) (count int, recent []RequestEntry) {
	q = q.asLogged()
	j.logs.Lock()
	defer j.logs.Unlock()
	for _, l := range j.allLogs() {
		l.mu.Lock()
		for i := range l.recent {
			if e := l.recent[i].entry(); q.matches(&e) {
				recent = append(recent, e)
			}
		}
		count += l.countDropped(q)
		l.mu.Unlock()
	}
	sorted.Stable(recent, func(a, b RequestEntry) int { return a.At.Compare(b.At) })
	return count + len(recent), recent
}

// countDropped requires l.mu.
func (l *RequestLog) countDropped(q RequestQuery) (count int) {
	for k, n := range l.dropped {
		if q.matches(&RequestEntry{Key: k.key, Client: k.client, Group: k.group, Broker: k.broker, scope: k.scope}) {
			count += n
		}
	}
	return count
}

// RequestCounter returns a function that counts the requests that a query selects. Each call reads only
// the requests since the previous one.
func (j *Journal) RequestCounter(q RequestQuery) func() int {
	type counted struct{ changes, count int }
	known, q := map[*RequestLog]counted{}, q.asLogged()
	countIn := func(l *RequestLog) int {
		l.mu.Lock()
		defer l.mu.Unlock()
		c := known[l]
		added := l.changes - c.changes
		if added > len(l.recent) {
			added, c.count = len(l.recent), l.countDropped(q)
		}
		for i := len(l.recent) - added; i < len(l.recent); i++ {
			if e := l.recent[(l.next+i)%len(l.recent)].entry(); q.matches(&e) {
				c.count++
			}
		}
		known[l] = counted{l.changes, c.count}
		return c.count
	}
	return func() int {
		j.logs.Lock()
		defer j.logs.Unlock()
		count := countIn(&j.ended)
		for l := range j.live {
			count += countIn(l)
		}
		return count
	}
}

// ClientsOf names some of the clients that sent the requests, for messages.
func ClientsOf(requests []RequestEntry) string {
	clients := FewOf(requests, func(e *RequestEntry) string { return fmt.Sprintf("%q", e.Client) })
	sorted.Sort(clients)
	return strings.Join(clients, ", ")
}

// FewOf returns the first few distinct, non-empty names of the requests.
func FewOf(requests []RequestEntry, name func(*RequestEntry) string) (few []string) {
	for i := range requests {
		if n := name(&requests[i]); n != "" && len(few) < 5 && !slices.Contains(few, n) {
			few = append(few, n)
		}
	}
	return few
}

// Senders describes which clients have sent requests, for the messages of a scope.
func (j *Journal) Senders(scope string) string {
	if _, all := j.Requests(RequestQuery{Key: protocol.AnyKey, Scope: scope}); len(all) > 0 {
		return "requests came from " + ClientsOf(all)
	}
	if scope != "" {
		return "no request has carried a name of this scope"
	}
	return "no client has sent anything"
}
