package report

import (
	"html"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

func htmlOf(t *testing.T, r *Report, title string) string {
	t.Helper()
	var b strings.Builder
	require.NoError(t, r.WriteHTML(&b, title))
	return b.String()
}

func TestHTMLShowsEachFailureAsText(t *testing.T) {
	const markup = `</pre></script><u id="x">&amp;'`
	const chart = `<!doctype html><p class="a">&lt; + </iframe></p>`
	faults := schedule.Schedule{{Kind: schedule.CrashAfter, Step: schedule.Step{Process: "<u>", API: fakekafka.OffsetCommit, Resource: "g", Occurrence: 1}}}
	page := htmlOf(t, &Report{Failures: []Finding{
		{
			Schedule: faults, Message: "message " + markup + "\n  forged: note", Timeline: "timeline " + markup,
			Cause: "cause " + markup, Remedy: "remedy", Log: []string{"log " + markup, "2", "3", "4", "5", "6"}, Chart: []byte(chart),
		},
		{Message: "flaky"},
	}}, "title "+markup)

	require.NotContains(t, page, "<u")
	require.NotContains(t, page, "<h3>forged")
	text := html.UnescapeString(page)
	for _, want := range []string{
		"2 failures</h1>", "title " + markup, "message " + markup, "timeline " + markup, "log " + markup, faults.Describe(),
		"cause " + markup + "; remedy",
		"<h3>replay</h3>", faults.String(), "<h3>not confirmed</h3>", "failed without a fault", `href="#failure-2"`,
	} {
		require.Contains(t, text, want)
	}
	require.NotContains(t, text, "FAILURE:", "the summary repeats the failures")
	require.Equal(t, 1, strings.Count(text, "Cause:"))
	frames := regexp.MustCompile(`srcdoc="([^"]*)"`).FindAllStringSubmatch(page, -1)
	require.Len(t, frames, 1)
	require.Equal(t, chart, html.UnescapeString(frames[0][1]))
}

func TestHTMLVerdict(t *testing.T) {
	for _, c := range []struct {
		report Report
		want   string
	}{
		{Report{Passed: 3}, "Passed"},
		{Report{Passed: 3, Inconclusive: true}, "Inconclusive"},
		{Report{}, "Inconclusive"},
		{Report{Inconclusive: true, Failures: []Finding{{}}}, "1 failure"},
	} {
		page := html.UnescapeString(htmlOf(t, &c.report, "title"))
		require.Contains(t, page, ">"+c.want+"</h1>")
		first, _, _ := strings.Cut(c.report.String(), "\n")
		require.Contains(t, page, first)
	}
}
