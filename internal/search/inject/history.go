package inject

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// history has the order of one incarnation's effects and commits. It tells which commits overtook
// an effect. Its times are numbers of commits, and the run's mutex guards it.
type history struct {
	commits   []schedule.Commit
	spans     []*span
	successes []success // they include the final shutdown, in which a queue of retries may be drained
	next      chan struct{}
}

// span is the time in which an effect was in progress.
type span struct {
	visit        int
	began, ended int // ended is -1 until then
	failed       bool
	earlier      int // how many successes preceded its end
}

// success is an effect for which the application got no error.
type success struct {
	api     fakekafka.API
	name    string // of an External step
	content uint32 // 0 if it is unknown
	records int
	at      int
}

func (h *history) begin(visit int) *span {
	s := &span{visit: visit, began: len(h.commits), ended: -1}
	h.spans = append(h.spans, s)
	return s
}

// end ignores a nil span.
func (h *history) end(s *span, failed bool) {
	if s != nil {
		s.ended, s.failed, s.earlier = len(h.commits), failed, len(h.successes)
	}
}

func (h *history) succeed(s success) {
	if s.at = len(h.commits); len(h.successes) < schedule.MaxSteps {
		h.successes = append(h.successes, s)
	}
}

// commit ignores a commit that adds nothing to the last one.
func (h *history) commit(c schedule.Commit) {
	if n := len(h.commits); n == schedule.MaxSteps || n > 0 && h.commits[n-1].Progress == c.Progress {
		return
	}
	h.commits = append(h.commits, c)
	if h.next != nil {
		close(h.next)
		h.next = nil
	}
}

// nextCommit returns a channel that the next commit closes.
func (h *history) nextCommit() <-chan struct{} {
	if h.next == nil {
		h.next = make(chan struct{})
	}
	return h.next
}

// untilRetry returns the commits between the start of a failed effect and its retry, or nil if the
// incarnation did not retry it.
//
// If one later success has the effect's content, it is the retry. Otherwise any with the same name
// may be. So a commit after the first of them is doubtful, unless it is ahead of the effects: the
// incarnation had committed a larger share of its records than it had completed of those effects.
func (h *history) untilRetry(s *span, effect *schedule.Visit) []schedule.Commit {
	other := func(o success) bool {
		return o.api != effect.API || o.api == fakekafka.External && o.name != effect.Resource
	}
	retries := slices.DeleteFunc(slices.Clone(h.successes[s.earlier:]), other)
	if len(retries) == 0 {
		return nil
	}
	same := slices.DeleteFunc(slices.Clone(retries), func(o success) bool { return o.content != effect.Call.Content })
	if len(same) == 1 && effect.Call.Content != 0 {
		retries = same
	}
	all := slices.DeleteFunc(slices.Clone(h.successes), other)
	var done, total int64
	for _, o := range all {
		total += int64(o.records)
	}
	final := map[string]int64{} // by group
	for _, c := range h.commits {
		final[c.Progress.Resource] = int64(c.Progress.Occurrence)
	}
	commits := slices.Clone(h.commits[s.began:retries[len(retries)-1].at])
	for i, c := range commits {
		for ; len(all) > 0 && all[0].at <= s.began+i; all = all[1:] {
			done += int64(all[0].records)
		}
		ahead := int64(c.Progress.Occurrence)*total > done*final[c.Progress.Resource]
		commits[i].Doubtful = s.began+i >= retries[0].at && !ahead
	}
	return commits
}

// maxRetried bounds the failed effects of an incarnation whose retries are looked for.
const maxRetried = 2 * schedule.MaxLen

// overtakenVisits returns the visits, with the commits that overtook each. The caller holds mu.
func (rec *recorder) overtakenVisits(fired schedule.Schedule) []schedule.Visit {
	visits := slices.Clone(rec.visits)
	for _, inc := range rec.incarnations {
		h, retried := &inc.history, 0
		for _, s := range h.spans {
			switch v := &visits[s.visit]; {
			case s.ended < 0:
				v.OvertakenBy = slices.Clip(h.commits[s.began:])
			case s.failed && (retried < maxRetried || fired.HasStep(v.Step)):
				v.OvertakenBy = h.untilRetry(s, v)
				retried++
			default:
				v.OvertakenBy = slices.Clip(h.commits[s.began:s.ended])
			}
		}
	}
	return visits
}

// recordsIn counts the records of a request. A client may batch its retries differently.
func recordsIn(batches []decode.Batch) (n int) {
	const maxRecords = 1 << 16
	for _, b := range batches {
		n += int(min(b.RecordCount(), maxRecords))
	}
	return min(max(n, 1), maxRecords)
}
