package process

import (
	"cmp"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Kafka rejects the successor of a static KIP-848 member that has not left, until the member's session
// expires. A restart therefore keeps such a member, so that the application sees UNRELEASED_INSTANCE_ID.
// The session ends once the application has shown that it survives the error: at the join after the last
// rejection, or at its next restart.

// RejectedJoins is how many joins get that error. franz-go reports it only after three retries.
const RejectedJoins = 4

// unreleased is a static KIP-848 member of a replaced incarnation. Registry.mu guards it.
type unreleased struct {
	process    string // the full name
	instanceID string
	rejections int
}

// keepUnreleased must be called for such a member, with Registry.mu held.
func (reg *Registry) keepUnreleased(group string, m model.MemberState, owner *transport.Owner) {
	if key := (memberKey{group, m.ID}); reg.unreleased[key] == nil {
		reg.unreleased[key] = &unreleased{process: owner.FullName, instanceID: m.InstanceID}
	}
}

// CountJoins is the request stage after Track. It counts the joins that an unreleased member keeps out,
// and ends that member's session before the next one.
func (reg *Registry) CountJoins(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	instanceID, isJoin := joinOf(r.Body)
	if !isJoin {
		return next(r)
	}
	group, process := wire.GroupOf(r.Body), r.Session.FullName("")
	reg.mu.Lock()
	blocker := reg.blockerOf(group, instanceID)
	if blocker != nil {
		process = blocker.process
	}
	// A process that returns with another instance ID, or with none, gets no error from Kafka.
	isOver := len(reg.unreleased) > 0 && (blocker == nil || blocker.rejections >= RejectedJoins)
	reg.mu.Unlock()
	if isOver {
		reg.release(process, func(id string) bool { return id == group })
	}
	resp, err := next(r)
	heartbeat, ok := resp.(*kmsg.ConsumerGroupHeartbeatResponse)
	if ok && blocker != nil && wire.Code(heartbeat.ErrorCode) == wire.UnreleasedInstanceID {
		reg.noteRejection(blocker, r.Session.Owner)
	}
	return resp, err
}

// joinOf reports whether a request joins a consumer group. It returns an instance ID only under KIP-848.
func joinOf(req kmsg.Request) (instanceID string, isJoin bool) {
	switch req := req.(type) {
	case *kmsg.JoinGroupRequest:
		return "", true
	case *kmsg.ConsumerGroupHeartbeatRequest:
		return *cmp.Or(req.InstanceID, new("")), req.MemberEpoch == 0
	}
	return "", false
}

// blockerOf returns the unreleased member with an instance ID, or nil. The caller holds Registry.mu.
func (reg *Registry) blockerOf(group, instanceID string) *unreleased {
	for key, u := range reg.unreleased {
		if key.group == group && u.instanceID == instanceID {
			return u
		}
	}
	return nil
}

// noteRejection also renews the client's time to start, which its backoffs would otherwise use up.
func (reg *Registry) noteRejection(blocker *unreleased, client *transport.Owner) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	blocker.rejections++
	if l := reg.latest[client]; l != nil && l.beforeStop == nil {
		l.overdue, l.limitAt = false, time.Now().Add(l.StartLimit)
		l.limit.Reset(l.StartLimit)
	}
}

// release evicts a process's unreleased members from the groups that match.
func (reg *Registry) release(process string, matches func(group string) bool) {
	found := map[string][]string{}
	reg.mu.Lock()
	for key, u := range reg.unreleased {
		if u.process == process && matches(key.group) {
			found[key.group], u.rejections = append(found[key.group], key.id), RejectedJoins
		}
	}
	reg.mu.Unlock()
	for _, group := range sorted.Keys(found) {
		sorted.Sort(found[group])
		_, err := reg.Controls.EvictReplaced(group, timeoutSkipped, found[group]...) // they may have expired
		if err != nil && !reg.hasCoordinator(group) {
			continue // the next join tries again
		}
		reg.mu.Lock()
		for _, id := range found[group] {
			delete(reg.unreleased, memberKey{group, id})
		}
		reg.mu.Unlock()
	}
}

func (reg *Registry) hasCoordinator(group string) (ok bool) {
	reg.Loop.Inspect(func() { ok = !reg.Groups.LoadedAt(group).IsZero() })
	return ok
}

// IsUnreleased reports whether a member is one that a restart has kept.
func (reg *Registry) IsUnreleased(group, member string) bool {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return reg.unreleased[memberKey{group, member}] != nil
}

// HasUnreleased reports whether a restart has kept a static KIP-848 member in a group.
func (reg *Registry) HasUnreleased(group string) bool {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for key := range reg.unreleased {
		if key.group == group {
			return true
		}
	}
	return false
}
