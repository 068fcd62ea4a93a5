package process

import (
	"cmp"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// A coordinator stores a classic member only with its first assignment. If it stops before then, nothing
// in the group shows that the client will ask again.

// unfinishedJoin is a join of a classic group that has got neither an assignment nor a final error.
type unfinishedJoin struct {
	sentAt time.Time
	loads  uint64 // the coordinator's count at that time
}

// noteJoinRequest must be called before a request is handled.
func (reg *Registry) noteJoinRequest(r *transport.Request) {
	if r.Key != wire.JoinGroup || r.Session.Owner == nil {
		return
	}
	reg.mu.Lock()
	defer reg.mu.Unlock()
	l, group := reg.latest[r.Session.Owner], wire.GroupOf(r.Body)
	if l == nil {
		return
	}
	if l.joining == nil {
		l.joining = map[string]unfinishedJoin{}
	}
	if _, isRetry := l.joining[group]; !isRetry {
		l.joining[group] = unfinishedJoin{time.Now(), reg.Groups.Loads()}
	}
}

// noteJoinResult ends an unfinished join if a response decides it.
func (reg *Registry) noteJoinResult(r *transport.Request, response protocol.Response) {
	if r.Session.Owner == nil || !endsJoin(response) {
		return
	}
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.latest[r.Session.Owner]; l != nil {
		delete(l.joining, wire.GroupOf(r.Body))
	}
}

func endsJoin(response protocol.Response) bool {
	switch resp := response.(type) {
	case *kmsg.JoinGroupResponse:
		return resp.ErrorCode != 0 && !joinsAgainAfter(wire.Code(resp.ErrorCode))
	case *kmsg.SyncGroupResponse:
		return !joinsAgainAfter(wire.Code(resp.ErrorCode))
	case *kmsg.LeaveGroupResponse:
		return true
	}
	return false
}

func joinsAgainAfter(code wire.Code) bool {
	switch code {
	case wire.MemberIDRequired, wire.UnknownMemberID, wire.IllegalGeneration, wire.RebalanceInProgress,
		wire.NotCoordinator, wire.CoordinatorNotAvailable, wire.CoordinatorLoadInProgress:
		return true
	}
	return false
}

// LostJoin is a running process whose coordinator has stopped or moved during its join.
type LostJoin struct {
	*transport.Owner
	Group string
	Since time.Time // from when it could join again

	hasCoordinator bool
}

// String describes the join for a failure message.
func (j LostJoin) String() string {
	return fmt.Sprintf("process %q is about to join group %s: the coordinator has lost its join", display.Bounded(j.Name), display.Name(j.Group))
}

// LostJoins returns the lost joins of the groups that match, except those of the processes that the test
// blocks or stops. It runs on the loop.
func (reg *Registry) LostJoins(matches func(group string) bool) (all []LostJoin) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	s := reg.snapshot()
	for _, p := range s.processes {
		for group, j := range p.joining {
			if !matches(group) || p.phase == ended || p.phase == cutOff || p.isStopping {
				continue
			}
			if loadedAt, isLost := reg.Groups.ReplacedSince(group, j.loads); isLost && !s.isBlocked(p.owner) {
				all = append(all, LostJoin{p.owner, group, j.retriesFrom(loadedAt), !loadedAt.IsZero()})
			}
		}
	}
	sorted.Func(all, func(a, b LostJoin) int {
		return cmp.Or(cmp.Compare(a.FullName, b.FullName), cmp.Compare(a.Group, b.Group))
	})
	return all
}

func (j unfinishedJoin) retriesFrom(loadedAt time.Time) time.Time {
	if loadedAt.IsZero() {
		return j.sentAt
	}
	return loadedAt
}

// Abandon removes a join that its process has not repeated in time, so that it delays no wait after the
// next load. It keeps the join while the group has no coordinator. It runs on the loop.
func (reg *Registry) Abandon(j LostJoin) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l := reg.latest[j.Owner]; l != nil && j.hasCoordinator {
		delete(l.joining, j.Group)
	}
}
