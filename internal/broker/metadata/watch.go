package metadata

// Watcher is notified once of a partition's next change. Implementations embed WatchSlot.
type Watcher interface {
	// Changed is called with the partition's lock held.
	Changed()
	Slot() *WatchSlot
}

// WatchSlot lets a partition remove a watcher in constant time. The partition's lock guards it.
type WatchSlot struct {
	place int // 1 + the index among the partition's watchers, or 0
}

// Slot implements Watcher.
func (s *WatchSlot) Slot() *WatchSlot { return s }

// Watchers returns the number of watchers.
func (p *Partition) Watchers() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.watchers)
}

// Watch subscribes t to the partition's next change.
func (l Locked) Watch(t Watcher) {
	if p := l.p; t.Slot().place == 0 {
		p.watchers = append(p.watchers, t)
		t.Slot().place = len(p.watchers)
	}
}

// Unwatch cancels t's subscription, if it has one.
func (p *Partition) Unwatch(t Watcher) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if t.Slot().place == 0 {
		return
	}
	last := len(p.watchers) - 1
	moved := p.watchers[last]
	p.watchers[t.Slot().place-1] = moved
	moved.Slot().place = t.Slot().place
	p.watchers[last] = nil
	p.watchers = p.watchers[:last]
	t.Slot().place = 0
}

// Revision returns a number that changes with each change of a topic's logs. It is 0 if there is no such topic.
func (st *Store) Revision(topic string) (n uint64) {
	if t := st.Load().Topic(topic); t != nil {
		for _, p := range t.Partitions {
			n += uint64(p.Created)<<32 + p.changes.Load() + 1
		}
	}
	return n
}

// changed reports a change to the data directory, the watchers and the loop. It notifies each
// watcher once; a watcher must call Watch again for the next change. The caller holds p.mu.
func (p *Partition) changed() {
	if p.files != nil {
		p.files.Changed()
	}
	p.noteExtent()
	p.changes.Add(1)
	for i, t := range p.watchers {
		p.watchers[i] = nil
		t.Slot().place = 0
		t.Changed()
	}
	p.watchers = p.watchers[:0]
	p.store.Loop.Notify()
}
