package classic

import (
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/subscription"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// This file implements directory.OffsetRules.

// SubscribedTo reports whether a member subscribes to the topic. If the subscriptions of consumers
// cannot be read, every topic counts.
func (g *Group) SubscribedTo(topic string) bool {
	if g.subscribed == nil {
		return g.protocolType == subscription.ProtocolType
	}
	_, ok := g.subscribed[topic]
	return ok
}

// ValidateCommit checks the sender of a commit. An empty group accepts any commit without a
// generation. A transaction may also commit anonymously to a group with members, and while the
// group waits for the leader's assignment.
func (g *Group) ValidateCommit(c directory.Commit) int16 {
	anonymous := c.Epoch < 0 && c.MemberID == "" && c.InstanceID == nil
	switch {
	case c.Epoch < 0 && g.state == stateEmpty:
		return errcode.None
	case anonymous && !c.Transactional:
		return errcode.UnknownMemberID
	case !anonymous:
		if _, code := g.checkMember(c.MemberID, c.InstanceID); code != errcode.None {
			return code
		}
		if c.Epoch != g.generation {
			return errcode.IllegalGeneration
		}
	}
	if !c.Transactional && g.state == stateCompleting {
		return errcode.RebalanceInProgress
	}
	return errcode.None
}

// AfterCommit renews the session for an OffsetCommit, even if the log has rejected it.
func (g *Group) AfterCommit(c directory.Commit) {
	if m := g.members[c.MemberID]; m != nil && !c.Transactional {
		g.renewSession(m)
	}
}

// ValidateFetch accepts every OffsetFetch.
func (*Group) ValidateFetch(int16, *string, int32) int16 { return errcode.None }

// ValidateOffsetDelete rejects the request if the group has members that are not consumers.
func (g *Group) ValidateOffsetDelete() int16 {
	if !g.Empty() && g.protocolType != subscription.ProtocolType {
		return errcode.NonEmptyGroup
	}
	return errcode.None
}

// ExpirationBase implements KIP-211. The offsets of an empty group age from when it became empty.
// A Stable group of consumers lets the offsets of unsubscribed topics age from their commits.
func (g *Group) ExpirationBase() (base int64, ok bool) {
	switch {
	case g.protocolType == "", g.state == stateEmpty && g.stateSince.IsZero():
		return 0, true
	case g.state == stateEmpty:
		return g.stateSince.UnixMilli(), true
	}
	return 0, g.protocolType == subscription.ProtocolType && g.subscribed != nil && g.state == stateStable
}
