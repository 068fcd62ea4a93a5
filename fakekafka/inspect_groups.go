package fakekafka

import "slices"

// Groups returns a handle for every group of the cluster or scope, sorted by ID.
func (k *Cluster) Groups() []*Group {
	var ids []string
	b := k.embedded()
	k.core.Backend.Look(func() { ids = b.Groups.IDs() })
	ids = slices.DeleteFunc(ids, func(id string) bool { return !k.owns(id) })
	handles := make([]*Group, len(ids))
	for i, id := range ids {
		handles[i] = k.Group(id)
	}
	return handles
}

// PausedClients returns the client IDs that [MemberHandle.Pause] has paused, sorted. A client stays
// paused after its member has been removed from the group.
func (k *Cluster) PausedClients() []string { return k.embedded().Faults.PausedClients(k.core.Prefix) }
