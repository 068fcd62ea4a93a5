package journal

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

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

// Visible reports whether a scope's messages may mention a name or another scope's prefix. That
// includes the names without a prefix, because a client of the scope may have omitted it.
func Visible(scope, name string) bool {
	return strings.HasPrefix(name, scope) || strings.HasPrefix(scope, ScopeOf(name))
}

// NearName returns the candidate that a client of a scope may have meant by name, or "". That is the
// name with the scope's prefix, or else a similar name with the same prefix. The comparison omits the
// prefix, which would make short names look alike.
func NearName(scope, name string, candidates []string) string {
	if scope != "" && slices.Contains(candidates, scope+name) {
		return scope + name
	}
	prefix := ScopeOf(name)
	var short []string
	for _, c := range candidates {
		if ScopeOf(c) == prefix {
			short = append(short, c[len(prefix):])
		}
	}
	if near := display.NearName(name[len(prefix):], short); near != "" {
		return prefix + near
	}
	return ""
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
