package authn

import (
	"fmt"
	"slices"
	"sync"
)

// maxRejections bounds the distinct rejections that are kept.
const maxRejections = 100

// Rejections counts why clients could not connect. The zero value is ready for concurrent use.
type Rejections struct {
	mu     sync.Mutex
	recent []rejection // newest first
}

type rejection struct {
	scope string // the prefix of the client's scope, if it is known
	text  string
	count int
}

// Add records a rejection and reports whether it is new. Clients retry, so most are repeats.
func (r *Rejections) Add(scope, text string) (first bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	count := 1
	if i := slices.IndexFunc(r.recent, func(e rejection) bool { return e.scope == scope && e.text == text }); i >= 0 {
		count += r.recent[i].count
		r.recent = slices.Delete(r.recent, i, i+1)
	}
	r.recent = slices.Insert(r.recent[:min(len(r.recent), maxRejections-1)], 0, rejection{scope, text, count})
	return count == 1
}

// List returns the recent rejections in the scopes that keep accepts, newest first.
func (r *Rejections) List(keep func(scope string) bool) []string {
	r.mu.Lock()
	defer r.mu.Unlock()
	var lines []string
	for _, e := range r.recent {
		if !keep(e.scope) {
			continue
		}
		if e.count > 1 {
			e.text += fmt.Sprintf(" (%d times)", e.count)
		}
		lines = append(lines, e.text)
	}
	return lines
}
