package console

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// heldWarnings are the harmless warnings that wait for the next Flush.
type heldWarnings struct {
	mu      sync.Mutex
	names   map[textfmt.Harmless][]string // nil unless warnings are held
	count   int
	logLast func()
}

// HoldHarmless delays harmless warnings until the next Flush, which logs them as one line. It has
// no effect at level debug.
func (l *Log) HoldHarmless() {
	l.held.mu.Lock()
	defer l.held.mu.Unlock()
	if !l.Enabled(context.Background(), slog.LevelDebug) {
		l.held.names = map[textfmt.Harmless][]string{}
	}
}

// add holds a record for a handler, and reports whether it did.
func (h *heldWarnings) add(ctx context.Context, to slog.Handler, r slog.Record) bool {
	mark, ok := textfmt.HarmlessMarkOf(ctx)
	if !ok {
		return false
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.names == nil {
		return false
	}
	held := r.Clone()
	h.names[mark.Kind] = append(h.names[mark.Kind], mark.Name)
	h.logLast = func() { _ = to.Handle(context.Background(), held) }
	h.count++
	return true
}

// release logs the held warnings. A single one keeps its full text.
func (h *heldWarnings) release(log *slog.Logger) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.count == 1 {
		h.logLast()
	} else if h.count > 1 {
		var lists []string
		for _, kind := range slices.Sorted(maps.Keys(h.names)) {
			slices.Sort(h.names[kind])
			lists = append(lists, string(kind)+": "+strings.Join(slices.Compact(h.names[kind]), ", "))
		}
		log.Warn(strings.Join(lists, "; ") + " (-log-level debug explains each)")
	}
	h.names, h.count = nil, 0
}
