package fakekafka

// Groups returns a handle for every group of the cluster or scope, sorted by ID.
func (k *Cluster) Groups() []*Group {
	k.skipIfReal(k.tb)
	var ids []string
	k.core.Backend.Look(func() { ids = k.core.GroupIDs() })
	handles := make([]*Group, len(ids))
	for i, id := range ids {
		handles[i] = k.Group(id)
	}
	return handles
}

// PausedClients returns the client IDs that [MemberHandle.Pause] has paused, sorted. A client stays
// paused after its member has been removed from the group.
func (k *Cluster) PausedClients() []string { return k.embedded().Faults.PausedClients(k.core.Prefix) }
