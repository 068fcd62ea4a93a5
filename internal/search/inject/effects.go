package inject

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// An application loses data when a commit overtakes a side effect. This file tracks the effects
// and recognizes the commits.

// maxUnfinished bounds the effects that are tracked per incarnation.
const maxUnfinished = 64

// trackEffect notes the start of a step, and returns an unfinished effect that it overtakes,
// preferably one with a fault. A failed effect counts until the next step with its name, which is the
// earliest that can be its retry; history finds the commits after that. The caller holds mu.
func (inc *incarnation) trackEffect(s *step) (overtaken schedule.Step) {
	inc.unfinished = slices.DeleteFunc(inc.unfinished, func(e *step) bool {
		return e.failed && e.API == s.API && e.Resource == s.Resource
	})
	if len(inc.unfinished) > 0 {
		faulty := slices.IndexFunc(inc.unfinished, func(e *step) bool { return e.scheduled != "" })
		overtaken = inc.unfinished[max(faulty, 0)].Step
	}
	canBeOvertaken := schedule.IsEffect(s.API) || s.scheduled == schedule.Delay
	if canBeOvertaken && len(inc.unfinished) < maxUnfinished {
		inc.unfinished = append(inc.unfinished, s)
	}
	return overtaken
}

// advances reports whether a request commits progress. Some clients commit their unchanged
// position on a timer.
func advances(k *fakekafka.Cluster, req kmsg.Request) bool {
	switch req := req.(type) {
	case *kmsg.OffsetCommitRequest:
		commit, _ := decode.CommitOf(req)
		g := k.Group(commit.Group)
		return slices.ContainsFunc(commit.Offsets, func(o decode.Position) bool {
			committed, _ := g.Committed(o.Topic, o.Index)
			return o.Offset > max(committed, 0)
		})
	case *kmsg.EndTxnRequest:
		return req.Commit
	case *kmsg.ShareAcknowledgeRequest:
		return len(req.Topics) > 0
	}
	return len(decode.Acknowledgements(req)) > 0 // those of a ShareFetch
}
