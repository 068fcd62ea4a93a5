package coordinator

import (
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Transactions drives the transaction shards. There is one shard for each partition of
// __transaction_state, on the broker that leads the partition. Transactions also applies a
// transaction's outcome to the partitions' logs and to the groups' pending offsets. Its state
// belongs to the control loop, unless noted.
type Transactions struct {
	Deps
	groups         *Groups
	nextProducerID atomic.Int64 // the last one allocated; safe for concurrent use
	shards         map[int32]*txnShard
	producers      map[string]producer     // by transactional ID
	aged           map[string]aging        // by transactional ID
	deferred       map[string][]txnControl // by transactional ID; they wait for its markers
	skipEnd        time.Time               // the latest target of FastForward
}

// producer is the client whose request for a transactional ID the coordinator has accepted last.
type producer struct {
	client string           // shortened by display.Bounded
	owner  *transport.Owner // nil unless it is a supervised process
	conn   uint64
	stops  uint64 // of owner, at that request
}

func producerOf(r *transport.Request) producer {
	p := producer{client: display.Bounded(r.ClientID), owner: r.Session.Owner, conn: r.Session.ID}
	if p.owner != nil {
		p.stops = p.owner.Stops.Load()
	}
	return p
}

// fullName returns the name by which a test pauses the client.
func (p producer) fullName() string {
	if p.owner != nil {
		return p.owner.FullName
	}
	return p.client
}

type txnShard struct {
	*transactions.Shard
	log   *metadata.Partition // its partition of __transaction_state
	node  int32               // the coordinator, which is the partition's leader
	epoch int32               // the leader epoch, used as the coordinator epoch of markers

	ongoing map[string]int64 // the start timestamps of the IDs whose state is Ongoing
	hasIDs  bool
}

func (tc *Transactions) config() transactions.Config {
	v := tc.Meta.ClusterValues()
	return transactions.Config{
		MaxTimeout: v.Duration("transaction.max.timeout.ms"),
		Expiration: v.Duration("transactional.id.expiration.ms"),
	}
}

// producerText names the client of a transactional ID, as a suffix for messages.
func (tc *Transactions) producerText(id string) string {
	if p, ok := tc.producers[id]; ok {
		return fmt.Sprintf(" of client %q", p.client)
	}
	return ""
}

func (tc *Transactions) each(fn func(*txnShard)) {
	for _, p := range sorted.Keys(tc.shards) {
		fn(tc.shards[p])
	}
}

// metadataChanged moves the shards to the leaders of __transaction_state. It also retries the
// outstanding markers, whose partitions may now have a leader or be deleted.
func (tc *Transactions) metadataChanged(now time.Time) {
	t := tc.Meta.Load().Topic(protocol.TransactionsTopic)
	for index, sh := range tc.shards {
		if t.Partition(index) != sh.log { // the topic was deleted, with all IDs
			delete(tc.shards, index)
			clear(tc.producers)
			clear(tc.aged)
			clear(tc.deferred)
		}
	}
	if t != nil {
		for _, p := range t.Partitions {
			tc.follow(now, p)
		}
	}
	tc.each(func(sh *txnShard) {
		sh.SetReadOnly(sh.log.UnderMinISR())
		for _, m := range sh.Outstanding() {
			tc.writeMarkers(now, sh, m)
		}
	})
}

func (tc *Transactions) follow(now time.Time, p *metadata.Partition) {
	s := p.State.Load()
	sh := tc.shards[p.Index]
	if sh != nil && sh.node == s.Leader && sh.epoch == s.Epoch {
		return
	}
	delete(tc.shards, p.Index)
	if s.Leader < 0 {
		return
	}
	sh = &txnShard{
		Shard: transactions.NewShard(tc.config(), func() int64 { return tc.nextProducerID.Add(1) }),
		log:   p, node: s.Leader, epoch: s.Epoch, ongoing: map[string]int64{},
	}
	err := p.EachRecord(tc.Meta.LoopCodecs(), func(r partitionlog.Record) error {
		return sh.Replay(transactions.Record{Key: r.Key, Value: r.Value})
	})
	if err != nil {
		tc.Runner.Bug("the log of %s-%d can't be read back: %v", protocol.TransactionsTopic, p.Index, err)
	}
	sh.indexLoaded()
	tc.shards[p.Index] = sh
	sh.SetReadOnly(p.UnderMinISR())
	tc.apply(now, sh, sh.Loaded())
}

// shardOf returns the shard of a transactional ID, on whichever broker it is. It returns
// NOT_COORDINATOR if there is none.
func (tc *Transactions) shardOf(id string) (*txnShard, wire.Code) {
	if p := tc.logOf(protocol.TransactionsTopic, id); p != nil && tc.shards[p.Index] != nil {
		return tc.shards[p.Index], wire.None
	}
	return nil, wire.NotCoordinator
}

// Has reports whether a transactional ID exists. It runs on the loop.
func (tc *Transactions) Has(id string) bool {
	sh, _ := tc.shardOf(id)
	return sh != nil && sh.Has(id)
}

// shardOn is shardOf for a client's request, which must arrive at the coordinator's broker.
func (tc *Transactions) shardOn(node int32, id string) (*txnShard, wire.Code) {
	sh, code := tc.shardOf(id)
	if sh != nil && sh.node != node {
		return nil, wire.NotCoordinator
	}
	return sh, code
}

// apply carries out a shard's effects: it writes the records, records the events and writes the
// markers.
func (tc *Transactions) apply(now time.Time, sh *txnShard, e transactions.Effects) {
	for _, r := range e.Records {
		batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: now.UnixMilli(), Key: r.Key, Value: r.Value}}, partitionlog.BatchOptions{Codecs: tc.Meta.LoopCodecs()})
		if err == nil {
			err = sh.log.AppendInternal(now, batch)
		}
		if err != nil {
			tc.Runner.Bug("a record can't be written to %s-%d: %v", protocol.TransactionsTopic, sh.log.Index, err)
		}
	}
	tc.index(sh, e.Events)
	for _, ev := range e.Events {
		tc.Journal.RecordAbout(ev.TransactionalID, journal.EventTransaction, ev.TransactionalID+" is "+ev.State.String()+": "+ev.Cause)
	}
	for _, m := range e.Markers {
		tc.writeMarkers(now, sh, m)
	}
}

