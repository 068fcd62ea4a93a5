package broker

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
)

// eventJournal records the events and requests of one cluster.
type eventJournal struct {
	eventloop.Env
	history history // owned by the control loop
	refused refusedBatches
	strays  strays // topics that clients requested and that did not exist
	created strays // topics that a client's request created

	logs  sync.Mutex // guards live, and moves to ended, so that each request is counted once
	live  map[*requestLog]logOrder
	ended requestLog // of closed connections and of scripted members
}

// logOrder sorts requests that arrived at the same instant.
type logOrder struct {
	broker int32
	conn   uint64
}

// newJournal returns an empty journal whose history is sized for the memory limit (0 for none).
func newJournal(e eventloop.Env, maxMemory int64) *eventJournal {
	j := &eventJournal{Env: e, live: map[*requestLog]logOrder{}}
	j.history.started, j.history.limit = e.Clock.Now(), historyFor(maxMemory)
	return j
}

// Add appends an event to the history. It runs on the loop.
func (j *eventJournal) Add(e groups.Event) { j.history.add(e) }

// Repeats reports whether an equal event was added recently. It runs on the loop.
func (j *eventJournal) Repeats(e groups.Event) bool { return j.history.repeats(e) }

// OpenLog returns the request log for a new connection.
func (j *eventJournal) OpenLog(broker int32, connID uint64) *requestLog {
	l := &requestLog{}
	j.logs.Lock()
	defer j.logs.Unlock()
	j.live[l] = logOrder{broker, connID}
	return l
}

// CloseLog moves the requests of a closed connection to the shared log.
func (j *eventJournal) CloseLog(l *requestLog) {
	j.logs.Lock()
	defer j.logs.Unlock()
	delete(j.live, l)
	j.ended.absorb(l)
}

// SharedLog returns the log for requests that have no open connection.
func (j *eventJournal) SharedLog() *requestLog { return &j.ended }

// allLogs returns the logs in a repeatable order. The caller holds j.logs.
func (j *eventJournal) allLogs() []*requestLog {
	live := slices.SortedFunc(maps.Keys(j.live), func(a, b *requestLog) int {
		x, y := j.live[a], j.live[b]
		return cmp.Or(cmp.Compare(x.broker, y.broker), cmp.Compare(x.conn, y.conn))
	})
	return slices.Insert(live, 0, &j.ended)
}

// ClearHistory drops all events. It runs on the loop.
func (j *eventJournal) ClearHistory() {
	j.history = history{started: j.history.started, limit: j.history.limit}
}
