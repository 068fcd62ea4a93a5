package journal

import (
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
)

// Kinds of events that are not the coordinator's.
const (
	EventFault         groups.EventKind = "fault"   // a rule of the test acted on a request
	EventRejected      groups.EventKind = "refused" // a member's request was, by the coordinator
	EventProcess       groups.EventKind = "process" // a supervised process started or ended
	EventPaused        groups.EventKind = "paused"
	EventResumed       groups.EventKind = "resumed"
	EventBrokerStopped groups.EventKind = "broker stopped"
	EventBrokerStarted groups.EventKind = "broker started"
	EventLeaderMoved   groups.EventKind = "leader moved"
	EventTimeMoved     groups.EventKind = "time moved"
	EventTestEnded     groups.EventKind = "the test's function ended"
	EventDeadline      groups.EventKind = "go test is about to end the test"
	EventSessionOpened groups.EventKind = "fetch session opened"
	EventSessionGone   groups.EventKind = "fetch session gone"
)

// maxHistory bounds what a long-lived broker remembers; a test stays far below it.
const maxHistory = 1 << 17

// minHistoryBytes is the smallest budget for large events. It holds two chunks of commits.
const minHistoryBytes = 2 << 20

// historyFor is how many events a broker remembers whose memory is bounded: they take a tenth of it, at what an event of a group usually takes. 0: no bound.
func historyFor(memory int64) int {
	if memory == 0 {
		return maxHistory
	}
	return int(min(max(memory/10/usualEvent, 2*ChunkSize), maxHistory))
}

// usualEvent is how many bytes an event of a group usually takes.
const usualEvent = 320

// largeEventBytes estimates the memory that an event refers to, or returns 0 if usualEvent covers
// it. Clients choose names of up to 32 KiB, and an assignment can list any number of partitions.
func largeEventBytes(e *groups.Event) int {
	const mapBytes, entryBytes = 320, 80
	n := len(e.Group) + len(e.ClientID) + len(e.Member) + len(e.InstanceID) + len(e.Replaces) + len(e.Cause)
	if e.Partitions != nil {
		n += mapBytes
	}
	for topic, partitions := range e.Partitions {
		n += entryBytes + len(topic) + 4*len(partitions)
	}
	if n <= usualEvent/2 { // the other half is the event itself
		return 0
	}
	return n
}

// ChunkSize is how many events are allocated at once, once there are many. What is remembered is never copied.
const ChunkSize = 1 << 10

// history is everything that happened to groups and metadata, in the order of the control loop. Owned by the loop.
type history struct {
	chunks  [][]groups.Event
	n       int   // events in them
	dropped int64 // events that were trimmed; also the sequence number of the oldest one kept
	long    int   // the sum of their largeEventBytes
	tail    int   // the part of long that is in the last chunk
	limit   int   // how many at most
	started time.Time

	// committed holds the Partitions maps that the commit events of the last chunk share.
	committed map[committedPartition]map[string][]int32
}

type committedPartition struct {
	topic string
	index int32
}

func (h *history) add(e groups.Event) {
	budget := max(h.limit*usualEvent, minHistoryBytes)
	last := len(h.chunks) - 1
	// Large events end a chunk early, so that dropping a chunk drops a small part of the history.
	if last < 0 || len(h.chunks[last]) == cap(h.chunks[last]) || h.tail > budget/4 {
		for h.n > h.limit-ChunkSize || h.long > budget && len(h.chunks) > 0 {
			h.forgetOldest()
		}
		h.chunks = append(h.chunks, make([]groups.Event, 0, min(max(h.n, 16), ChunkSize)))
		h.tail = 0
		clear(h.committed)
		last = len(h.chunks) - 1
	}
	h.sharePartitions(&e)
	h.chunks[last] = append(h.chunks[last], e)
	size := largeEventBytes(&e)
	h.n++
	h.long += size
	h.tail += size
}

// sharePartitions makes commits of the same partition use one map, which is most of their size.
func (h *history) sharePartitions(e *groups.Event) {
	if e.Kind != groups.EventCommitted || len(e.Partitions) != 1 {
		return
	}
	if h.committed == nil {
		h.committed = map[committedPartition]map[string][]int32{}
	}
	for topic, partitions := range e.Partitions {
		if len(partitions) != 1 {
			return
		}
		key := committedPartition{topic, partitions[0]}
		if shared := h.committed[key]; shared != nil {
			e.Partitions = shared
		} else {
			h.committed[key] = e.Partitions
		}
	}
}

