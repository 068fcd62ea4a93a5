package capture

import (
	"bytes"
	"fmt"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
)

// This file finds the code that has called a T.

// site returns the first caller that is not a helper or part of fakekafka. It also reports whether
// the code that called t is the user's.
func (t *T) site() (site string, byUser bool) {
	helpers := map[string]bool{}
	t.mu.Lock()
	for pc := range t.helpers {
		frame, _ := runtime.CallersFrames([]uintptr{pc}).Next()
		helpers[frame.Function] = true
	}
	t.mu.Unlock()
	var pcs [50]uintptr
	frames := runtime.CallersFrames(pcs[:runtime.Callers(2, pcs[:])])
	called := false // the frames of the methods of t have been skipped
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		ours := slices.ContainsFunc(ownFunctions, func(p string) bool { return strings.HasPrefix(f.Function, p) })
		if !called && !strings.HasPrefix(f.Function, thisPackage) {
			called, byUser = true, !ours
		}
		if !ours && !helpers[f.Function] {
			return fmt.Sprintf("%s:%d", filepath.Base(f.File), f.Line), byUser
		}
	}
	return "", false
}

// thisPackage is the prefix of its functions in a stack trace.
const thisPackage = module + "internal/search/capture."

// OnTestGoroutine reports whether the caller is a test or one of its cleanups.
func OnTestGoroutine() bool {
	return bytes.Contains(debug.Stack(), []byte(thisPackage+"(*T).call"))
}

const module = "github.com/fakekafka/fakekafka/"

var ownFunctions = []string{
	"runtime.", "sync.", module + "explore.", module + "fakekafka.", module + "internal/",
	module + "servicetest.", module + "servicetest/",
}

func (t *T) Helper() {
	var pc [1]uintptr
	runtime.Callers(2, pc[:])
	t.mu.Lock()
	defer t.mu.Unlock()
	t.helpers[pc[0]] = struct{}{}
}
