package metadata

import (
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Partition is one partition of a topic: its log, guarded by its own lock, and its leadership. All
// replicas share that log. So the high watermark is the log end offset, as long as the ISR
// satisfies min.insync.replicas and none of its replicas is stalled.
//
// The lock order is: fetch session shard, fetch session, partition, inbox.
type Partition struct {
	store   *Store
	Topic   string
	TopicID [16]byte
	Index   int32
	Created int64        // the version of the first snapshot that contained it
	State   currentState // changed only on the control loop
	seed    rand.PCG     // the source of random
	random  rand.Rand    // used only by the log

	mu       sync.Mutex
	log      *partitionlog.Log
	files    *datadir.Log // nil without a data directory
	replicas *replication // nil until a replica differs from the log
	minISR   MinISR       // of its topic; changed only on the control loop
	watchers []Watcher    // notified once, at the next change
	blocked  []blockedReader

	input input

	undelivered []undelivered // see deleted.go
	removed     removedLog    // see removed.go
	mayHaveGaps bool          // compaction may have removed records

	lastSize, lastStart int64     // of the log, at its last change
	cleaningFailed      time.Time // the real time at which the cleaner last failed

	Deliveries ledger.Partition // what each group was sent; its own lock is taken after mu

	// compacted is the size of the compactable part of the log after the last compaction by
	// boundedSize. It belongs to the control loop.
	compacted int64

	changes atomic.Uint64 // the calls of changed

	Deleted  atomic.Bool // set with mu held
	Fetched  atomic.Bool // a consumer has sent a Fetch for it
	Produced atomic.Bool // it has stored a batch of a client; for failure messages
}

// Append appends a batch to the log and notifies the watchers.
func (p *Partition) Append(now int64, batch []byte, o partitionlog.AppendOptions) (partitionlog.AppendResult, *partitionlog.AppendError) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.append(now, batch, o)
}

// append is Append for a caller that holds p.mu.
func (p *Partition) append(now int64, batch []byte, o partitionlog.AppendOptions) (partitionlog.AppendResult, *partitionlog.AppendError) {
	if p.Deleted.Load() {
		const reason = "the topic was deleted while the request was in flight"
		return partitionlog.AppendResult{}, &partitionlog.AppendError{Code: int16(wire.UnknownTopicOrPartition), Reason: reason, LogStart: -1}
	}
	p.updateHighWatermark()
	res, err := p.log.Append(p.store.appendTime(p.log, now, batch), batch, o)
	if err == nil && !res.Duplicate {
		p.changed()
		p.store.boundMemory(res.Bytes)
		p.store.Guard.Count(res.Bytes)
	}
	return res, err
}

// AppendInternal appends a batch that a coordinator has built.
func (p *Partition) AppendInternal(now time.Time, batch []byte) error {
	_, err := p.Append(now.UnixMilli(), batch, partitionlog.AppendOptions{Origin: partitionlog.OriginCoordinator})
	if err != nil {
		return err
	}
	p.store.boundCoordinatorLogs(len(batch))
	return nil
}

// EachRecord calls fn for each record of the log, including control records, until fn returns an
// error. c is scratch memory.
func (p *Partition) EachRecord(c *partitionlog.Codecs, fn func(partitionlog.Record) error) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	var records []partitionlog.Record
	for b := range p.log.Batches(p.log.LogStart()) {
		var err error
		if records, err = partitionlog.DecodeBatch(records[:0], b, c); err != nil {
			return err
		}
		for _, r := range records {
			if err := fn(r); err != nil {
				return err
			}
		}
	}
	return nil
}

// MaxBatchBytes returns the size of the largest batch that the log accepts.
func (p *Partition) MaxBatchBytes() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	cfg := p.log.Config()
	return min(cfg.MaxMessageBytes, cfg.SegmentBytes)
}

// Size returns the size of the log in bytes.
func (p *Partition) Size() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.Size()
}

// LogStart returns the log start offset.
func (p *Partition) LogStart() int64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.LogStart()
}

// ProducerState reports whether a producer's epoch is stale, and whether the producer has an open
// transaction in this partition.
func (p *Partition) ProducerState(id int64, epoch int16) (stale, open bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.log.ProducerState(id, epoch)
}

// Update calls fn like Inspect and then notifies the watchers. It is for changes other than Append,
// such as deleting records, rolling a segment or writing a marker.
func (p *Partition) Update(fn func(*partitionlog.Log) wire.Code) wire.Code {
	return p.Inspect(func(l *partitionlog.Log) wire.Code {
		end := l.End()
		code := fn(l)
		p.noteMarkers(end)
		p.changed()
		return code
	})
}

// Inspect calls fn with the log locked. If the topic has been deleted, it returns
// UNKNOWN_TOPIC_OR_PARTITION instead.
func (p *Partition) Inspect(fn func(*partitionlog.Log) wire.Code) wire.Code {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.Deleted.Load() {
		return wire.UnknownTopicOrPartition
	}
	return fn(p.log)
}

// Delete marks the partition as deleted and wakes the requests that wait on it. It frees the
// records at once, because an unused fetch session can refer to the partition until it is evicted.
func (p *Partition) Delete() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.Deleted.Store(true)
	p.forgetRemoved(0)
	p.log = partitionlog.New(p.log.Config(), p.store.Clock.NowMillis(), &p.random)
	p.completeAcks()
	p.changed()
}

func (p *Partition) setConfig(c partitionlog.Config, minISR MinISR) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.log.SetConfig(c)
	p.minISR = minISR
	p.store.Guard.Freed() // the retention may be shorter
}

// updateHighWatermark stops the high watermark while the ISR is too small, and limits it to the end
// of a stalled follower's log. As in Kafka, it runs when the ISR changes and on each append, but
// not when only min.insync.replicas changes. The caller holds p.mu.
func (p *Partition) updateHighWatermark() {
	// The cap applies in every release, so an unreachable minimum hides no records with acks=1.
	s := p.State.Load()
	if under := len(s.ISR) < p.minISR.capped(s); !under && s.awaitsFollower() {
		p.log.AdvanceHighWatermark(p.replicatedEnd())
	} else {
		p.log.HoldHighWatermark(under)
	}
	p.completeAcks()
}

// setState applies a new leader or ISR to the log, publishes it and notifies the watchers. It runs
// on the loop.
func (p *Partition) setState(s *PartitionState) {
	p.mu.Lock()
	defer p.mu.Unlock()
	old := p.State.Load()
	if end := p.trackReplicas(old, s); s.Epoch != old.Epoch && s.Leader >= 0 {
		p.startEpoch(s, end)
	}
	s.uncleanlyElected = false
	p.State.Store(s)
	p.store.touch(p.Topic)
	p.updateHighWatermark()
	p.changed()
}

// CheckLeaderEpoch compares the current leader epoch of a request with the partition's.
func (s *PartitionState) CheckLeaderEpoch(current int32) wire.Code {
	switch {
	case current == s.Epoch:
		return wire.None
	case current < s.Epoch:
		return wire.FencedLeaderEpoch
	default:
		return wire.UnknownLeaderEpoch
	}
}

// Hosted reports whether a broker has a replica.
func (s *PartitionState) Hosted(node int32) bool { return slices.Contains(s.Replicas, node) }

// currentState holds a partition's state, which any goroutine may load.
type currentState struct {
	p concurrent.Pointer[PartitionState]
}

func (c *currentState) Load() *PartitionState   { return concurrent.Load(&c.p) }
func (c *currentState) Store(s *PartitionState) { concurrent.Store(&c.p, s) }
