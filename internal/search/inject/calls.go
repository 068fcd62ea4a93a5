package inject

import (
	"fmt"
	"maps"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The plan names a call by its order of arrival. If goroutines make that call at once, the fault
// takes the content of the call that it hits, so that its replays and follow-ups hit the same one.
// Only content that the clean run had too is used, because timestamps and random IDs never recur.

// calls has the contents of a run's External steps. The run's mutex guards it.
type calls struct {
	clean  map[string]plan.Calls // by name: those of the run without faults
	seen   map[string]plan.Calls // by name
	varied map[string]bool       // by name: one had a content that the clean run did not have
	counts map[sameCall]int
	lanes  map[laneOf]uint64 // of the last call
}

func newCalls(clean map[string]plan.Calls) calls {
	return calls{
		clean: clean, seen: map[string]plan.Calls{}, varied: map[string]bool{},
		counts: map[sameCall]int{}, lanes: map[laneOf]uint64{},
	}
}

type sameCall struct {
	process, name string
	content       uint32
}

type laneOf struct {
	by   *incarnation
	name string
}

// count notes a call and returns its name by content, or zero if it has none.
func (c *calls) count(inc *incarnation, name string, call core.Call) schedule.Call {
	if !c.clean[name].Contents[call.Content] {
		c.varied[name] = true
	}
	if call.Content == 0 {
		return schedule.Call{}
	}
	same := sameCall{inc.process.Name(), name, call.Content}
	if c.counts[same] == 0 && len(c.counts) == schedule.MaxSteps {
		return schedule.Call{}
	}
	c.counts[same]++
	seen := c.seen[name]
	if seen.Contents == nil {
		seen.Contents = map[uint32]bool{}
	}
	last, again := c.lanes[laneOf{inc, name}]
	seen.Contents[call.Content] = true
	seen.Concurrent = seen.Concurrent || again && last != call.Lane
	c.seen[name] = seen
	c.lanes[laneOf{inc, name}] = call.Lane
	return schedule.Call{Content: call.Content, Nth: c.counts[same]}
}

// namedByContent reports whether a fault at a call with this name takes the content of that call.
func (c *calls) namedByContent(name string) bool {
	return !c.varied[name] && (c.clean[name].Concurrent || c.seen[name].Concurrent)
}

func (c *calls) snapshot() map[string]plan.Calls {
	all := map[string]plan.Calls{}
	for name, seen := range c.seen {
		all[name] = plan.Calls{Contents: maps.Clone(seen.Contents), Concurrent: seen.Concurrent}
	}
	return all
}

// nameCall counts an External step, and returns its names by order and by content. The caller holds
// mu.
func (rec *recorder) nameCall(inc *incarnation, name string, call core.Call) (schedule.Step, schedule.Call) {
	return rec.namer.count(inc, fakekafka.External, name), rec.calls.count(inc, name, call)
}

// noteCallError notes that the function of an External step has returned an error.
func (rec *recorder) noteCallError(s *step, err error) {
	first, _, _ := strings.Cut(err.Error(), "\n")
	rec.mu.Lock()
	defer rec.mu.Unlock()
	s.returnedError = true
	rec.trace.annotate(s.line, ": "+textfmt.Printable(fmt.Sprintf("%.120s", first)))
}

// noteCallSuccess notes a call for which the application got no error.
func (rec *recorder) noteCallSuccess(inc *incarnation, name string, call core.Call) {
	rec.mu.Lock()
	defer rec.mu.Unlock()
	inc.history.succeed(success{api: fakekafka.External, name: name, content: call.Content, records: 1})
}
