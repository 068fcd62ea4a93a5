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

// Watchers returns the number of watchers. The caller holds the partition's lock.
func (p *Partition) Watchers() int { return len(p.watchers) }

// Watch subscribes t to the next change. With p.mu held.
func (p *Partition) Watch(t Watcher) {
	if t.Slot().place == 0 {
		p.watchers = append(p.watchers, t)
		t.Slot().place = len(p.watchers)
	}
}

// Unwatch takes t back. With p.mu held.
func (p *Partition) Unwatch(t Watcher) {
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

// changed tells those who watch. Each is told once; who wants to hear more watches again. With p.mu held.
func (p *Partition) changed() {
	if p.files != nil {
		p.files.Changed()
	}
	for i, t := range p.watchers {
		p.watchers[i] = nil
		t.Slot().place = 0
		t.Changed()
	}
	p.watchers = p.watchers[:0]
	p.store.Loop.Notify()
}
