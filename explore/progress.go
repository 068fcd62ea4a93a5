package explore

import (
	"fmt"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/report"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const progressInterval = 5 * time.Second

// status shows a line to the user of the command, or under go test -v.
func (s *search) status(line string) {
	s.t.Helper()
	if s.console != nil {
		s.console.Progress(line)
	} else if testing.Testing() && testing.Verbose() {
		s.t.Log("explore: " + line)
	}
}

func (s *search) progress(tier, done, total int) {
	s.t.Helper()
	if tier == report.Long {
		tier = report.Core // they share a queue
	}
	if done == 0 || time.Since(s.logged) >= progressInterval {
		s.logged = time.Now()
		s.status(fmt.Sprintf("%s: %d of %d started, %s so far", report.TierNames[tier], done+1, total, textfmt.Count(len(s.report.Failures), "failure")))
	}
}

// setting returns the name by which the user knows a setting such as "Scenario.MaxTime".
func (s *search) setting(name string) string {
	if s.console != nil {
		return s.console.Setting(name)
	}
	return name
}
