package verdict

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// This file has the rules for dead letters.

// Letter returns a record in the form in which package promise examines a dead letter.
func Letter(r *match.Record) promise.Letter {
	letter := promise.Letter{Record: fakekafka.Record{Key: r.Key, Value: r.Value}}
	for _, h := range r.Headers {
		letter.Headers = append(letter.Headers, fakekafka.Header(h))
	}
	return letter
}

// addLetter credits a dead letter to the input or the output that it was made from.
func (c *Checker) addLetter(r *match.Record) {
	c.letters++
	letter := Letter(r)
	found, o := c.origins(r, letter, c.describedBy(r))
	switch candidates := c.choose(found, func(in *input) int { return in.letters }); {
	case o != nil:
		o.letters++
		c.checkLetters(o.of)
	case len(candidates) == 1:
		candidates[0].letters++
		c.noteInvalid(candidates[0])
		c.checkLetters(candidates[0])
	case len(candidates) > 1:
		excuseOneOf(candidates)
	case !c.addEncodedEnvelope(r, letter):
		c.unknown, c.sentBeforeUnknown = UnknownLetters{c.unknown.Count + 1, r}, c.Mark()
	}
}

// addEncodedEnvelope reports whether the decoded value of a letter matches. It is the last attempt,
// because an encoded output may have the value of an input in a field.
//
// An encoded envelope may be a report beside the dead letter. Like a letter that fits several inputs, it
// excuses a missing result but is never a duplicate.
func (c *Checker) addEncodedEnvelope(r *match.Record, letter promise.Letter) bool {
	if letter.Value = r.DecodedValue(); letter.Value == nil {
		return false
	}
	found, o := c.origins(r, letter, nil)
	if o != nil {
		o.hasEncodedEnvelope = true
		return true
	}
	candidates := c.choose(found, func(in *input) int { return len(in.rivals) })
	if len(candidates) == 1 {
		c.noteInvalid(candidates[0])
	}
	excuseOneOf(candidates)
	return len(candidates) > 0
}

// noteInvalid learns from the letter of an input whether the service must always park it.
func (c *Checker) noteInvalid(in *input) {
	if !c.isDisturbed && !in.HasResult() {
		c.invalid[in.Number] = true
	}
}

// mustPark reports whether an input without a result is known to be invalid, and not filtered.
func (c *Checker) mustPark(in *input) bool {
	return c.contract.Invalid[in.Number] || (!in.HasResult() && len(in.Letters) > 0)
}

// excuseOneOf notes a letter that is never a duplicate. See isParked.
func excuseOneOf(candidates []*input) {
	for i, in := range candidates {
		in.rivals = append(in.rivals, slices.Delete(slices.Clone(candidates), i, i+1))
	}
}

// origins returns either the inputs that a letter may have been made from, as [promise.Inputs.Find] does,
// or its output. described is the result of describedBy.
func (c *Checker) origins(r *match.Record, letter promise.Letter, described [][]int) ([][]int, *output) {
	partition, offset, hasPlace := promise.PlaceIn(c.contract.In, letter.Record)
	if in := c.byPlace[Place{partition, offset}]; hasPlace && in != nil {
		return [][]int{{int(in.index)}}, nil
	}
	if described != nil {
		return described, nil
	}
	if found := c.byValue.Find(letter); found != nil {
		return found, nil
	}
	if o := c.outputIn(r, letter); o != nil {
		return nil, o
	}
	return c.byValue.FindAnnotated(letter), nil
}

// choose returns one of each list of equal inputs. They take the letters in turn, by the number that each
// already has.
func (c *Checker) choose(found [][]int, letters func(*input) int) (candidates []*input) {
	for _, equal := range found {
		if sent := slices.DeleteFunc(slices.Clone(equal), func(i int) bool { return c.inputs[i].Aborted }); len(sent) > 0 {
			equal = sent
		}
		i := slices.MinFunc(equal, func(a, b int) int { return letters(c.inputs[a]) - letters(c.inputs[b]) })
		candidates = append(candidates, c.inputs[i])
	}
	// Without a disturbance, only an input without a result may be parked.
	invalid := slices.DeleteFunc(slices.Clone(candidates), func(in *input) bool { return in.HasResult() })
	if !c.isDisturbed && len(invalid) == 1 {
		return invalid
	}
	return candidates
}

// outputIn returns the output that a record equals or that its letter contains, or nil.
func (c *Checker) outputIn(r *match.Record, letter promise.Letter) *output {
	found := c.catalog.Lookup(r)
	for _, part := range letter.Payloads() {
		// A copied header with a schema ID makes a plain part look encoded, so both readings count.
		plain := &match.Record{Key: r.Key, Value: part.Value, Headers: r.Headers}
		found = slices.Concat(found, c.catalog.Lookup(plain), c.catalog.Lookup(r.WithValue(part.Value)))
	}
	if len(found) == 0 {
		return nil
	}
	return c.byPattern[found[0]]
}

// isParked reports whether an input has a dead letter. A letter that fits several inputs counts
// only if none of the others needs it, so that one parked input cannot hide the loss of another.
func (c *Checker) isParked(in *input) bool {
	needsLetter := func(rival *input) bool { return c.missingGiven(rival, rival.letters > 0) > 0 }
	return in.letters > 0 || slices.ContainsFunc(in.rivals, func(rivals []*input) bool { return !slices.ContainsFunc(rivals, needsLetter) })
}

// checkLetters counts a parked record as one copy of the result that it replaces.
func (c *Checker) checkLetters(in *input) {
	if len(c.contract.DeadLetters) > 1 && !c.contract.ExactlyOnce { // a record may pass through a chain of retry topics
		return
	}
	isRepeated := in.letters > 1 || (in.letters > 0 && in.stored > 0)
	for _, o := range in.outputs {
		letters := in.letters + o.letters
		isRepeated = isRepeated || (letters > 0 && letters+o.copies > 1)
	}
	// A transaction of the database cannot include a dead letter.
	isAtomic := c.contract.ExactlyOnce && c.contract.Out != ""
	if isRepeated && (isAtomic || !c.isRepeatExcused(in)) {
		c.add(Finding{Kind: Duplicate, Rule: DuplicateLetter, Input: &in.Input})
	}
}
