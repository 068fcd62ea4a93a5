package goroutines

import (
	"context"
	"reflect"
	"runtime/pprof"
	"strconv"
	"sync/atomic"
	"unsafe"
)

const labelKey = "fakekafka.process"

// Label identifies the goroutines of one call. The zero value has none.
type Label uint64

var lastLabel atomic.Uint64

// NewLabel returns a label that is unique in the program.
func NewLabel() Label { return Label(lastLabel.Add(1)) }

func (l Label) value() string { return strconv.FormatUint(uint64(l), 10) }

// Apply marks the calling goroutine, which keeps its other profiler labels. The result has all of
// these labels too, so that pprof.Do keeps them.
func (l Label) Apply(ctx context.Context) context.Context {
	var pairs []string
	pprof.ForLabels(callersLabels{context.Background()}, func(key, value string) bool {
		pairs = append(pairs, key, value)
		return true
	})
	ctx = pprof.WithLabels(ctx, pprof.Labels(append(pairs, labelKey, l.value())...))
	pprof.SetGoroutineLabels(ctx)
	return ctx
}

// MarksCaller reports whether the calling goroutine has the label.
func (l Label) MarksCaller() bool { return callersLabel() == l.value() }

// CallerHasLabel reports whether the calling goroutine has any Label.
func CallerHasLabel() bool { return callersLabel() != "" }

func callersLabel() string {
	value, _ := pprof.Label(callersLabels{context.Background()}, labelKey)
	return value
}

// callersLabels is a context with the profiler labels of the calling goroutine. Package pprof reads
// labels only from a context or in a profile of all goroutines, which stops the program.
type callersLabels struct{ context.Context }

// Value takes pprof's unexported key and type from a context that pprof has made, so it does not
// depend on their names or their layout.
func (callersLabels) Value(key any) any {
	sample := pprof.WithLabels(context.Background(), pprof.Labels()).Value(key)
	labels := profilerLabels()
	if sample == nil || labels == nil {
		return nil
	}
	return reflect.NewAt(reflect.TypeOf(sample).Elem(), labels).Interface()
}

// The runtime keeps this function and its signature for other modules; see go.dev/issue/67401.
//
//go:linkname profilerLabels runtime/pprof.runtime_getProfLabel
func profilerLabels() unsafe.Pointer