func (h *history) forgetOldest() {
	for i := range h.chunks[0] {
		h.long -= largeEventBytes(&h.chunks[0][i])
	}
	h.dropped += int64(len(h.chunks[0]))
	h.n -= len(h.chunks[0])
	h.chunks = slices.Delete(h.chunks, 0, 1)
}

// repeats reports whether the same was added a moment ago: a client that goes on asking for what it doesn't get is told of once.
func (h *history) repeats(e groups.Event) bool {
	if len(h.chunks) == 0 {
		return false
	}
	last := h.chunks[len(h.chunks)-1]
	for i := len(last) - 1; i >= max(0, len(last)-16); i-- {
		if o := &last[i]; o.Kind == e.Kind && o.Group == e.Group && o.ClientID == e.ClientID && o.Cause == e.Cause && maps.EqualFunc(o.Partitions, e.Partitions, slices.Equal[[]int32]) {
			return true
		}
	}
	return false
}

// Record adds an event that is not of one group's coordinator. On the loop.
func (j *Journal) Record(kind groups.EventKind, client, cause string) {
	j.history.add(groups.Event{At: j.Clock.Now(), Kind: kind, ClientID: client, Cause: cause})
}

// Post adds to the history from off the loop.
func (j *Journal) Post(e groups.Event) {
	j.Loop.Post(func() {
		e.At = j.Clock.Now()
		j.history.add(e)
	})
}

// History is what happened to a group, and to the cluster at large, in order; "" for everything. From off the loop.
func (j *Journal) History(group string) (events []groups.Event) {
	j.Loop.Inspect(func() { events = j.historyNow(group) })
	return detach(events)
}

// detach gives events their own maps. Stored events share theirs, and callers may edit the result.
func detach(events []groups.Event) []groups.Event {
	for i := range events {
		owned := maps.Clone(events[i].Partitions)
		for topic, partitions := range owned {
			owned[topic] = slices.Clone(partitions)
		}
		events[i].Partitions = owned
	}
	return events
}

// HistoryAround is a group's History, and between its events what the test did to the time, to brokers and to the group's clients: for a reader. From off the loop.
func (j *Journal) HistoryAround(group string) (events []groups.Event) {
	j.Loop.Inspect(func() {
		scope := ScopeOf(group)
		clients := map[string]bool{"": true} // "": all are cut off
		for _, some := range j.history.chunks {
			for i := range some {
				e := &some[i]
				switch {
				case e.Group == group:
					clients[e.ClientID] = true
					if scope != "" && e.ClientID != "" {
						clients[scope+e.ClientID] = true // the full name of a supervised process
					}
				case len(events) == 0 || e.Group != "":
					continue // not yet of interest, or another group's
				case e.Kind == EventTimeMoved || e.Kind == EventBrokerStopped || e.Kind == EventBrokerStarted || e.Kind == EventTestEnded || e.Kind == EventDeadline:
				case (e.Kind == EventPaused || e.Kind == EventResumed || e.Kind == EventProcess) && clients[e.ClientID]:
				default:
					continue
				}
				events = append(events, *e)
			}
		}
	})
	return events
}

// historyNow is History for callers on the loop.
func (j *Journal) historyNow(group string) []groups.Event {
	var events []groups.Event
	for _, some := range j.history.chunks {
		for i := range some {
			if e := &some[i]; group == "" || e.Group == group {
				events = append(events, *e)
			}
		}
	}
	return events
}

// StartedAt is the broker's time when the cluster was started.
func (j *Journal) StartedAt() time.Time { return j.history.started }

// EventSkipped is a fetch past records that the owner's group was never sent and has not committed.
const EventSkipped groups.EventKind = "skipped"

// EventDropped is records that went because of Options.MaxMemory.
const EventDropped groups.EventKind = "records dropped"

// EventTransaction is a step of a transactional id.
const EventTransaction groups.EventKind = "transaction"
