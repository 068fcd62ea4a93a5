package inject

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// progress counts the records that each process has committed, across its restarts. A record of a
// consumer group counts once, even if commits move back and forth.
type progress struct {
	marks   map[groupPartition]int64 // the highest offset that any process has committed
	records map[schedule.Step]int    // by the step of the commit, without its occurrence
}

type groupPartition struct {
	group string
	decode.Partition
}

// position is one partition of a commit. Before that commit, the group was at from.
type position struct {
	groupPartition
	from, to int64
}

// covered is what a request adds to the progress of a process.
type covered struct {
	api       fakekafka.API // of the request that makes it durable; zero if the request commits nothing
	group     string
	positions []position
	acks      int64
}

func (rec *recorder) coveredBy(k *fakekafka.Cluster, req kmsg.Request) (c covered) {
	if commit, ok := decode.CommitOf(req); ok {
		positions := rec.positionsOf(k, commit)
		if commit.Transactional {
			return covered{api: fakekafka.EndTxn, positions: positions}
		}
		return covered{api: fakekafka.OffsetCommit, group: commit.Group, positions: positions}
	}
	if end, ok := req.(*kmsg.EndTxnRequest); ok && end.Commit {
		return covered{api: fakekafka.EndTxn}
	}
	for _, r := range decode.Acknowledgements(req) {
		c.api = fakekafka.ShareAcknowledge
		c.acks += min(max(r.Last-r.First+1, 0), maxProgress)
	}
	return c
}

// positionsOf returns the partitions of a commit that the broker has yet to handle.
func (rec *recorder) positionsOf(k *fakekafka.Cluster, commit decode.Commit) (all []position) {
	for _, o := range commit.Offsets {
		rec.mu.Lock()
		p := rec.namer.topics.resolve(o.Ref)
		rec.mu.Unlock()
		from, _, _ := core.Of(k).Backend.LogEnds(p.Topic, p.Index)
		if committed, ok := k.Group(commit.Group).Committed(p.Topic, p.Index); ok {
			from = committed
		}
		all = append(all, position{groupPartition{commit.Group, p}, max(from, 0), o.Offset})
	}
	return all
}

// maxProgress keeps the count within an int, whatever offsets a client commits.
const maxProgress = 1 << 30

// add counts a request, and returns the progress of the process with it.
func (p *progress) add(process string, c covered) schedule.Step {
	step := schedule.Step{Process: process, API: c.api, Resource: c.group}
	n := int64(p.records[step]) + c.acks
	for _, at := range c.positions {
		if from := max(at.from, p.marks[at.groupPartition]); at.to > from {
			n += min(at.to-from, maxProgress)
			p.marks[at.groupPartition] = at.to
		}
	}
	p.records[step] = int(min(n, maxProgress))
	step.Occurrence = p.records[step]
	return step
}

// addCommit counts a request, whose step may be zero, and returns the progress of the process with
// it. It also reports whether it has passed the commit to the history, which it does if the commit
// is eligible and the process has made progress. The caller holds mu.
func (rec *recorder) addCommit(inc *incarnation, c covered, at schedule.Step, eligible bool) (schedule.Step, bool) {
	progress := rec.progress.add(inc.process.Name(), c)
	if !eligible || progress.Occurrence <= 0 {
		return progress, false
	}
	inc.history.commit(schedule.Commit{Step: at, Progress: progress})
	return progress, true
}
