package clienttests

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

type scriptPartition struct {
	topic string
	index int32
}

func (p scriptPartition) String() string { return fmt.Sprint(p.topic, ":", p.index) }

type recordPosition struct {
	partition scriptPartition
	offset    int64
}

func (p recordPosition) String() string { return fmt.Sprint(p.partition, "@", p.offset) }

// recordFate is what has happened to one record.
type recordFate struct {
	isInput        bool // the test has produced it, and has not aborted it
	wasSent        bool // a fetch response has had it; only the runs of a broken twin record that
	handled        int
	committedFirst bool // the group had committed it before its first handler ended
}

func isUnhandled(f *recordFate) bool { return f.isInput && f.handled == 0 }

// account is what the consumers of a run have done, by their own reports. It is the expected value
// for the delivery assertions, so it takes nothing from the broker's ledger.
type account struct {
	mu         sync.Mutex
	records    map[recordPosition]*recordFate
	consumers  []*scriptConsumer
	hasCommits bool // the group has caught up at least once
	hasRewound bool // the broker has accepted a commit of the twin rewinds
	notes      []string
}

// fate needs the lock.
func (a *account) fate(at recordPosition) *recordFate {
	if a.records[at] == nil {
		a.records[at] = &recordFate{}
	}
	return a.records[at]
}

func (a *account) locked(fn func()) {
	a.mu.Lock()
	defer a.mu.Unlock()
	fn()
}

// where returns the records that match, in order. It needs the lock.
func (a *account) where(matches func(*recordFate) bool) (all []recordPosition) {
	for at, fate := range a.records {
		if matches(fate) {
			all = append(all, at)
		}
	}
	slices.SortFunc(all, func(x, y recordPosition) int {
		return cmp.Or(cmp.Compare(x.partition.String(), y.partition.String()), cmp.Compare(x.offset, y.offset))
	})
	return all
}

// noteSent records the offsets in a fetch response. The response may identify its topics only by ID,
// so a broken twin reads only "orders".
func (a *account) noteSent(call *fakekafka.Call) {
	const sizeOfOffsetAndLength = 12
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, topic := range call.Response.(*kmsg.FetchResponse).Topics {
		for _, p := range topic.Partitions {
			var batch kmsg.RecordBatch
			for rest := p.RecordBatches; batch.ReadFrom(rest) == nil; rest = rest[sizeOfOffsetAndLength+batch.Length:] {
				for delta := range int64(batch.LastOffsetDelta) + 1 {
					a.fate(recordPosition{scriptPartition{"orders", p.Partition}, batch.FirstOffset + delta}).wasSent = true
				}
			}
		}
	}
}

// scriptConsumer is the application of one member, for librdkafka and Java alike. The client's poll
// loop calls its methods, which report to the account.
type scriptConsumer struct {
	deployment
	r        *scriptRun
	instance string
	name     string
	onRevoke func() // may be nil

	// alive ends when the process crashes or the test ends.
	alive context.Context

	// The account's lock guards these fields.
	owned    map[scriptPartition]bool
	ended    bool
	isFenced bool // the test has fenced it as a static member, so it may fail
}

func (r *scriptRun) newConsumer(alive context.Context, in *scriptInstance, i int, onRevoke func()) *scriptConsumer {
	c := &scriptConsumer{
		deployment: r.deployment, r: r, instance: in.name, name: fmt.Sprint(in.name, "-", i), onRevoke: onRevoke,
		alive: alive, owned: map[scriptPartition]bool{},
	}
	r.account.locked(func() { r.account.consumers = append(r.account.consumers, c) })
	return c
}

// nativeSettings returns the properties that librdkafka and Java share, with one for the strategy.
func nativeSettings(m memberSpec, key, value string) map[string]string {
	app := map[string]string{
		key: value, "group.id": m.group, "auto.offset.reset": "earliest", "isolation.level": "read_committed",
		"max.poll.interval.ms": milliseconds(m.rebalance),
	}
	if !m.consumer.usesKIP848() {
		app["session.timeout.ms"] = milliseconds(m.session)
	}
	if m.instanceID != "" {
		app["group.instance.id"] = m.instanceID
	}
	if m.consumer.bug == startsAtEnd {
		app["auto.offset.reset"] = "latest"
	}
	return app
}

