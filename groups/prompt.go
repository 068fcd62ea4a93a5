package groups

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/clientprofile"
)

// This file has the rules that make rebalances quick with unmodified clients: when an answer waits for news. The protocol's rules
// don't know about them; with Config.Prompt off none of them acts.

// streamsAssignor is the protocol name of Kafka Streams in a classic group.
const streamsAssignor = "stream"

// ClosesUnheard reports whether a member's client waits for its heartbeat response on close
// without sending anything first. Static Java consumers and Kafka Streams do so. So does
// kafka-go, which is reported only if it has partitions. Their heartbeats are not held.
func (s *Shard) ClosesUnheard(group, member string, c Client) bool {
	g := s.groups[group]
	if g != nil && g.classic != nil && c.Software == "" {
		m := g.classic.members[member]
		return m != nil && looksLikeKafkaGo(m) && m.hasPartitions()
	}
	if g == nil || c.library() != clientprofile.Java {
		return false
	}
	if g.consumer != nil {
		m := g.consumer.members[member] // in a group of both protocols
		return m != nil && m.instanceID != nil
	}
	if g.classic == nil {
		return false
	}
	m := g.classic.members[member]
	return m != nil && (m.instanceID != nil || g.classic.protocol != nil && *g.classic.protocol == streamsAssignor)
}

// hasPartitions says whether the member was assigned any.
func (m *classicMember) hasPartitions() bool {
	topics, _ := subscription.AssignedPartitions(m.assignment)
	return len(topics) > 0
}

// looksLikeKafkaGo knows kafka-go by its subscription: it says to be of version 1 but ends where one of version 0 does.
func looksLikeKafkaGo(m *classicMember) bool {
	return len(m.protocols) > 0 && !slices.ContainsFunc(m.protocols, func(p protocol) bool {
		_, rest, err := subscription.DecodeV0(p.metadata)
		return err != nil || len(rest) > 0 || p.metadata[1] != 1
	})
}

// holdHeartbeat lets a heartbeat wait for news if there is none and its client bears that.
func (s *Shard) holdHeartbeat(c Command, req *kmsg.HeartbeatRequest, m *classicMember) bool {
	if !s.cfg.Prompt || c.Ticket == 0 || s.groups[req.Group].classic.state != classicStable || m.sync != nil {
		return false
	}
	limit := c.Client.library().ClassicHold(m.sessionTimeout)
	if limit <= 0 || s.ClosesUnheard(req.Group, m.id, c.Client) {
		return false
	}
	s.park(c, req, m, limit)
	return true
}

// beatsInTransaction says that offsets of an open transaction wait in the group, and the client is kgo: it sends a heartbeat after its TxnOffsetCommit
// and does not end the transaction before it is answered, so as to know that it is still a member. None of its heartbeats is held then.
func (s *Shard) beatsInTransaction(c Client, group string) bool {
	return isKgo(c) && len(s.groups[group].offsets.Pending) > 0
}

func isKgo(c Client) bool { return c.library() == clientprofile.FranzGo }

// transactionOpened answers the held heartbeat of the member whose offsets a client has added to a transaction, if that client sends its next one now.
func (s *Shard) transactionOpened(c Client, g *group, member string) {
	if isKgo(c) && g != nil && g.consumer != nil && g.consumer.members[member] != nil {
		s.releaseMember(g.consumer.members[member])
	}
}

// park lets a heartbeat wait.
func (s *Shard) park(c Command, req *kmsg.HeartbeatRequest, m *classicMember, limit time.Duration) {
	s.releaseHeld(m.beat) // of another connection
	var h *heldReply
	letGo := func(then func()) func() {
		return func() {
			if m.beat == h {
				m.beat = nil
			}
			if g := s.groups[req.Group]; g != nil && g.consumer != nil { // it was upgraded, and the member's heartbeat with it
				if m := g.consumer.members[req.MemberID]; m != nil && m.held == h {
					m.held = nil
				}
			}
			then()
		}
	}
	h = s.holdReply(c.Ticket, req.Group, m.id, limit, letGo(func() { s.heartbeatAgain(c, req) }),
		letGo(func() { s.reply(c.Ticket, heartbeatAnswer(req, errNotCoordinator)) }))
	m.beat = h
}

// librdkafkaAssigns is the time that librdkafka gets to hand an assignment to the application. It does not listen while it does: a
// REBALANCE_IN_PROGRESS in a heartbeat's answer is lost on it then, and it hears the next a whole interval later.
const librdkafkaAssigns = 100 * time.Millisecond

