package judge

import "time"

// Workload is what the command adds to the rule for the end of a run. The command starts the
// workers of a run and returns it. The judge then calls these methods on the test's goroutine.
// An argument named groups has the groups that the workers use.
type Workload interface {
	// Settle returns how long the workers may take for what follows their last commit.
	Settle() time.Duration
	// Check runs the user's check, if there is one. retry reports whether a later call could succeed.
	Check() (retry bool, err error)
	// LoadRest produces the input that the run has held back.
	LoadRest()
	// Restart stops the workers that still run, and starts all of them again.
	Restart()
	// KeepsExiting returns an error if a worker has exited too often, apart from so many useful exits.
	KeepsExiting(useful int) error
	// NoOutput explains why the first run has written nothing to a topic with a promise. It returns nil
	// if there is no such topic.
	NoOutput(groups []string) error
	// Behind explains why the workers have not caught up. The cause is what the last wait saw.
	Behind(groups []string, cause error) error
	// PrintedError returns the line of output that best explains why a worker has failed, or "". Any
	// goroutine may call it.
	PrintedError() string
	// Fail fails the run, and does not return.
	Fail(error)
}
