package groups

// groupType is the part of a group that depends on its protocol. Code that serves every type of
// group (listing, deletion, offsets, loading, inspection, test controls) uses this interface.
//
// To add a type, implement the interface, store the value in group.other when Shard.apply sees
// its first record, and route its requests in Shard.dispatch and Refuse. Classic and consumer
// requests for such a group are already rejected.
type groupType interface {
	// listing returns what ListGroups reports.
	listing() listing
	// epoch returns the generation or the group epoch.
	epoch() int32
	// empty reports whether the group has no members and waits for none.
	empty() bool
	hasMember(id string) bool
	// snapshot returns the fields of State other than ID, HeldAt and the offsets.
	snapshot(s *Shard, g *group) State

	// subscribedTo reports whether the topic's offsets are in use, and so cannot be deleted.
	subscribedTo(topic string) bool
	// The validate methods return the error code for a whole offset request.
	validateCommit(s *Shard, g *group, r commitRequest) int16
	validateFetch(s *Shard, g *group, version int16, memberID *string, epoch int32) int16
	validateOffsetDelete() int16
	// expirationBase returns the Unix milliseconds from which offsets age, or 0 if each ages from
	// its commit. While ok is false, neither the offsets nor the group expire.
	expirationBase() (base int64, ok bool)

	// tombstones returns the records that delete the group, without those for its offsets.
	tombstones(s *Shard, g *group) []Record
	// loaded starts the timers after the log has been replayed.
	loaded(s *Shard, g *group)
	// unload fails the waiting requests when the coordinator moves.
	unload(s *Shard, g *group)

	// These implement the Shard methods of the same names.
	evict(s *Shard, g *group, memberID, cause string) error
	fence(s *Shard, g *group, memberID string) error
	rebalance(s *Shard, g *group, cause string) error
	touch(s *Shard, g *group, memberID string)
	// expectationOver resumes an assignment that waited for ExpectMembers.
	expectationOver(s *Shard, g *group)
}

// listing is a group's entry in a ListGroups response.
type listing struct{ groupType, protocolType, state string }

// typed returns the group's protocol-specific part, or nil if g is nil or has none.
func (g *group) typed() groupType {
	switch {
	case g == nil:
		return nil
	case g.consumer != nil:
		return g.consumer
	case g.classic != nil:
		return g.classic
	}
	return g.other
}
