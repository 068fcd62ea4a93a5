package explorer

import (
	"cmp"
	"regexp"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	tailLines = 20
	// maxFrames is how much of a Java or JavaScript stack trace is kept. A whole one would push its
	// message out of the tail.
	maxFrames = 3
)

// lineWriter passes a child's output on as printable lines of limited length.
type lineWriter struct {
	secrets textfmt.Secrets
	emit    func(line string)

	mu     sync.Mutex
	line   []byte
	frames int // consecutive lines of a stack trace
}

func (w *lineWriter) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, b := range p {
		switch {
		case b == '\n':
			w.endLine()
		case len(w.line) < textfmt.MaxRawLine:
			w.line = append(w.line, b)
		}
	}
	return len(p), nil
}

func (w *lineWriter) flush() { _, _ = w.Write([]byte{'\n'}) }

func (w *lineWriter) endLine() {
	// LogLine comes last, because it would cut a long secret, whose start would then stay.
	line := textfmt.LogLine(w.secrets.Hide(textfmt.StripEscapes(string(w.line))))
	w.line = w.line[:0]
	if w.frames++; !strings.HasPrefix(line, "    at ") {
		w.frames = 0
	}
	if line != "" && w.frames <= maxFrames {
		w.emit(line)
	}
}

// tail keeps the last lines of some output.
type tail struct {
	mu        sync.Mutex
	lines     []string
	lastError string // the latest line that looks like an error
	atExit    string // see noteExit
}

func (t *tail) add(line string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.lines = append(t.lines[max(0, len(t.lines)+1-tailLines):], line)
	if errorLine.MatchString(line) {
		t.lastError = line
	}
}

var errorLine = regexp.MustCompile(`(?i)error|exception|fatal|failed|panic|in use|locked`)

// noteExit keeps the error or else the last line, before the output of a new start displaces it.
func (t *tail) noteExit() {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.lines) > 0 {
		t.atExit = cmp.Or(t.atExit, t.lastError, t.lines[len(t.lines)-1])
	}
}

func (t *tail) printedError() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return cmp.Or(t.atExit, t.lastError)
}

// String returns the lines, each indented and preceded by a line break.
func (t *tail) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return strings.Join(append([]string{""}, t.lines...), "\n    ")
}
