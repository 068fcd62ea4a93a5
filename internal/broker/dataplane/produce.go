package dataplane

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Produce v5 adds log start offsets, v7 zstd, v8 record errors, v10 leader hints (KIP-951), v12
// implicit addition of partitions to a transaction, and v13 topic IDs.
//
// Kafka never responds to null record data. Here it gets INVALID_RECORD, like empty data.

// produceOp is one Produce in flight.
type produceOp struct {
	h       *Handler
	r       *transport.Request
	req     *kmsg.ProduceRequest
	entries []produceEntry
	unacked []*produceEntry // the entries that wait for a stalled follower
	scratch scratch
}

// produceEntry is one partition of the request and its response.
type produceEntry struct {
	topic      string
	id         [16]byte
	records    []byte
	duplicates [][]byte  // the records of later occurrences of this partition in the request
	batch      []byte    // the batch to append; set once the checks that need no log have passed
	bad        wire.Code // the error of the last invalid occurrence; returned even if another is appended
	topicMeta  *metadata.Topic
	part       *metadata.Partition
	resp       kmsg.ProduceResponseTopicPartition
	ack        *metadata.Ack
	leader     int32 // the leader in the hint, or -1

	verification partitionlog.Verification // the token for a batch that the coordinator verifies
}

func (h *Handler) produce(r *transport.Request) (protocol.Response, error) {
	p := &produceOp{h: h, r: r, req: r.Body.(*kmsg.ProduceRequest)}
	defer h.produces.Add(1)
	p.collect()
	if code, why := p.checkRequest(); code != wire.None {
		for i := range p.entries {
			p.entries[i].reject(code, -1)
			if code == wire.CorruptMessage {
				p.entries[i].resp.ErrorMessage = &why
			}
		}
	} else if !p.check() {
		if p.req.Acks == 0 {
			return nil, transport.NoResponse("a Produce with acks=0 failed: %s", wire.UnknownServerError)
		}
		for i := range p.entries {
			p.entries[i].reject(wire.UnknownServerError, -1)
		}
	} else if err := p.appendAll(); err != nil {
		return nil, err
	}
	if p.req.Acks == 0 {
		for i := range p.entries {
			if e := &p.entries[i]; e.resp.ErrorCode != 0 {
				r.Explain(wire.Code(e.resp.ErrorCode), "the broker closed the connection")
				return nil, transport.NoResponse("a Produce with acks=0 failed: %s-%d %s", e.topic, e.resp.Partition, wire.Code(e.resp.ErrorCode))
			}
		}
		return nil, nil
	}
	return p.response(), nil
}

// collect lists the request's partitions. A duplicated partition gets one entry and one result.
func (p *produceOp) collect() {
	n := 0
	for i := range p.req.Topics {
		n += len(p.req.Topics[i].Partitions)
	}
	p.entries = make([]produceEntry, 0, n)
	type place struct {
		topic     string
		id        [16]byte
		partition int32
	}
	var at map[place]int
	if n > 1 {
		at = make(map[place]int, n)
	}
	for i := range p.req.Topics {
		t := &p.req.Topics[i]
		for j := range t.Partitions {
			part := &t.Partitions[j]
			if at != nil {
				k := place{t.Topic, t.TopicID, part.Partition}
				if first, named := at[k]; named {
					e := &p.entries[first]
					e.duplicates = append(e.duplicates, part.Records)
					continue
				}
				at[k] = len(p.entries)
			}
			e := produceEntry{topic: t.Topic, id: t.TopicID, records: part.Records, leader: -1}
			e.resp = kmsg.NewProduceResponseTopicPartition()
			e.resp.Partition = part.Partition
			e.resp.BaseOffset, e.resp.LogAppendTime, e.resp.LogStartOffset = -1, -1, -1
			p.entries = append(p.entries, e)
		}
	}
}

// occurrences yields the records of each occurrence of the partition in the request.
func (e *produceEntry) occurrences(yield func(records []byte) bool) {
	if !yield(e.records) {
		return
	}
	for _, records := range e.duplicates {
		if !yield(records) {
			return
		}
	}
}

// checkRequest runs before all other checks. It inspects the first batch of each partition in turn,
// until it finds a transactional one. The whole request fails if that batch lacks a transactional
// ID, or if a header up to there is unreadable.
func (p *produceOp) checkRequest() (code wire.Code, why string) {
	for i := range p.req.Topics {
		for j := range p.req.Topics[i].Partitions {
			records := p.req.Topics[i].Partitions[j].Records
			if code, reason := partitionlog.BrokenFirstHeader(records); code != partitionlog.CodeNone {
				return wire.Code(code), reason
			}
			if !partitionlog.FirstBatchTransactional(records) {
				continue
			}
			if p.req.TransactionID == nil {
				return wire.TransactionalIDAuthorizationFailed, ""
			}
			return wire.None, ""
		}
	}
	return wire.None, ""
}

