package api

import (
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"strings"
	"testing"
)

func (s *server) waitHeld(r *http.Request) (any, error) {
	f, err := s.fault(r)
	if err != nil {
		return nil, err
	}
	if f.hold == nil {
		return nil, fmt.Errorf("fault %d is not a hold; use wait/count", f.id)
	}
	_, err = s.assert(r, parseQuery(r, "timeout"), f.hold.Await)
	return f.describe(), err
}

func (s *server) waitFaultCount(r *http.Request) (any, error) {
	f, err := s.fault(r)
	if err != nil {
		return nil, err
	}
	if f.rule == nil {
		return nil, errors.New("the hold of a step counts no requests; use wait/held")
	}
	q := parseQuery(r, "min", "timeout")
	n := int(q.integer("min", 1, 0, math.MaxInt32))
	_, err = s.assert(r, q, func(tb testing.TB) { f.rule.AwaitCount(tb, n) })
	return f.describe(), err
}

// ownLocation matches the source location of a rule that this package has created.
var ownLocation = regexp.MustCompile(`(?m); the rule is at faults\.go:\d+$`)

// checkFaults reports the rules that never acted and the crashes that cut nothing off, as the end of a Go test does.
func (s *server) checkFaults(r *http.Request) (any, error) {
	const maxListed = 100
	_, err := s.assert(r, parseQuery(r, "timeout"), func(tb testing.TB) {
		unused := append(s.core.UnusedRules(), s.ineffectiveCrashes()...)
		if more := len(unused) - maxListed; more > 0 {
			unused = append(unused[:maxListed], fmt.Sprintf("… and %d more", more))
		}
		if len(unused) > 0 {
			tb.Fatal(ownLocation.ReplaceAllString(strings.Join(unused, "\n"), ""))
		}
	})
	return object{}, err
}
