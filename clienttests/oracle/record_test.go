//go:build long

package oracle

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// record holds what the clients reported and what the test did, and the truth derived from both.
// It never reads from fakekafka. The methods of ownership and logs need the lock.
type record struct {
	mu sync.Mutex
	ownership
	logs
	clients map[string]*incarnation // the latest, by client ID
	// From the clients' requests and responses; see watchFetches.
	sessions   map[sessionID]*session
	topicNames map[[16]byte]string

	start   time.Time
	lines   []string
	changed chan struct{} // has a value if something was recorded since the last receive
}

func newRecord(readCommitted bool) *record {
	return &record{
		ownership: newOwnership(), logs: newLogs(readCommitted), clients: map[string]*incarnation{},
		sessions: map[sessionID]*session{}, topicNames: map[[16]byte]string{},
		start: time.Now(), changed: make(chan struct{}, 1),
	}
}

func (r *record) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// note adds a line, and calls update with the lock held unless it is nil.
func (r *record) note(update func(), format string, args ...any) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.addLine(format, args...)
	if update != nil {
		update()
	}
	r.signal()
}

func (r *record) addLine(format string, args ...any) {
	r.lines = append(r.lines, fmt.Sprintf("%8.3f %s", time.Since(r.start).Seconds(), fmt.Sprintf(format, args...)))
}

func (r *record) signal() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

func (r *record) String() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return strings.Join(r.lines, "\n")
}

// incarnation is one run of a member's client. It receives the client's callbacks.
type incarnation struct {
	rec      *record
	member   string
	clientID string
	client   client
	started  chan struct{} // closed when client is set
	adapted  bool          // its adapter reports its polls

	// The record's lock guards these fields.
	holds         map[partition]bool  // according to the callbacks alone
	joined        bool                // it has had an assignment since it started or was removed
	ended         bool                // it crashed or is closing, so its callbacks no longer count
	offered       []partition         // sent in a SyncGroup response, and not reported by a callback yet
	rejoining     bool                // it has sent JoinGroup since, so an assignment callback is for a discarded one
	offers        map[partition]offer // under KIP-848
	lastError     string
	groupNotFound bool // a KIP-848 heartbeat has failed with GROUP_ID_NOT_FOUND

	// See watchFetches.
	cursors              map[partition]cursor
	assignments, lookups map[partition]int
}

func (r *record) newIncarnation(member, clientID string) *incarnation {
	in := &incarnation{
		rec: r, member: member, clientID: clientID, started: make(chan struct{}),
		holds: map[partition]bool{}, cursors: map[partition]cursor{},
		assignments: map[partition]int{}, lookups: map[partition]int{},
	}
	r.locked(func() { r.clients[clientID] = in })
	return in
}

func (in *incarnation) callback(name string, partitions []partition, update func()) {
	in.rec.note(func() {
		if !in.ended {
			in.rec.callbacks++
			update()
		}
	}, "    %s: %s %v", in.clientID, name, partitions)
}

func (in *incarnation) assigned(partitions []partition) {
	in.callback("assigned", partitions, func() {
		if in.rejoining {
			return
		}
		in.joined, in.offered = true, nil
		in.rec.rounds[in.member]++
		for _, p := range partitions {
			switch {
			case in.holds[p]:
			case in.rec.exists(p):
				in.rec.acquire(in.member, p)
			default: // the leader's metadata is stale; the client will revoke what does not exist
				in.rec.revocations.add(revocation(in.member, p), false)
			}
			if !in.holds[p] {
				in.assignments[p]++
			}
			in.holds[p] = true
			delete(in.offers, p)
		}
	})
}

func (in *incarnation) revoked(partitions []partition) { in.giveUp("revoked", partitions) }

func (in *incarnation) lost(partitions []partition) { in.giveUp("lost", partitions) }

func (in *incarnation) giveUp(how string, partitions []partition) {
	if len(partitions) == 0 {
		return
	}
	in.callback(how, partitions, func() {
		for _, p := range partitions {
			delete(in.holds, p)
			in.rec.revoke(in.member, p, how == "lost")
		}
	})
}

func (in *incarnation) heldExcept(partitions []partition) (held []partition) {
	in.rec.locked(func() { held = sorted(in.holds) })
	return without(held, partitions...)
}

func (in *incarnation) received(p partition, offset int64) {
	in.rec.locked(func() {
		if in.rec.receive(p, offset, in.adapted && !in.ended) {
			in.rec.addLine("    %s: polled %s", in.clientID, position(p, offset))
			in.rec.signal()
		}
	})
}

// failed notes an error of the client, unless it is nil or a repetition.
func (in *incarnation) failed(err error) {
	if err == nil {
		return
	}
	var repeated bool
	in.rec.locked(func() { repeated, in.lastError = in.lastError == err.Error(), err.Error() })
	if !repeated {
		in.rec.note(nil, "    %s: error: %v", in.clientID, err)
	}
}

// holdsExactly reports whether the callbacks have left the client with these partitions.
func (in *incarnation) holdsExactly(partitions []partition) bool {
	return slices.Equal(sorted(in.holds), partitions)
}
