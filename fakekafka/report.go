package fakekafka

import (
	"cmp"
	"fmt"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// callSite returns the file and line that have called its caller, or "" if the test is not in Go.
func (k *Cluster) callSite() string {
	_, file, line, ok := runtime.Caller(2)
	if !ok || k.audience() != textfmt.ForGo {
		return ""
	}
	return fmt.Sprintf("%s:%d", filepath.Base(file), line)
}

// settle ends every control call, so that later calls see its effect on the brokers.
func (k *Cluster) settle() { k.core.Settle() }

// catchUp waits for the fetches that Produce and Load have woken. A call needs it only if it does not
// begin with embedded, Backend.Look, a control of the Backend or a wait.
func (k *Cluster) catchUp() {
	if !k.IsReal() {
		k.embeddedNow().CatchUp()
	}
}

// reportWrite is reportError for a call that only appends records. The next other call waits for the
// fetches that it has woken.
func (k *Cluster) reportWrite(call string, err error) error {
	if err != nil || k.IsReal() {
		k.helper.Helper()
		return k.reportError(call, err)
	}
	k.embeddedNow().EndWrite(k.core.Prefix)
	k.releaseBeforeCleanups()
	return nil
}

// reportError finishes a control call that can fail. It calls settle, and returns err prefixed with
// the call's name. Under Start an error also fails the test, so that the test need not check it.
func (k *Cluster) reportError(call string, err error) error {
	k.settle()
	k.releaseBeforeCleanups()
	if err == nil {
		return nil
	}
	err = cmp.Or(k.endedError(), err)
	err = &callError{textfmt.Shorten(fmt.Sprintf("fakekafka: %s: %v", call, err)), err}
	if k.tb != nil {
		k.tb.Helper()
		k.fail(err)
	}
	return err
}

// endedError returns the error for a call on a cluster whose test has ended, and otherwise nil.
func (k *Cluster) endedError() error {
	if !k.ended.Load() {
		return nil
	}
	return fmt.Errorf("the cluster is closed: it was started for %s, which has ended; start it with the test that needs it",
		k.tb.Name())
}

// fail fails the test, even one that has ended. Package testing panics in that case, but it first
// fails the parents of a subtest, so that panic can be dropped. A top-level test has no parent, so
// fail panics with err.
func (k *Cluster) fail(err error) {
	k.tb.Helper()
	defer func() {
		p := recover()
		if p == nil {
			return
		}
		if !k.ended.Load() {
			panic(p)
		}
		isSubtest := strings.Contains(k.tb.Name(), "/")
		parentFailed := isSubtest && p == fmt.Sprintf("Fail in goroutine after %s has completed", k.tb.Name())
		if !parentFailed {
			panic(err)
		}
	}()
	k.tb.Error(err)
}

// callError is the error of a failed call. Its text may be shortened.
type callError struct {
	text  string
	cause error
}

func (e *callError) Error() string { return e.text }
func (e *callError) Unwrap() error { return e.cause }
