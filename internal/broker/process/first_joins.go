package process

import (
	"cmp"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// A coordinator stores a classic member only with its first assignment. If the join is interrupted before
// then, nothing in the group shows that the client will ask again, or which topics it reads.

// backoffMargin extends the limit for kafka-go, whose backoff of 5 s equals the default limit.
const backoffMargin = time.Second

// firstJoin is an incarnation's first join of a classic group.
type firstJoin struct {
	seenAt   time.Time // the start or the end of its latest request
	backsOff bool      // the client may be kafka-go
	isDone   bool      // it has got an assignment
	isFutile bool      // it has got a final error, or has had its time; a new request resets that
}

// noteJoin must be called before a request is handled, with a nil response, and again afterwards. A
// LeaveGroup request changes nothing, because kafka-go sends one after each error.
func (reg *Registry) noteJoin(r *transport.Request, response protocol.Response) {
	if r.Session.Owner == nil || (r.Key != wire.JoinGroup && r.Key != wire.SyncGroup) {
		return
	}
	reg.mu.Lock()
	defer reg.mu.Unlock()
	l, group := reg.latest[r.Session.Owner], wire.GroupOf(r.Body)
	if l == nil || l.firstJoins[group].isDone {
		return
	}
	j := firstJoin{seenAt: time.Now(), backsOff: r.Traits().Has(clientprofile.DisconnectsToRejoin)}
	switch resp := response.(type) {
	case *kmsg.JoinGroupResponse:
		j.isFutile = wire.RejectsJoin(wire.Code(resp.ErrorCode))
	case *kmsg.SyncGroupResponse:
		j.isDone, j.isFutile = resp.ErrorCode == 0, wire.RejectsJoin(wire.Code(resp.ErrorCode))
	}
	if l.firstJoins == nil {
		l.firstJoins = map[string]firstJoin{}
	}
	l.firstJoins[group] = j
	if j.isFutile {
		reg.Loop.Notify()
	}
}

// UnfinishedJoin is a running process that has begun its first join of a group, and has no assignment yet.
type UnfinishedJoin struct {
	*transport.Owner
	Group string
	Since time.Time // from when its time to ask again counts
}

// String describes the join for a failure message.
func (j UnfinishedJoin) String() string {
	return fmt.Sprintf("process %q is about to join group %s: its first join has not finished", display.Bounded(j.Name), display.Name(j.Group))
}

// UnfinishedJoins returns the unfinished joins of the groups that match, except those of the processes that
// the test blocks or stops. It runs on the loop.
func (reg *Registry) UnfinishedJoins(matches func(group string) bool) (all []UnfinishedJoin) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	s := reg.snapshot()
	for _, p := range s.processes {
		isRunning := p.phase != ended && p.phase != cutOff && !p.isStopping
		for group, j := range p.firstJoins {
			if isRunning && !j.isDone && !j.isFutile && matches(group) && !s.isBlocked(p.owner) {
				all = append(all, UnfinishedJoin{p.owner, group, j.countsFrom(reg.Groups.LoadedAt(group))})
			}
		}
	}
	sorted.Func(all, func(a, b UnfinishedJoin) int {
		return cmp.Or(cmp.Compare(a.FullName, b.FullName), cmp.Compare(a.Group, b.Group))
	})
	return all
}

func (j firstJoin) countsFrom(loadedAt time.Time) time.Time {
	since := j.seenAt
	if loadedAt.After(since) {
		since = loadedAt
	}
	if j.backsOff {
		return since.Add(backoffMargin)
	}
	return since
}

// Abandon keeps a join that has had its time from delaying a wait after the next load, and adds
// that limit to the timeline. It does nothing while the group has no coordinator. It runs on the loop.
func (reg *Registry) Abandon(unfinished UnfinishedJoin, limit time.Duration) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	l, loadedAt := reg.latest[unfinished.Owner], reg.Groups.LoadedAt(unfinished.Group)
	if l == nil || loadedAt.IsZero() {
		return
	}
	j := l.firstJoins[unfinished.Group]
	if hasAskedAgain := j.countsFrom(loadedAt).After(unfinished.Since); !hasAskedAgain {
		j.isFutile = true
		l.firstJoins[unfinished.Group] = j
		reg.Journal.NoteTimeLimitIn(l.Scope, "a wait continues", limit,
			fmt.Sprintf("process %q has not finished its first join of group %s", display.Bounded(unfinished.Name), display.Name(unfinished.Group)))
	}
}
