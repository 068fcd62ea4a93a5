package metadata

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// replication records how a partition's replicas differ from its one log. A replica that is behind
// is a prefix of that log. The partition's lock guards it.
type replication struct {
	ends        map[int32]int64   // log end offsets of the replicas that are stalled or have left the ISR
	timers      map[int32]func()  // cancels the removal of a stalled replica from the ISR
	corrupt     map[int32][]int64 // sorted base offsets of corrupt batches, by broker
	truncations []int64           // the end offset after each truncation; append-only
	acks        []*Ack
}

// replication allocates on first use, since most partitions never need it.
func (p *Partition) replication() *replication {
	if p.replicas == nil {
		p.replicas = &replication{ends: map[int32]int64{}, timers: map[int32]func(){}, corrupt: map[int32][]int64{}}
	}
	return p.replicas
}

// awaitsFollower reports whether the ISR contains a stalled replica.
func (s *PartitionState) awaitsFollower() bool {
	return slices.ContainsFunc(s.Stalled, func(id int32) bool { return slices.Contains(s.ISR, id) })
}

// replicaEnd returns the log end offset of a replica that is behind. The caller holds the lock.
func (p *Partition) replicaEnd(broker int32) (end int64, behind bool) {
	if p.replicas != nil {
		end, behind = p.replicas.ends[broker]
	}
	return end, behind
}

// trackReplicas applies a state change to the replicas' logs. It completes s, which is not yet
// published, and returns the offset at which the new leader's log ends.
func (p *Partition) trackReplicas(old, s *PartitionState) (leaderEnd int64) {
	leaderEnd = p.log.End()
	if protocol.IsInternal(p.Topic) { // coordinators do not wait for replication
		return leaderEnd
	}
	if s.uncleanlyElected || slices.Contains(old.Stalled, s.Leader) {
		leaderEnd, _ = p.replicaEnd(s.Leader) // 0 for a replica that was never in sync
	}
	s.Stalled = slices.DeleteFunc(slices.Clone(s.Stalled), func(id int32) bool { return id == s.Leader || !s.Hosted(id) })
	following := Without(s.ISR, s.Stalled)
	for _, id := range Without(Without(old.ISR, old.Stalled), following) {
		p.replication().ends[id] = p.log.End()
	}
	r := p.replicas
	if r == nil {
		return leaderEnd
	}
	for _, id := range following {
		delete(r.ends, id)
	}
	for _, id := range Without(old.Replicas, s.Replicas) {
		delete(r.ends, id)
		delete(r.corrupt, id)
	}
	for id, cancel := range r.timers {
		if !slices.Contains(s.Stalled, id) || !slices.Contains(s.ISR, id) {
			cancel()
			delete(r.timers, id)
		}
	}
	return leaderEnd
}

// startEpoch gives the log to a new leader whose replica ends at offset end.
func (p *Partition) startEpoch(s *PartitionState, end int64) {
	before, now := p.log.End(), p.store.Clock.RecordTime().UnixMilli()
	reopened := p.log.Truncate(now, end)
	p.log.NewLeaderEpoch(s.Epoch, s.Leader)
	if end = p.log.End(); end == before {
		return
	}
	r := p.replication()
	r.truncations = append(r.truncations, end)
	for id := range r.ends {
		r.ends[id] = min(r.ends[id], end)
	}
	for id := range r.corrupt {
		r.corrupt[id] = slices.DeleteFunc(r.corrupt[id], func(base int64) bool { return base >= end })
	}
	p.Deliveries.Truncate(end)
	p.input.truncate(end)
	p.forgetUndelivered(end)
	p.forgetRemoved(end)
	p.forgetCleared(end)
	p.removed.from = min(p.removed.from, end)
	if !s.uncleanlyElected {
		p.rewriteMarkers(now, reopened)
		p.noteMarkers(end)
	}
	p.changed() // the data directory must see the truncation before the next append
	text := fmt.Sprintf("%s-%d lost offsets %d to %d: broker %d became the leader at epoch %d without them",
		p.Topic, p.Index, end, before-1, s.Leader, s.Epoch)
	p.store.Journal.RecordAbout(p.Topic, journal.EventTruncated, text)
	p.noteDiscard(journal.Discard{Kind: journal.RecordsTruncated, Reason: text})
}

// rewriteMarkers appends the markers that a truncation has removed. Kafka's coordinator repeats a
// marker until the whole ISR has it, so a clean election loses none. The caller holds p.mu.
func (p *Partition) rewriteMarkers(now int64, markers []partitionlog.Marker) {
	if p.files != nil {
		// The caller stores the markers and the truncation in one step. A crash between them would
		// leave transactions open that their coordinator has completed.
		p.log.SetStorage(nil)
		defer p.log.SetStorage(p.files)
	}
	for _, m := range markers {
		if _, err := p.log.AppendMarker(now, m); err != nil {
			p.store.Log.Error("cannot rewrite a transaction marker", "topic", p.Topic, "partition", p.Index, "error", err)
		}
	}
}

// replicatedEnd returns the offset up to which the whole ISR has the log.
func (p *Partition) replicatedEnd() int64 {
	lowest := p.log.End()
	for _, id := range p.State.Load().ISR {
		if end, behind := p.replicaEnd(id); behind {
			lowest = min(lowest, end)
		}
	}
	return lowest
}

// Truncations returns the log end offset after each truncation of a partition, oldest first. The
// caller must not modify the slice.
func (st *Store) Truncations(topic string, index int32) []int64 {
	p := st.Load().Partition(topic, index)
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.replicas == nil {
		return nil
	}
	return p.replicas.truncations
}
