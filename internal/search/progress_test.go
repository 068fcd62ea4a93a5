package search

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/report"
)

type noticeReporter []string

func (*noticeReporter) Progress(string)      {}
func (r *noticeReporter) Notice(line string) { *r = append(*r, line) }

func TestSerialSearchThatWaitsNamesParallelOnce(t *testing.T) {
	t.Parallel()
	if cpuUsed() == 0 {
		t.Skip("this system does not report CPU time")
	}
	notices := func(c Config, schedules int, change func(*search)) noticeReporter {
		var lines noticeReporter
		s := prepare(t, c)
		s.reporter, s.began = &lines, s.began.Add(-time.Hour)
		change(s)
		for done := range schedules {
			s.progress(report.Core, done, schedules)
		}
		return lines
	}
	unchanged, serial := func(*search) {}, twoCalls()
	serial.Parallel = 1

	lines := notices(twoCalls(), 20, unchanged)
	require.Len(t, lines, 1)
	require.Contains(t, lines[0], "if runs share no state, such as a database or a port, set Scenario.Parallel")

	require.Empty(t, notices(twoCalls(), 2, unchanged), "it is almost over")
	require.Empty(t, notices(serial, 20, unchanged), "the user has chosen")
	require.Empty(t, notices(twoCalls(fakekafka.InMemoryNetwork()), 20, unchanged), "a bubble does not wait")
	require.Empty(t, notices(twoCalls(), 20, func(s *search) { s.began = time.Now().Add(time.Hour) }), "it is too early")
	require.Empty(t, notices(twoCalls(), 20, func(s *search) { s.cpuAtStart -= time.Hour }), "it has computed")
	require.Equal(t, noticeReporter{"continuing with one run at a time, because they share a file"},
		notices(twoCalls(), 20, func(s *search) { s.fallBack("they share a file") }), "runs share state")
}
