package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// pathPart matches one key or index of a path such as "Members[0].MemberID". The index * means every
// entry of an array.
var pathPart = regexp.MustCompile(`[^.\[\]]+`)

// valueAt returns the value at a path of j. It returns nil for a path with the index *.
func valueAt(j any, path string) (any, error) { return followPath(j, path, nil) }

// replaceAt replaces the values at a path of j with a placeholder.
func replaceAt(j any, path, placeholder string) error {
	_, err := followPath(j, path, &placeholder)
	return err
}

// followPath returns the value at a path. If replacement is not nil, it also replaces that value.
func followPath(j any, path string, replacement *string) (any, error) {
	parts := pathPart.FindAllString(path, -1)
	for i, part := range parts {
		if entries, isArray := j.([]any); isArray && part == "*" {
			return nil, followEach(entries, strings.Join(parts[i+1:], "."), replacement)
		}
		value, set, err := child(j, part, path)
		if err != nil {
			return nil, err
		}
		if i == len(parts)-1 && replacement != nil {
			set(*replacement)
		}
		j = value
	}
	return j, nil
}

// followEach follows the rest of a path, which may be empty, from every entry of an array.
func followEach(entries []any, rest string, replacement *string) error {
	for i, entry := range entries {
		if rest == "" && replacement != nil {
			entries[i] = *replacement
		} else if _, err := followPath(entry, rest, replacement); err != nil {
			return err
		}
	}
	return nil
}

// child returns the value at one key or index of j, and a function that replaces it. The path is
// for error messages.
func child(j any, part, path string) (value any, set func(any), err error) {
	switch j := j.(type) {
	case *tree.Object:
		value, ok := j.Values[part]
		if !ok {
			return nil, nil, fmt.Errorf("no %q in the response (path %s)", part, path)
		}
		return value, func(v any) { j.Values[part] = v }, nil
	case []any:
		i, err := strconv.Atoi(part)
		if err != nil || i >= len(j) {
			return nil, nil, fmt.Errorf("no index %q in the response (path %s)", part, path)
		}
		return j[i], func(v any) { j[i] = v }, nil
	}
	return nil, nil, fmt.Errorf("path %s leads nowhere at %q", path, part)
}