// check finds each entry's partition and batch before anything is appended. It returns false if the
// whole request fails, because Kafka has no specific error for two cases: an unknown codec, which
// old versions check here, and a batch that ends before its producer ID.
func (p *produceOp) check() bool {
	m := p.h.Meta.Load()
	for i := range p.entries {
		e := &p.entries[i]
		e.topicMeta = m.Topic(e.topic)
		if p.r.Version >= 13 {
			if e.topicMeta = m.TopicByID(e.id); e.topicMeta == nil {
				e.reject(wire.UnknownTopicID, -1)
				continue
			}
		}
		if e.part = e.topicMeta.Partition(e.resp.Partition); e.part == nil {
			e.reject(wire.UnknownTopicOrPartition, -1)
			continue
		}
		// Of several occurrences, the last valid one is appended, and the last invalid one
		// determines the response.
		for records := range e.occurrences {
			switch batch, code := partitionlog.SplitProduce(records, p.r.Version); code {
			case 0:
				e.batch = batch
			case partitionlog.CodeUnknownServerError:
				return false
			default:
				e.bad = wire.Code(code)
			}
		}
		if e.batch != nil && partitionlog.EndsBeforeProducer(e.batch) {
			return false
		}
	}
	return true
}

// checkAcks rejects an invalid acks value. As in Kafka, it runs after the transaction coordinator
// has added the partitions.
func (p *produceOp) checkAcks() {
	if p.req.Acks >= -1 && p.req.Acks <= 1 {
		return
	}
	for i := range p.entries {
		if e := &p.entries[i]; e.batch != nil {
			e.batch = nil
			e.reject(wire.InvalidRequiredAcks, -1)
		}
	}
}

// appendAll verifies transactional batches with their coordinator and then appends each partition's
// batch.
func (p *produceOp) appendAll() error {
	now := p.h.Clock.RecordTime().UnixMilli()
	if err := p.verifyTransactions(now); err != nil {
		return err
	}
	p.checkAcks()
	frame := cap(p.r.Frame)
	batches, size := 0, 0
	for i := range p.entries {
		if b := p.entries[i].batch; b != nil {
			batches++
			size += len(b)
		}
	}
	o := partitionlog.AppendOptions{Origin: partitionlog.OriginClient, FrameSize: frame, Clocks: p.h.Clock.Clocks()}
	// A frame is freed only with its last batch. Under a memory limit, topics therefore share none,
	// or deleting the largest topic might free nothing.
	mayShare := p.h.Meta.Guard == nil || len(p.req.Topics) == 1
	o.Keep = batches > 1 && mayShare && partitionlog.KeepFrame(frame, batches, size)
	p.scratch = p.h.borrowScratch()
	defer p.scratch.release()
	o.Codecs = p.scratch.Codecs
	for i := range p.entries {
		e := &p.entries[i]
		if e.batch != nil {
			o.Verification = e.verification
			p.append(e, now, o)
		}
		if e.bad != wire.None {
			e.rejectBadRecords()
		}
	}
	return p.awaitFollowers()
}

// adminClientID is the only client ID that Kafka allows to write to internal topics.
const adminClientID = "__admin_client"

