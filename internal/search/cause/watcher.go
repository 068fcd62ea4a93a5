package cause

import (
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// A run that exceeds one of these limits leaves no evidence.
const (
	maxEvents  = 20_000   // incarnations, effects, fetches, aborts and committed offsets
	maxBytes   = 16 << 20 // of the batches that it produces
	maxSent    = 100_000  // records in those batches, with all retries
	maxRecords = 5_000    // in its input and output topics
	maxNames   = 100      // of external steps and output topics
)

// Watcher records one run, and implements inject.Watcher. Its methods never block while they hold mu,
// because that would stop the time of a bubble. It decodes no record unless the run fails, is the
// reference or has a scope.
type Watcher struct {
	ids   map[string]string // by topic: what identifies a record, as in Promise.ID
	clean *Evidence         // nil if this run is to be the reference

	mu            sync.Mutex
	now           moment
	events, bytes int
	starts        []start
	indexes       map[core.Process]int // in starts
	effects       []*effect
	batches       map[*effect][]byte
	producing     map[uint64]map[partition]*effect // by call ID
	committing    map[uint64]moment                // by call ID: when the request arrived
	inTransaction map[int64][]commit               // by producer ID
	commits       []*commit
	aborts        []abort
	fetches       []fetch
	failedAt      moment
	incarnations  []incarnation // at that moment
	evidence      *Evidence
	deleted       map[string][]fakekafka.LogRecord // the topics of the scopes that have ended
}

type start struct {
	process string
	at      moment
	crashed func() bool
}

// NewWatcher returns a watcher for a run that is compared with clean. If that is nil, it also keeps
// the evidence of a run that passes.
func NewWatcher(ids map[string]string, clean *Evidence) *Watcher {
	return &Watcher{
		ids: ids, clean: clean, failedAt: never, indexes: map[core.Process]int{}, batches: map[*effect][]byte{},
		producing: map[uint64]map[partition]*effect{}, committing: map[uint64]moment{}, inTransaction: map[int64][]commit{},
		deleted: map[string][]fakekafka.LogRecord{},
	}
}

// Ended collects the evidence of a run that has failed or is the reference.
func (w *Watcher) Ended(k *fakekafka.Cluster, failed bool) {
	if failed || w.clean == nil {
		w.collect(k)
	}
}

// Evidence returns nil if the run has not ended, or has left no evidence.
func (w *Watcher) Evidence() *Evidence {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.evidence
}

// record calls note with mu held and the time advanced, if the event is that of a known process.
func (w *Watcher) record(p core.Process, note func(by int)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if by, known := w.indexes[p]; known && !w.full() {
		w.now++
		note(by)
	}
}

func (w *Watcher) full() bool { return w.events > maxEvents || w.bytes > maxBytes }

func (w *Watcher) begin(by int, name string) *effect {
	e := &effect{by: by, name: name, begin: w.now, end: never}
	w.effects = append(w.effects, e)
	w.events++
	return e
}

// Started records the start of an incarnation.
func (w *Watcher) Started(p core.Process, c core.Controls) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.events++
	if !w.full() {
		w.now++
		w.indexes[p] = len(w.starts)
		w.starts = append(w.starts, start{p.Name(), w.now, c.Crashed})
	}
}

// Step records an external step. inject runs fn, unless a fault prevents that.
func (w *Watcher) Step(p core.Process, name string, fn func() error, inject func(func() error) error) error {
	var e *effect
	if !strings.HasPrefix(name, schemas.StepPrefix) { // a request to the registry is no side effect
		w.record(p, func(by int) {
			e = w.begin(by, name)
			e.external = true
		})
	}
	if e == nil {
		return inject(fn)
	}
	err := inject(func() error {
		err := fn()
		w.record(p, func(int) { e.end, e.applied = w.now, err == nil })
		return err
	})
	w.record(p, func(int) { e.end, e.failed = min(e.end, w.now), err != nil })
	return err
}

// writesOrCommits reports whether the watcher records the requests of an API.
func writesOrCommits(api fakekafka.API) bool {
	switch api {
	case fakekafka.Produce, fakekafka.OffsetCommit, fakekafka.TxnOffsetCommit, fakekafka.EndTxn:
		return true
	}
	return false
}

