package supervisor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// onlyCancellation reports whether an error says nothing but that a context was canceled. Unlike
// errors.Is, it is false if the cancellation is joined with another error.
func onlyCancellation(err error) bool {
	switch wrapper := err.(type) {
	case interface{ Unwrap() []error }:
		return !slices.ContainsFunc(wrapper.Unwrap(), func(err error) bool { return err != nil && !onlyCancellation(err) })
	case interface{ Unwrap() error }:
		if inner := wrapper.Unwrap(); inner != nil {
			// Some lists of errors unwrap to their next element, of which their own text says nothing.
			describesInner := inner == context.Canceled || strings.Contains(textOf(err), textOf(inner))
			return (describesInner || isFormattedCancellation(textOf(err))) && onlyCancellation(inner)
		}
	}
	return errors.Is(err, context.Canceled) || isFormattedCancellation(textOf(err))
}

// textOf is err.Error(), but does not panic for a nil pointer, which fmt.Errorf can wrap.
func textOf(err error) string { return fmt.Sprint(err) }

// mayBeCancellation is like onlyCancellation, but it is also true if the error wraps a cancellation
// and nothing shows a second error.
func mayBeCancellation(err error) bool {
	if onlyCancellation(err) {
		return true
	}
	var list errorList
	if !errors.As(err, &list) {
		return errors.Is(err, context.Canceled) && !isChain(err)
	}
	if isDescription(list) {
		return slices.ContainsFunc(list.Unwrap(), mayBeCancellation)
	}
	return !slices.ContainsFunc(list.Unwrap(), func(err error) bool { return err != nil && !mayBeCancellation(err) })
}

// An errorList holds several errors, as the result of errors.Join does.
type errorList interface {
	error
	Unwrap() []error
}

// formattedList is the type that fmt.Errorf returns for several %w verbs.
var formattedList = reflect.TypeOf(fmt.Errorf("%w%w", context.Canceled, context.Canceled))

// isDescription reports whether the errors of a list probably describe one failure, as in
// fmt.Errorf("%w: %w", ErrPoll, err). A semicolon or a newline in the format separates failures.
func isDescription(list errorList) bool {
	if reflect.TypeOf(list) != formattedList {
		return false
	}
	format := textOf(list)
	for _, err := range list.Unwrap() {
		format = strings.Replace(format, textOf(err), "", 1)
	}
	return !strings.ContainsAny(format, ";\n")
}

// isChain reports whether an error wraps a slice that matches its first element, and unwraps to the
// others, as in go-multierror.
func isChain(err error) bool {
	for ; err != nil; err = errors.Unwrap(err) {
		_, hasIs := err.(interface{ Is(error) bool })
		if hasIs && reflect.TypeOf(err).Kind() == reflect.Slice && errors.Unwrap(err) != nil {
			return true
		}
	}
	return false
}

// contextTexts are those of the error and the causes of a stopped application's context.
var contextTexts = []string{context.Canceled.Error(), string(errStopped), string(errRestarted)}

// isFormattedCancellation is onlyCancellation for an error that was formatted instead of wrapped.
func isFormattedCancellation(text string) bool {
	endsWith := func(cause string) bool { return strings.HasSuffix(text, cause) }
	// In such a line, a semicolon is not taken as a separator: "stopping; reason: context canceled".
	if !strings.Contains(text, "\n") && slices.ContainsFunc(contextTexts, endsWith) {
		return true
	}
	text = strings.ReplaceAll(text, `\n`, "\n") // errors.Join, printed with %q
	found := false
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == '\n' || r == ';' }) {
		switch part := strings.TrimSpace(part); {
		case part == "":
		case !found && strings.HasSuffix(part, ":"): // a heading, such as "2 errors occurred:"
		case cancellationPattern().MatchString(part):
			found = true
		default:
			return false
		}
	}
	return found
}

// cancellationPattern matches a description followed by a cancellation, or by a list of them as package
// fmt prints it. Only a space separates the elements of a list, so a label of several words could
// begin with a second error, and is rejected unless it is known.
var cancellationPattern = sync.OnceValue(func() *regexp.Regexp {
	const (
		description = `(?:[^\[{]|\[[^\]{]*\])*`
		// These are the labels of package net and kafka-go.
		known     = `dial \w+(?: \S+)?|lookup \S+|failed to dial|failed to open connection to \S+|(?:fetching|committing) message`
		labels    = `(?:(?:[^\s:]+|` + known + `): ?)*`
		partition = `\S* \S*\d ` // the first fields of franz-go's FetchError
	)
	canceled := `(?:` + strings.Join(contextTexts, "|") + `|operation was canceled)` // the last is package net's
	structure := `&?\{(?:` + partition + `[^{}]*|` + labels + `)` + canceled + `\}`
	quoted := `"[^"]*` + canceled + `"`
	element := `(?:` + structure + `|` + quoted + `|` + labels + canceled + `)`
	list := `\[(?:<nil> )*` + element + `(?:,? ` + element + `| <nil>)*\]`
	return regexp.MustCompile(`^` + description + `(?:` + canceled + `(?: while [\w -]+)?|` + structure + `|` + list + `)[)"'.]*$`)
})
