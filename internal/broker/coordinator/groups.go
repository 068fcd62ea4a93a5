package coordinator

import (
	"math/rand/v2"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Groups drives the group shards. There is one shard for each partition of __consumer_offsets, on
// the broker that leads the partition. Its state belongs to the control loop, unless noted.
type Groups struct {
	Deps
	options   Options
	txns      *Transactions
	pauser    Pauser
	observer  Observer
	onDeleted func(group string) // may be nil
	tickets   groups.Ticket      // the last one that was issued
	coldStart coldStart

	onHeartbeat func(group string) // may be nil
	fastRestart bool               // set before the loop starts

	shards map[int32]*shard
	order  []*shard // by ascending partition
	config groups.Config
	// consumerProtocol is set if group.coordinator.rebalance.protocols includes KIP-848. It never
	// changes, so any goroutine may read it.
	consumerProtocol bool
	rebalancing      map[string]bool    // the classic groups that may be in a rebalance
	dirty            map[int32]struct{} // shards that handled something in this turn

	epochs map[string]map[ledger.TopicPartition]int32 // see ledgerEnv.CommittedEpoch

	// These outlive the shards.
	ledger    *ledger.Ledger
	controls  groupcontrol.Store
	clients   *members.Table
	numbers   memberNumbers
	replaced  map[string][]replacedMember       // by group
	absences  []Absence                         // those that have ended, oldest first
	keptOut   map[groups.Ticket]*waitingRequest // the joins and leaves that are kept from the shards
	wake      *time.Timer                       // starts a turn at wakesAt, the clients' next deadline
	wakesAt   time.Time
	lockstep  map[string]*lockstep      // by group
	hidden    map[string]*hiddenMembers // by group
	processes Processes
	stopping  map[*transport.Owner]time.Time // since when, in wall-clock time
}

// shard is a group shard and the requests that wait in it.
type shard struct {
	*groups.Shard
	partition int32
	log       *metadata.Partition
	node      int32 // the coordinator, which is the partition's leader
	waiting   map[groups.Ticket]*waitingRequest
	seed      idSource  // the source of random
	random    rand.Rand // used only by this shard

	loadedAt    time.Time     // wall-clock time
	loadedAfter groups.Ticket // the last one that was issued before that

	revisingSteps uint64 // see Revision
}

// Writable implements members.Shard.
func (sh *shard) Writable() bool { return !sh.log.UnderMinISR() }

func newCoordinator(d Deps, o Options) *Groups {
	co := &Groups{Deps: d, options: o, shards: map[int32]*shard{}, dirty: map[int32]struct{}{}, rebalancing: map[string]bool{}}
	co.clients, co.keptOut = members.NewTable(&co.controls, membersEnv{co}), map[groups.Ticket]*waitingRequest{}
	co.stopping, co.replaced = map[*transport.Owner]time.Time{}, map[string][]replacedMember{}
	co.ledger = ledger.New(ledgerEnv{co})
	co.ledger.Audience, co.clients.Audience, co.lockstep = co.Audience, co.Audience, map[string]*lockstep{}
	if o.Release.Before(4, 2) {
		groupcontrol.CheckJoinEpochs(&co.controls)
	}
	if o.Release.Before(4, 3) {
		groupcontrol.RequireExactCommitEpochs(&co.controls)
	}
	co.config = co.readConfig()
	co.consumerProtocol = co.config.ConsumerProtocol
	return co
}

// readConfig builds the shards' configuration from the broker configs and the options.
func (co *Groups) readConfig() groups.Config {
	o := &co.options
	cfg := co.Meta.ClusterConfig().Groups
	cfg.Kafka44, cfg.Prompt = !o.Release.Before(4, 4), !o.KafkaTimings
	isSet := func(name string) bool {
		_, static := o.Config[name]
		return static || co.Meta.Configs.IsDynamic(name)
	}
	cfg.InitialRebalanceDelaySet = isSet("group.initial.rebalance.delay.ms")
	cfg.ConsumerHeartbeatSet = isSet("group.consumer.heartbeat.interval.ms")
	cfg.ConsumerAssignmentSet = isSet("group.consumer.assignment.interval.ms")
	cfg.Share.HeartbeatIntervalSet = isSet("group.share.heartbeat.interval.ms")
	cfg.Streams.HeartbeatIntervalSet = isSet("group.streams.heartbeat.interval.ms")
	if cfg.Prompt && co.Clock.Manual() { // these waits would never end by themselves
		for name, wait := range map[string]*time.Duration{
			"group.consumer.assignment.interval.ms":    &cfg.ConsumerAssignment,
			"group.share.assignment.interval.ms":       &cfg.Share.AssignmentInterval,
			"group.streams.assignment.interval.ms":     &cfg.Streams.AssignmentInterval,
			"group.streams.initial.rebalance.delay.ms": &cfg.Streams.InitialDelay,
		} {
			if !isSet(name) {
				*wait = 0
			}
		}
	}
	cfg.GroupConfig = co.Meta.Configs.GroupSetting
	for _, a := range o.Assignors {
		cfg.Assignors = append(cfg.Assignors, guardAssignor(co.Env, a))
	}
	return cfg
}

func (co *Groups) configChanged() {
	co.config = co.readConfig()
	for _, sh := range co.order {
		sh.SetConfig(co.config)
	}
}

// GroupPartition returns the partition of __consumer_offsets that holds a group: the absolute value
// of the ID's Java hash code, modulo the number of partitions.
func GroupPartition(group string, partitions int) int32 {
	h := javatext.HashCode(group)
	if h == -1<<31 {
		h = 0
	} else if h < 0 {
		h = -h
	}
	return h % int32(partitions)
}

// partitionOf returns the partition of __consumer_offsets that holds a group. If the topic does not
// exist yet, it uses the broker's offsets.topic.num.partitions.
func (co *Groups) partitionOf(node int32, group string) int32 {
	if t := co.Meta.Load().Topic(protocol.OffsetsTopic); t != nil {
		return GroupPartition(group, len(t.Partitions))
	}
	return GroupPartition(group, int(co.Meta.Values(node).Int32("offsets.topic.num.partitions")))
}

// shardOn returns a group's shard, or nil if the broker does not coordinate the group.
func (co *Groups) shardOn(node int32, group string) *shard {
	if sh := co.shardNow(group); sh != nil && sh.node == node {
		return sh
	}
	return nil
}

// metadataChanged moves the shards to the leaders of __consumer_offsets and passes them the new
// snapshot.
func (co *Groups) metadataChanged(now time.Time) {
	m := co.Meta.Load()
	co.ledger.TopicsChanged(m.CreatedOrDeleted(), now)
	t := m.Topic(protocol.OffsetsTopic)
	for _, sh := range co.order {
		if t.Partition(sh.partition) != sh.log { // the topic was deleted, and perhaps recreated
			co.unload(now, sh, false)
		}
	}
	if t != nil {
		for _, p := range t.Partitions {
			co.follow(now, p)
		}
	}
	for _, sh := range co.order {
		sh.SetReadOnly(sh.log.UnderMinISR())
		co.apply(now, sh, sh.MetadataChanged(now, m.ForGroups()))
	}
	co.observer.TopicsChanged()
}

// follow makes the leader of a partition of __consumer_offsets its coordinator.
func (co *Groups) follow(now time.Time, p *metadata.Partition) {
	leader := p.State.Load().Leader
	sh := co.shards[p.Index]
	if sh != nil && sh.node == leader {
		return
	}
	if sh != nil {
		co.unload(now, sh, true)
	}
	if leader >= 0 {
		co.load(now, p, leader)
	}
}

// unload discards a shard. moved means that its members must find another broker.
func (co *Groups) unload(now time.Time, sh *shard, moved bool) {
	rejected := sh.inRebalance()
	co.apply(now, sh, sh.Unload(now))
	for _, w := range inOrder(sh.waiting) {
		w.reject(wire.NotCoordinator)
	}
	for _, m := range rejected { // they join again, even if the coordinator stays where it is
		co.clients.Group(m.group).DisplaceMember(time.Now(), m.member)
	}
	for _, id := range co.clients.Occupied() {
		if at := co.shardNow(id); at == sh || at == nil { // nil if __consumer_offsets was deleted
			co.carryOut(sh, id, co.clients.Group(id).Unloaded(time.Now(), sh, moved))
		}
	}
	delete(co.shards, sh.partition)
	// The caller may be iterating over the old slice.
	co.order = slices.DeleteFunc(slices.Clone(co.order), func(other *shard) bool { return other == sh })
}

// load replays the partition's log into a fresh shard.
func (co *Groups) load(now time.Time, p *metadata.Partition, node int32) {
	sh := &shard{partition: p.Index, log: p, node: node, waiting: map[groups.Ticket]*waitingRequest{}}
	sh.loadedAt, sh.loadedAfter = time.Now(), co.tickets
	sh.seed.Seed(co.Meta.Rand.Uint64(), uint64(p.Index))
	sh.random = *rand.New(&sh.seed)
	sh.Shard = groups.NewShard(co.config, groups.Deps{
		Partition: p.Index,
		Rand:      &sh.random,
		Metadata:  co.Meta.Load().ForGroups(),

		Controls:      &co.controls,
		MayDescribe:   co.MayDescribe,
		MaxBatchBytes: p.MaxBatchBytes,
	})
	if err := co.replay(p, sh.Shard); err != nil {
		co.Runner.Bug("the log of %s-%d can't be read back: %v", protocol.OffsetsTopic, p.Index, err)
	}
	sh.SetReadOnly(p.UnderMinISR())
	co.shards[p.Index] = sh
	i, _ := slices.BinarySearchFunc(co.order, p.Index, func(other *shard, index int32) int { return int(other.partition - index) })
	co.order = slices.Insert(co.order, i, sh)
	co.apply(now, sh, sh.Loaded(now))
	for _, id := range co.clients.Occupied() {
		if co.shardNow(id) == sh {
			co.clients.Group(id).Loaded(time.Now(), sh)
		}
	}
	co.evictReplaced(now, sh)
}

// LoadedAt returns the wall-clock time at which a group's shard was loaded, or zero if it has none.
func (co *Groups) LoadedAt(group string) time.Time {
	if sh := co.shardNow(group); sh != nil {
		return sh.loadedAt
	}
	return time.Time{}
}

// replay feeds a partition's log to a shard.
func (co *Groups) replay(p *metadata.Partition, s *groups.Shard) error {
	return p.EachRecord(co.Meta.LoopCodecs(), func(r partitionlog.Record) error {
		if r.Control {
			if m, ok := partitionlog.ParseMarker(r); ok {
				s.ReplayMarker(r.Offset, r.ProducerID, m.Commit)
			}
			return nil
		}
		producer := int64(-1)
		if r.Transactional {
			producer = r.ProducerID
		}
		s.Replay(r.Offset, groups.Record{Key: r.Key, Value: r.Value}, producer)
		return nil
	})
}

// apply is applyFor for a step that no request has caused.
func (co *Groups) apply(now time.Time, sh *shard, e groups.Effects) { co.applyFor(nil, now, sh, e) }

// applyFor carries out the effects of a shard's step: it writes the records, records the events and
// sends the responses.
func (co *Groups) applyFor(from *members.Request, now time.Time, sh *shard, e groups.Effects) {
	if !keepsRevision(from, e) {
		sh.revisingSteps++
	}
	for _, b := range e.Batches {
		co.write(now, sh, b)
	}
	co.epochs = nil
	for i := range e.Events { // before the responses, because a client fetches as soon as it is assigned
		ev := &e.Events[i]
		co.endAbsenceByEvent(ev)
		co.clients.Observe(time.Now(), sh, ev, from)
		co.numberMember(ev, from)
		if ev.Kind == groups.EventJoined && from != nil && connected(from.Sender) != nil { // the request may have had no ID
			connected(from.Sender).member = ev.Member
		}
		co.Journal.Unresolved.Observe(ev)
		if ev.Kind == groups.EventOffsetsExpired {
			co.noteExpiredOffsets(ev)
		}
		if sh.IsShareGroup(ev.Group) {
			co.ledger.ApplyShared(ev, eventSender(ev, from))
		} else {
			recordEvent(co.ledger, ev, from)
		}
	}
	var rejected []groups.Event
	for _, r := range e.Replies {
		w := sh.waiting[r.Ticket]
		if w == nil {
			continue
		}
		delete(sh.waiting, r.Ticket)
		ev, isRejection := journal.Rejection(w.Body, r.Response)
		if isRejection {
			ev.At, ev.ClientID = now, w.client.ID
			ev.MalformedSubscription, ev.Traits = hasMalformedSubscription(w.Body), w.Traits
			rejected = append(rejected, ev.Event)
			co.Journal.Unresolved.Add(ev)
		} else {
			co.recordOldEpochs(w.Body)
		}
		if group, member, _ := wire.MemberOf(w.Body); member != "" || wire.Key(w.Body.Key()) == wire.JoinGroup {
			co.clients.Group(group).Responded(time.Now(), &w.Request, r.Response, isRejection)
		}
		recordResponse(co.ledger, w.Body, r.Response, now)
		w.respond(r.Response)
	}
	for _, ev := range e.Events {
		switch ev.Kind {
		case groups.EventRebalance:
			co.rebalancing[ev.Group] = true
		case groups.EventUnloaded:
			delete(co.rebalancing, ev.Group)
		case groups.EventStable, groups.EventEmpty, groups.EventGroupDeleted:
			delete(co.rebalancing, ev.Group)
			delete(co.replaced, ev.Group) // the log no longer has them
		}
		if ev.Kind == groups.EventGroupDeleted && co.onDeleted != nil {
			co.onDeleted(ev.Group)
		}
		co.observer.GroupEvent(ev)
	}
	for _, ev := range rejected { // after the events that may explain the rejection
		if !co.Journal.Repeats(ev) {
			co.Journal.Add(ev)
		}
	}
	sh.Recycle(e)
}

func (co *Groups) write(now time.Time, sh *shard, b groups.Batch) {
	recs := make([]partitionlog.Record, len(b.Records))
	for i, r := range b.Records {
		recs[i] = partitionlog.Record{Timestamp: now.UnixMilli(), Key: r.Key, Value: r.Value}
	}
	o := partitionlog.BatchOptions{
		Codecs: co.Meta.LoopCodecs(), Codec: co.Meta.BrokerConfig(sh.node).OffsetsCodec,
		Idempotent: true, ProducerID: -1, ProducerEpoch: -1, // as in Kafka, the base sequence is 0 even without a producer
	}
	if b.ProducerID >= 0 {
		o.Transactional, o.ProducerID, o.ProducerEpoch = true, b.ProducerID, b.ProducerEpoch
	}
	batch, err := partitionlog.BuildBatch(recs, o)
	if err == nil {
		err = sh.log.AppendInternal(now, batch)
	}
	if err != nil {
		co.Runner.Bug("a batch of %d records can't be written to %s-%d: %v", len(recs), protocol.OffsetsTopic, sh.partition, err)
	}
}

// Flush ends a turn of the loop.
func (co *Groups) Flush(now time.Time) {
	co.applyDueLeaves(now)
	co.flushShards(now)
	co.advanceClients()
	co.flushShards(now)
}

func (co *Groups) flushShards(now time.Time) {
	if len(co.dirty) == 0 {
		return
	}
	for _, p := range sorted.Keys(co.dirty) {
		delete(co.dirty, p)
		if sh := co.shards[p]; sh != nil {
			co.apply(now, sh, sh.Flush(now))
		}
	}
}

func (co *Groups) Deadline() (at time.Time, ok bool) {
	for _, sh := range co.order {
		if d, has := sh.Deadline(); has && (!ok || d.Before(at)) {
			at, ok = d, true
		}
	}
	return at, ok
}

// Tick fires the due timers of all shards, earliest first.
func (co *Groups) Tick(now time.Time) {
	for {
		var next *shard
		var at time.Time
		for _, sh := range co.order {
			if d, has := sh.Deadline(); has && !d.After(now) && (next == nil || d.Before(at)) {
				next, at = sh, d
			}
		}
		if next == nil {
			return
		}
		co.observer.BeforeTimers(now, next.Shard)
		co.fireTimers(now, next)
	}
}

func (co *Groups) fireTimers(now time.Time, sh *shard) {
	co.applyDueLeaves(now)
	co.apply(now, sh, sh.Tick(now))
	co.apply(now, sh, sh.Flush(now))
}

// Flushed reports whether no shard has work left for the end of this turn. It runs on the loop.
func (co *Groups) Flushed() bool { return len(co.dirty) == 0 }

// NodeOf returns the broker that coordinates a group, if there is one. It runs on the loop.
func (co *Groups) NodeOf(group string) (id int32, ok bool) {
	if sh := co.shardNow(group); sh != nil {
		return sh.node, true
	}
	return 0, false
}
