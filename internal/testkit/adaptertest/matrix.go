package adaptertest

import (
	"flag"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

var allFaults = flag.Bool("allfaults", false, "run every duration of the fault matrix with each kind of timers")

// AllFaults reports whether the flag -allfaults asks for the long matrices.
func AllFaults() bool { return *allFaults }

// Matrix holds a client's exceptions in [Client.TestFaults]. Its patterns are regular expressions
// for names such as "outage/idle member/6s".
type Matrix struct {
	// Freezes matches the scenarios that cannot run in a bubble, because the client holds a mutex
	// while it waits. These names end with the kind of timers, such as "/wall".
	Freezes string
	// Differences are those that docs/clients.md lists.
	Differences []Difference
}

// Difference is a known way in which an adapter changes the outcome of a fault.
type Difference struct {
	Name, Scenarios string
	// Phase means that the client's own timers also give the adapter's outcome, if the fault begins
	// just before a heartbeat. The test checks that.
	Phase bool
}

// A fault begins at one of these times after a heartbeat. Every client's own interval is 3 s.
const (
	afterHeartbeat  = time.Millisecond
	beforeHeartbeat = 2995 * time.Millisecond
)

// samples limits the runs of a scenario. Clients pick brokers and backoffs at random, so two sets of
// timers differ only if their runs have no outcome in common.
const samples = 12

// TestFaults checks that the same calls of an application fail with and without KeepTimers. It also
// fails if a listed difference has disappeared.
func (cl Client) TestFaults(t *testing.T, m Matrix) {
	differs := map[string]bool{} // by the name of a difference
	for _, s := range scenarios() {
		name := fmt.Sprintf("%s/%s/%v", s.fault.name, s.role, s.duration)
		withTimers := fmt.Sprintf("%s/%s", name, s.timers)
		if matches(m.Freezes, withTimers) {
			continue
		}
		t.Run(withTimers, func(t *testing.T) {
			i := slices.IndexFunc(m.Differences, func(d Difference) bool { return matches(d.Scenarios, name) })
			if i < 0 {
				cl.requireSameOutcome(t, s, afterHeartbeat)
				return
			}
			d := m.Differences[i]
			differs[d.Name] = differs[d.Name] || cl.run(t, s) != cl.run(t, s.withOwnTimers(afterHeartbeat))
			if d.Phase {
				cl.requireSameOutcome(t, s, beforeHeartbeat, afterHeartbeat)
			}
		})
	}
	if strings.Contains(flag.Lookup("test.run").Value.String(), "/") {
		return // only some scenarios have run
	}
	for _, d := range m.Differences {
		if !differs[d.Name] {
			t.Errorf("the difference %q has disappeared; remove it here and in docs/clients.md", d.Name)
		}
	}
}

func matches(pattern, name string) bool {
	return pattern != "" && regexp.MustCompile(pattern).MatchString(name)
}

// scenarios returns the runs with the adapter's timers. Those for the wall clock cost the most.
func scenarios() (all []scenario) {
	for _, f := range faults {
		lengths := durations
		if f.instant {
			lengths = []time.Duration{0}
		}
		for _, r := range f.roles {
			for _, d := range lengths {
				if *allFaults || f.instant || d == 2*time.Second || d == 14*time.Second {
					all = append(all, scenario{role: r, fault: f, duration: d, timers: bubbleShort, phase: afterHeartbeat})
				}
				if *allFaults || d == 200*time.Millisecond && r != idleMember && r != busyMember {
					all = append(all, scenario{role: r, fault: f, duration: d, timers: wallShort, phase: afterHeartbeat})
				}
			}
		}
	}
	return all
}

func (s scenario) withOwnTimers(phase time.Duration) scenario {
	s.timers, s.phase = ownTimers, phase
	return s
}

// requireSameOutcome compares s with the client's own timers, for a fault at one of the phases.
func (cl Client) requireSameOutcome(t *testing.T, s scenario, phases ...time.Duration) {
	short, own := map[string]bool{}, map[string]bool{}
	for s.sample = 0; s.sample < samples && !t.Failed(); s.sample++ {
		short[cl.run(t, s)] = true
		own[cl.run(t, s.withOwnTimers(phases[s.sample%len(phases)]))] = true
		for result := range short {
			if own[result] {
				return
			}
		}
	}
	t.Errorf("the calls that fail are %v with the adapter's timers, and %v with KeepTimers",
		slices.Sorted(maps.Keys(short)), slices.Sorted(maps.Keys(own)))
}
