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

// An effect is what a claim does to the entries that it covers. Of the effects up to closes, a later
// one replaces an earlier one.
type effect int

const (
	failsPartition effect = iota + 1 // within a topic; see failsWithinTopic
	failsEntry
	failsRequest
	responds // a hook takes the broker's place
	closes   // or leaves the request without a response

	// These two need an entry that the broker or a hook has handled.
	failsReply
	losesReply
)

// A claim is the outcome that a rule gives to a request.
type claim struct {
	rule   *Rule
	effect effect
	// takesEffect is false if the other claims keep this one from the client. It is then not counted.
	takesEffect bool

	covered   []int        // indexes of outcome.entries
	coveredIn kmsg.Request // the request that covered is valid for
}

// outcome holds the claims on one request, in the order of their rules.
type outcome struct {
	in     *Injector
	r      *transport.Request
	claims []*claim

	entries   []protocol.Resource
	inSession int          // see Injector.entriesOf
	entriesOf kmsg.Request // an Edit rule can replace the request
}

// claimOf returns a rule's claim, or nil if the rule only observes, edits, holds or delays.
func (o *outcome) claimOf(rule *Rule) *claim {
	var e effect
	switch a := &rule.Action; {
	case a.Drop:
		e = closes
	case a.LoseReply:
		e = losesReply
	case a.Reply != nil, a.Handle != nil:
		e = responds
	case a.Fail == nil:
		return nil
	case failsAfterHandling(a, o.r.Key):
		e = failsReply
	case protocol.FailsRequest(o.r.Body, *a.Fail):
		e = failsRequest
	case failsWithinTopic(rule, o.r.Body):
		e = failsPartition
	default:
		e = failsEntry
	}
	return &claim{rule: rule, effect: e}
}

// mustWait reports whether a rule has to leave this request to the earlier rules.
//
// A rule without Times describes a lasting state, such as a topic that rejects all writes. It keeps
// no later rule waiting, because that rule might never act. It waits only if it would undo an earlier
// rule, so it still rejects its part of a request whose response is lost.
func (o *outcome) mustWait(c *claim) bool {
	if o.failsNothingNew(c) {
		return true
	}
	if c.rule.Action.Handle != nil && c.rule.Times == 0 { // its function may only observe
		return false
	}
	takesEffect := o.resolve(append(o.claims, c))
	for i, earlier := range o.claims {
		if earlier.rule.Times > 0 && !takesEffect[i] {
			return true
		}
	}
	return c.rule.Times > 0 && !takesEffect[len(o.claims)]
}

// failsNothingNew reports whether a claim is an error for partitions of a session, but covers none
// that earlier rules have left. For other APIs, Rule.selects already finds that.
func (o *outcome) failsNothingNew(c *claim) bool {
	if !hasSession(o.r.Key) || c.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		return false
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

// add adds a claim, and corrects the counts of all rules. It returns false if concurrent requests
// have used up the claim's rule.
func (o *outcome) add(c *claim) bool {
	claims := append(o.claims, c)
	takesEffect := o.resolve(claims)
	c.takesEffect = takesEffect[len(o.claims)]
	if c.takesEffect && !o.in.count(c.rule, o.r.ClientID) {
		return false
	}
	for i, earlier := range o.claims {
		switch {
		case earlier.takesEffect && !takesEffect[i]:
			earlier.rule.uncount()
		case !earlier.takesEffect && takesEffect[i]:
			o.in.count(earlier.rule, o.r.ClientID)
		}
		earlier.takesEffect = takesEffect[i]
	}
	o.claims = claims
	for _, hidden := range claims {
		if !hidden.takesEffect {
			o.noteHidden(hidden.rule)
		}
	}
	o.r.ResponseLost = slices.ContainsFunc(claims, func(c *claim) bool { return c.effect == losesReply && c.takesEffect })
	return true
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
	decidedBy := make([]*claim, max(len(o.listEntries()), 1)) // for each entry; nil if the broker handles it
	for _, c := range claims {
		for _, i := range o.coveredBy(c) {
			if c.effect <= closes && (decidedBy[i] == nil || decidedBy[i].effect < c.effect) {
				decidedBy[i] = c
			}
		}
	}
	isHandled := func(i int) bool { // a hook without Times is a substitute for the broker, and not one fault
		return decidedBy[i] == nil || (decidedBy[i].effect == responds && decidedBy[i].rule.Times == 0)
	}
	received := slices.Clone(decidedBy)
	for _, c := range claims {
		if c.effect <= closes || !slices.ContainsFunc(o.coveredBy(c), isHandled) {
			continue
		}
		for _, i := range o.coveredBy(c) {
			received[i] = c
		}
		if c.effect == losesReply {
			break
		}
	}
	isReceived := map[*claim]bool{}
	for _, c := range slices.Compact(received) {
		isReceived[c] = true
	}
	takesEffect := make([]bool, len(claims))
	for i, c := range claims {
		takesEffect[i] = isReceived[c]
	}
	return takesEffect
}

// coveredBy returns the indexes of the entries that a claim covers. For a claim on the whole
// request, a request without entries counts as one.
func (o *outcome) coveredBy(c *claim) []int {
	req, entries := o.r.Body, o.listEntries()
	if c.coveredIn == req {
		return c.covered
	}
	c.covered, c.coveredIn = nil, req
	if c.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		for i := range max(len(entries), 1) {
			c.covered = append(c.covered, i)
		}
		return c.covered
	}
	codeOf := o.in.codesOf(req, []*Rule{o.in.narrow(c.rule, req)})
	failsWholeTopics := listsOnlyTopics(req) && !failsWithinTopic(c.rule, req)
	for i, e := range entries {
		e.OfPartition = e.OfPartition && !failsWholeTopics
		isReachable := c.effect != failsReply || i >= o.inSession // failReply knows only the listed entries
		if isReachable && codeOf(&e) != wire.None {
			c.covered = append(c.covered, i)
		}
	}
	return c.covered
}

func (o *outcome) listEntries() []protocol.Resource {
	if o.entriesOf != o.r.Body {
		o.entries, o.inSession = o.in.entriesOf(o.r)
		o.entriesOf = o.r.Body
	}
	return o.entries
}
