package sharepartition

// Update is a change that must be stored. It is empty if Ranges is.
type Update struct {
	// Start is the start offset before the change advanced it, which is what Kafka stores.
	Start int64
	// Complete is the number of finished offsets from Start on.
	Complete int64
	// Ranges has the new state of the changed offsets, in ascending order. None is Acquired.
	Ranges []Range
}

// commit ends an operation that changed the given ranges.
func (p *Partition) commit(changed []Range) Update {
	u := Update{p.stored, p.end - p.stored - p.Unfinished(p.end), changed}
	p.settle()
	p.stored = p.start
	return u
}

// Snapshot returns an update that restores the whole window when applied to a new Partition.
func (p *Partition) Snapshot() Update {
	var all []Range
	for _, r := range p.window {
		r.dropLock()
		all = appendRange(all, r.Range)
	}
	p.stored = p.start
	return p.commit(all)
}

// Apply replays a stored update.
func (p *Partition) Apply(u Update) {
	p.overwrite(Range{p.start, u.Start - 1, Delivery{State: Unknown}})
	for _, r := range u.Ranges {
		p.overwrite(r)
	}
	p.commit(nil)
}

func (p *Partition) overwrite(r Range) {
	p.extend(r.First-1, Delivery{State: Available})
	runs := p.isolate(r.First, r.Last)
	for i := range runs {
		if !runs[i].State.Finished() {
			runs[i].Delivery = r.Delivery
		}
	}
	p.extend(r.Last, r.Delivery)
}

// DropLocks returns to the stored state, as a new leader does. Acquisitions are not stored, so
// acquired records become available and their current attempt does not count.
func (p *Partition) DropLocks() {
	for i := range p.window {
		p.window[i].dropLock()
	}
	p.settle()
}

func (r *run) dropLock() {
	if r.State == Acquired {
		r.become(Available, "")
		r.Count--
	}
}
