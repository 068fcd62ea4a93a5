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
	candidates := c.origins(letter)
	value := r.DecodedValue()
	// An encoded output is no envelope, even if it has the input's value in a field.
	isEncodedEnvelope := value != nil && len(candidates) == 0 && len(c.catalog.Lookup(r)) == 0
	if isEncodedEnvelope {
		letter.Value = value
		candidates = c.origins(letter)
	}
	switch {
	case len(candidates) == 0:
		c.parkOutput(r, letter)
	// An encoded envelope may be a report beside the dead letter. Like a letter that fits several
	// inputs, it excuses a missing result but is never a duplicate.
	case len(candidates) == 1 && !isEncodedEnvelope:
		in := candidates[0]
		in.letters++
		if !c.isDisturbed && !in.HasResult() {
			c.invalid[in.Number] = true
		}
		c.checkLetters(in)
	default:
		c.unmatchedLetters++
		for i, in := range candidates {
			in.rivals = append(in.rivals, slices.Delete(slices.Clone(candidates), i, i+1))
		}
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

func (c *Checker) parkOutput(r *match.Record, letter promise.Letter) {
	found := c.catalog.Lookup(r)
	for _, part := range letter.Payloads() {
		// A copied header with a schema ID makes a plain part look encoded, so both readings count.
		plain := &match.Record{Key: r.Key, Value: part.Value, Headers: r.Headers}
		found = slices.Concat(found, c.catalog.Lookup(plain), c.catalog.Lookup(r.WithValue(part.Value)))
	}
	if len(found) == 0 {
		c.unmatchedLetters++
		return
	}
	o := c.byPattern[found[0]]
	o.letters++
	c.checkLetters(o.of)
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
