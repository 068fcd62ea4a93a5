package judge

import (
	"fmt"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// tally counts runs with faults.
type tally struct {
	byResult  atomic.Int64 // it ended with a lag
	parked    atomic.Int64 // it passed with records that only a fault had sent to a dead-letter topic
	unchecked atomic.Int64 // it passed without the last value of a key that had a parked record
}

// Notes returns lines for the report about how runs were judged.
func (j *Judge) Notes() (lines []string) {
	runs := func(n *atomic.Int64) string { return textfmt.Count(int(n.Load()), "run") }
	if topics := j.first.pace.uncommitted; len(topics) > 0 {
		lines = append(lines, fmt.Sprintf("runs ended by their result and the lag of the input, because the application never commits %s", topicList(topics)))
	}
	if j.first.pace.byResult && j.first.pace.lags {
		lines = append(lines, fmt.Sprintf("runs ended by their result, because the application did not commit its input without any fault; "+
			"if it commits on a slower timer, raise %s", j.setting("WaitLimit")))
	} else if j.tally.byResult.Load() > 0 {
		lines = append(lines, runs(&j.tally.byResult)+" ended by a complete result, because the application did not commit all of its input after a fault")
	}
	if j.tally.parked.Load() > 0 {
		lines = append(lines, "in "+runs(&j.tally.parked)+" that passed, a fault sent records to a dead-letter topic")
	}
	if j.tally.unchecked.Load() > 0 {
		lines = append(lines, "in "+runs(&j.tally.unchecked)+", the last value of a key could not be checked, because a record of that key was parked")
	}
	return lines
}

func topicList(topics []string) string {
	names := make([]string, len(topics))
	for i, topic := range topics {
		names[i] = textfmt.Printable(topic)
	}
	return textfmt.JoinFirst(names, 6)
}
