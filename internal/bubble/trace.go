package bubble

func traceRuns([]goroutine) func() bool { return func() bool { return false } }
