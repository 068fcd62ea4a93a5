//go:build long

package oracle

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
)

// coverage counts what the histories did.
type coverage struct {
	mu     sync.Mutex
	counts map[string]int
}

func (c *coverage) add(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[string]int{}
	}
	c.counts[what]++
}

func (c *coverage) count(what string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[what]
}

func (c *coverage) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	var b strings.Builder
	for _, what := range slices.Sorted(maps.Keys(c.counts)) {
		fmt.Fprintf(&b, "%7d %s\n", c.counts[what], what)
	}
	return b.String()
}

// requireComplete requires every client, every step, and both outcomes of every assertion and wait.
func (c *coverage) requireComplete(t *testing.T) {
	want := []string{
		"step: " + overlapStep.name, "step: " + dropStep.name, "step: " + pauseStep.name,
		"member: supervised", "member: static", "member: several assignors",
		"isolation: read_committed", "isolation: read_uncommitted", "Moved: exact", "Moved: unchanged",
		"application: latest=true, commits=false", "application: latest=true, commits=true",
		"application: latest=false, commits=false", "application: latest=false, commits=true",
		"application: reads from its rack", "records arrive during a step", "missing topic: no owner",
		"seek: forward", "seek: back", "stored offset: in the log", "stored offset: beyond the log end",
		"commit: before the log start", "commit: beyond the log end", "commit: in steps after a reset",
		"self-assigned: starts at the commit", "self-assigned: starts at the end",
		"slow handler: delays a rebalance", "slow handler: is removed", "slow handler: is overtaken by a commit",
		"application: marks records as handled", "application: uses kgotest", "application: reports nothing",
		"RequireHandledOnce: fails only for a repeat",
		"lag: a topic has no subscriber", "lag: records were skipped", recordWasLost.String(), handlerReportsNothing.String(),
		"response ends inside a batch: compressed=true", "response ends inside a batch: compressed=false",
		"loss: never sent", "loss: sent but not received", "FetchSessions.List: not empty",
	}
	for _, p := range profiles {
		if p.selected() {
			want = append(want, "client: "+p.name)
		}
	}
	for _, s := range slices.Concat(groupSteps, applicationSteps, deliverySteps) {
		want = append(want, "step: "+s.name)
	}
	for _, name := range []string{
		"RequireAssignment", "RequireOwner", "RequireNoDoubleOwner", "RequireSticky", "RequireBalanced",
		"RequireCommitted", "RequireLag", "RequireNothingSkipped", "RequireSafeCommits", "RequireHandled", "RequireHandledOnce",
		"AwaitAssignment", "AwaitOwner", "AwaitStable", "AwaitFetching", "AwaitLag", "AwaitIdle", "AwaitReopened",
	} {
		want = append(want, outcome(name, true), outcome(name, false))
	}
	for _, what := range want {
		if c.count(what) == 0 {
			t.Errorf("no history covered %q", what)
		}
	}
}

func outcome(assertion string, passes bool) string {
	if passes {
		return assertion + ": passes"
	}
	return assertion + ": fails"
}