func milliseconds(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }

// run starts a client's poll loop, and fails the test if the loop fails without a reason.
func (c *scriptConsumer) run(loop func(stop <-chan struct{}) error) *worker {
	stop, ended := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(ended)
		err := loop(stop)
		c.note("has ended: %v", err)
		c.r.account.locked(func() { c.ended = true })
		if err != nil && !c.mayFail() && c.alive.Err() == nil {
			c.r.t.Errorf("consumer %s has failed: %v", c.name, err)
		}
	}()
	return &worker{close: func() error {
		close(stop)
		select {
		case <-ended:
		case <-c.alive.Done(): // without its brokers, librdkafka needs a session timeout to close
		}
		return nil
	}}
}

func (c *scriptConsumer) note(format string, args ...any) {
	if c.alive.Err() == nil {
		c.r.note(c.name + " " + fmt.Sprintf(format, args...))
	}
}

// note adds a line to the log that a failed run prints.
func (r *scriptRun) note(text string) {
	line := fmt.Sprintf("+%.3fs %s", r.k.Now().Sub(r.k.StartedAt()).Seconds(), text)
	r.account.locked(func() { r.account.notes = append(r.account.notes, line) })
}

// assigned is the assigned callback. It reports whether the client must seek to the partitions' ends.
func (c *scriptConsumer) assigned(partitions []scriptPartition) (seeks bool) {
	c.note("assigned %v", partitions)
	c.r.delays.stall()
	c.r.account.locked(func() {
		for _, p := range partitions {
			c.owned[p] = true
		}
		seeks = c.bug == seeksToEnd && c.r.account.hasCommits
	})
	return seeks
}

// revoked is the callback for revoked and lost partitions.
func (c *scriptConsumer) revoked(callback string, partitions []scriptPartition) {
	c.note("%s %v", callback, partitions)
	if c.onRevoke != nil {
		c.onRevoke()
	}
	c.r.delays.stall()
	c.r.account.locked(func() {
		for _, p := range partitions {
			delete(c.owned, p)
		}
	})
}

// handle is the handler of a record.
func (c *scriptConsumer) handle(at recordPosition) {
	if c.bug == dropsRecords && at.offset%5 == 1 {
		return
	}
	time.Sleep(c.work)
	if at.offset%4 == 3 {
		c.r.delays.stall()
	}
	c.r.account.locked(func() {
		if c.r.t.Context().Err() != nil { // the cluster may be closed
			return
		}
		fate := c.r.account.fate(at)
		if committed, _ := c.r.g.Committed(at.partition.topic, at.partition.index); fate.handled == 0 {
			fate.committedFirst = committed > at.offset
		}
		fate.handled++
		if c.marks {
			c.r.g.MarkHandled(at.partition.topic, at.partition.index, at.offset)
		}
	})
}

// mustRewind reports whether the client must follow its successful commit with one of offset 0.
func (c *scriptConsumer) mustRewind() (must bool) {
	c.r.account.locked(func() { must = c.bug == rewinds && c.r.account.hasCommits && !c.r.account.hasRewound })
	return must
}

func (c *scriptConsumer) rewound() {
	c.note("has committed offset 0")
	c.r.account.locked(func() { c.r.account.hasRewound = true })
}

// ownersByCallbacks is like owners, but asks the consumers.
func (r *scriptRun) ownersByCallbacks() string {
	var owners strings.Builder
	r.account.mu.Lock()
	defer r.account.mu.Unlock()
	for _, p := range r.allPartitions() {
		owner := noOwner
		for _, c := range r.account.consumers {
			if c.owned[p] && !c.ended && c.alive.Err() == nil {
				owner = addOwner(owner, c.instance)
			}
		}
		owners.WriteString(owner)
	}
	return owners.String()
}

func (c *scriptConsumer) mayFail() (may bool) {
	c.r.account.locked(func() { may = c.isFenced })
	return may
}

// allowFailure lets the current consumers of an instance fail.
func (a *account) allowFailure(in *scriptInstance) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, c := range a.consumers {
		c.isFenced = c.isFenced || c.instance == in.name
	}
}
