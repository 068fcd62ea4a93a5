package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// errDiff marks a difference from the recorded response, as opposed to a failure to run the step.
type errDiff struct{ error }

// check compares the outcome of a request with the step's expectations: whether the connection was
// closed, how long the response took, and the response itself.
func (r *runner) check(s *Step, resp kmsg.Response, took time.Duration, err error) error {
	if s.Closed {
		if err == errClosed {
			return nil
		}
		if err == nil {
			return errDiff{fmt.Errorf("expected the connection to be closed, got %s", tree.Short(toJSON(resp)))}
		}
	}
	if err != nil {
		if err == errClosed {
			return errDiff{err}
		}
		return err
	}
	if len(s.ElapsedMs) == 2 {
		if ms := int(took.Milliseconds()); ms < s.ElapsedMs[0] || ms > s.ElapsedMs[1] {
			return errDiff{fmt.Errorf("answered after %d ms, want %d to %d", ms, s.ElapsedMs[0], s.ElapsedMs[1])}
		}
	}
	return r.compare(s, toJSON(resp))
}

// compare compares a response with the recorded one. While recording, it stores the response
// instead.
func (r *runner) compare(s *Step, got any) error {
	if s.OnlyMine {
		r.keepMine(got)
	}
	if r.trace != nil {
		fmt.Fprintf(r.trace, "    got %s\n", tree.Short(got))
	}
	r.lastGot = got
	if r.record {
		return r.recordResponse(s, got)
	}
	if len(s.Expect) == 0 {
		return nil
	}
	want, err := tree.Parse(s.Expect)
	if err != nil {
		return err
	}
	n, m := tree.Rules{Order: s.order()}.Match(want, got, r.env, "response")
	if m != nil {
		return errDiff{fmt.Errorf("%v\n      whole answer: %s", m, tree.Short(got))}
	}
	r.env = n
	return nil
}

// recordResponse writes a response into the step, with placeholders for the values that change
// between runs.
func (r *runner) recordResponse(s *Step, got any) error {
	boundPaths := slices.Sorted(maps.Keys(s.Bind))
	for _, path := range boundPaths {
		v, err := valueAt(got, path)
		if err != nil {
			return err
		}
		if err := r.env.Bind(s.Bind[path], tree.Text(v)); err != nil {
			return err
		}
	}
	expect := generalize(r.env, got)
	for _, path := range boundPaths {
		if err := replaceAt(expect, path, s.Bind[path]); err != nil {
			return err
		}
	}
	for _, path := range s.Any {
		if err := replaceAt(expect, path, "$any"); err != nil {
			return err
		}
	}
	if r.sc.LooseMessages {
		expect = loosen(r.env, expect)
	}
	s.Expect = []byte(tree.Flat(expect))
	return nil
}

// keepMine implements only_mine: it removes the entries of other scenarios from a response's lists.
func (r *runner) keepMine(got any) {
	o, ok := got.(*tree.Object)
	if !ok {
		return
	}
	mine := map[string]bool{}
	for _, v := range r.env.Values {
		mine[v] = true
	}
	for arr, key := range map[string]string{"Groups": "Group", "TransactionStates": "TransactionalID", "Topics": "Topic", "ConfigResources": "Name"} {
		es, ok := o.Values[arr].([]any)
		if !ok {
			continue
		}
		keep := []any{}
		for _, e := range es {
			if eo, ok := e.(*tree.Object); ok && mine[tree.Text(eo.Values[key])] {
				keep = append(keep, e)
			}
		}
		o.Values[arr] = keep
	}
}
