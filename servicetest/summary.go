package servicetest

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// A summary counts what a passing run has allowed.
type summary struct{ inputs, duplicated, parked, restarts int }

func (b *testbed) summary() summary {
	counts := b.checker.Summary()
	s := summary{inputs: counts.Inputs, duplicated: counts.Duplicated, parked: counts.Parked}
	for _, app := range b.apps {
		if app.Err() != nil {
			s.restarts += app.Process().Incarnation() - 1
		}
	}
	return s
}

func (s *summary) add(other summary) {
	s.inputs += other.inputs
	s.duplicated += other.duplicated
	s.parked += other.parked
	s.restarts += other.restarts
}

func (s summary) String() string {
	text := fmt.Sprintf("%s, %d with duplicates, %d parked", textfmt.Count(s.inputs, "input"), s.duplicated, s.parked)
	if s.restarts > 0 {
		text += fmt.Sprintf(", and %s of instances that had failed", textfmt.Count(s.restarts, "restart"))
	}
	return text
}
