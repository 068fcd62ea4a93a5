package journal

import "strings"

// ScopeOf returns the scope's prefix at the start of a name, such as "scope3-", or "" if there is
// none. The prefix of a nested scope starts with that of its parent.
func ScopeOf(name string) string {
	rest := name
	for {
		number, ok := strings.CutPrefix(rest, "scope")
		after := strings.TrimLeft(number, "0123456789")
		if !ok || after == number || !strings.HasPrefix(after, "-") {
			return name[:len(name)-len(rest)]
		}
		rest = after[1:]
	}
}

// Claim attributes the requests that were logged without a scope to this one. A connection's first
// requests, such as ApiVersions, carry no name that reveals its scope.
func (l *RequestLog) Claim(scope string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, e := range l.recent {
		if e.who.scope == "" {
			e.who.scope = scope
		}
	}
}
