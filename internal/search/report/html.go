package report

import (
	"bytes"
	_ "embed"
	"html/template"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

//go:embed report.html
var htmlTemplate string

// htmlFailure is a failure as the HTML report shows it.
type htmlFailure struct {
	Number                                  int
	Sentence, Cause, Message, Timeline, Log string
	Notes                                   []note
	Chart                                   string // a complete document
}

// WriteHTML writes the report as one document that loads nothing else.
func (r *Report) WriteHTML(w io.Writer, title string) error {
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
	for i, f := range slices.Concat(r.Failures, r.Flaky) {
		failures = append(failures, f.forHTML(i+1))
	}
	return page.Execute(w, map[string]any{
		"Title": title, "Verdict": verdict, "Tone": tone, "Summary": r.verdict(), "Failures": failures,
		"Limits": strings.TrimSpace(r.limits()),
	})
}

// forHTML does not shorten the message.
func (f Finding) forHTML(number int) htmlFailure {
	return htmlFailure{
		Number: number, Sentence: f.sentence(), Cause: f.Diagnosis(), Message: Located(f.Site, f.Message),
		Timeline: f.Timeline, Log: strings.Join(f.Log, "\n"), Notes: f.notes(), Chart: string(f.Chart),
	}
}

// SaveHTML writes the report to a file, and creates its directory.
func (r *Report) SaveHTML(path, title string) error {
	var page bytes.Buffer
	if err := r.WriteHTML(&page, title); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return err
	}
	return os.WriteFile(path, page.Bytes(), 0o644)
}
