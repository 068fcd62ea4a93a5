package search

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const progressInterval = 5 * time.Second

func (s *search) status(line string) { s.reporter.Progress(line) }

func (s *search) progress(tier, done, total int) {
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
	if s.Command != nil {
		return s.Command.Setting(name)
	}
	return name
}
