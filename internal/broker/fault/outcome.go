package fault

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Several rules can claim the outcome of one request, but the client cannot always receive all of
// them. It gets errors for different partitions in one response, but no error on a closed
// connection. This file decides which claims take effect. Such a claim reserves its rule, and is counted
// once the request has passed all rules. Until then, a later rule can hide it or discard the request.

// An effect is what a claim does to the entries that it covers.
type effect int

const (
	// These apply in place of the broker. If several cover an entry, the greatest one wins, and the
	// first rule wins among equal ones.
	failsPartition effect = iota + 1 // within a topic; see failsWithinTopic
	failsEntry
	failsAboveEntries // see hidesEntries
	responds          // with a hook's response
	givesNoResponse   // Drop, or a Handle that swallows the request

	// These apply to the response of a request that has been handled.
	failsReply
	losesReply
)

func (e effect) needsHandling() bool { return e >= failsReply }

// A claim is the outcome that a rule gives to a request.
type claim struct {
	rule   *Rule
	effect effect

	takesEffect bool // the other claims let the client receive it
	isCounted   bool // otherwise a claim that takes effect has reserved its rule

	covered   []int        // indexes of outcome.entries
	coveredIn kmsg.Request // the request that covered is valid for
}

// isLasting reports whether the claim's rule has no Times. Such a rule describes a state of the broker,
// such as a topic that rejects all writes, and not one fault.
func (c *claim) isLasting() bool { return c.rule.Times == 0 }

// isRepeatedError reports whether the claim is a Fail with Times above 1.
func (c *claim) isRepeatedError() bool { return c.effect <= failsAboveEntries && c.rule.Times > 1 }

// yieldsTo reports whether a later rule's claim may hide this one. A repeated error can recur for the
// whole test, as in each fetch of a consumer, so a rule that waited for it might never act.
func (c *claim) yieldsTo(later *claim) bool {
	return c.isLasting() || (c.isRepeatedError() && !later.isLasting())
}

// outcome holds the claims on one request, in the order of their rules.
type outcome struct {
	in     *Injector
	r      *transport.Request
	claims []*claim

	entries   []protocol.Resource
	inSession int          // see Injector.entriesOf
	listedIn  kmsg.Request // the request that entries is valid for; an Edit rule can replace it
	hasWaited bool         // the request is a fetch whose wait has ended
}

// claimOf returns a rule's claim, or nil if the rule only observes, edits, holds or delays.
func (o *outcome) claimOf(rule *Rule) *claim {
	var e effect
	switch a := &rule.Action; {
	case a.Drop:
		e = givesNoResponse
	case a.LoseReply:
		e = losesReply
	case a.Reply != nil, a.Handle != nil:
		e = responds
	case a.Fail == nil:
		return nil
	case failsAfterHandling(a, o.r.Key):
		e = failsReply
	default:
		e = o.levelOf(rule)
	}
	return &claim{rule: rule, effect: e}
}

// levelOf returns the effect that a rule's error has with Fail.
func (o *outcome) levelOf(rule *Rule) effect {
	switch {
	case hidesEntries(rule, o.r):
		return failsAboveEntries
	case failsWithinTopic(rule, o.r.Body):
		return failsPartition
	}
	return failsEntry
}

// mustWait reports whether a rule has to leave this request to the earlier rules. That is so if it would
// hide an outcome that does not yield, or if it has Times and its own outcome would be hidden.
func (o *outcome) mustWait(c *claim) bool {
	if o.failsNothingNew(c) {
		return true
	}
	if c.rule.Action.Handle != nil && c.isLasting() { // its function may only observe
		return false
	}
	takesEffect := o.resolve(append(o.claims, c))
	for i, earlier := range o.claims {
		if earlier.takesEffect && !takesEffect[i] && !earlier.yieldsTo(c) {
			return true
		}
	}
	return !c.isLasting() && !takesEffect[len(o.claims)]
}

// failsNothingNew reports whether a claim is an error for partitions of a session, but covers none
// that earlier rules have left. For other APIs, Rule.selects already finds that.
func (o *outcome) failsNothingNew(c *claim) bool {
	if !hasSession(o.r.Key) || c.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		return false
	}
	if *c.rule.Action.Fail == wire.InvalidRecordState && o.r.Key == wire.ShareFetch && !protocol.Acknowledges(o.r.Body) {
		return true // this error fails only acknowledgements
	}
	isFailed := make([]bool, len(o.listEntries()))
	for _, earlier := range o.claims {
		if earlier.effect == failsEntry {
			for _, i := range o.coveredBy(earlier) {
				isFailed[i] = true
			}
		}
	}
	return !slices.ContainsFunc(o.coveredBy(c), func(i int) bool { return !isFailed[i] })
}

// add adds a claim, and corrects the reservations of all rules. It returns false if concurrent requests
// have used up the claim's rule.
func (o *outcome) add(added *claim) bool {
	claims := append(o.claims, added)
	takesEffect := o.resolve(claims)
	added.takesEffect = takesEffect[len(o.claims)]
	if added.takesEffect && !added.rule.reserve() {
		return false
	}
	o.claims, o.r.ResponseLost = claims, false
	var freed []*Rule
	for i, c := range claims {
		switch {
		case c.isCounted: // a rule that was added during a fetch's wait can still hide it
			c.takesEffect = takesEffect[i]
		case c.takesEffect && !takesEffect[i]:
			c.takesEffect, freed = false, append(freed, c.rule)
		case !c.takesEffect && takesEffect[i]:
			c.takesEffect = c.rule.reserve()
		}
		o.r.ResponseLost = o.r.ResponseLost || (c.takesEffect && c.effect == losesReply)
	}
	for _, c := range claims {
		if !c.takesEffect {
			o.noteHidden(c.rule)
		}
	}
	for _, rule := range freed { // after noteHidden, because this may report the rule
		o.in.free(rule, false)
	}
	return true
}

// count counts the claims that take effect. The request has passed all rules, or one has ended it.
func (o *outcome) count() {
	isReplyFaulty := slices.ContainsFunc(o.claims, func(c *claim) bool { return c.takesEffect && c.effect.needsHandling() })
	for _, c := range o.claims {
		switch {
		case c.isCounted:
		case c.takesEffect:
			c.isCounted = true
			o.in.count(c.rule, o.r.ClientID)
		case isReplyFaulty && c.effect <= failsAboveEntries && o.r.Key != wire.Fetch:
			c.rule.noteRejection()
		}
	}
}

// discard frees the rules that the request has reserved.
func (o *outcome) discard() {
	for _, c := range o.claims {
		if c.takesEffect && !c.isCounted {
			c.takesEffect = false
			o.in.free(c.rule, true)
		}
	}
}

// noteHidden records which rule has kept another from acting, for the report of an unused rule.
func (o *outcome) noteHidden(rule *Rule) {
	if i := slices.IndexFunc(o.claims, func(c *claim) bool { return c.takesEffect }); i >= 0 {
		rule.mu.Lock()
		defer rule.mu.Unlock()
		rule.hiddenBy = o.claims[i].rule.Name
	}
}

// hides reports whether a rule has a claim that takes no effect.
func (o *outcome) hides(rule *Rule) bool {
	return slices.ContainsFunc(o.claims, func(c *claim) bool { return c.rule == rule && !c.takesEffect })
}