// append appends one batch. It checks the partition in Kafka's order, and the log then validates
// the batch.
func (p *produceOp) append(e *produceEntry, now int64, o partitionlog.AppendOptions) {
	r, part := p.r, e.part
	if e.topicMeta.Internal && r.SentClientID != adminClientID {
		e.reject(wire.InvalidTopicException, -1)
		return
	}
	s := part.State.Load()
	if !s.Hosted(r.NodeID) || s.Leader != r.NodeID {
		e.reject(wire.NotLeaderOrFollower, -1)
		if r.Version >= 10 {
			e.resp.CurrentLeader.LeaderID, e.resp.CurrentLeader.LeaderEpoch = s.Leader, s.Epoch
			e.leader = s.Leader
		}
		return
	}
	if p.req.Acks == -1 && e.topicMeta.MinISR.Rejects(s) {
		e.reject(wire.NotEnoughReplicas, part.LogStart())
		r.Explain(wire.NotEnoughReplicas, e.topicMeta.MinISR.Explain(s))
		return
	}
	res, err := part.AppendIfRoom(now, e.batch, o)
	if noRoom := p.scratch.takeDenial(); noRoom != nil && err != nil {
		err.Code, err.Message = int16(wire.PolicyViolation), noRoom.Error()
	}
	if err != nil && p.req.Acks == 0 && wire.Code(err.Code) == wire.PolicyViolation {
		// The memory is full. Unlike other errors with acks=0, this one leaves the connection open.
		// Closing it would also lose the requests that follow, and nothing would count those.
		p.h.Journal.Discards.Add(journal.Discard{
			Kind: journal.RecordsNotStored, At: p.h.Clock.Now(), Topic: part.Topic, Count: partitionlog.Batch(e.batch).RecordCount(),
		})
		r.Explain(wire.PolicyViolation, err.Message)
		return
	}
	if err != nil {
		e.reject(wire.Code(err.Code), err.LogStart)
		if len(err.Records) > 0 { // the batch's message only wraps these
			r.Explain(wire.Code(err.Code), err.Records[0].Message)
		}
		r.Explain(wire.Code(err.Code), cmp.Or(err.Message, err.Reason))
		if err.Message != "" {
			e.resp.ErrorMessage = &err.Message
		}
		for i := range err.Records {
			bad := kmsg.NewProduceResponseTopicPartitionErrorRecord()
			bad.RelativeOffset, bad.ErrorMessage = err.Records[i].Index, &err.Records[i].Message
			e.resp.ErrorRecords = append(e.resp.ErrorRecords, bad)
		}
		p.h.Log.Debug("batch rejected", "client", r.ClientID, "topic", part.Topic, "partition", part.Index,
			"code", wire.Code(err.Code).String(), "reason", err.Reason)
		return
	}
	if !part.Produced.Load() {
		part.Produced.Store(true)
	}
	// Followers that are not stalled share the leader's log, so acks=-1 usually need not wait.
	if after := part.State.Load(); p.req.Acks == -1 && len(s.Stalled)+len(after.Stalled) > 0 {
		e.ack = part.AwaitAck(r.NodeID, res.LastOffset)
		p.unacked = append(p.unacked, e)
	}
	e.resp.BaseOffset, e.resp.LogAppendTime, e.resp.LogStartOffset = res.BaseOffset, res.LogAppendTime, res.LogStart
}

func (e *produceEntry) reject(code wire.Code, logStart int64) {
	e.resp.ErrorCode = int16(code)
	e.resp.LogStartOffset = logStart
}

// rejectBadRecords reports an invalid occurrence of the partition. It overwrites the result of an
// occurrence that was appended.
func (e *produceEntry) rejectBadRecords() {
	partition := e.resp.Partition
	e.resp = kmsg.NewProduceResponseTopicPartition()
	e.resp.Partition, e.leader = partition, -1
	e.resp.BaseOffset, e.resp.LogAppendTime = -1, -1
	e.reject(e.bad, -1)
}

// noteRejected records the error of a batch for an existing partition.
func (p *produceOp) noteRejected(e *produceEntry) {
	d := journal.Discard{
		Kind: journal.BatchRejected, At: p.h.Clock.Now(), Topic: e.part.Topic, Client: p.r.ClientKey(), Code: wire.Code(e.resp.ErrorCode), Count: 1,
	}
	reason := e.resp.ErrorMessage
	if len(e.resp.ErrorRecords) > 0 { // the batch's message only wraps these
		reason = e.resp.ErrorRecords[0].ErrorMessage
	}
	if reason != nil {
		d.Reason = display.Bounded(*reason)
	}
	p.h.Journal.Discards.Add(d)
}

func (p *produceOp) response() protocol.Response {
	resp := p.req.ResponseKind().(*kmsg.ProduceResponse)
	var nodes hintedNodes
	type topicKey struct {
		name string
		id   [16]byte
	}
	var topics map[topicKey]int // each topic's index in the response, which lists a topic once
	if len(p.req.Topics) > 1 {
		topics = make(map[topicKey]int, len(p.req.Topics))
	}
	for i := range p.entries {
		e := &p.entries[i]
		at := len(resp.Topics) - 1
		if at < 0 || resp.Topics[at].Topic != e.topic || resp.Topics[at].TopicID != e.id {
			k, known := topicKey{e.topic, e.id}, false
			if at, known = topics[k]; !known {
				t := kmsg.NewProduceResponseTopic()
				t.Topic, t.TopicID = e.topic, e.id
				at = len(resp.Topics)
				resp.Topics = append(resp.Topics, t)
				if topics != nil {
					topics[k] = at
				}
			}
		}
		if e.resp.ErrorCode != 0 && e.part != nil && !e.part.Deleted.Load() {
			p.noteRejected(e)
		}
		t := &resp.Topics[at]
		t.Partitions = append(t.Partitions, e.resp)
		if e.leader >= 0 {
			nodes.add(p.h.Meta.Load(), e.leader)
		}
	}
	for _, n := range nodes {
		b := kmsg.NewProduceResponseBroker()
		host, port := p.r.BrokerAddr(n)
		b.NodeID, b.Host, b.Port = n.ID, host, port
		if n.Rack != "" {
			b.Rack = &n.Rack
		}
		resp.Brokers = append(resp.Brokers, b)
	}
	return resp
}