// deaf is how long the member won't listen to news yet.
func (s *Shard) deaf(m *classicMember) time.Duration {
	if !s.cfg.Prompt || m.syncedAt.IsZero() || !isLibrdkafka(m.software) {
		return 0
	}
	return librdkafkaAssigns - s.now.Sub(m.syncedAt)
}

// tellNews answers a held heartbeat because the group rebalances.
func (s *Shard) tellNews(m *classicMember) {
	if d := s.deaf(m); d > 0 && m.beat != nil {
		s.startTimer(&m.beat.timer, d)
		return
	}
	s.releaseHeld(m.beat)
}

// delayNews lets a heartbeat wait that would tell of a rebalance too early.
func (s *Shard) delayNews(c Command, req *kmsg.HeartbeatRequest, m *classicMember) bool {
	d := s.deaf(m)
	if d <= 0 || c.Ticket == 0 || m.join != nil {
		return false
	}
	s.park(c, req, m, d)
	return true
}

// arrivals bounds an initial delay that begins anew with each arrival.
type arrivals struct {
	end   time.Time // no later than this the group goes on: Kafka's bound
	hints time.Time // after this only who joins extends the delay
}

// hintDelays is how many initial delays those may be waited for that are on their way, but have not joined.
const hintDelays = 10

// delaysByArrivals says how an initial delay ends that nobody has set. Kafka looks at the end of each delay whether somebody came within it; here it
// is counted from the last arrival: who comes within a delay of the one before shares the generation, and the group goes on up to a delay earlier. Clients
// that are on their way count too: started in the same instant, they get the processor one after the other.
func (s *Shard) delaysByArrivals() bool {
	return s.cfg.Prompt && !s.cfg.InitialRebalanceDelaySet && s.cfg.InitialRebalanceDelay > 0
}

// awaitArrivals begins an initial delay with the first member.
func (s *Shard) awaitArrivals(g *group) {
	c := g.classic
	d := s.cfg.InitialRebalanceDelay
	c.arrivals = arrivals{end: s.now.Add(max(c.rebalanceTimeout(), d)), hints: s.now.Add(hintDelays * d)}
	if !slices.ContainsFunc(c.order, (*classicMember).rejoinsSlowly) {
		d, c.arrivals = 0, arrivals{end: s.now, hints: s.now}
	}
	c.joinTimer.kind = timerInitialDelay
	c.joinTimer.fire = func() { s.completeJoin(g) }
	s.startTimer(&c.joinTimer, d)
}

// rejoinsSlowly reports whether a second generation would cost the member more than the initial
// delay does. librdkafka joins at most once a second, whatever its timers are.
func (m *classicMember) rejoinsSlowly() bool { return !m.shortTimers || isLibrdkafka(m.software) }

// arrived lets the initial delay begin anew, if it runs: a member has joined.
func (s *Shard) arrived(c *classicGroup) { s.extendDelay(c, c.arrivals.end) }

// onItsWay is arrived for a client that will join soon: it has looked the coordinator up, or was given a member id.
func (s *Shard) onItsWay(c *classicGroup) { s.extendDelay(c, c.arrivals.hints) }

func (s *Shard) extendDelay(c *classicGroup, until time.Time) {
	if !s.delaysByArrivals() || c.joinTimer.kind != timerInitialDelay || !c.joinTimer.Running() {
		return
	}
	at := s.now.Add(s.cfg.InitialRebalanceDelay)
	if at.After(until) {
		at = until
	}
	if at.After(c.joinTimer.At()) {
		s.startTimer(&c.joinTimer, at.Sub(s.now))
	}
}

// LookedUp records a FindCoordinator request for the group, which suggests that a client will
// join.
func (s *Shard) LookedUp(now time.Time, id string) Effects {
	s.begin(now)
	if g := s.groups[id]; g != nil && g.classic != nil && s.phase == phaseActive {
		s.onItsWay(g.classic)
	}
	return s.end()
}

// secondRoundWait is how long the members that lose nothing wait for the rejoin of those that do.
const secondRoundWait = time.Second

