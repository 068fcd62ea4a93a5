package inject

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestCommitsUntilARetry(t *testing.T) {
	// The call "a" has failed. A letter is a success with that content, and "?" one with an unknown
	// content. A digit is a commit with that progress; a doubtful one is wanted with "?".
	for events, want := range map[string]string{
		"12":     "",
		"1?":     "1",
		"?1?2?3": "1? 2?",
		"?2?3?":  "2 3",
		"a1b2c3": "",
		"b1a2c3": "1",
		"b2a3c":  "2",
		"a2a3a":  "2 3",
	} {
		var h history
		failed := h.begin(0)
		h.end(failed, true)
		for _, e := range events {
			switch {
			case e == '?':
				h.succeed(success{api: fakekafka.External, records: 1})
			case e >= 'a':
				h.succeed(success{api: fakekafka.External, records: 1, content: uint32(e)})
			default:
				h.commit(schedule.Commit{Progress: schedule.Step{Occurrence: int(e - '0')}})
			}
			h.succeed(success{api: fakekafka.External, name: "other", records: 1})
		}
		var got []string
		for _, c := range h.untilRetry(failed, &schedule.Visit{Step: schedule.Step{API: fakekafka.External}, Call: schedule.Call{Content: 'a', Nth: 1}}) {
			got = append(got, fmt.Sprint(c.Progress.Occurrence, map[bool]string{true: "?"}[c.Doubtful]))
		}
		require.Equal(t, want, strings.Join(got, " "), events)
	}
}
