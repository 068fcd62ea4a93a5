package main

import (
	"cmp"
	"encoding/json"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// generalize replaces the bound values in a response with their placeholders.
func generalize(e *tree.Bindings, response any) any {
	names := longestFirst(e)
	return tree.Map(response, func(_ string, v any) any {
		s, ok := v.(string)
		if !ok || s == "" {
			return v
		}
		for _, name := range names {
			if e.Values[name] == s {
				return name
			}
		}
		// Longer strings, such as error messages, can contain the names and IDs of this run.
		for _, name := range names {
			value := e.Values[name]
			isBytes := strings.HasPrefix(value, "text:") || strings.HasPrefix(value, "hex:")
			if len(value) >= 10 && !isBytes {
				s = strings.ReplaceAll(s, value, "${"+name[1:]+"}")
			}
		}
		return s
	})
}

// longestFirst sorts the placeholders by the length of their values, so that a value is replaced
// before any that it contains.
func longestFirst(e *tree.Bindings) []string {
	return slices.SortedFunc(maps.Keys(e.Values), func(a, b string) int {
		return cmp.Or(len(e.Values[b])-len(e.Values[a]), cmp.Compare(a, b))
	})
}

var producerPlaceholder = regexp.MustCompile(`^\$(pid|p|new)[0-9]*$`)

// loosen implements loose_messages: it replaces error messages with $msg, and producer IDs with
// their placeholders.
func loosen(e *tree.Bindings, response any) any {
	names := longestFirst(e)
	return tree.Map(response, func(key string, v any) any {
		switch key {
		case "ErrorMessage", "AcknowledgeErrorMessage":
			if message, ok := v.(string); ok && message != "" && message != "NONE" {
				return "$msg"
			}
		case "ProducerID", "PreviousProducerID", "NextProducerID":
			id, ok := v.(json.Number)
			for _, name := range names {
				if ok && id != "-1" && producerPlaceholder.MatchString(name) && e.Values[name] == string(id) {
					return name
				}
			}
		}
		return v
	})
}