// writeMarkers ends a transaction in each of its partitions that has a leader and enough in-sync
// replicas. The other markers stay outstanding. A deleted partition needs no marker.
func (tc *Transactions) writeMarkers(now time.Time, sh *txnShard, m transactions.Markers) {
	var written []transactions.TopicPartition
	rejected := false
	for _, tp := range m.Partitions {
		p := tc.Meta.Load().Partition(tp.Topic, tp.Partition)
		if p != nil {
			if p.State.Load().Leader < 0 || p.UnderMinISR() {
				continue
			}
			_, code := tc.appendMarker(now, p, partitionlog.Marker{
				ProducerID: m.ProducerID, ProducerEpoch: m.ProducerEpoch, Commit: m.Commit, CoordinatorEpoch: sh.epoch, TransactionVersion: m.TransactionVersion,
			})
			if code == wire.KafkaStorageError { // retried when the disk recovers
				continue
			}
			if code != wire.None {
				rejected = true
				continue
			}
		}
		written = append(written, tp)
	}
	tc.apply(now, sh, sh.MarkersWritten(now, m.TransactionalID, written...))
	if rejected {
		tc.apply(now, sh, sh.MarkersRefused(m.TransactionalID))
	}
	tc.applyDeferred(now, sh, m.TransactionalID)
}

// appendMarker writes a marker to a partition. In __consumer_offsets, it also commits or discards
// the producer's pending offsets. It runs on the loop.
func (tc *Transactions) appendMarker(now time.Time, p *metadata.Partition, m partitionlog.Marker) (offset int64, code wire.Code) {
	if p.UnderMinISR() {
		return 0, wire.NotEnoughReplicas
	}
	code = p.Update(func(l *partitionlog.Log) wire.Code {
		res, err := l.AppendMarker(now.UnixMilli(), m)
		if err != nil {
			return wire.Code(err.Code)
		}
		offset = res.BaseOffset
		return wire.None
	})
	if code != wire.None {
		return 0, code
	}
	if p.Topic == protocol.OffsetsTopic {
		if gs := tc.groups.shards[p.Index]; gs != nil {
			tc.groups.apply(now, gs, gs.CompleteTransaction(now, m.ProducerID, m.Commit, offset))
		}
	}
	return offset, wire.None
}

