package ledger

// Released reports whether a connection has fetched the partition for a group's member, and its
// client no longer owns the partition. done is the connection's [Conn.Done]. If the connection has
// had no successful read, as after a redirect to another replica, the client's name decides.
func (p *Partition) Released(done <-chan struct{}, name string) (released bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	read := false
	for key, src := range p.sources {
		if key.conn.Done != done {
			continue
		}
		read = true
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
	if !read {
		return hasName(p.former, name) && !hasName(p.owned, name)
	}
	return released
}

func hasName[V any](byClient map[Client]V, name string) bool {
	for client := range byClient {
		if client.Name == name {
			return true
		}
	}
	return false
}
