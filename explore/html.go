package explore

import (
	"bytes"
	_ "embed"
	"html/template"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

//go:embed report.html
var htmlTemplate string

// htmlFailure is a failure as the HTML report shows it.
type htmlFailure struct {
	Number                           int
	Sentence, Message, Timeline, Log string
	Notes                            []htmlNote
	Chart                            string // a complete document
}

// htmlNote is a labeled line, such as the replay command.
type htmlNote struct{ Label, Text string }

// noteLine matches the labeled lines of Failure.String, which indents all other text further.
var noteLine = regexp.MustCompile(`(?m)^  (\w[\w ]*): +(.+)$`)

// saveHTML writes the report to the scenario's file, if it names one.
func (s *search) saveHTML(r *Report) error {
	if s.HTMLReport == "" {
		return nil
	}
	var page bytes.Buffer
	if err := r.writeHTML(&page, s.t.Name()); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(s.HTMLReport), 0o755); err != nil {
		return err
	}
	return os.WriteFile(s.HTMLReport, page.Bytes(), 0o644)
}

// writeHTML writes the report as one document that loads nothing else.
func (r *Report) writeHTML(w io.Writer, title string) error {
	page, err := template.New("report").Parse(htmlTemplate)
	if err != nil {
		return err
	}
	verdict, tone := "Passed", "good"
	switch {
	case len(r.Failures) > 0:
		verdict, tone = textfmt.Count(len(r.Failures), "failure"), "bad"
	case r.Inconclusive || r.Passed == 0:
		verdict, tone = "Inconclusive", "warn"
	}
	var failures []htmlFailure
	for i, f := range r.Failures {
		failures = append(failures, f.forHTML(i+1))
	}
	return page.Execute(w, map[string]any{"Title": title, "Verdict": verdict, "Tone": tone, "Summary": r.summary(), "Failures": failures})
}

// forHTML takes its wording from String, but does not shorten the message and the log.
func (f Failure) forHTML(number int) htmlFailure {
	sentence, rest, _ := strings.Cut(strings.TrimPrefix(f.String(), "FAILURE: "), "\n")
	h := htmlFailure{
		Number: number, Sentence: sentence, Message: located(f.Site, f.Message),
		Timeline: f.Timeline, Log: strings.Join(f.Log, "\n"), Chart: string(f.chart),
	}
	// The command's arguments may have line breaks.
	rest, hasCommand := strings.CutSuffix(rest, "  replay: "+f.command)
	for _, m := range noteLine.FindAllStringSubmatch(rest, -1) {
		h.Notes = append(h.Notes, htmlNote{m[1], m[2]})
	}
	if hasCommand {
		h.Notes = append(h.Notes, htmlNote{"replay", f.command})
	}
	return h
}
