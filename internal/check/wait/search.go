package wait

import "context"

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

// searchWork describes a change that a search is making to the groups, or returns "".
func (r *Runner) searchWork() string {
	if r.Disturbed() {
		return "the search is moving partitions"
	}
	return ""
}
