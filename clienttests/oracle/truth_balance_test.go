//go:build long

package oracle

import (
	"math"
	"slices"
	"testing"
)

const maxMembers = 5

// subscribers lists, for each existing partition, the members that may own it.
type subscribers map[partition][]string

// balanced reports whether some member owns a partition, and no partition could move to a subscriber
// that owns at least two fewer.
func (s subscribers) balanced(owners map[partition]string) bool {
	counts := map[string]int{}
	for _, owner := range owners {
		counts[owner]++
	}
	for p, owner := range owners {
		if slices.ContainsFunc(s[p], func(other string) bool { return counts[other]+2 <= counts[owner] }) {
			return false
		}
	}
	return len(owners) > 0
}

// fewestMoves returns how many partitions must leave their owners to reach an assignment with the
// least sum of squared counts. It tries every vector of counts, so that it shares no idea with the
// algorithm that it checks.
func (s subscribers) fewestMoves(owners map[partition]string) int {
	type counts [maxMembers]int8
	var members []string
	forced, cheapest := 0, map[counts]int{{}: 0}
	for p, candidates := range s {
		if len(candidates) == 0 {
			if owners[p] != "" {
				forced++
			}
			continue
		}
		next := map[counts]int{}
		for _, member := range candidates {
			if !slices.Contains(members, member) {
				members = append(members, member)
			}
			i, cost := slices.Index(members, member), 0
			if owners[p] != "" && owners[p] != member {
				cost = 1
			}
			for c, moves := range cheapest {
				c[i]++
				if best, ok := next[c]; !ok || moves+cost < best {
					next[c] = moves + cost
				}
			}
		}
		cheapest = next
	}
	leastSquares, fewest := math.MaxInt, 0
	for c, moves := range cheapest {
		squares := 0
		for _, n := range c {
			squares += int(n) * int(n)
		}
		if squares < leastSquares || squares == leastSquares && moves < fewest {
			leastSquares, fewest = squares, moves
		}
	}
	return forced + fewest
}

func TestBalanceTruth(t *testing.T) {
	a0, a1, a2, b0 := partition{"a", 0}, partition{"a", 1}, partition{"a", 2}, partition{"b", 0}
	x, xy, yz := []string{"x"}, []string{"x", "y"}, []string{"y", "z"}
	for name, c := range map[string]struct {
		subscribers subscribers
		owners      map[partition]string
		balanced    bool
		moves       int
	}{
		"no owner":        {subscribers{a0: x}, nil, false, 0},
		"a member joins":  {subscribers{a0: xy, a1: xy, a2: xy}, map[partition]string{a0: "x", a1: "x", a2: "x"}, false, 1},
		"new partition":   {subscribers{a0: xy, a1: xy, a2: xy}, map[partition]string{a0: "x", a1: "y"}, true, 0},
		"separate topics": {subscribers{a0: x, a1: x, a2: x, b0: {"y"}}, map[partition]string{a0: "x", a1: "x", a2: "x", b0: "y"}, true, 0},
		"chain of moves":  {subscribers{a0: xy, a1: xy, b0: yz}, map[partition]string{a0: "x", a1: "x", b0: "y"}, true, 2},
		"no subscriber":   {subscribers{a0: x, b0: nil}, map[partition]string{a0: "x", b0: "x"}, true, 1},
	} {
		if balanced, moves := c.subscribers.balanced(c.owners), c.subscribers.fewestMoves(c.owners); balanced != c.balanced || moves != c.moves {
			t.Errorf("%s: balanced %t with %d moves, want %t with %d", name, balanced, moves, c.balanced, c.moves)
		}
	}
}
