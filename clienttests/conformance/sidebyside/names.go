package main

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

var (
	// idAtEnd matches a member ID that a broker generated: the client or instance ID, and then a
	// UUID.
	idAtEnd = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)
	// idAlone matches a member ID that a broker generated for a consumer group.
	idAlone = regexp.MustCompile(`^[A-Za-z0-9_-]{22}$`)
)

// idOf returns the kind of ID that a field has, or "" if no broker chose its value.
func idOf(field string, value any) string {
	switch v := value.(type) {
	case string:
		namesMember := field == "MemberID" || field == "LeaderID"
		if idAtEnd.MatchString(v) || (namesMember && idAlone.MatchString(v)) {
			return "member"
		}
	case [16]byte:
		if v != ([16]byte{}) {
			return "uuid"
		}
	case int64:
		if field == "ProducerID" && v >= 0 {
			return "producer"
		}
	case int32:
		if field == "SessionID" && v > 0 {
			return "session"
		}
	}
	return ""
}

// names replaces the IDs that a broker chose with names, in order of appearance. Brokers with
// equivalent responses get the same names, so an ID in the wrong place shows up as a difference.
type names struct {
	of    map[scalar]string
	count map[string]int // by kind
}

func newNames() *names { return &names{map[scalar]string{}, map[string]int{}} }

// clone returns a copy, for reading a response that a retry may replace.
func (s *names) clone() *names { return &names{maps.Clone(s.of), maps.Clone(s.count)} }

// normalize names the IDs in a response. It first sorts the lists that have no order of their own,
// because the position of an ID decides its name.
func (s *names) normalize(response *tree.Object, ordered func(path string) bool) {
	for _, k := range response.Keys { // the IDs outside of lists help to sort the entries
		s.name(response.Values[k])
	}
	tree.Walk(response, func(path string, v any) {
		if list, ok := v.([]any); ok && !ordered(path) {
			s.sort(list)
		}
	})
	tree.Walk(response, func(_ string, v any) { s.name(v) })
}

func (s *names) sort(list []any) {
	key := map[any]string{}
	for _, entry := range list {
		key[entry] = s.sortKey(entry)
	}
	slices.SortStableFunc(list, func(a, b any) int { return strings.Compare(key[a], key[b]) })
	for i := 1; i < len(list); i++ {
		if key[list[i-1]] == key[list[i]] {
			tree.Walk(list[i-1:i+1], s.hideNewMember)
		}
	}
}

// sortKey prints the values of a tree with the names known so far. New IDs look alike.
func (s *names) sortKey(entry any) string {
	var b strings.Builder
	tree.Walk(entry, func(_ string, v any) {
		if v, ok := v.(*scalar); ok {
			b.WriteString(s.peek(v))
		}
		b.WriteByte(' ')
	})
	return b.String()
}

// hideNewMember leaves a new member ID unnamed until a later response has it. Entries that differ
// only in such IDs have no order, so each broker could give them different names.
func (s *names) hideNewMember(_ string, v any) {
	if v, ok := v.(*scalar); ok && v.id == "member" && s.of[*v] == "" {
		*v = scalar{text: s.peek(v)}
	}
}

// peek returns the text of a value, without naming a new ID.
func (s *names) peek(v *scalar) string {
	if v.id == "" {
		return v.text
	}
	return cmp.Or(s.of[*v], renamed(v, "<new>"))
}

// name replaces v with its name, if it is an ID.
func (s *names) name(v any) {
	if v, ok := v.(*scalar); ok && v.id != "" {
		if s.of[*v] == "" {
			s.count[v.id]++
			s.of[*v] = renamed(v, fmt.Sprintf("<%s %d>", v.id, s.count[v.id]))
		}
		*v = scalar{text: s.of[*v]}
	}
}

// renamed returns name in place of an ID. The client's name in a member ID stays, and is compared.
func renamed(id *scalar, name string) string {
	if at := idAtEnd.FindStringIndex(strings.Trim(id.text, `"`)); at != nil {
		return id.text[:at[0]+1] + name + `"`
	}
	return name
}
