package inject

import (
	"cmp"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// progress counts the records that each process has committed, across its restarts. A record of a
// consumer group counts once, even if commits move back and forth.
type progress struct {
	marks   map[partitionOf]int64 // the highest offset that any process has committed
	records map[schedule.Step]int // by the step of the commit, without its occurrence
}

type partitionOf struct {
	group, topic string
	index        int32
}

// position is one partition of a commit. Before that commit, the group was at from.
type position struct {
	partitionOf
	from, to int64
}

// covered is what a request adds to the progress of a process.
type covered struct {
	api       fakekafka.API // of the request that makes it durable; zero if the request commits nothing
	group     string
	positions []position
	acks      int64
}

func (in *Injector) coveredBy(req kmsg.Request) (c covered) {
	add := func(group, topic string, id [16]byte, index int32, offset int64) {
		in.mu.Lock()
		topic = cmp.Or(topic, in.namer.topics[id])
		in.mu.Unlock()
		from, _, _ := core.Of(in.k).Backend.LogEnds(topic, index)
		if committed, ok := in.k.Group(group).Committed(topic, index); ok {
			from = committed
		}
		c.positions = append(c.positions, position{partitionOf{group, topic, index}, max(from, 0), offset})
	}
	acknowledge := func(first, last int64) {
		c.api = fakekafka.ShareAcknowledge
		c.acks += min(max(last-first+1, 0), maxProgress)
	}
	switch req := req.(type) {
	case *kmsg.OffsetCommitRequest:
		c.api, c.group = fakekafka.OffsetCommit, req.Group
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				add(req.Group, t.Topic, t.TopicID, p.Partition, p.Offset)
			}
		}
	case *kmsg.TxnOffsetCommitRequest:
		c.api = fakekafka.EndTxn
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				add(req.Group, t.Topic, [16]byte{}, p.Partition, p.Offset)
			}
		}
	case *kmsg.EndTxnRequest:
		if req.Commit {
			c.api = fakekafka.EndTxn
		}
	case *kmsg.ShareAcknowledgeRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					acknowledge(b.FirstOffset, b.LastOffset)
				}
			}
		}
	case *kmsg.ShareFetchRequest:
		for _, t := range req.Topics {
			for _, p := range t.Partitions {
				for _, b := range p.AcknowledgementBatches {
					acknowledge(b.FirstOffset, b.LastOffset)
				}
			}
		}
	}
	return c
}

// maxProgress keeps the count within an int, whatever offsets a client commits.
const maxProgress = 1 << 30

// add counts a request, and returns the progress of the process with it.
func (p *progress) add(process string, c covered) schedule.Step {
	step := schedule.Step{Process: process, API: c.api, Resource: c.group}
	n := int64(p.records[step]) + c.acks
	for _, at := range c.positions {
		if from := max(at.from, p.marks[at.partitionOf]); at.to > from {
			n += min(at.to-from, maxProgress)
			p.marks[at.partitionOf] = at.to
		}
	}
	p.records[step] = int(min(n, maxProgress))
	step.Occurrence = p.records[step]
	return step
}

// noteCommit is called before the broker handles a request, whose step is r or nil. If the request
// commits new records, noteCommit adds it to the history, and prepares a crash that is due after it.
func (in *Injector) noteCommit(c *fakekafka.Call, cl *client, r *request) {
	covered := in.coveredBy(c.Request)
	if covered.api == 0 {
		return
	}
	final := in.inFinalShutdown(cl)
	in.mu.Lock()
	commit := schedule.Commit{Progress: in.progress.add(cl.process.Name(), covered)}
	if r != nil {
		commit.Step = r.Step
	}
	due := -1
	if !final && c.API != fakekafka.TxnOffsetCommit && commit.Progress.Occurrence > 0 {
		cl.history.commit(commit)
		due = slices.IndexFunc(in.pending, func(f schedule.Fault) bool {
			at := in.forClient(f, cl).Step
			at.Occurrence = max(at.Occurrence, commit.Progress.Occurrence)
			return f.Kind == schedule.CrashAtProgress && at == commit.Progress
		})
	}
	if due >= 0 {
		in.crashes[c.ID] = &request{client: cl, fault: in.forClient(in.pending[due], cl)}
		in.pending = slices.Delete(in.pending, due, due+1)
	}
	in.mu.Unlock()
	if due < 0 {
		return
	}
	in.clock.noteAnswer()
	in.pauseUntilCrash(cl)
	if id := c.ID; c.API == fakekafka.ShareFetch {
		time.AfterFunc(shareFetchTime, func() { in.crashIfDue(id) })
	}
}

// crashIfDue is called when the broker has handled a request.
func (in *Injector) crashIfDue(call uint64) {
	in.mu.Lock()
	r := in.crashes[call]
	delete(in.crashes, call)
	in.mu.Unlock()
	if r != nil {
		in.fire(r)
	}
}