// VerifyPartitions checks that partitions are in the producer's transaction or, if add is set, adds
// them. It returns the coordinator's untranslated code for each partition. It runs on the loop.
func (tc *Transactions) VerifyPartitions(id string, p transactions.Producer, tps []transactions.TopicPartition, add bool) []wire.Code {
	codes := make([]wire.Code, len(tps))
	sh, one := tc.shardOf(id)
	switch {
	case sh == nil:
	case add:
		c, fx := sh.AddPartitions(tc.startTime(), id, p, tps, 2)
		tc.apply(tc.Clock.Now(), sh, fx)
		one = wire.Code(c)
	default:
		for i, tp := range tps {
			codes[i] = wire.Code(sh.VerifyPartition(id, p, tp))
		}
		return codes
	}
	for i := range codes {
		codes[i] = one
	}
	return codes
}

// ClientCount returns the number of transactional IDs whose client is known. It runs on the loop.
func (tc *Transactions) ClientCount() int { return len(tc.producers) }

// maxListedPartitions limits the partitions that OpenTransactions names for one transaction.
const maxListedPartitions = 5

// OpenTransactions describes each unfinished transaction and what it blocks, for the messages of a
// scope. It runs on the loop.
func (tc *Transactions) OpenTransactions(scope string) (lines []string) {
	now := tc.Clock.Now()
	tc.each(func(sh *txnShard) {
		for _, id := range sh.IDs() {
			d, _ := sh.Describe(id)
			var in []string
			offsets, inOtherScope := false, !journal.Visible(scope, id)
			for _, tp := range d.Partitions {
				switch {
				case tp.Topic == protocol.OffsetsTopic:
					offsets = true
				case !journal.Visible(scope, tp.Topic):
					inOtherScope = true
				case len(in) < maxListedPartitions:
					in = append(in, fmt.Sprintf("%s-%d", tp.Topic, tp.Partition))
				case len(in) == maxListedPartitions:
					in = append(in, "…")
				}
			}
			if len(d.Partitions) == 0 || (d.State != transactions.Ongoing && !isEnding(d)) {
				continue
			}
			if inOtherScope && len(in) == 0 {
				continue
			}
			blocked := "a group's offsets are pending"
			if len(in) > 0 {
				blocked = "read_committed consumers are blocked in " + strings.Join(in, ", ")
				if offsets {
					blocked += ", and a group's offsets are pending"
				}
			}
			line := fmt.Sprintf("transactional.id %q%s has been %s for %s: %s until it ends", display.Bounded(id), tc.producerText(id), d.State, max(0, now.Sub(time.UnixMilli(d.StartTimestamp))).Round(time.Millisecond), blocked)
			if a, _ := tc.agingOf(d); d.State == transactions.Ongoing && a.age(now) > timeoutOf(d) {
				line += fmt.Sprintf("; its timeout of %s has passed, but %s", timeoutOf(d), tc.whyOverdue(sh))
			}
			lines = append(lines, line)
		}
	})
	return lines
}

// OpenTransaction is an ongoing transaction.
type OpenTransaction struct {
	transactions.Description
	Label string // names its transactional ID and its client, for messages
}

// OpenFor returns the transactions that began at least d ago, sorted by ID. It runs on the loop.
func (tc *Transactions) OpenFor(d time.Duration) (open []OpenTransaction) {
	latest := tc.Clock.Now().Add(-d).UnixMilli()
	tc.each(func(sh *txnShard) {
		for _, id := range sh.IDs() {
			if d, _ := sh.Describe(id); d.State == transactions.Ongoing && d.StartTimestamp <= latest {
				open = append(open, OpenTransaction{d, fmt.Sprintf("transactional.id %q%s", display.Bounded(id), tc.producerText(id))})
			}
		}
	})
	sorted.Func(open, func(a, b OpenTransaction) int { return strings.Compare(a.TransactionalID, b.TransactionalID) })
	return open
}
