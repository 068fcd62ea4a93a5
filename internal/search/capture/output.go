package capture

import (
	"cmp"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file decides where the lines go that a test logs.

func (t *T) Log(args ...any)                 { source{T: t}.Log(args...) }
func (t *T) Logf(format string, args ...any) { source{T: t}.Logf(format, args...) }
func (t *T) Output() io.Writer               { return source{T: t}.Output() }

// Source returns a view of t whose lines are also kept under a name, for [T.Digest].
func (t *T) Source(name string) testing.TB { return source{t, name} }

// Digest selects up to n lines of a source, or else of those without a source. For "", it selects
// from all lines.
func (t *T) Digest(name string, n int) []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	if name == "" {
		return t.log.digest.Lines(n)
	}
	return cmp.Or(t.sources[name], t.sources[""], new(runLog)).digest.Lines(n)
}

// Mark adds a fault to the log, or another event of the timeline.
func (t *T) Mark(text string, fault bool) {
	source{T: t}.record(func(l *runLog) { l.mark(text, fault) })
}

type source struct {
	*T
	name string // empty for the test itself
}

func (s source) Logf(format string, args ...any) { s.Log(fmt.Sprintf(format, args...)) }
func (s source) Output() io.Writer               { return logWriter{s} }

func (s source) Log(args ...any) {
	text := fmt.Sprintln(args...)
	echo, hasEnded := s.record(func(l *runLog) { l.add(text) })
	if echo == nil && !hasEnded {
		return
	}
	site, byUser := s.site()
	text = report.Located(site, strings.TrimRight(text, "\n")) + "\n"
	if echo != nil {
		_, _ = io.WriteString(echo, text)
	} else if byUser {
		s.logLater(text)
	}
}

type logWriter struct{ s source }

func (w logWriter) Write(p []byte) (int, error) {
	switch echo, hasEnded := w.s.record(func(l *runLog) { l.write(p) }); {
	case echo != nil:
		return echo.Write(p)
	case hasEnded:
		w.s.logLater(string(p))
	}
	return len(p), nil
}

// record changes the log, which ends at the first failure or at a skip. It returns the writer that
// needs a copy, if any.
func (s source) record(change func(*runLog)) (echo io.Writer, hasEnded bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if len(s.failures) > 0 || s.isMarked || s.skipped {
		return nil, true
	}
	change(&s.log)
	if s.sources[s.name] == nil {
		s.sources[s.name] = new(runLog)
	}
	change(s.sources[s.name])
	return s.echo, false
}

// logLater omits the lines of other goroutines, because the end of a failed run crashes the
// application, which then logs errors that are not its own.
func (t *T) logLater(text string) {
	if OnTestGoroutine() {
		t.mu.Lock()
		defer t.mu.Unlock()
		t.later.add(text, maxLaterLog)
	}
}

// The limits of Result.Later, in bytes. A long log leaves room for errors.
const maxLaterLog, maxLater = 64 << 10, 128 << 10

type laterLines struct {
	text    []byte
	omitted int // bytes
}

// add adds as much of a text as fits the limit.
func (l *laterLines) add(text string, limit int) {
	n := min(len(text), max(limit-len(l.text), 0))
	l.text = append(l.text, text[:n]...)
	l.omitted += len(text) - n
	if n > 0 && n < len(text) {
		l.text = append(l.text, '\n')
	}
}

func (l *laterLines) lines() (lines []string) {
	for line := range strings.Lines(textfmt.StripEscapes(string(l.text))) {
		lines = append(lines, strings.TrimRight(line, "\r\n"))
	}
	if l.omitted > 0 {
		lines = append(lines, "… and "+textfmt.Count(l.omitted, "more byte"))
	}
	return lines
}
