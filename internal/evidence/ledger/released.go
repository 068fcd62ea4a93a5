package ledger

// Released reports whether a connection has fetched the partition for a group's member, and its
// client no longer owns the partition. done is the connection's [Conn.Done].
func (p *Partition) Released(done <-chan struct{}) (released bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for key, src := range p.sources {
		if key.conn.Done != done {
			continue
		}
		for _, r := range src.readers {
			if r.attribution() == foreign {
				continue
			}
			if owner := r.a.owner; owner != nil && owner.client == key.client {
				return false
			}
			released = true
		}
	}
	return released
}
