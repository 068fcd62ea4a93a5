package groups

// This file implements groupType for consumer groups.

func (g *consumerGroup) listing() listing {
	return listing{"consumer", consumerProtocolType, g.stateName()}
}

func (g *consumerGroup) epoch() int32             { return g.groupEpoch }
func (g *consumerGroup) hasMember(id string) bool { return g.members[id] != nil }

func (*consumerGroup) validateFetch(s *Shard, g *group, version int16, memberID *string, epoch int32) int16 {
	if version < 9 {
		return errNone
	}
	return s.validateConsumerFetch(g, memberID, epoch)
}

func (*consumerGroup) validateOffsetDelete() int16 { return errNone }

func (*consumerGroup) expirationBase() (base int64, ok bool) { return 0, true }

func (*consumerGroup) tombstones(s *Shard, g *group) []Record { return s.consumerTombstones(g) }

func (g *consumerGroup) expectationOver(s *Shard, _ *group) { s.assignNow(g) }

func (*consumerGroup) snapshot(s *Shard, g *group) State { return s.consumerState(g) }

func (*consumerGroup) validateCommit(s *Shard, g *group, r commitRequest) int16 {
	return s.validateConsumerCommit(g, r)
}

func (*consumerGroup) loaded(s *Shard, g *group) { s.consumerLoaded(g) }

func (*consumerGroup) unload(s *Shard, g *group) { s.consumerUnload(g) }

func (*consumerGroup) evict(s *Shard, g *group, memberID, cause string) error {
	return s.evictConsumer(g, memberID, cause)
}

func (*consumerGroup) fence(s *Shard, g *group, memberID string) error {
	return s.fenceConsumer(g, memberID)
}

func (*consumerGroup) rebalance(s *Shard, g *group, cause string) error {
	return s.rebalanceConsumer(g, cause)
}

func (*consumerGroup) touch(s *Shard, g *group, memberID string) { s.touchConsumer(g, memberID) }
