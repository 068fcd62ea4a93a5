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

// Member identifies a member of a group.
type Member struct{ Group, ID string }

// FetchedFor returns the members for which a connection may have fetched the partition. done is the
// connection's [Conn.Done].
func (p *Partition) FetchedFor(done <-chan struct{}) (members []Member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for key, src := range p.sources {
		for _, r := range src.readers {
			if key.conn.Done == done && r.attribution() != foreign {
				members = append(members, Member{r.a.group, r.period.member})
			}
		}
	}
	return members
}

// HaveHandedOver reports whether each of the members is still in its group, which has given a partition to
// another member or no longer assigns it. It is false if there are no members.
func (l *Ledger) HaveHandedOver(members []Member, tp TopicPartition) bool {
	for _, m := range members {
		g := l.Ownership(m.Group)
		if g == nil || g.Client(m.ID) == nil {
			return false
		}
		if owner := g.Owner(tp); (owner == nil && !g.AssignsToNobody(tp)) || (owner != nil && owner.Member == m.ID) {
			return false
		}
	}
	return len(members) > 0
}

func hasName[V any](byClient map[Client]V, name string) bool {
	for client := range byClient {
		if client.Name == name {
			return true
		}
	}
	return false
}
