package inject

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func TestTimelineWithoutAFaultShowsItsStartAndEnd(t *testing.T) {
	var tr trace
	for i := range 100 {
		tr.addStep(schedule.Step{Process: "w", API: fakekafka.Produce, Occurrence: i + 1}, "", false)
	}
	text, _ := tr.format()
	for _, want := range []string{" 1st Produce", " 10th Produce", "… 70 steps", " 81st Produce", " 100th Produce"} {
		require.Contains(t, text, want)
	}
}

func TestFocusIsTheLineOfTheFirstFault(t *testing.T) {
	var tr trace
	for i := range 100 {
		tr.addStep(schedule.Step{Process: "w", API: fakekafka.Produce, Occurrence: i + 1}, "", false)
		if i == 40 || i == 80 {
			tr.add("w", fmt.Sprint("fault ", i), true)
		}
	}
	text, focus := tr.format()
	require.Contains(t, strings.Split(text, "\n")[focus], "fault 40")
}
