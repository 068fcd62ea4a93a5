package supervisor

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// onlyCancellation reports whether an error says nothing but that a context was canceled. Unlike
// errors.Is, it is false if the cancellation is joined with another error.
func onlyCancellation(err error) bool {
	switch wrapper := err.(type) {
	case errorList:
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
	hasOtherError := func(list []error) bool {
		return slices.ContainsFunc(list, func(err error) bool { return err != nil && !mayBeCancellation(err) })
	}
	for inner := err; inner != nil; inner = errors.Unwrap(inner) {
		list, isList := inner.(errorList)
		switch chain := chainedErrors(inner); {
		case chain != nil:
			return !hasOtherError(chain)
		case isList && isDescription(list):
			return slices.ContainsFunc(list.Unwrap(), mayBeCancellation)
		case isList:
			return !hasOtherError(list.Unwrap())
		}
	}
	return errors.Is(err, context.Canceled)
}

// An errorList holds several errors, as the result of errors.Join does.
type errorList interface {
	error
	Unwrap() []error
}

// isDescription reports whether the errors of a list probably describe one failure, as in
// fmt.Errorf("%w: %w", ErrPoll, err). A semicolon or a newline between them separates failures,
// unless it is quoted. The elements of a slice are separate failures, unless colons link them.
func isDescription(list errorList) bool {
	// The text is no evidence here, because that of an element can be empty or vary between calls.
	if reflect.TypeOf(list) == reflect.TypeOf(errors.Join(context.Canceled, context.Canceled)) {
		return false
	}
	isSlice := reflect.TypeOf(list).Kind() == reflect.Slice
	separates := func(gap string) bool {
		return strings.ContainsAny(gap, ";\n") || (isSlice && !causeLink().MatchString(gap))
	}
	// The surrounding text can repeat that of an error, so one passage that shows all errors is enough.
	shown, passage := map[string]bool{}, map[string]bool{}
	largest := 0
	for i, part := range strings.Split(formatOf(list), verbMark) {
		if i%2 == 1 {
			shown[part], passage[part] = true, true
			largest = max(largest, len(passage))
		} else if separates(part) {
			clear(passage)
		}
	}
	return largest == len(shown) && (!isSlice || largest > 1)
}

const verbMark = "\x00"

// formatOf returns the text of a list without its other quotations. In place of each error's text, it
// has the error's index between two verbMarks.
func formatOf(list errorList) string {
	var verbs [][]string
	for i, err := range list.Unwrap() {
		if text := textOf(err); text != "" {
			verbs = append(verbs, []string{text, verbMark + strconv.Itoa(i) + verbMark})
		}
	}
	// The longest text is first, because it can begin with another.
	slices.SortStableFunc(verbs, func(a, b []string) int { return len(b[0]) - len(a[0]) })
	format := strings.NewReplacer(slices.Concat(verbs...)...).Replace(textOf(list))
	return quotationsOf(format).ReplaceAllStringFunc(format, func(quoted string) string {
		if strings.Contains(quoted, verbMark) {
			return quoted
		}
		return ""
	})
}

// causeLink matches the text between a failure and its cause, such as ": " or ": caused by ".
var causeLink = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^:(?:.*[:\pL])? ?$`) })

const quotation = `"(?:[^"\\]|\\.)*"`

var (
	anyQuotation      = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(quotation) })
	detachedQuotation = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`\B` + quotation) })
)

// quotationsOf returns the pattern of the quotations in a text. If a quote has no partner, it is
// probably one that directly follows a word, as in `item 27"`.
func quotationsOf(text string) *regexp.Regexp {
	if strings.Contains(anyQuotation().ReplaceAllString(text, ""), `"`) {
		return detachedQuotation()
	}
	return anyQuotation()
}

// chainedErrors returns the elements of a slice that matches its first element and unwraps to the
// others, as in go-multierror. It returns nil for any other error.
func chainedErrors(err error) (list []error) {
	_, hasIs := err.(interface{ Is(error) bool })
	slice := reflect.ValueOf(err)
	if !hasIs || slice.Kind() != reflect.Slice || errors.Unwrap(err) == nil {
		return nil
	}
	for i := range slice.Len() {
		if element, ok := slice.Index(i).Interface().(error); ok {
			list = append(list, element)
		}
	}
	return list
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
