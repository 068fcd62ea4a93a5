package chart

import (
	"cmp"
	"slices"
)

// These limits keep a chart small enough to send and draw every second.
const (
	maxSteps   = 4000
	maxPeriods = 20_000 // that have ended
	maxCommits = 10_000
	maxLanes   = 5000
)

func (h *history) commitsPerLane() int { return min(max(maxCommits/len(h.lanes), 4), 400) }

// thin samples commits evenly over time if there are more than limit. It keeps the first and last.
func thin(commits []Commit, limit int) []Commit {
	if len(commits) <= limit {
		return commits
	}
	last := commits[len(commits)-1]
	spacing := (last.At - commits[0].At) / float64(limit/2)
	kept := commits[:1]
	for _, c := range commits[1 : len(commits)-1] {
		if c.At-kept[len(kept)-1].At > spacing {
			kept = append(kept, c)
		}
	}
	return append(kept, last)
}

// trim drops the oldest quarter of the steps while the history exceeds a limit.
func (h *history) trim() {
	for len(h.steps) > maxSteps || h.ended > maxPeriods && len(h.steps) >= 4 {
		n := len(h.steps) / 4
		h.steps, h.base, h.truncated = slices.Delete(h.steps, 0, n), h.base+n, true
		over := func(s Span) bool { return s.To != Open && s.To <= h.base }
		periodOver := func(p *period) bool { return over(p.Span) }
		h.pauses = slices.DeleteFunc(h.pauses, periodOver)
		h.unread = slices.DeleteFunc(h.unread, periodOver)
		h.rebalances = slices.DeleteFunc(h.rebalances, func(r Rebalance) bool { return r.From < h.base && r.To != Open })
		h.marks = slices.DeleteFunc(h.marks, func(m Mark) bool { return m.Step < h.base })
		for p, l := range h.lanes {
			before := len(l.periods)
			l.periods = slices.DeleteFunc(l.periods, periodOver)
			h.ended -= before - len(l.periods)
			l.commits = slices.DeleteFunc(l.commits, func(c Commit) bool { return c.Step < h.base })
			if len(l.periods)+len(l.commits) == 0 {
				delete(h.lanes, p)
			}
		}
	}
}

// trimLanes drops the lanes that have only commits, except for the maxLanes that had one last.
// Commits add no steps, so trim never drops the lanes of a group without members.
func (h *history) trimLanes() {
	if len(h.lanes) <= 2*max(maxLanes, h.keptLanes) {
		return
	}
	var unowned []partition
	for p, l := range h.lanes {
		if len(l.periods) == 0 && len(l.commits) > 0 {
			unowned = append(unowned, p)
		}
	}
	lastCommit := func(p partition) float64 { c := h.lanes[p].commits; return c[len(c)-1].At }
	slices.SortFunc(unowned, func(a, b partition) int {
		return cmp.Or(cmp.Compare(lastCommit(a), lastCommit(b)), cmp.Compare(a.topic, b.topic), cmp.Compare(a.index, b.index))
	})
	for _, p := range unowned[:max(0, len(unowned)-maxLanes)] {
		delete(h.lanes, p)
		h.truncated = true
	}
	h.keptLanes = len(h.lanes)
}
