// Package names checks and formats the names that clients send: group, member and topic names.
package names

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Shorten limits a name to 255 bytes, without splitting a character. Events stay in the history,
// and a client may send a name of 32 KiB.
func Shorten(name string) string { return textfmt.Truncate(name, 255) }

// Member returns the name that a test would use for a member: its instance ID, or else its client
// ID, or else its member ID.
func Member(id string, instanceID *string, clientID string) string {
	return Shorten(cmp.Or(OrEmpty(instanceID), clientID, id))
}

// List joins names with commas. It returns "none" for an empty list.
func List(list []string) string {
	if len(list) == 0 {
		return "none"
	}
	return strings.Join(list, ", ")
}

// Summary lists the names of the first 20 items and counts the rest.
func Summary[T any](items []T, name func(T) string) string {
	const limit = 20
	var list []string
	for _, item := range items[:min(len(items), limit)] {
		list = append(list, name(item))
	}
	if more := len(items) - limit; more > 0 {
		list = append(list, fmt.Sprintf("%d more", more))
	}
	return List(list)
}

// OrEmpty returns the value of a nullable string, or "" for null.
func OrEmpty(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}

// Blank reports whether Java's String.trim leaves nothing of s. That method removes spaces and
// ASCII control characters, but no other Unicode spaces.
func Blank(s string) bool {
	return strings.TrimFunc(s, func(c rune) bool { return c <= ' ' }) == ""
}

// SortedSet returns a sorted copy of a list without duplicates, or nil if it is empty.
func SortedSet(list []string) []string { return slices.Compact(sorted.Copy(list)) }
