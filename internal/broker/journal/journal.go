package journal

import (
	"cmp"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Journal records the events and requests of one cluster.
type Journal struct {
	eventloop.Env
	history      history        // owned by the control loop
	hidden       *hiddenClients // owned by the control loop; nil unless Hide was called
	Unresolved   Unresolved
	Clients      Clients
	Discards     Discards
	ListedTopics TopicLookups // the requests for AllTopics
	WantedTopics WantedTopics
	AutoCreated  TopicLookups // topics that a client's request created
	Retries      Retries
	AutoCommits  AutoCommits
	OnChange     func() // if set, it is called for each event that is not routine

	logs  sync.Mutex // guards live and the moves to ended, so that no request is counted twice
	live  map[*RequestLog]logOrder
	ended RequestLog // of closed connections and of scripted members
}

// logOrder sorts requests that arrived at the same instant.
type logOrder struct {
	broker int32
	conn   uint64
}

// New returns an empty journal whose history is sized for the memory limit (0 for none).
func New(e eventloop.Env, maxMemory int64) *Journal {
	j := &Journal{Env: e, live: map[*RequestLog]logOrder{}}
	j.history.started, j.history.limit = e.Clock.Now(), historyLimit(maxMemory)
	return j
}

// Add appends an event to the history. It runs on the loop.
func (j *Journal) Add(e model.Event) { j.AddIn("", e) }

// AddIn is Add for an event that concerns one scope, although its group and client may not show that.
func (j *Journal) AddIn(scope string, event model.Event) {
	e := storedEvent{event, cmp.Or(ScopeOf(event.Group), ScopeOf(event.ClientID), strings.Clone(scope))}
	if j.OnChange != nil && !Routine(event.Kind) {
		j.OnChange()
	}
	if j.hidden != nil {
		j.hidden.complete.add(e)
		if !j.hidden.redact(&e.Event) {
			return
		}
	}
	j.history.add(e)
}

// Repeats reports whether an equal event was added recently. It runs on the loop.
func (j *Journal) Repeats(e model.Event) bool { return j.completeHistory().repeats(e) }

// OpenLog returns the request log for a new connection.
func (j *Journal) OpenLog(broker int32, connID uint64) *RequestLog {
	l := &RequestLog{}
	j.logs.Lock()
	defer j.logs.Unlock()
	j.live[l] = logOrder{broker, connID}
	return l
}

// CloseLog moves the requests of a closed connection to the shared log.
func (j *Journal) CloseLog(l *RequestLog) {
	j.logs.Lock()
	defer j.logs.Unlock()
	delete(j.live, l)
	j.ended.absorb(l)
}

// SharedLog returns the log for requests that have no open connection.
func (j *Journal) SharedLog() *RequestLog { return &j.ended }

// allLogs returns the logs in a repeatable order. The caller holds j.logs.
func (j *Journal) allLogs() []*RequestLog {
	live := sorted.KeysFunc(j.live, func(a, b *RequestLog) int {
		x, y := j.live[a], j.live[b]
		return cmp.Or(cmp.Compare(x.broker, y.broker), cmp.Compare(x.conn, y.conn))
	})
	return slices.Insert(live, 0, &j.ended)
}

// ClearHistory drops all events. It runs on the loop.
func (j *Journal) ClearHistory() {
	j.history = history{started: j.history.started, limit: j.history.limit}
	*j.completeHistory() = j.history
}
