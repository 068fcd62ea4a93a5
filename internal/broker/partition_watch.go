package broker

// partitionWatcher is notified once of a partition's next change. Implementations embed watchSlot.
type partitionWatcher interface {
	// Changed is called with the partition's lock held.
	Changed()
	slot() *watchSlot
}

// watchSlot lets a partition remove a watcher in constant time. The partition's lock guards it.
type watchSlot struct {
	place int // 1 + the index among the partition's watchers, or 0
}

func (s *watchSlot) slot() *watchSlot { return s }

// Watchers returns the number of watchers. The caller holds the partition's lock.
func (p *partition) Watchers() int { return len(p.watchers) }
