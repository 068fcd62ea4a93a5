// Package capture has a testing.TB that records failures and the log. Its caller decides what the
// real test shows.
package capture

import "github.com/fakekafka/fakekafka/internal/check/symptom"

// Result is what a test has reported.
type Result struct {
	Failure      *Message          // the first one
	Symptoms     []symptom.Symptom // of all failures
	FailedByUser bool              // see Message.ByUser; it may be a later failure
	Skipped      bool

	Log   []string // until the first failure or the skip
	Focus int      // see report.Focus
	// Later has the user's further errors, and what the test and its cleanups have logged after Log.
	Later []string
}

// Run calls test and its cleanups with a new T.
func Run(c Config, test func(*T)) Result {
	t := New(c)
	t.Run(func() { test(t) })
	return t.Result()
}

// Result returns what the test has reported so far.
func (t *T) Result() Result {
	t.mu.Lock()
	defer t.mu.Unlock()
	res := Result{
		FailedByUser: t.failedByUser, Skipped: t.skipped,
		Log: t.log.lines(), Focus: t.log.focus(), Later: t.later.lines(),
	}
	for _, m := range t.failures {
		res.Symptoms = append(res.Symptoms, m.Symptom)
	}
	if len(t.failures) > 0 {
		res.Failure = new(t.failures[0])
		res.Failure.err = nil // it may refer to the whole cluster
	}
	return res
}
