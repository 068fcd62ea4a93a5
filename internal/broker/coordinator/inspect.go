package coordinator

import (
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// State returns a snapshot of a group, in which each member has the ID of its current client. ok is
// false if the group does not exist. It runs on the loop, or inside Loop.Inspect.
func (co *Groups) State(group string) (s groups.State, ok bool) {
	if sh := co.shardNow(group); sh != nil {
		return co.clients.Group(group).State(sh)
	}
	return s, ok
}

// Has reports whether a group exists. It runs on the loop.
func (co *Groups) Has(group string) (ok bool) {
	if sh := co.shardNow(group); sh != nil {
		_, ok = sh.Epoch(group)
	}
	return ok
}

// Leaderless reports whether the group's partition of __consumer_offsets has no leader, in which
// case the group is not loaded. It runs on the loop.
func (co *Groups) Leaderless(group string) bool {
	p := co.logOf(protocol.OffsetsTopic, group)
	return p != nil && p.State.Load().Leader < 0
}

// AnyLeaderless reports whether Leaderless holds for some group IDs. It runs on the loop.
func (co *Groups) AnyLeaderless() bool {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	return t != nil && slices.ContainsFunc(t.Partitions, func(p *metadata.Partition) bool { return p.State.Load().Leader < 0 })
}

// shardNow returns a group's shard, or nil if it has none at the moment. It runs on the loop.
func (co *Groups) shardNow(group string) *shard {
	if p := co.logOf(protocol.OffsetsTopic, group); p != nil {
		return co.shards[p.Index]
	}
	return nil
}

// IDs returns the sorted IDs of all groups. It runs on the loop.
func (co *Groups) IDs() []string {
	var ids []string
	for _, sh := range co.order {
		ids = append(ids, sh.GroupIDs()...)
	}
	sorted.Sort(ids)
	return ids
}

// Expiring returns the sorted IDs of the groups that can lose a committed offset if time is skipped to
// until. It runs on the loop.
func (co *Groups) Expiring(until time.Time) (ids []string) {
	isAbandoned := func(group string) bool {
		s, _ := co.State(group)
		return !slices.ContainsFunc(s.Members, func(m groups.MemberState) bool { return co.Status(group, m.ID).Heartbeats() })
	}
	for _, sh := range co.order {
		ids = append(ids, sh.Expiring(co.Clock.Now(), until, isAbandoned)...)
	}
	sorted.Sort(ids)
	return ids
}

// Clients returns the clients of a group, for inspection. It runs on the loop.
func (co *Groups) Clients(group string) *members.Group { return co.clients.Group(group) }

// Status returns the status of a member's client. It runs on the loop.
func (co *Groups) Status(group, member string) members.Status {
	return co.clients.Group(group).Status(time.Now(), member)
}

// TargetNeedsFastForward reports whether a group's next target may wait for time to pass on a clock
// that only the test moves. It runs on the loop.
func (co *Groups) TargetNeedsFastForward(s groups.State) bool {
	_, hasOwnInterval := co.Meta.Configs.GroupSetting(s.ID, "consumer.assignment.interval.ms")
	hasNoInterval := s.Protocol == groupstate.Consumer && co.config.ConsumerAssignment == 0 && !hasOwnInterval
	return co.Clock.Manual() && !(hasNoInterval && co.config.Prompt)
}

// Expected returns a group's unmet expectation. It runs on the loop.
func (co *Groups) Expected(group string) groupcontrol.Expectation {
	return groupcontrol.Of(&co.controls, group).Expect
}

// AdmissionDelay is members.Group.AdmissionDelay. It returns the longest delay of the groups whose
// IDs have a prefix. It runs on the loop.
func (co *Groups) AdmissionDelay(prefix string, since time.Time) (longest time.Duration) {
	for id := range co.lockstep {
		if strings.HasPrefix(id, prefix) {
			longest = max(longest, co.clients.Group(id).AdmissionDelay(since, time.Now()))
		}
	}
	return longest
}

// LockstepGroups returns the sorted IDs of the groups in lockstep. It runs on the loop.
func (co *Groups) LockstepGroups() []string {
	return slices.DeleteFunc(groupcontrol.Groups(&co.controls), func(id string) bool {
		return !groupcontrol.Of(&co.controls, id).Lockstep
	})
}

// Stalled returns the IDs of the connected members that have stopped sending heartbeats. It runs on
// the loop.
func (co *Groups) Stalled(s groups.State) []string {
	return co.clients.Group(s.ID).Stalled(time.Now(), s, co.parked(s.ID))
}

// OwnerOf returns the supervised process of a member's current client, or nil. It runs on the loop.
func (co *Groups) OwnerOf(group, member string) *transport.Owner {
	if c := connected(co.clients.Group(group).Client(member)); c != nil {
		return c.conn.Owner
	}
	return nil
}

// MembersByClientID counts the members that belong to no supervised process, by client ID and group. It runs
// on the loop.
func (co *Groups) MembersByClientID() map[string]map[string]int {
	counts := map[string]map[string]int{}
	for _, group := range co.clients.Occupied() {
		for _, c := range co.clients.Group(group).Clients() {
			if c.Process != nil {
				continue
			}
			if counts[c.ID] == nil {
				counts[c.ID] = map[string]int{}
			}
			counts[c.ID][group]++
		}
	}
	return counts
}

// IsDelayed reports whether a fault rule blocks the connection of a member's client. It runs on the loop.
func (co *Groups) IsDelayed(group, member string) bool {
	c := connected(co.clients.Group(group).Client(member))
	return c != nil && c.conn.Delay().Kind == transport.ByRule
}

// MaySee reports whether a member's client may describe a topic, as a regex subscription requires.
// It runs on the loop.
func (co *Groups) MaySee(group, member, topic string) bool {
	c := connected(co.clients.Group(group).Client(member))
	return c == nil || co.MayDescribe == nil || co.MayDescribe(c.subject, topic)
}
