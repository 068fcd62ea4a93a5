package groups

// This file implements groupType for classic groups.

func (c *classicGroup) listing() listing { return listing{"classic", c.protocolType, string(c.state)} }

func (c *classicGroup) epoch() int32             { return c.generation }
func (c *classicGroup) empty() bool              { return c.state == classicEmpty }
func (c *classicGroup) hasMember(id string) bool { return c.members[id] != nil }

func (*classicGroup) validateFetch(*Shard, *group, int16, *string, int32) int16 { return errNone }

func (c *classicGroup) validateOffsetDelete() int16 {
	if !c.empty() && c.protocolType != consumerProtocolType {
		return errNonEmptyGroup
	}
	return errNone
}

func (c *classicGroup) expirationBase() (base int64, ok bool) {
	switch {
	case c.protocolType == "":
		return 0, true
	case c.state == classicEmpty:
		if c.stateSince.IsZero() {
			return 0, true
		}
		return c.stateSince.UnixMilli(), true
	}
	return 0, c.protocolType == consumerProtocolType && c.subscribed != nil && c.state == classicStable
}

func (*classicGroup) tombstones(_ *Shard, g *group) []Record { return []Record{groupTombstone(g.id)} }

func (c *classicGroup) expectationOver(s *Shard, g *group) {
	if c.state == classicPreparing && c.overdue {
		s.completeJoin(g)
	}
}

func (*classicGroup) snapshot(s *Shard, g *group) State { return s.classicState(g) }

func (*classicGroup) validateCommit(s *Shard, g *group, r commitRequest) int16 {
	return s.validateClassicCommit(g, r)
}

func (*classicGroup) loaded(s *Shard, g *group) { s.classicLoaded(g) }

func (*classicGroup) unload(s *Shard, g *group) { s.classicUnload(g) }

func (*classicGroup) evict(s *Shard, g *group, memberID, cause string) error {
	return s.evictClassic(g, memberID, cause)
}

func (*classicGroup) fence(s *Shard, g *group, memberID string) error {
	return s.fenceClassic(g, memberID)
}

func (*classicGroup) rebalance(s *Shard, g *group, cause string) error {
	return s.rebalanceClassic(g, cause)
}

func (*classicGroup) touch(s *Shard, g *group, memberID string) { s.touchClassic(g, memberID) }
