package report

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// A Retry is a record in a retry topic that contains or names an input.
type Retry struct {
	Topic string
	verdict.Place
	IsCommitted bool // by the service's group
}

// retries says whether a lost input had reached a retry topic.
func (e *Evidence) retries(in *verdict.Input) (lines []string) {
	if len(e.RetryTopics) == 0 {
		return nil
	}
	found := e.RetriesOf(in)
	if len(found) == 0 {
		topics := textfmt.JoinFirst(e.RetryTopics, textfmt.MaxItems)
		return []string{"no record names or contains it in the other topics that the service reads: " + topics}
	}
	for _, r := range found[:min(len(found), textfmt.MaxItems)] {
		state := "the group has not committed that record"
		if r.IsCommitted {
			state = "the group has committed past that record too"
		}
		lines = append(lines, fmt.Sprintf("it had reached %s-%d, offset %d, which the service reads; %s", r.Topic, r.Partition, r.Offset, state))
	}
	return lines
}
