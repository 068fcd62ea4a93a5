//go:build long

package oracle

import (
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func (w *world) createTopic(topic string, partitions int) {
	w.do(func() { w.rec.addPartitions(topic, partitions) }, "create %s with %d partitions", topic, partitions)
	w.topics, w.created[topic] = append(w.topics, topic), w.k.Now()
	w.must(w.k.Topic(topic).Create(partitions, fakekafka.With("cleanup.policy", "compact,delete"), fakekafka.Replicas(w.brokers)))
	names := topicNames(w.k)
	w.rec.locked(func() { maps.Copy(w.rec.topicNames, names) })
}

func (w *world) deleteTopic(topic string) {
	w.do(func() {
		for _, p := range w.rec.partitionsOf(topic) {
			w.rec.dropPartition(p)
			w.rec.dropLog(p)
		}
	}, "delete %s", topic)
	w.topics = without(w.topics, topic)
	delete(w.created, topic)
	delete(w.unsubscribed, topic)
	w.must(w.k.Topic(topic).Delete())
}

func (w *world) notifyApplications(topic string, exists bool) {
	for _, m := range w.members {
		if m.topics != nil && m.subscribes(topic) {
			m.client.topicChanged(topic, exists)
		}
	}
	w.rebalanceIfUnnoticed(topic)
}

// rebalanceIfUnnoticed starts a rebalance if the group's leader may never notice a change to a topic.
func (w *world) rebalanceIfUnnoticed(topic string) {
	neverRefreshes := w.lib.leasesReplica && w.rack != ""
	unaware := func(m *member) bool {
		return neverRefreshes || w.lib.watchesOwnTopics && !m.subscribes(topic) || w.lib.forgetsToLead && m.static && m.incarnations > 1
	}
	if w.isRead(topic) && !w.anyMember(isKIP848) && w.anyMember(unaware) {
		w.do(nil, "rebalance")
		w.must(w.g.Rebalance())
	}
}

// rebalanceIfOmitted starts a rebalance whenever a classic group stays stable although its leader has
// left out a subscribed topic. librdkafka sometimes does so with a topic that only others subscribe
// to, and does not notice. It watches until stop is called.
func (w *world) rebalanceIfOmitted() (stop func()) {
	k, g := w.k, w.g
	omitsTopic := func(s fakekafka.GroupState) bool {
		for _, m := range s.Members {
			for _, topic := range m.Subscribed {
				owns := func(m fakekafka.MemberState) bool { return len(m.Owned[topic]) > 0 }
				if k.Topic(topic).Partitions() > 0 && !slices.ContainsFunc(s.Members, owns) {
					return true
				}
			}
		}
		return false
	}
	done := make(chan struct{})
	var watching sync.WaitGroup
	watching.Go(func() {
		for omittedAt := int32(-1); ; {
			select {
			case <-done:
				return
			case <-time.After(*limit / 12):
			}
			if s := g.State(); s.Protocol == "classic" && s.State == "Stable" && omitsTopic(s) {
				if s.Epoch == omittedAt {
					w.do(nil, "rebalance, because the leader has left out a topic: %v", g.Rebalance())
				}
				omittedAt = s.Epoch
			}
		}
	})
	return func() { close(done); watching.Wait() }
}

// rebalanceUntilUnassigned repeats a rebalance while the leader assigns a deleted topic from its
// metadata cache. The member that gets it reports nothing.
func (w *world) rebalanceUntilUnassigned(topic string) {
	last := time.Now()
	w.await("the leader to notice the deletion", func() string {
		s := w.g.State()
		if s.State != "Stable" {
			return "the group is rebalancing"
		}
		if !slices.ContainsFunc(s.Members, func(m fakekafka.MemberState) bool { return len(m.Owned[topic]) > 0 }) {
			return ""
		}
		if time.Since(last) > time.Second {
			w.do(nil, "rebalance")
			w.must(w.g.Rebalance())
			last = time.Now()
		}
		return topic + " is still assigned"
	})
}

// createReadTopic creates a topic that a member subscribes to, with records.
func (w *world) createReadTopic(topic string) {
	w.createTopic(topic, 1+w.random.IntN(3))
	w.fill(w.partitionsOf(topic))
	w.notifyApplications(topic, true)
	// A classic member tells the brokers only of topics that it knows to exist.
	w.check(change{visible: !w.anyMember(isClassic)})
}

func (w *world) regexMatch() {
	w.memberThat(func(m *member) bool { return m.topics == nil }, func(m *member) { m.topics = nil })
	w.createReadTopic(fmt.Sprint("d", len(w.steps)))
}

func (w *world) addPartitions() {
	topic := pick(w.random, w.topics)
	n, old := 1+w.random.IntN(2), len(w.partitionsOf(topic))
	w.do(func() { w.rec.addPartitions(topic, n) }, "add %d partitions to %s", n, topic)
	w.must(w.k.Topic(topic).AddPartitions(n))
	if w.isRead(topic) && w.random.IntN(2) == 0 {
		w.fill(w.partitionsOf(topic)[old:])
		w.checkBehind()
	}
	if w.isRead(topic) {
		w.rejoinKafkaGo()
	}
	w.rebalanceIfUnnoticed(topic)
	w.check(membership)
}

func (w *world) rejoinKafkaGo() {
	for _, m := range w.members {
		if c, ok := m.client.(*kafkaGoClient); ok {
			c.rejoin()
		}
	}
}

// missTopic adds a member that subscribes to a missing topic among others, then creates the topic.
func (w *world) missTopic() {
	w.makeRoom()
	topic, m := fmt.Sprint("e", len(w.steps)), w.newMember(w.protocol)
	m.subscribeTo("a")
	m.subscribeTo(topic)
	if !w.lib.needsAllTopics {
		w.joinAs(m)
		w.createReadTopic(topic)
		return
	}
	w.add(m)
	w.awaitTruth("an empty assignment", func() bool { return m.joined && len(w.rec.owners) == 0 })
	w.fill(w.partitionsOf("a"))
	w.mustBlock("AwaitFetching", "no partition has an owner", w.g.Fetching)
	w.seen.add("missing topic: no owner")
	w.checkBehind()
	w.createTopic(topic, 1)
	w.rejoinKafkaGo()
	w.check(clientSide)
}

// redeploy replaces the readers of topic b with members that do not read it, and may roll that back.
func (w *world) redeploy() {
	readerOfB := func() {
		w.memberThat(func(m *member) bool { return m.subscribes("b") }, func(m *member) { m.subscribeTo("b") })
	}
	w.makeRoom()
	readerOfB()
	rolling := w.random.IntN(2) == 0
	for _, old := range slices.Clone(w.members) {
		if !old.subscribes("b") {
			continue
		}
		m := w.newMember(w.protocol)
		m.topics = without(old.topics, "b")
		if m.topics == nil || !m.subscribes("a") {
			m.topics = append(m.topics, "a")
		}
		if rolling {
			w.joinAs(m)
			w.leave(old)
		} else {
			w.leave(old)
			w.joinAs(m)
		}
	}
	w.fill(w.partitionsOf("b"))
	w.checkCaughtUp()
	if w.random.IntN(3) > 0 {
		readerOfB()
	}
}

// moveLeaders moves all leaders to one broker, or each to a random one. A client then leaves a fetch
// session behind, or has to open one.
func (w *world) moveLeaders() {
	to, together := 1+w.random.IntN(w.brokers), w.random.IntN(2) == 0
	for _, topic := range w.topics {
		for _, p := range w.partitionsOf(topic) {
			if !together {
				to = 1 + w.random.IntN(w.brokers)
			}
			w.do(nil, "move the leader of %s to broker %d", p, to)
			w.arrive(betweenActions, []partition{p})
			w.must(w.k.Topic(topic).MoveLeader(p.index, to))
		}
	}
	w.check(clientSide)
	if w.arriveAt(0); w.random.IntN(2) == 0 {
		w.evictSessions()
	}
}

func (w *world) recreateTopic() {
	topic := pick(w.random, without(w.topics, "a", "b"))
	if !w.isRead(topic) {
		topic = "c"
		w.memberThat(func(m *member) bool { return m.subscribes(topic) }, func(m *member) { m.subscribeTo(topic) })
	}
	w.deleteTopic(topic)
	w.notifyApplications(topic, false)
	if w.lib.watchesOwnTopics && !w.anyMember(isKIP848) {
		w.rebalanceUntilUnassigned(topic)
	}
	// A classic client may keep a deleted topic for good, so no wait expects it to give one up.
	w.check(change{visible: !w.anyMember(isClassic)})
	if w.random.IntN(2) == 0 && hasRoom(w) {
		w.join()
	}
	w.createReadTopic(topic)
}
