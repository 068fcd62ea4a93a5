package metadata

import (
	"encoding/hex"
	"errors"
	"fmt"
	"runtime/debug"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// RestoreTopics connects an empty store to a directory and returns the stored topics. It writes
// nothing. The caller starts the directory and then publishes the topics.
func (st *Store) RestoreTopics(dir *datadir.Dir) ([]*Topic, error) {
	st.storage = &storage{dir: dir, topics: map[string]*Topic{}, touched: map[string]struct{}{}, staleOffsets: map[string]bool{}}
	all, err := datadir.Read(dir, datadir.Topics)
	if err != nil {
		return nil, err
	}
	var topics []*Topic
	ids := sorted.Keys(all)
	for _, id := range ids {
		t, err := st.restoreTopic(id, all[id])
		if err != nil {
			return nil, err
		}
		topics = append(topics, t)
	}
	if err := st.readLogs(topics); err != nil {
		return nil, err
	}
	for i, t := range topics {
		st.restorePartitions(t, all[ids[i]])
	}
	return topics, nil
}

// readLogs fills the topics' logs, without the records that retention or the memory limit would
// delete at once.
func (st *Store) readLogs(topics []*Topic) (err error) {
	var targets []datadir.Target
	for _, t := range topics {
		id := hex.EncodeToString(t.ID[:])
		for _, p := range t.Partitions {
			targets = append(targets, datadir.Target{TopicID: id, Topic: t.Name, Partition: p.Index, Log: p.log, Droppable: mayDrop(t)})
		}
	}
	st.storage.leftOut, err = st.storage.dir.ReadLogs(targets, datadir.Budget{
		Now: st.Clock.NowMillis(), ExpireAbove: st.Guard.Capacity(), MaxMemory: st.memory.limit, Room: st.Guard.RoomToRestore,
	})
	if tooLarge, ok := errors.AsType[*datadir.TooLargeError](err); ok {
		return st.Guard.ExplainStart(err, tooLarge.Topics)
	}
	return err
}

// restoreTopic creates a topic with empty logs.
func (st *Store) restoreTopic(key string, stored datadir.Topic) (*Topic, error) {
	id, _ := hex.DecodeString(key)
	if len(id) != 16 || len(stored.Partitions) == 0 || protocol.ValidateTopicName(stored.Name) != nil {
		return nil, datadir.Invalid(datadir.Topics, key, "it needs a topic ID, a name and partitions")
	}
	m := st.Load()
	var assignments [][]int32
	for i, p := range stored.Partitions {
		replicas := Without(p.Replicas, p.Removing) // all brokers run, so a reassignment completes
		if len(replicas) == 0 {
			replicas = p.Replicas
		}
		if missing := Without(replicas, m.AliveIDs()); len(missing) > 0 || len(replicas) == 0 {
			return nil, fmt.Errorf("%s-%d has replicas on brokers %v, but this cluster has brokers %v; "+
				"start it with enough brokers to include those IDs, and with the same node.id or Broker options", stored.Name, i, replicas, m.AliveIDs())
		}
		assignments = append(assignments, replicas)
	}
	var settings []config.Setting
	for name, value := range stored.Configs {
		settings = append(settings, config.Setting{Name: name, Value: &value})
	}
	st.Configs.CreateTopic(stored.Name, settings)
	if stored.StaleOffsets {
		st.storage.staleOffsets[stored.Name] = true
	}
	t := &Topic{Name: stored.Name, ID: [16]byte(id), Internal: protocol.IsInternal(stored.Name), Configs: st.Configs.Topic(stored.Name), Restored: true}
	st.addTo(m, t, assignments)
	return t, nil
}

// restorePartitions attaches a topic's filled logs to their files, and starts new leader epochs.
func (st *Store) restorePartitions(t *Topic, stored datadir.Topic) {
	for i, p := range t.Partitions {
		s, was := *p.State.Load(), stored.Partitions[i]
		if slices.Contains(s.Replicas, was.Leader) {
			s.Leader = was.Leader
		}
		s.Epoch = max(was.Epoch, st.attach(p)) + 1 // lets clients detect records lost in a power failure
		p.setState(&s)
		p.Deliveries.Restore(p.log.End())
		p.removed.from, p.mayHaveGaps = p.log.LogStart(), t.Configs.CleanupPolicyCompact
		if p.mayHaveGaps { // its earlier gaps cannot be told from later ones
			p.removed.from = p.log.End()
		}
		if t.Internal { // otherwise many short runs would never trigger a compaction
			st.boundCoordinatorLogs(int(p.log.Size()))
		}
	}
}

// LimitRestored deletes the stored records that the start has left out, and applies the memory
// limit to the others. It runs before the loop starts.
func (st *Store) LimitRestored() {
	var expired int64
	dropped := map[*Partition]int64{}
	for _, l := range st.storage.leftOut {
		p := st.Load().Partition(l.Topic, l.Partition)
		p.mu.Lock()
		p.files.DeleteLeftOut()
		p.mu.Unlock()
		if expired += l.Expired; l.Dropped > 0 {
			dropped[p] = l.Dropped
		}
	}
	st.storage.leftOut = nil
	if expired > 0 {
		st.Log.Info("stored records past their retention were deleted", "bytes", expired)
	}
	if st.memory.limit > 0 && st.makeRoom(dropped) {
		debug.FreeOSMemory() // an idle broker would keep the memory for minutes
	}
	st.EachPartition(func(p *Partition) { // assertions do not count what was removed before the start
		p.mu.Lock()
		defer p.mu.Unlock()
		p.removed.from = max(p.removed.from, p.log.LogStart())
	})
}
