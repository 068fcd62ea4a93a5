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
// connection. This file decides which claims take effect, and counts only those.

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
	isCounted   bool

	covered   []int        // indexes of outcome.entries
	coveredIn kmsg.Request // the request that covered is valid for
}

// isLasting reports whether the claim's rule has no Times. Such a rule describes a state of the broker,
// such as a topic that rejects all writes, and not one fault.
func (c *claim) isLasting() bool { return c.rule.Times == 0 }

// isFulfilledBy reports whether the outcome of another claim counts for this one too.
func (c *claim) isFulfilledBy(other *claim) bool {
	if c == other {
		return true
	}
	if other == nil || c.effect != other.effect || (!c.isLasting() && !other.isLasting()) {
		return false
	}
	return c.effect == losesReply || (c.effect == failsReply && *c.rule.Action.Fail == *other.rule.Action.Fail)
}

// outcome holds the claims on one request, in the order of their rules.
type outcome struct {
	in     *Injector
	r      *transport.Request
	claims []*claim

	entries   []protocol.Resource
	inSession int          // see Injector.entriesOf
	listedIn  kmsg.Request // the request that entries is valid for; an Edit rule can replace it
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

// replaces reports whether a claim on the response replaces an entry's result. An error for a part
// of the response does not replace one at a higher level.
func (o *outcome) replaces(c, result *claim) bool {
	if c.effect == losesReply || result == nil || result.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		return true
	}
	return o.levelOf(c.rule) >= o.levelOf(result.rule)
}

// mustWait reports whether a rule has to leave this request to the earlier rules. That is so if it would
// hide the outcome of a rule with Times, or if it has Times and its own outcome would be hidden.
func (o *outcome) mustWait(c *claim) bool {
	if o.failsNothingNew(c) {
		return true
	}
	if c.rule.Action.Handle != nil && c.isLasting() { // its function may only observe
		return false
	}
	claims := append(o.claims, c)
	for i, takesEffect := range o.resolve(claims) {
		if !takesEffect && !claims[i].isLasting() {
			return true
		}
	}
	return false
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

// add adds a claim. It returns false if concurrent requests have used up the claim's rule.
//
// A claim is counted at once, unless it is lasting and a later rule could still hide it. The caller
// must then call count.
func (o *outcome) add(c *claim) bool {
	claims := append(o.claims, c)
	takesEffect := o.resolve(claims)
	endsRequest := c.effect == responds || c.effect == givesNoResponse
	if takesEffect[len(o.claims)] && (!c.isLasting() || endsRequest || !o.hasRival(c.rule)) {
		c.isCounted = o.in.count(c.rule, o.r.ClientID)
		if !c.isCounted {
			return false
		}
	}
	o.claims, o.r.ResponseLost = claims, false
	for i, c := range claims {
		c.takesEffect = takesEffect[i]
		o.r.ResponseLost = o.r.ResponseLost || (c.takesEffect && c.effect == losesReply)
	}
	return true
}

// hasRival reports whether a later rule may claim the request too.
func (o *outcome) hasRival(rule *Rule) bool {
	for _, later := range slices.Backward(o.in.rules.all()) {
		if later.number <= rule.number {
			break
		}
		if later.selectsHeader(o.r.Key, o.r.ClientID, o.r.NodeID) && later.Action.decides() && !later.spent() {
			return true
		}
	}
	return false
}

// count makes the rules' counts match the outcome, once all rules have seen the request.
func (o *outcome) count() {
	isReplyFaulty := slices.ContainsFunc(o.claims, func(c *claim) bool { return c.takesEffect && c.effect.needsHandling() })
	for _, c := range o.claims {
		switch {
		case c.takesEffect && !c.isCounted:
			c.isCounted = o.in.count(c.rule, o.r.ClientID)
		case !c.takesEffect && c.isCounted: // a Handle hook, or a rule that was added meanwhile, has hidden it
			c.rule.uncount()
			c.isCounted = false
		}
		if c.takesEffect {
			continue
		}
		o.noteHidden(c.rule)
		if isReplyFaulty && c.effect <= failsAboveEntries && o.r.Key != wire.Fetch {
			c.rule.noteRejection()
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

// resolve reports for each claim whether the client would receive its outcome.
func (o *outcome) resolve(claims []*claim) []bool {
	if len(claims) == 1 {
		return []bool{true}
	}
	// First find the claim that takes the broker's place for each entry, if there is one.
	decidedBy := make([]*claim, max(len(o.listEntries()), 1))
	for _, c := range claims {
		for _, i := range o.coveredBy(c) {
			if !c.effect.needsHandling() && (decidedBy[i] == nil || decidedBy[i].effect < c.effect) {
				decidedBy[i] = c
			}
		}
	}
	isHandled := func(i int) bool {
		return decidedBy[i] == nil || (decidedBy[i].isLasting() && decidedBy[i].effect != givesNoResponse)
	}
	// Then let the other claims replace these results, in order, until the response is lost.
	received := slices.Clone(decidedBy)
	for _, c := range claims {
		if !c.effect.needsHandling() || !slices.ContainsFunc(o.coveredBy(c), isHandled) {
			continue
		}
		for _, i := range o.coveredBy(c) {
			if o.replaces(c, received[i]) {
				received[i] = c
			}
		}
		if c.effect == losesReply {
			break
		}
	}
	takesEffect := make([]bool, len(claims))
	for n, c := range claims {
		takesEffect[n] = slices.ContainsFunc(o.coveredBy(c), func(i int) bool { return c.isFulfilledBy(received[i]) })
	}
	return takesEffect
}