// Arrived records the beginning of a write or a commit.
func (w *Watcher) Arrived(c *fakekafka.Call) {
	if !writesOrCommits(c.API) {
		return
	}
	w.record(c.Process, func(by int) {
		if c.API != fakekafka.Produce {
			w.committing[c.ID] = w.now
			w.events++
			return
		}
		batches := map[partition]*effect{}
		for _, b := range decode.Batches(c.Request) {
			e := w.begin(by, b.Topic)
			e.noAcks = b.NoAcks
			batches[b.Partition] = e
			w.batches[e] = b.Records
			w.bytes += len(b.Records)
		}
		if len(batches) > 0 {
			w.producing[c.ID] = batches
		}
	})
}

// Released marks the batches of a Produce as failed. Handled corrects that, unless the request's
// connection was closed.
func (w *Watcher) Released(c *fakekafka.Call) {
	w.record(c.Process, func(int) {
		for _, e := range w.producing[c.ID] {
			e.end, e.failed = min(e.end, w.now), true
		}
	})
}

// Handled records the outcome of a write or a commit.
func (w *Watcher) Handled(c *fakekafka.Call) {
	if !writesOrCommits(c.API) {
		return
	}
	w.record(c.Process, func(by int) {
		if c.API == fakekafka.Produce {
			w.produced(c)
			return
		}
		begin := w.committing[c.ID]
		delete(w.committing, c.ID)
		if c.API == fakekafka.EndTxn {
			w.transactionEnded(c, by, begin)
		} else {
			w.committed(c, by, begin)
		}
	})
}

// committed records the accepted offsets of an OffsetCommit. It keeps those of a TxnOffsetCommit
// until their transaction ends.
func (w *Watcher) committed(c *fakekafka.Call, by int, begin moment) {
	req, _ := decode.CommitOf(c.Request)
	var offsets []position
	for _, o := range req.Accepted(c.Response) {
		offsets = append(offsets, position{o.Partition, o.Offset})
	}
	if !req.Transactional {
		w.accept(commit{by: by, group: req.Group, begin: begin, offsets: offsets})
		return
	}
	w.inTransaction[req.ProducerID] = withPending(w.inTransaction[req.ProducerID], req.Group, offsets)
	w.events += len(offsets)
}

// transactionEnded records the commits or the abort of an EndTxn that has succeeded.
func (w *Watcher) transactionEnded(c *fakekafka.Call, by int, begin moment) {
	if resp, ok := c.Response.(*kmsg.EndTxnResponse); !ok || resp.ErrorCode != 0 {
		return
	}
	req := c.Request.(*kmsg.EndTxnRequest)
	if req.Commit {
		for _, pending := range w.inTransaction[req.ProducerID] {
			pending.by, pending.begin = by, begin
			w.accept(pending)
		}
	} else {
		w.aborts = append(w.aborts, abort{by, w.now})
		w.events++
	}
	delete(w.inTransaction, req.ProducerID)
}

// accept records a commit, unless it has no offsets.
func (w *Watcher) accept(c commit) {
	if len(c.offsets) > 0 {
		w.commits = append(w.commits, &c)
		w.events += len(c.offsets)
	}
}

// withPending adds offsets to the commits of a transaction, which has one for each group.
func withPending(commits []commit, group string, offsets []position) []commit {
	i := slices.IndexFunc(commits, func(c commit) bool { return c.group == group })
	if i < 0 {
		return append(commits, commit{group: group, offsets: offsets, transactional: true})
	}
	commits[i].offsets = append(commits[i].offsets, offsets...)
	return commits
}

func (w *Watcher) produced(c *fakekafka.Call) {
	batches := w.producing[c.ID]
	delete(w.producing, c.ID)
	for _, e := range batches { // with acks=0, there is no response
		e.end, e.applied, e.failed = w.now, true, false
	}
	for _, result := range decode.Writes(c.Response) {
		if e := batches[result.Partition]; e != nil && result.Code != 0 {
			e.applied, e.failed, e.code = false, true, fakekafka.ErrorCode(result.Code)
		}
	}
}

// Failed keeps the state of the incarnations, because the end of a failed run crashes them.
func (w *Watcher) Failed() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.now++
	w.failedAt, w.incarnations = w.now, nil
	w.describeStarts(true)
}

// describeStarts adds the incarnations that have started since the last call.
func (w *Watcher) describeStarts(beforeFailure bool) {
	latest := map[string]int{}
	for _, s := range w.starts[len(w.incarnations):] {
		if previous, ok := latest[s.process]; ok && beforeFailure {
			w.incarnations[previous].replaced = s.at
		}
		latest[s.process] = len(w.incarnations)
		w.incarnations = append(w.incarnations, incarnation{s.process, beforeFailure && s.crashed(), never})
	}
}
