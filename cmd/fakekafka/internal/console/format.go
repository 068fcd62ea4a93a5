package console

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Detail is an attribute value that only JSON logs show, because the message already contains it.
type Detail string

func newHandler(w io.Writer, level slog.Level, json bool) slog.Handler {
	if json {
		return slog.NewJSONHandler(jsonLines{w}, &slog.HandlerOptions{Level: level})
	}
	attrs := new(bytes.Buffer)
	return text{slog.NewTextHandler(attrs, &slog.HandlerOptions{Level: level, ReplaceAttr: hideRepeated}), attrs, w}
}

// jsonLines escapes the control characters that JSON allows in strings. Each write is one line.
type jsonLines struct{ w io.Writer }

func (j jsonLines) Write(line []byte) (int, error) {
	_, err := j.w.Write(append(display.JSONLine(bytes.TrimSpace(line)), '\n'))
	return len(line), err
}

func hideRepeated(_ []string, a slog.Attr) slog.Attr {
	if _, detail := a.Value.Any().(Detail); detail || a.Key == slog.TimeKey || a.Key == slog.LevelKey || a.Key == slog.MessageKey {
		return slog.Attr{}
	}
	return a
}

// text writes "TIME LEVEL message key=value". Only the log's goroutine calls Handle.
type text struct {
	slog.Handler // formats the attributes into attrs
	attrs        *bytes.Buffer
	w            io.Writer
}

func (t text) Handle(ctx context.Context, r slog.Record) error {
	t.attrs.Reset()
	if err := t.Handler.Handle(ctx, r); err != nil {
		return err
	}
	line := fmt.Appendf(nil, "%s %-5s %s %s", r.Time.Format("15:04:05.000"), r.Level, r.Message, t.attrs)
	_, err := fmt.Fprintln(t.w, display.OneLine(string(bytes.TrimSpace(line))))
	return err
}

func (t text) WithAttrs(a []slog.Attr) slog.Handler {
	return text{t.Handler.WithAttrs(a), t.attrs, t.w}
}
func (t text) WithGroup(name string) slog.Handler {
	return text{t.Handler.WithGroup(name), t.attrs, t.w}
}
