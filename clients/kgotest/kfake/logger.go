package kfake

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"strings"
	"sync"
	"time"
)

// LogLevel is the severity of a log message. Higher levels are more verbose.
type LogLevel int8

// The log levels.
const (
	LogLevelNone LogLevel = iota
	LogLevelError
	LogLevelWarn
	LogLevelInfo
	LogLevelDebug
)

// String returns the level's abbreviation.
func (l LogLevel) String() string {
	switch l {
	case LogLevelError:
		return "ERR"
	case LogLevelWarn:
		return "WRN"
	case LogLevelInfo:
		return "INF"
	case LogLevelDebug:
		return "DBG"
	}
	return "NON"
}

// Logger receives the brokers' log, as a format and its arguments.
type Logger interface {
	Logf(LogLevel, string, ...any)
}

// BasicLogger returns a logger that writes one line to dst for each message up to level.
func BasicLogger(dst io.Writer, level LogLevel) Logger { return &basicLogger{dst: dst, level: level} }

type basicLogger struct {
	mu    sync.Mutex
	dst   io.Writer
	level LogLevel
}

func (l *basicLogger) Logf(level LogLevel, format string, args ...any) {
	if level > l.level {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	fmt.Fprintf(l.dst, "%s [%s] %s\n", time.Now().Format("15:04:05.000"), level, fmt.Sprintf(format, args...))
}

// log returns the user's logger. The default shows errors, which have no test to fail.
func (c *config) log() Logger {
	if c.logger == nil {
		return BasicLogger(os.Stderr, LogLevelError)
	}
	return c.logger
}

// logHandler passes slog records to a Logger.
type logHandler struct {
	logger Logger
	attrs  string
}

func levelOf(l slog.Level) LogLevel {
	switch {
	case l >= slog.LevelError:
		return LogLevelError
	case l >= slog.LevelWarn:
		return LogLevelWarn
	case l >= slog.LevelInfo:
		return LogLevelInfo
	}
	return LogLevelDebug
}

func (h logHandler) Enabled(_ context.Context, l slog.Level) bool {
	basic, ok := h.logger.(*basicLogger)
	return !ok || levelOf(l) <= basic.level
}

func (h logHandler) Handle(_ context.Context, r slog.Record) error {
	var line strings.Builder
	line.WriteString(r.Message + h.attrs)
	r.Attrs(func(a slog.Attr) bool {
		line.WriteString(" " + a.String())
		return true
	})
	h.logger.Logf(levelOf(r.Level), "%s", line.String())
	return nil
}

func (h logHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	for _, a := range attrs {
		h.attrs += " " + a.String()
	}
	return h
}

func (h logHandler) WithGroup(string) slog.Handler { return h }
