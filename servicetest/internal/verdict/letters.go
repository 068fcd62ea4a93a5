package verdict

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/match"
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

// addLetter credits a dead letter to the input that it names or contains, or else to an output.
func (c *Checker) addLetter(r *match.Record) {
	letter := Letter(r)
	switch candidates := c.origins(letter); len(candidates) {
	case 0:
		c.parkOutput(r, letter)
	case 1:
		in := candidates[0]
		in.letters++
		if !c.isDisturbed && !in.HasResult() {
			c.invalid[in.Number] = true
		}
		c.checkLetters(in)
	default:
		c.unmatchedLetters++
		excuseOneOf(candidates)
	}
}

// excuseOneOf notes a letter that is never a duplicate. See isParked.
func excuseOneOf(candidates []*input) {
	for i, in := range candidates {
		in.rivals = append(in.rivals, slices.Delete(slices.Clone(candidates), i, i+1))
	}
}

// origins returns the inputs that a letter may have been made from.
func (c *Checker) origins(letter promise.Letter) (candidates []*input) {
	partition, offset, hasPlace := promise.PlaceIn(c.contract.In, letter.Record)
	if in := c.byPlace[Place{partition, offset}]; hasPlace && in != nil {
		return []*input{in}
	}
	for _, equal := range c.byValue.Find(letter) { // equal inputs take the letters in turn
		if sent := slices.DeleteFunc(slices.Clone(equal), func(i int) bool { return c.inputs[i].Aborted }); len(sent) > 0 {
			equal = sent
		}
		i := slices.MinFunc(equal, func(a, b int) int { return c.inputs[a].letters - c.inputs[b].letters })
		candidates = append(candidates, c.inputs[i])
	}
	// Without a disturbance, only an input without a result may be parked.
	invalid := slices.DeleteFunc(slices.Clone(candidates), func(in *input) bool { return in.HasResult() })
	if !c.isDisturbed && len(invalid) == 1 {
		return invalid
	}
	return candidates
}

// parkOutput credits a letter to an output. Only otherwise can the letter be an encoded envelope,
// because an encoded output may have the value of an input in a field.
func (c *Checker) parkOutput(r *match.Record, letter promise.Letter) {
	if o := c.outputIn(r, letter); o != nil {
		o.letters++
		c.checkLetters(o.of)
		return
	}
	c.unmatchedLetters++
	letter.Value = r.DecodedValue()
	if letter.Value == nil {
		return
	}
	// An encoded envelope may be a report beside the dead letter. Like a letter that fits several
	// inputs, it excuses a missing result but is never a duplicate.
	if candidates := c.origins(letter); len(candidates) > 0 {
		excuseOneOf(candidates)
	} else if o := c.outputIn(r, letter); o != nil {
		o.hasEncodedEnvelope = true
	}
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
