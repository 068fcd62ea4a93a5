package metadata

import (
	"cmp"
	"encoding/hex"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// storage connects a store to a data directory. It belongs to the control loop.
type storage struct {
	dir     *datadir.Dir
	topics  map[string]*Topic   // as last saved
	touched map[string]struct{} // topics that the current change affects
	// staleOffsets holds the topics that were created while writes failed. The stored offsets log
	// may lack the tombstones of an earlier topic with that name. It has no acknowledged offset of
	// the new topic, because commits fail until all logs are saved.
	staleOffsets map[string]bool
	leftOut      []datadir.LeftOut // by the start, until LimitRestored deletes it
}

// touch marks a topic to be saved with the current change.
func (st *Store) touch(topic string) {
	if st.storage != nil {
		st.storage.touched[topic] = struct{}{}
	}
}

// saveTopics stores a change before it is published. A failure shows in the directory's Err.
func (st *Store) saveTopics(m *Snapshot) {
	s := st.storage
	if s == nil {
		return
	}
	for _, name := range m.deleted {
		if t := s.topics[name]; t != nil {
			s.dir.DeleteTopic(hex.EncodeToString(t.ID[:]), t.closeFiles())
			delete(s.topics, name)
			delete(s.staleOffsets, name)
		}
	}
	for name := range s.touched {
		if t := m.Topic(name); t != nil {
			st.saveTopic(t)
		}
	}
	s.touched = map[string]struct{}{}
	_ = s.dir.Flush()
}

// flush returns an error if the latest changes to topics cannot be stored.
func (st *Store) flush() error {
	if st.storage == nil {
		return nil
	}
	return st.storage.dir.Flush()
}

func (st *Store) saveTopic(t *Topic) {
	if isNew := t.Partitions[0].files == nil; isNew && st.storage.dir.Err() != nil {
		st.storage.staleOffsets[t.Name] = true
	}
	stored := datadir.Topic{Name: t.Name, Configs: st.Configs.ExportTopic(t.Name), StaleOffsets: st.HasStaleOffsets(t.Name)}
	for _, p := range t.Partitions {
		if p.files == nil {
			st.attach(p)
		}
		s := p.State.Load()
		stored.Partitions = append(stored.Partitions,
			datadir.Partition{Leader: s.Leader, Epoch: s.Epoch, Replicas: s.Replicas, Adding: s.Adding, Removing: s.Removing})
	}
	datadir.Put(st.storage.dir, datadir.Topics, hex.EncodeToString(t.ID[:]), stored)
	st.storage.topics[t.Name] = t
}

// HasStaleOffsets reports whether a topic's stored offsets belong to a deleted topic with the same
// name. It requires a data directory and runs on the loop.
func (st *Store) HasStaleOffsets(topic string) bool { return st.storage.staleOffsets[topic] }

// ConfirmOffsets stores that no topic has stale offsets. The offsets log must be saved. It runs on
// the loop.
func (st *Store) ConfirmOffsets() error {
	s := st.storage
	for name := range s.staleOffsets {
		delete(s.staleOffsets, name)
		st.saveTopic(s.topics[name])
	}
	return s.dir.Flush()
}

// attach connects an unpublished partition to its files and returns their highest leader epoch.
func (st *Store) attach(p *Partition) (epoch int32) {
	p.files, epoch = st.storage.dir.Attach(p.log, hex.EncodeToString(p.TopicID[:]), p.Topic, p.Index)
	return epoch
}

func (t *Topic) closeFiles() (logs []*datadir.Log) {
	for _, p := range t.Partitions {
		p.mu.Lock()
		p.files.Close()
		p.mu.Unlock()
		logs = append(logs, p.files)
	}
	return logs
}

// SaveLogs writes what earlier failures have left unsaved. It runs on the loop.
func (st *Store) SaveLogs() error {
	save := func(t *Topic) (err error) {
		for i := 0; t != nil && i < len(t.Partitions); i++ {
			p := t.Partitions[i]
			p.mu.Lock()
			err = cmp.Or(err, p.files.Save())
			p.mu.Unlock()
		}
		return err
	}
	// The offsets log comes last. Pending offsets without their transaction would stay pending
	// forever, and a share group that was created again would inherit the deleted one's state.
	var err error
	for _, name := range []string{protocol.TransactionsTopic, protocol.ShareStateTopic, protocol.OffsetsTopic} {
		if err == nil {
			err = save(st.storage.topics[name])
		}
	}
	for _, t := range st.storage.topics {
		if !t.Internal { // even after an error, because this may free space
			err = cmp.Or(err, save(t))
		}
	}
	if err != nil {
		return err
	}
	return st.ConfirmOffsets()
}

// CloseLogs saves and closes the files of all logs. It runs after the loop has ended.
func (st *Store) CloseLogs() error {
	err := st.SaveLogs()
	for _, t := range st.storage.topics {
		t.closeFiles()
	}
	return err
}
