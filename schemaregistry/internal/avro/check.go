package avro

import (
	"errors"
	"fmt"
	"strconv"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// maxDocumentDepth allows a union's wrapper around every value.
const maxDocumentDepth = 2*format.MaxDepth + 1

// checker checks a JSON value against a type, and chooses the branches of its unions.
type checker struct {
	// steps counts the work, which defaults and unions can make exponential.
	steps, maxSteps int
	// choices keeps nested unions from trying the same value again and again. It has only those
	// that would take minRemembered steps to repeat, so it stays small.
	choices map[attempt]choice
	// unsaved counts the steps outside the remembered choices.
	unsaved int
	// reached has the highest offset of the other choices, for each union and place. Only those
	// beyond it count towards maxSteps, so a repeat is free whether or not it is remembered.
	reached map[attempt]int
	// partial lets a record lack any field.
	partial bool
}

// CheckPart implements format.PartChecker.
func (s *schema) CheckPart(document []byte, _ string) error {
	v, err := jsontree.Read(string(document), maxDocumentDepth)
	if err != nil {
		return err
	}
	c := newChecker(len(document))
	c.partial = true
	if err := c.check(s.root, v, place{}); err != nil {
		return s.inRoot(err)
	}
	return nil
}

const minRemembered = 16

func newChecker(documentSize int) checker { return checker{maxSteps: 1<<19 + 10*documentSize} }

type attempt struct {
	union  *node
	offset int // of the value in the document
	place  place
}

// choice is the result of matching a value with a union.
type choice struct {
	branch  int
	wrapped bool
	err     error
}

// place says where a value is.
type place struct {
	depth int // the number of records, arrays and maps around it
	// inDefault is set within a field's default, which has no wrappers and no logical types.
	inDefault bool
}

// inner returns the place of the parts of a record, array or map.
func (at place) inner() place { return place{at.depth + 1, at.inDefault} }

func (c *checker) spend(steps int) error {
	c.unsaved += steps
	if c.steps = min(c.steps+steps, c.maxSteps+1); c.steps > c.maxSteps {
		return fmt.Errorf("filling in defaults and matching unions exceeds the limit of %d steps for a document of this size", c.maxSteps)
	}
	return nil
}

func mismatch(n *node, v jsontree.View) error {
	return fmt.Errorf("expected %s, got %s", n, v.Describe())
}

func (c *checker) check(n *node, v jsontree.View, at place) error {
	if err := c.spend(1 + len(v.Text)/16); err != nil {
		return err
	}
	switch {
	case n.kind == "union":
		return c.choose(n, v, at).err
	case !n.accepts(v.Kind):
		return mismatch(n, v)
	case v.Kind != jsontree.Array && v.Kind != jsontree.Object:
		_, err := readScalar(n, v, at)
		return err
	case at.depth >= format.MaxDepth:
		return jsontree.ErrTooDeep
	case n.kind == "record":
		return c.checkRecord(n, v.Members(), at.inner())
	}
	for i, item := range v.Items() {
		if err := c.check(n.element, item, at.inner()); err != nil {
			return inItem(i, err)
		}
	}
	for _, m := range v.Members() {
		if err := c.spend(len(m.Key) / 16); err != nil {
			return err
		}
		if err := c.check(n.element, m.Value, at.inner()); err != nil {
			return inEntry(m.Key, err)
		}
	}
	return nil
}

func (c *checker) checkRecord(n *node, members []jsontree.Entry, at place) error {
	steps := len(members)
	if at.inDefault {
		steps += 16 // The record takes time, but no part of the document.
	}
	if err := c.spend(steps); err != nil {
		return err
	}
	for _, m := range members {
		if _, ok := n.index[m.Key]; !ok && !at.inDefault {
			return fmt.Errorf("unknown field %s", jsontree.Quote(m.Key))
		}
	}
	if c.partial {
		for _, m := range members {
			f := n.fields[n.index[m.Key]]
			if err := c.check(f.typ, m.Value, at); err != nil {
				return inField(f.name, err)
			}
		}
		return nil
	}
	return n.eachField(members, at, func(f *field, member jsontree.View, in place) error {
		err := c.check(f.typ, member, in)
		if err != nil && in != at && !errors.Is(err, jsontree.ErrTooDeep) && c.steps <= c.maxSteps {
			err = fmt.Errorf("the field is missing, and its default cannot be used: %w", err)
		}
		if err != nil {
			return inField(f.name, err)
		}
		return nil
	})
}

// eachField calls visit for each field of the record n, with its member or else its default.
func (n *node) eachField(members []jsontree.Entry, at place, visit func(*field, jsontree.View, place) error) error {
	given := make([]int32, len(n.fields)) // positions in members, counted from 1
	for position, m := range members {
		if i, ok := n.index[m.Key]; ok {
			given[i] = int32(position + 1)
		}
	}
	for i, f := range n.fields {
		var err error
		switch {
		case given[i] > 0:
			err = visit(f, members[given[i]-1].Value, at)
		case f.defaultValue != nil:
			err = visit(f, f.defaultView, place{at.depth, true})
		default:
			err = fmt.Errorf("missing field %s, which has no default", jsontree.Quote(f.name))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// choose finds the branch of the union n for v.
func (c *checker) choose(n *node, v jsontree.View, at place) choice {
	// The steps of a default are counted at each use, because each use adds to the payload.
	if at.inDefault || v.Kind != jsontree.Object && v.Kind != jsontree.Array {
		return c.tryBranches(n, v, at)
	}
	key := attempt{n, v.Offset, at}
	if chosen, ok := c.choices[key]; ok {
		return chosen
	}
	steps, unsaved := c.steps, c.unsaved
	chosen := c.tryBranches(n, v, at)
	cost, site := c.unsaved-unsaved, attempt{union: n, place: at}
	switch offset, seen := c.reached[site]; {
	case cost >= minRemembered:
		if c.choices == nil {
			c.choices = map[attempt]choice{}
		}
		c.choices[key], c.unsaved = chosen, unsaved
	case !seen || v.Offset > offset:
		if c.reached == nil {
			c.reached = map[attempt]int{}
		}
		c.reached[site] = v.Offset
	case c.steps <= c.maxSteps:
		c.steps = max(c.steps-cost, steps)
	}
	return chosen
}

// forget prepares c for another document.
func (c *checker) forget() {
	c.choices = nil
	clear(c.reached)
}

// tryBranches reads v as Avro's wrapper if possible. Otherwise it takes the first branch that fits
// exactly, and then the first that fits at all.
func (c *checker) tryBranches(n *node, v jsontree.View, at place) choice {
	var wrapperErr error
	members := v.Members()
	if len(members) == 1 && !at.inDefault {
		if i := n.branchNamed(members[0].Key); i >= 0 {
			if wrapperErr = c.check(n.branches[i], members[0].Value, at); wrapperErr == nil {
				return choice{branch: i, wrapped: true}
			}
		}
	}
	if err := c.spend(len(n.branches) / 4); err != nil {
		return choice{err: err}
	}
	var nearest *node
	var nearestErr error
	for _, exact := range []bool{true, false} {
		for i, branch := range n.branches {
			if !branch.accepts(v.Kind) || (at.inDefault || fitsExactly(branch, v, len(members))) != exact {
				continue
			}
			err := c.check(branch, v, at)
			if err == nil {
				return choice{branch: i}
			}
			if c.steps > c.maxSteps || errors.Is(err, jsontree.ErrTooDeep) && n.shapes[v.Kind] == 1 {
				return choice{err: err}
			}
			if nearest == nil || closeness(branch, members, err) > closeness(nearest, members, nearestErr) {
				nearest, nearestErr = branch, err
			}
		}
	}
	switch {
	case wrapperErr != nil:
		return choice{err: wrapperErr}
	case nearest == nil:
		return choice{err: mismatch(n, v)}
	case n.shapes[v.Kind] > 1 && nearest.named():
		return choice{err: inField(nearest.name.short, nearestErr)}
	}
	return choice{err: nearestErr}
}

// closeness ranks the branches that a value does not fit, so that the error is about the intended one.
func closeness(branch *node, members []jsontree.Entry, err error) int {
	known := 0
	for _, m := range members[:min(len(members), 32)] {
		if _, ok := branch.index[m.Key]; ok {
			known++
		}
	}
	return known*4*format.MaxDepth + pathLength(err)
}

// branchNamed returns the position of the branch with the given label or unique short name, or -1.
func (n *node) branchNamed(key string) int {
	if i, ok := n.index[key]; ok {
		return i
	}
	if i, ok := n.shortNames[key]; ok {
		return i
	}
	return -1
}

// fitsExactly reports whether v, if it is valid for n, needs no default, rounding or conversion.
func fitsExactly(n *node, v jsontree.View, members int) bool {
	switch {
	case n.kind == "record":
		return members == len(n.fields)
	case v.Kind == jsontree.String:
		return !n.accepts(jsontree.Number)
	case n.kind == "float":
		double, _ := strconv.ParseFloat(v.Text, 64)
		single, _ := strconv.ParseFloat(strconv.FormatFloat(double, 'g', -1, 32), 64)
		return single == double
	case n.kind == "double":
		integer, err := strconv.ParseInt(v.Text, 10, 64)
		return err != nil || -1<<53 <= integer && integer <= 1<<53
	}
	return true
}
