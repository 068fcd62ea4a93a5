package coordinator

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// Expectation is a call of ExpectMembers that has not been met.
type Expectation struct {
	N      int
	Limit  time.Duration
	Missed string // why it was given up; "" while it still waits
}

// Expected returns a group's unmet expectation. N is 0 if there is none. It runs on the loop.
func (co *Groups) Expected(group string) Expectation { return co.expected[group] }

// restoreHolds applies the test's holds and expectations to a newly loaded shard.
func (co *Groups) restoreHolds(now time.Time, sh *shard) {
	partitions := len(co.Meta.Load().Topic(protocol.OffsetsTopic).Partitions)
	for _, group := range sorted.Keys(co.holds) {
		if GroupPartition(group, partitions) == sh.partition {
			for _, step := range co.holds[group] {
				sh.Hold(group, step)
			}
		}
	}
	for _, group := range sorted.Keys(co.expected) {
		if e := co.expected[group]; e.Missed == "" && GroupPartition(group, partitions) == sh.partition {
			co.apply(now, sh, sh.ExpectMembers(now, group, e.N, e.Limit))
		}
	}
}

// HoldGroup blocks a group at a step inside its coordinator. The hold survives a move of the
// coordinator.
func (co *Groups) HoldGroup(group string, step groups.Step) error {
	return co.Control(group, func(_ time.Time, s *groups.Shard) (groups.Effects, error) {
		co.holds[group] = append(co.holds[group], step)
		s.Hold(group, step)
		return groups.Effects{}, nil
	})
}

// ReleaseGroup removes one hold that HoldGroup has set.
func (co *Groups) ReleaseGroup(group string, step groups.Step) error {
	return co.Control(group, func(now time.Time, s *groups.Shard) (groups.Effects, error) {
		rest := co.holds[group]
		if i := slices.Index(rest, step); i >= 0 {
			rest = slices.Delete(rest, i, i+1)
		}
		if co.holds[group] = rest; len(rest) == 0 {
			delete(co.holds, group)
		}
		if slices.Contains(rest, step) { // another hold of the step remains
			return groups.Effects{}, nil
		}
		return s.Release(now, group, step), nil
	})
}

// ExpectMembers makes a group's next assignment wait for n members. It waits at most limit, in real
// time, from the first member's arrival. In lockstep, it admits members once, and has no limit.
func (co *Groups) ExpectMembers(group string, n int, limit time.Duration) error {
	err := co.Control(group, func(now time.Time, s *groups.Shard) (groups.Effects, error) {
		if g := co.gates[group]; g != nil {
			g.expected = n
			g.ask(n)
			return groups.Effects{}, nil
		}
		co.expected[group] = Expectation{N: n, Limit: limit}
		return s.ExpectMembers(now, group, n, limit), nil
	})
	if err == nil && co.Clock.Manual() {
		// A manual clock does not advance while the clients wait in JoinGroup.
		co.Runner.Go(func() { co.limitExpectation(group, limit) })
	}
	return err
}

// limitExpectation ends an expectation when its limit has passed in wall-clock time.
func (co *Groups) limitExpectation(group string, limit time.Duration) {
	expecting := func() (expecting, limited bool) {
		sh, err := co.groupShard(group)
		if err != nil {
			return false, false
		}
		return sh.Expecting(group)
	}
	if co.Loop.Await(context.Background(), func() bool { e, limited := expecting(); return !e || limited }) != nil {
		return
	}
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	if err := co.Loop.Await(ctx, func() bool { e, _ := expecting(); return !e }); !errors.Is(err, context.DeadlineExceeded) {
		return
	}
	_ = co.Control(group, func(now time.Time, s *groups.Shard) (groups.Effects, error) { // fails only when the coordinator is gone
		return s.EndExpectation(now, group), nil
	})
}

// HeldAt reports whether a hold is blocking a group at a step. It runs on the loop.
func (co *Groups) HeldAt(group string, step groups.Step) bool {
	t := co.Meta.Load().Topic(protocol.OffsetsTopic)
	if t == nil {
		return false
	}
	sh := co.shards[GroupPartition(group, len(t.Partitions))]
	return sh != nil && sh.Held(group, step)
}
