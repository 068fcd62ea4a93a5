package progress

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/process"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// UnfinishedSteps describes the calls to other systems that the scope's processes are making. It
// needs the embedded broker.
func (c *Checker) UnfinishedSteps() []string { return c.reasons(c.unfinishedSteps) }

func (c *Checker) unfinishedSteps() (all []string) {
	for _, s := range c.broker.Processes.Steps() {
		if !c.inScope(s.Scope) || !c.awaits(s) {
			continue
		}
		if len(all) == textfmt.MaxItems {
			return append(all, "more steps are unfinished")
		}
		all = append(all, fmt.Sprintf("process %q has not finished the step %.200q", s.Process, s.Name))
	}
	return all
}

// awaits reports whether a series of steps still delays the wait. A call may block by design, and a
// loop may poll forever. So a series counts only for the time to react, and so do all series of one
// wait together. That time starts again when a search releases a step.
func (c *Checker) awaits(s process.Series) bool {
	if s.Held {
		return true
	}
	since := time.Unix(0, c.began.Wall)
	if s.Began.Before(since) || s.Released.After(since) {
		since = s.Began
	}
	if s.Steps == 0 {
		c.wakeAt(s.Until)
	}
	return c.mayStillReact(since)
}
