package supervisor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// cancellationTexts are those of a stopped application's context, of its causes, and of package net.
var cancellationTexts = []string{context.Canceled.Error(), string(errStopped), string(errRestarted), "operation was canceled"}

// isCancellation reports whether an error says only that a context was canceled. It must wrap
// context.Canceled and no other error, or its text must end with that of a cancellation. If semicolons or
// newlines divide the text, as with errors.Join, each part must name a cancellation.
func isCancellation(err error) bool {
	text := withListedErrors(fmt.Sprint(err), err)
	// Package fmt puts only a space between the elements of a list.
	text = strings.ReplaceAll(text, " context canceled]", "\ncontext canceled]")
	// A line that ends with a colon is a heading, such as "2 errors occurred:".
	text = strings.ReplaceAll(text, ":\n", ": ")
	parts := strings.FieldsFunc(strings.TrimSpace(text), func(r rune) bool { return r == ';' || r == '\n' })
	wraps := wrapsOnlyCancellations(err)
	if len(parts) <= 1 && wraps {
		return true
	}
	names := strings.HasSuffix
	if wraps {
		names = strings.Contains
	}
	isOther := func(part string) bool {
		if strings.Contains(part, "context canceled, last err: ") { // franz-go adds the error that it was retrying
			return false
		}
		part = strings.TrimRight(part, `)]}"'. `)
		return !slices.ContainsFunc(cancellationTexts, func(text string) bool { return names(part, text) })
	}
	return len(parts) > 0 && !slices.ContainsFunc(parts, isOther)
}

func wrapsOnlyCancellations(err error) bool {
	inner := wrapped(err)
	isOther := func(err error) bool { return !wrapsOnlyCancellations(err) }
	return errors.Is(err, context.Canceled) && !slices.ContainsFunc(inner, isOther)
}

// wrapped returns the errors that an error wraps directly.
func wrapped(err error) []error {
	if list, ok := err.(interface{ Unwrap() []error }); ok {
		return list.Unwrap()
	}
	if inner := errors.Unwrap(err); inner != nil {
		return []error{inner}
	}
	return nil
}

// withListedErrors replaces the text of each slice of errors in err with one line for each element.
// The text of sarama's ProducerErrors omits its elements, and that of kafka-go's WriteErrors has only
// spaces between them.
func withListedErrors(text string, err error) string {
	if list := reflect.ValueOf(err); list.Kind() == reflect.Slice && list.Type().Elem().Implements(reflect.TypeFor[error]()) {
		var lines []string
		for i := range list.Len() {
			if element, ok := list.Index(i).Interface().(error); ok {
				lines = append(lines, fmt.Sprint(element))
			}
		}
		return strings.Replace(text, fmt.Sprint(err), strings.Join(lines, "\n"), 1)
	}
	for _, err := range wrapped(err) {
		text = withListedErrors(text, err)
	}
	return text
}
