package fault

import "slices"

// This file predicts the response that a list of claims produces.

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
		takesEffect[n] = slices.ContainsFunc(o.coveredBy(c), func(i int) bool { return o.fulfills(received[i], c, i) })
	}
	return takesEffect
}

// fulfills reports whether the result of an entry counts for a claim. Rules with the same outcome share
// it, unless they form a sequence: they have Times and select the same entry.
func (o *outcome) fulfills(result, c *claim, entry int) bool {
	if result == c || result == nil {
		return result == c
	}
	code, resultCode := c.rule.Action.Fail, result.rule.Action.Fail
	hasSameCode := code != nil && resultCode != nil && *code == *resultCode
	switch {
	case result.effect != c.effect: // without this count, the client would get the error more often than Times
		return hasSameCode && c.isRepeatedError()
	case c.effect != losesReply && !hasSameCode:
		return false
	case c.effect.needsHandling() && (c.isLasting() || result.isLasting()):
		return true
	}
	return hasSameCode && o.selects(c, entry) && !o.selects(result, entry)
}

// replaces reports whether a claim on the response replaces an entry's result. An error for a part
// of the response does not replace one at a higher level.
func (o *outcome) replaces(c, result *claim) bool {
	if c.effect == losesReply || result == nil || result.rule.Action.Fail == nil || !failsPart(c.rule, o.r) {
		return true
	}
	return o.levelOf(c.rule) >= o.levelOf(result.rule)
}