// beginSecondRound looks whether a cooperative assignment needs a second rebalance: it takes partitions from members that own them
// and leaves them unassigned until they are given up. Those members rejoin at once; the others would only learn
// of that rebalance by a heartbeat, up to a whole interval later. So their SyncGroup answers wait for it.
func (s *Shard) beginSecondRound(g *group) {
	c := g.classic
	s.stopTimer(&c.secondRound)
	c.losersUnsynced = 0
	for _, m := range c.order {
		m.loses = false
	}
	if c.protocolType != consumerProtocolType {
		return
	}
	owned, any := make([]map[string][]int32, len(c.order)), false
	for i, m := range c.order {
		owned[i] = subscription.OwnedPartitions(m.metadata(c.protocol))
		any = any || owned[i] != nil
	}
	if !any { // every round of an eager group
		return
	}
	type partition struct {
		topic  string
		number int32
	}
	assigned, assignedCount := make(map[partition]string), make([]int, len(c.order))
	for i, m := range c.order {
		topics, ok := subscription.AssignedPartitions(m.assignment)
		if !ok {
			return
		}
		for topic, partitions := range topics {
			assignedCount[i] += len(partitions)
			for _, p := range partitions {
				assigned[partition{topic, p}] = m.id
			}
		}
	}
	losers, freed, gains := 0, false, false
	for i, m := range c.order {
		ownedCount := 0
		for topic, partitions := range owned[i] {
			ownedCount += len(partitions)
			for _, p := range partitions {
				if owner, taken := assigned[partition{topic, p}]; owner != m.id {
					m.loses = true
					freed = freed || !taken
				}
			}
		}
		if m.loses {
			losers++
			if _, unsynced := c.unsynced[m.id]; unsynced {
				c.losersUnsynced++
			}
		} else if assignedCount[i] > ownedCount {
			gains = true // waiting would keep this member from its new partitions
		}
	}
	if s.cfg.Prompt && freed && !gains && losers < len(c.order) {
		s.startTimer(&c.secondRound, secondRoundWait)
	}
}

// waitsForSecondRound says whether the member's SyncGroup answer waits. One that loses partitions waits only for the others that do, until they have
// asked too: its rejoin would turn their SyncGroup away, they would not hear what to give up, and a third round would have to tell them.
func (s *Shard) waitsForSecondRound(c *classicGroup, m *classicMember) bool {
	if m.loses {
		return c.secondRound.Running() && c.losersUnsynced > 0
	}
	return c.secondRound.Running() && !(isLibrdkafka(m.software) && s.beatsSoon(m))
}

// isLibrdkafka knows librdkafka and what is built on it. It rejoins at once when a heartbeat tells it to, but takes a second or two when SyncGroup does.
func isLibrdkafka(software string) bool {
	return clientprofile.Of(software) == clientprofile.Librdkafka
}

// beatsSoon says that a librdkafka member's next heartbeat comes earlier than it would rejoin after its SyncGroup was refused. It counts its
// interval from the last heartbeat it sent, over rebalances, and a new member beats at once; the default of 3 s is supposed.
func (s *Shard) beatsSoon(m *classicMember) bool {
	return m.beatAt.IsZero() || s.now.Sub(m.beatAt) > 1500*time.Millisecond
}

// endSecondRound gives the assignments out: the rejoin did not come in time.
func (s *Shard) endSecondRound(g *group) {
	c := g.classic
	if c == nil || c.state != classicStable && c.state != classicCompleting {
		return
	}
	s.admitWaiting(g)
	if c.state == classicStable {
		s.answerSyncs(g, errNone)
	}
}

// joinsMayWait says that the generation may need a second cooperative round: a member still has partitions. librdkafka joins at most once a second
// unless it has just given partitions up, so that a member of it that was answered now would be a second late for that round. The answers
// of its followers' joins wait, no longer than a second, until the leader's assignment tells: who loses partitions is answered then, the others have
// joined for the second round already.
func (s *Shard) joinsMayWait(c *classicGroup) bool {
	return s.cfg.Prompt && c.protocolType == consumerProtocolType && slices.ContainsFunc(c.order, func(m *classicMember) bool {
		return len(subscription.OwnedPartitions(m.metadata(c.protocol))) > 0
	})
}

// joinWaits says whether the answer of a member's join waits then.
func (s *Shard) joinWaits(c *classicGroup, m *classicMember) bool {
	return m.join != nil && m.id != c.leader && isLibrdkafka(m.software)
}

// admitWaiting answers the joins that waited for the leader's assignment, save those that go on to a second round.
func (s *Shard) admitWaiting(g *group) {
	c := g.classic
	for _, m := range c.order {
		if m.join != nil && (m.loses || !c.secondRound.Running()) {
			s.admit(c, m)
		}
	}
}
