package fakekafka

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
)

// Step is a point in a group's protocol that [Group.Hold] can block.
type Step string

const (
	// JoinBarrier is the end of a classic join phase, after all members have joined and before any
	// gets a response.
	JoinBarrier Step = "JoinBarrier"
	// Join is a JoinGroup, or a heartbeat that joins, before it is handled.
	Join Step = "Join"
	// Sync is the leader's SyncGroup request, with the assignment, before it is handled.
	Sync Step = "Sync"
	// Assign is the run of the server-side assignor of a consumer, share or streams group.
	Assign Step = "Assign"
	// RevokeAck is the KIP-848 or streams heartbeat in which a member first reports that it has
	// given up all that it was told to revoke. For a cooperative classic member, hold Join instead.
	RevokeAck Step = "RevokeAck"
	// Commit is an OffsetCommit, a TxnOffsetCommit or a share consumer's acknowledgement, before it
	// is handled.
	Commit Step = "Commit"
	// Beat is a heartbeat of any protocol, before it is handled. Heartbeats that are already
	// waiting at the coordinator get their response when the hold begins, so each member's next one
	// arrives an interval later.
	Beat Step = "Beat"
	// Leave is a LeaveGroup, or a heartbeat that leaves, before it is handled.
	Leave Step = "Leave"
)

var steps = []Step{JoinBarrier, Join, Sync, Assign, RevokeAck, Commit, Beat, Leave}

// Hold blocks the group at a step until the hold is released. Other groups continue. Release two
// holds in a chosen order to reproduce a race.
//
// A blocked request also blocks all later requests on its connection, as in Kafka. Most clients
// send heartbeats and commits on one connection, so a hold of Beat or RevokeAck stops that member's
// commits, and a hold of Commit stops its heartbeats.
//
// The group need not exist yet. The test fails at its end if the group has never existed and no
// client has asked for it, while the cluster or scope has had another group.
func (g *Group) Hold(step Step) *Hold {
	g.k.helper.Helper()
	if err := g.checkID(); err != nil {
		h := &Hold{k: g.k, group: g, step: step, gate: g.k.embedded().Faults.NewGate(g.holdName(step))}
		h.err = g.k.reportError(h.gate.Name, err)
		return h
	}
	if isInsideCoordinator := step == JoinBarrier || step == Assign; isInsideCoordinator {
		h := &Hold{k: g.k, group: g, step: step}
		if h.err = g.k.reportError(h.Name(), g.k.embedded().Controls.Hold(g.id, groups.Step(step))); h.err != nil {
			h.once.Do(func() {}) // there is nothing to release
			return h
		}
		g.addHold(h)
		return h
	}
	h := &Hold{k: g.k, group: g, step: step}
	h.gate = g.k.embedded().Faults.NewGate(g.holdName(step))
	when, key := g.k.embedded().StepRequests(g.id, string(step))
	if when == nil {
		h.err = g.k.reportError(h.gate.Name, fmt.Errorf("there is no step %q; there are %q", step, steps))
		return h
	}
	h.rule = &fault.Rule{
		Key:       key,
		Partition: -1,
		Group:     g.id,
		Internal:  true,
		Name:      h.gate.Name,
		When:      when,
		Action:    fault.Action{Hold: h.gate},
	}
	if err := g.k.core.Backend.CheckOpen(); err != nil {
		h.err = g.k.reportError(h.gate.Name, err)
		return h
	}
	g.k.embedded().Faults.AddRule(h.rule)
	g.addHold(h)
	g.k.settle()
	return h
}

func (g *Group) addHold(h *Hold) {
	g.checkNameAtEnd(h.Name(), "correct the name, or remove the hold")
	g.k.addHold(h)
}

// unreachedSteps explains why a group with members may not reach a step. The reason for Commit
// depends on the earlier commits; see explainUnreached.
var unreachedSteps = map[Step]struct {
	only    string // the protocol that has the step: "classic", "consumer" for all others, or "" for any
	instead string // what to hold under another protocol
	why     string
}{
	JoinBarrier: {"classic", "Assign holds the assignment there", alreadyPassed},
	Join:        {why: alreadyPassed},
	Sync:        {"classic", "Assign holds the assignment there", alreadyPassed},
	Assign:      {"consumer", "Sync holds the leader's assignment there", alreadyPassed},
	RevokeAck: {"consumer", "a cooperative member acknowledges with its second JoinGroup, so hold Join",
		"no member has acknowledged a revocation since the hold: a member must lose partitions first, as when another joins"},
	Beat:  {why: "no heartbeat has arrived since the hold: clients send one an interval after the last response, 3 s by default; scripted members send none while nothing changes"},
	Leave: {why: "no member has left since the hold. Crashed clients send no leave request, and static classic members normally send none"},
}

const alreadyPassed = "its members passed this step before the hold: %s before the clients start, or start another rebalance"

// explainUnreached completes the error of a wait for a group's hold.
func (h *Hold) explainUnreached(err error) error {
	g := h.group
	if h.step != Commit {
		return g.explain(err, diagnose.Wait{For: diagnose.Members, Size: 1}, h.unreachedHints()...)
	}
	if plain, transactional := h.k.diagnose().Group(g.id).CommitCounts(); plain+transactional > 0 {
		err = fmt.Errorf("%w\n    its clients have sent %s, none since the hold", err, count(plain+transactional, "commit"))
	}
	return g.explainCommit(err)
}

// unreachedHints explains why nothing has reached the hold. It returns nil for a group without
// members, which has other causes.
func (h *Hold) unreachedHints() []string {
	s := h.group.State()
	step := unreachedSteps[h.step]
	wrongProtocol := step.only != "" && (step.only == groupstate.Classic) != (s.Protocol == groupstate.Classic)
	switch {
	case len(s.Members) == 0:
		return nil
	case h.step == RevokeAck && s.Protocol == groupstate.Share:
		return []string{"a share group does not acknowledge revocations: Assign holds the assignment there"}
	case wrongProtocol:
		return []string{fmt.Sprintf("%s is a step of groups of the %s protocol, this one's is %s: %s",
			h.step, step.only, s.Protocol, step.instead)}
	case h.k.embedded().Faults.HasBacklog(journal.RequestQuery{Group: h.group.id}):
		return nil // the request may have been sent
	case step.why == alreadyPassed:
		return []string{fmt.Sprintf(alreadyPassed, h.k.pick("call Hold", "add the hold"))}
	case step.why != "":
		return []string{step.why}
	}
	return nil // there is no such step
}
