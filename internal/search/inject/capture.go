package inject

import (
	"io"
	"testing"
	"time"
)

// Capture runs a function with the testing.TB of a run, but without a cluster or a search. Its caller
// decides what the real test shows.
type Capture struct {
	TB          testing.TB
	ProcessWide func(method string) error // see Config
	Echo        io.Writer                 // if set, it gets the log until the first failure
}

// Run calls test and its cleanups. It sets only Failure, Logs and Ending.
func (c Capture) Run(test func(testing.TB)) (res Result) {
	t := newRunTB(c.TB, c.TB.Name(), c.ProcessWide, &waitClock{start: time.Now()})
	t.echo = c.Echo
	t.run(func() { test(t) })
	t.mu.Lock()
	defer t.mu.Unlock()
	t.echo = nil // a goroutine that the test has left behind may still log
	res.Logs = t.log.lines()
	if t.skipped {
		res.Ending = Skipped
	}
	if len(t.failures) > 0 {
		res.Failure = &t.failures[0]
	}
	return res
}
