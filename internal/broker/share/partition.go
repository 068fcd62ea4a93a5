package share

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
	"github.com/fakekafka/fakekafka/sharepartition"
)

// partition drives the state machine of one share-partition.
type partition struct {
	m        *Manager
	group    *group
	source   *metadata.Partition
	sequence int // orders timers with equal deadlines

	mu          sync.Mutex
	state       *sharepartition.Partition // nil until a fetch or an administrator sets the start offset
	stored      storedState
	loaded      bool // the leader has read state for a fetch
	readers     map[*target]struct{}
	seen        *metadata.PartitionState // the leadership that state reflects
	truncations int                      // the number of log truncations that state reflects
	timerAt     time.Time                // the earliest timer on the loop, or zero
	skipped     ledger.Span              // records that share.auto.offset.reset passed over
	lost        *ledger.Span             // the offsets that were deleted while the partition had no state
	sentTo      int64                    // the offset after the highest one that a member was sent
	lastSent    ledger.Sent              // the latest response with records
	deleted     bool
	outbox      outbox
}

func (m *Manager) newPartition(g *group, source *metadata.Partition) *partition {
	m.sequence++
	return &partition{
		m: m, group: g, source: source, sequence: m.sequence, readers: map[*target]struct{}{},
		seen: source.State.Load(), truncations: len(m.Meta.Truncations(source.Topic, source.Index)),
	}
}

func (p *partition) key() partitionKey { return partitionKey{p.source.TopicID, p.source.Index} }

// reset sets the start offset and forgets all deliveries. A negative offset leaves the choice to
// share.auto.offset.reset.
func (p *partition) reset(start int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state, p.loaded, p.skipped, p.lost, p.outbox = nil, false, ledger.Span{}, nil, outbox{}
	p.sentTo = 0
	if start < 0 {
		p.storeTombstone()
	} else {
		p.state = sharepartition.New(concurrent.Load(&p.group.config).Config, min(start, maxOffset), sharepartition.AdminReset)
		p.storeSnapshot()
	}
	p.wakeReaders()
}

// maxOffset keeps offset arithmetic from overflowing.
const maxOffset = 1 << 62

func (p *partition) delete() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.state, p.deleted, p.outbox = nil, true, outbox{}
	p.storeTombstone()
	p.wakeReaders()
}

// The methods below require p.mu.

func (p *partition) wakeReaders() {
	for t := range p.readers {
		t.Changed()
	}
}

// followLeader applies changes of the source partition's leadership and returns its leader.
func (p *partition) followLeader() int32 {
	was, is := p.seen, p.source.State.Load()
	if is == was {
		return is.Leader
	}
	if p.seen = is; is.Leader != was.Leader {
		p.unload()
		p.outbox.restart(p.m.Clock.Now())
	}
	for all := p.m.Meta.Truncations(p.source.Topic, p.source.Index); p.truncations < len(all); p.truncations++ {
		if p.state != nil {
			p.state.Truncate(all[p.truncations])
		}
	}
	return is.Leader
}

// unload forgets what only the leader knows: its locks, and a start offset that was never stored.
func (p *partition) unload() {
	p.loaded = false
	if !p.stored.exists {
		p.state = nil
	} else {
		p.state.DropLocks()
	}
	p.wakeReaders()
	clear(p.readers)
}

// start applies share.auto.offset.reset.
func (p *partition) start(log *partitionlog.Log, now time.Time, s *session) wire.Code {
	cfg := concurrent.Load(&p.group.config)
	found := log.ListOffsets(cfg.resetTimestamp(now), partitionlog.ListOptions{CurrentLeaderEpoch: -1})
	if found.Offset < 0 {
		return wire.OffsetNotAvailable
	}
	p.outbox = outbox{}
	if p.noteLost(log); p.lost == nil {
		p.lost = &ledger.Span{From: found.Offset}
	}
	if p.state = sharepartition.New(cfg.Config, found.Offset, sharepartition.AutoReset); found.Offset <= p.skipped.From {
		p.skipped = ledger.Span{} // the config has changed, and the records are read after all
	}
	for first := range ledger.RecordsIn(log, ledger.Span{To: found.Offset}, true) {
		p.skipped = ledger.Span{From: first.From, To: found.Offset}
		p.post(s, journal.EventSkipped, p.skipText())
		break
	}
	return wire.None
}

// noteLost records deletions that the state cannot show, because it was unloaded before it was
// stored.
func (p *partition) noteLost(log *partitionlog.Log) {
	if p.state == nil && p.lost != nil {
		p.lost.To = log.LogStart()
	}
}

func (p *partition) skipText() string {
	return fmt.Sprintf("%s-%d starts at offset %d, so the group is never sent %s; to read from the beginning, "+
		"set the group config share.auto.offset.reset=earliest", p.source.Topic, p.source.Index, p.skipped.To,
		offsetsText(sharepartition.Range{First: p.skipped.From, Last: p.skipped.To - 1}))
}

// change runs an operation of members on the state, and sends the dead letters that it causes. s is
// the session that caused it, or nil. how describes the release of records.
func (p *partition) change(s *session, how string, operation func() sharepartition.Update) {
	changed := p.apply(operation)
	p.report(s, how, changed)
	if p.enqueueLetters(changed) {
		p.sendLetters(s)
	}
}

// apply runs an operation on the state, stores its update, and wakes the fetches and waits that
// depend on it. It returns the changed ranges.
func (p *partition) apply(operation func() sharepartition.Update) []sharepartition.Range {
	start, end := p.state.Window()
	u := operation()
	if len(u.Ranges) == 0 {
		return nil
	}
	p.storeUpdate(u)
	released := slices.ContainsFunc(u.Ranges, func(r sharepartition.Range) bool { return r.State == sharepartition.Available })
	if wasFull := end-start >= int64(concurrent.Load(&p.group.config).MaxLocks); released || wasFull {
		p.wakeReaders()
	}
	p.m.Loop.Notify()
	return u.Ranges
}
