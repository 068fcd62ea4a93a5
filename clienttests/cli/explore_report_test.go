//go:build long || e2e

package cli

import "testing"

func TestExploreShowsTheTimelineOfAFailedCleanRun(t *testing.T) {
	t.Parallel()
	explores(t, "-topic out -out uot", relayCommand("-job"), 2,
		"the run without faults failed: the worker wrote nothing", "\ntimeline:\n", "1st Fetch (in)", "1st Produce (out)", "worker: started")
}
