package wait

import (
	"context"
	"slices"
)

// Disturbed reports whether a group has a member that a search added, or is recovering from one.
// The test knows nothing of that member, so its waits last until then.
func (r *Runner) Disturbed() bool {
	return r.Cluster.Options.Search != nil && r.Cluster.Options.Search.Disturbing()
}

// AwaitUndisturbed waits until Disturbed is false. An Await call does that after it has passed. It
// does not check its condition again, because that may no longer hold.
func (r *Runner) AwaitUndisturbed(ctx context.Context) {
	if r.Disturbed() {
		_ = r.Cluster.Backend.Await(ctx, func() bool { return !r.Disturbed() })
	}
}

// searchWork describes a change to the groups that a search is making and that delays the wait, or
// returns "". It runs on the loop.
//
// last means that the wait's context has ended. A state that is true then is accepted, unless it is
// about members and one of them may be the search's own. The test may be blocking a stopping process.
func (e *evaluation) searchWork(last bool) string {
	switch search := e.Cluster.Options.Search; {
	case e.Disturbed() && !(last && e.Drain):
		return "the search is moving partitions"
	case search != nil && !last && search.Stopping() && !e.testBlocks():
		return "the search is restarting a process"
	}
	return ""
}

// testBlocks reports whether the test holds, pauses or delays anything. A stopping process may depend
// on that, and the test could not release it from within a wait.
func (r *Runner) testBlocks() bool {
	b := r.embedded()
	return len(b.Faults.Withholding()) > 0 || b.Faults.Delaying() || slices.ContainsFunc(b.Groups.IDs(), func(id string) bool {
		s, _ := b.Groups.State(id)
		return len(s.HeldAt) > 0 || b.Groups.Expected(id).Waits()
	})
}
