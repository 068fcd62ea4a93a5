package control

import (
	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
)

// Fence makes a member's next request fail.
func (e *Enforcer) Fence(group, member string) {
	groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) {
		if c.Fenced == nil {
			c.Fenced = map[string]bool{}
		}
		c.Fenced[member] = true
	})
}

// TakeFence undoes Fence, and reports whether the member was fenced. The caller then rejects the request.
func (e *Enforcer) TakeFence(group, member string) bool {
	if !groupcontrol.Of(e.store, group).Fenced[member] {
		return false
	}
	groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) { delete(c.Fenced, member) })
	return true
}

// KeepFenced keeps a member fenced for IsFenced, after its fence has failed a heartbeat.
func (e *Enforcer) KeepFenced(group, member string) {
	groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) {
		if c.Rejoining == nil {
			c.Rejoining = map[string]bool{}
		}
		c.Rejoining[member] = true
	})
}

// IsFenced reports whether a member has been fenced, and no heartbeat has been accepted since.
func (e *Enforcer) IsFenced(group, member string) bool {
	c := groupcontrol.Of(e.store, group)
	return c.Fenced[member] || c.Rejoining[member]
}

// EndFence undoes KeepFenced, when the coordinator accepts a heartbeat or removes the member.
func (e *Enforcer) EndFence(group, member string) {
	if groupcontrol.Of(e.store, group).Rejoining[member] {
		groupcontrol.Update(e.store, group, func(c *groupcontrol.Controls) { delete(c.Rejoining, member) })
	}
}

// DropStaleFences ends the fences of the members that a step has removed or replaced.
func (e *Enforcer) DropStaleFences(events []model.Event) {
	drop := func(group, member string) {
		e.TakeFence(group, member)
		e.EndFence(group, member)
	}
	for i := range events {
		switch ev := &events[i]; ev.Kind {
		case model.EventLeft, model.EventExpired, model.EventEvicted:
			drop(ev.Group, ev.Member)
		case model.EventJoined: // an earlier coordinator may have had a member with this ID
			drop(ev.Group, ev.Member)
		case model.EventReplaced:
			drop(ev.Group, ev.Replaces)
		case model.EventConverted: // the group has new members under the old IDs
			groupcontrol.Update(e.store, ev.Group, func(c *groupcontrol.Controls) { c.Fenced, c.Rejoining = nil, nil })
		}
	}
}
