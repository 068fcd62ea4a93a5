package traffic

import (
	"maps"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
)

// This file records the requests that explain a missing commit.

// maxOtherCommits bounds the topics that are kept for a service that commits arbitrary names.
const maxOtherCommits = 100

// committed also sees the commits that the broker has rejected, such as those of a missing topic.
func (r *Requests) committed(c *fakekafka.Call) {
	commit, _ := decode.CommitOf(c.Request)
	now := r.k.Now()
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, offset := range commit.Offsets {
		_, isKnown := r.otherCommits[offset.Topic]
		if commit.Group == r.group && offset.Topic != r.contract.In && (isKnown || len(r.otherCommits) < maxOtherCommits) {
			r.otherCommits[offset.Topic] = report.OtherCommit{At: now, By: c.Client}
		}
	}
}

func (r *Requests) activity() report.Activity {
	a := report.Activity{Now: r.k.Now(), OtherCommits: map[string]report.OtherCommit{}}
	r.mu.Lock()
	defer r.mu.Unlock()
	a.MaxWait, a.Positions, a.LastFetches = r.settings.MaxWait, maps.Clone(r.positions), maps.Clone(r.lastFetches)
	for topic, commit := range r.otherCommits {
		commit.IsRead = r.isFetched[topic]
		a.OtherCommits[topic] = commit
	}
	return a
}
