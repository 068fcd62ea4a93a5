package metadata

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

const (
	topicMinISR         = "min.insync.replicas"
	transactionMinISR   = "transaction.state.log.min.isr"
	transactionReplicas = "transaction.state.log.replication.factor"
)

// MinISR is a topic's min.insync.replicas, with the rule for a partition that has fewer replicas.
//
// Kafka caps the minimum at the number of replicas since 3.7. Under an older release, fakekafka
// still caps an inherited minimum and any minimum in a container, because tests rely on that.
type MinISR struct {
	value    int32
	uncapped bool
}

// Rejects reports whether a partition in this state rejects writes with acks=all.
func (m MinISR) Rejects(s *PartitionState) bool {
	return len(s.ISR) < m.capped(s) || m.unreachable(s)
}

// capped returns the minimum, but at most the number of replicas.
func (m MinISR) capped(s *PartitionState) int { return min(int(m.value), len(s.Replicas)) }

// unreachable reports whether the partition rejects writes even if all replicas are in sync.
func (m MinISR) unreachable(s *PartitionState) bool {
	return m.uncapped && int(m.value) > len(s.Replicas)
}

// Explain returns the reason for which [MinISR.Rejects] is true.
func (m MinISR) Explain(s *PartitionState) string {
	if m.unreachable(s) {
		return fmt.Sprintf("%s=%d exceeds the replication factor %d; Kafka before 3.7 does not cap it", topicMinISR, m.value, len(s.Replicas))
	}
	return fmt.Sprintf("the in-sync replicas are %v; %s is %d", s.ISR, topicMinISR, m.value)
}

// UnderMinISR reports whether writes with acks=all fail for lack of in-sync replicas. The caller
// runs on the loop, which changes the ISR and its minimum, or holds p.mu.
func (p *Partition) UnderMinISR() bool { return p.minISR.Rejects(p.State.Load()) }

// ExplainMinISR returns the reason for which [Partition.UnderMinISR] is true. It runs on the loop.
func (p *Partition) ExplainMinISR() string { return p.minISR.Explain(p.State.Load()) }

func (st *Store) releaseCapsMinISR() bool { return !st.release.Before(3, 7) }

// minISROf returns the minimum for a topic's current configs. It runs on the loop.
func (st *Store) minISROf(t *Topic) MinISR {
	uncapped := !st.releaseCapsMinISR() && !st.container && st.hasExplicitMinISR(t)
	return MinISR{value: t.Configs.MinInsyncReplicas, uncapped: uncapped}
}

// hasExplicitMinISR reports whether the user has set the minimum for this topic in particular.
func (st *Store) hasExplicitMinISR(t *Topic) bool {
	_, own := t.Configs.Own[topicMinISR]
	if !own || t.Name != protocol.TransactionsTopic {
		return own
	}
	// CreateInternal copies even a default to this topic. A different value was set later, or in an
	// earlier run on the data directory.
	return st.Configs.IsStatic(transactionMinISR) || t.Configs.MinInsyncReplicas != st.ClusterValues().Int32(transactionMinISR)
}

// warnOfMinISR warns if the release would reject a partition's writes because it has too few
// replicas, and says whether fakekafka does so too. It runs on the loop.
func (st *Store) warnOfMinISR(p *Partition) {
	if st.releaseCapsMinISR() {
		return
	}
	s, minimum := p.State.Load(), p.minISR.value
	name, subject, writes := topicMinISR, "the minimum ISR", "writes with acks=all"
	if p.Topic == protocol.TransactionsTopic {
		name, writes = transactionMinISR, "transactions"
		// Our default fits the configured replication factor, but Kafka's is always 2.
		hasLoweredDefault := minimum == 1 && st.Configs.IsStatic(transactionReplicas) && !st.Configs.IsStatic(transactionMinISR)
		if hasLoweredDefault {
			subject, minimum = "its default minimum ISR", 2
		}
	}
	if int(minimum) <= len(s.Replicas) {
		return
	}
	result := "so it rejects " + writes
	if !p.minISR.unreachable(s) {
		result = "and would reject " + writes + "; fakekafka accepts them"
	}
	text := fmt.Sprintf("Kafka %s does not cap %s at the number of replicas, %s", st.release, subject, result)
	st.warnOnce(text, []string{name}, "topic", p.Topic, "minimum", minimum, "replicas", len(s.Replicas))
}
