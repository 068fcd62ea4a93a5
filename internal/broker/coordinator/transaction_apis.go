package coordinator

import (
	"regexp"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// This file has the handlers of the transaction APIs (KIP-98, KIP-890). The rules are in package
// transactions.

// txnStep runs an operation on the shard of a transactional ID, on the loop, and applies its
// effects.
func (tc *Transactions) txnStep(r *transport.Request, id string, step func(tc *Transactions, sh *txnShard) (int16, transactions.Effects)) (wire.Code, error) {
	var reason string
	result, err := eventloop.Call(tc.Loop, func() wire.Code {
		sh, code := tc.shardOn(r.NodeID, id)
		if sh == nil {
			if id == "" {
				return wire.InvalidRequest
			}
			return code
		}
		c, fx := step(tc, sh)
		if wire.Code(c) == wire.None {
			tc.producers[id] = producerOf(r)
		}
		if wire.Code(c) == wire.CoordinatorNotAvailable && sh.log.UnderMinISR() {
			reason = "in " + sh.log.Topic + " (see transaction.state.log.min.isr), " + sh.log.ExplainMinISR()
		}
		tc.apply(tc.Clock.Now(), sh, fx)
		return wire.Code(c)
	})
	if err == nil && reason != "" {
		r.Explain(result, reason)
	}
	return result, err
}

// fencedBefore replaces PRODUCER_FENCED with INVALID_PRODUCER_EPOCH for request versions below
// since.
func fencedBefore(code wire.Code, version, since int16) wire.Code {
	if code == wire.ProducerFenced && version < since {
		return wire.InvalidProducerEpoch
	}
	return code
}

func (tc *Transactions) addPartitionsToTxn(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AddPartitionsToTxnRequest)
	if r.Version >= 4 {
		return tc.addPartitionsBatch(r, req)
	}
	resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
	m := tc.Meta.Load()
	var wanted []transactions.TopicPartition
	rejected := map[transactions.TopicPartition]wire.Code{}
	for _, t := range req.Topics {
		for _, p := range t.Partitions {
			tp := transactions.TopicPartition{Topic: t.Topic, Partition: p}
			wanted = append(wanted, tp)
			if protocol.IsInternal(t.Topic) { // no client may write to it
				rejected[tp] = wire.TopicAuthorizationFailed
			} else if m.Partition(t.Topic, p) == nil {
				rejected[tp] = wire.UnknownTopicOrPartition
			}
		}
	}
	code := wire.OperationNotAttempted
	if len(rejected) == 0 {
		var err error
		code, err = tc.txnStep(r, req.TransactionalID, func(_ *Transactions, sh *txnShard) (int16, transactions.Effects) {
			return sh.AddPartitions(tc.startTime(), req.TransactionalID, transactions.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}, wanted, 0)
		})
		if err != nil {
			return nil, err
		}
		code = fencedBefore(code, r.Version, 2)
	}
	txn := protocol.AddedToTransaction(kmsg.AddPartitionsToTxnRequestTransaction{Topics: batchTopics(req.Topics)}, len(rejected) > 0, func(topic string, p int32) wire.Code {
		if own, ok := rejected[transactions.TopicPartition{Topic: topic, Partition: p}]; ok {
			return own
		}
		return code
	})
	for _, t := range txn.Topics {
		rt := kmsg.NewAddPartitionsToTxnResponseTopic()
		rt.Topic = t.Topic
		for _, p := range t.Partitions {
			rp := kmsg.NewAddPartitionsToTxnResponseTopicPartition()
			rp.Partition, rp.ErrorCode = p.Partition, p.ErrorCode
			rt.Partitions = append(rt.Partitions, rp)
		}
		resp.Topics = append(resp.Topics, rt)
	}
	return resp, nil
}

// batchTopics converts the topics of a request below v4 to the batched form.
func batchTopics(topics []kmsg.AddPartitionsToTxnRequestTopic) []kmsg.AddPartitionsToTxnRequestTransactionTopic {
	list := make([]kmsg.AddPartitionsToTxnRequestTransactionTopic, len(topics))
	for i, t := range topics {
		list[i].Topic, list[i].Partitions = t.Topic, t.Partitions
	}
	return list
}

// maxRepeated limits the topics and partitions that are processed again because a batch repeats a
// transactional ID. Otherwise a request of a few MB could demand a response of many GB. Kafka fails
// such a request too.
const maxRepeated = 1 << 20

// addPartitionsBatch handles v4 and later, which brokers send to each other. A request lists
// several transactions, each to be added to or only verified.
//
// Entries with the same transactional ID keep their own producer and VerifyOnly flag, but all use
// the partitions of the last entry. A result with one code for all partitions lists the topics of
// the first entry.
func (tc *Transactions) addPartitionsBatch(r *transport.Request, req *kmsg.AddPartitionsToTxnRequest) (protocol.Response, error) {
	first, last := map[string]int{}, map[string]int{}
	for i, txn := range req.Transactions {
		if _, again := first[txn.TransactionalID]; !again {
			first[txn.TransactionalID] = i
		}
		last[txn.TransactionalID] = i
	}
	partitions := func(i int) (n int64) {
		for _, t := range req.Transactions[i].Topics {
			n += 1 + int64(len(t.Partitions))
		}
		return n
	}
	sizes, repeated := map[string]int64{}, int64(0)
	for id := range first {
		sizes[id] = max(partitions(first[id]), partitions(last[id]))
	}
	for i, txn := range req.Transactions {
		if i != first[txn.TransactionalID] {
			repeated += sizes[txn.TransactionalID]
		}
	}
	if repeated > maxRepeated {
		return protocol.ErrorResponse(req, wire.UnknownServerError), nil
	}
	return eventloop.Call(tc.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.AddPartitionsToTxnResponse)
		for _, txn := range req.Transactions {
			txn.Topics = req.Transactions[last[txn.TransactionalID]].Topics
			code, each := tc.addOrVerify(r, txn)
			if !each {
				txn.Topics = req.Transactions[first[txn.TransactionalID]].Topics
			}
			resp.Transactions = append(resp.Transactions, protocol.AddedToTransaction(txn, each, code))
		}
		return resp
	})
}

// addOrVerify handles one transaction of a batch. It returns each partition's code, and whether the
// partitions were checked individually. It runs on the loop.
func (tc *Transactions) addOrVerify(r *transport.Request, txn kmsg.AddPartitionsToTxnRequestTransaction) (code func(topic string, p int32) wire.Code, each bool) {
	m := tc.Meta.Load()
	var wanted []transactions.TopicPartition
	unknown := false
	for _, t := range txn.Topics {
		for _, p := range t.Partitions {
			wanted = append(wanted, transactions.TopicPartition{Topic: t.Topic, Partition: p})
			unknown = unknown || m.Partition(t.Topic, p) == nil
		}
	}
	if unknown {
		return func(topic string, p int32) wire.Code {
			if m.Partition(topic, p) == nil {
				return wire.UnknownTopicOrPartition
			}
			return wire.OperationNotAttempted
		}, true
	}
	sh, one := tc.shardOn(r.NodeID, txn.TransactionalID)
	producer := transactions.Producer{ID: txn.ProducerID, Epoch: txn.ProducerEpoch}
	switch {
	case txn.TransactionalID == "":
		one = wire.InvalidRequest
	case sh == nil:
	case txn.VerifyOnly:
		return func(topic string, p int32) wire.Code {
			return wire.Code(sh.VerifyPartition(txn.TransactionalID, producer, transactions.TopicPartition{Topic: topic, Partition: p}))
		}, true
	default:
		c, fx := sh.AddPartitions(tc.startTime(), txn.TransactionalID, producer, wanted, 2)
		tc.apply(tc.Clock.Now(), sh, fx)
		one = wire.Code(c)
	}
	return func(string, int32) wire.Code { return one }, txn.VerifyOnly
}

func (tc *Transactions) addOffsetsToTxn(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AddOffsetsToTxnRequest)
	resp := req.ResponseKind().(*kmsg.AddOffsetsToTxnResponse)
	code, err := tc.txnStep(r, req.TransactionalID, func(tc *Transactions, sh *txnShard) (int16, transactions.Effects) {
		return sh.AddPartitions(tc.startTime(), req.TransactionalID, transactions.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch},
			[]transactions.TopicPartition{tc.offsetsPartition(req.Group)}, 0)
	})
	resp.ErrorCode = int16(fencedBefore(code, r.Version, 2))
	return resp, err
}

// offsetsPartition returns the partition of __consumer_offsets that holds a group. It creates the
// topic if needed. It runs on the loop.
func (tc *Transactions) offsetsPartition(group string) transactions.TopicPartition {
	tc.Meta.CreateInternal(protocol.OffsetsTopic)
	n := len(tc.Meta.Load().Topic(protocol.OffsetsTopic).Partitions)
	return transactions.TopicPartition{Topic: protocol.OffsetsTopic, Partition: GroupPartition(group, n)}
}

func (tc *Transactions) endTxn(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.EndTxnRequest)
	resp := req.ResponseKind().(*kmsg.EndTxnResponse)
	next := transactions.Producer{ID: -1, Epoch: -1}
	code, err := tc.txnStep(r, req.TransactionalID, func(_ *Transactions, sh *txnShard) (code int16, fx transactions.Effects) {
		next, code, fx = sh.EndTxn(tc.Clock.Now(), req.TransactionalID, transactions.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}, req.Commit, r.Version)
		return code, fx
	})
	resp.ErrorCode = int16(fencedBefore(code, r.Version, 2))
	resp.ProducerID, resp.ProducerEpoch = next.ID, next.Epoch
	return resp, err
}

// writeTxnMarkers handles WriteTxnMarkers. The API is meant for coordinators, but any client may
// send it. It does not change the transaction coordinator's state.
func (tc *Transactions) writeTxnMarkers(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.WriteTxnMarkersRequest)
	return eventloop.Call(tc.Loop, func() protocol.Response {
		now, m := tc.Clock.Now(), tc.Meta.Load()
		written := protocol.NewWrittenMarkers(req)
		for _, w := range req.Markers {
			marker := partitionlog.Marker{ProducerID: w.ProducerID, ProducerEpoch: w.ProducerEpoch, Commit: w.Committed, CoordinatorEpoch: w.CoordinatorEpoch}
			if r.Version >= 2 {
				marker.TransactionVersion = int16(w.TransactionVersion)
			}
			var named protocol.PartitionIndex
			for _, t := range w.Topics {
				for _, index := range t.Partitions {
					if _, _, first := named.Place(t.Topic, index); !first {
						continue
					}
					code := wire.UnknownTopicOrPartition
					if p := m.Partition(t.Topic, index); p != nil {
						if w.ProducerID == -1 || w.ProducerEpoch == -1 { // a control batch needs a producer
							return protocol.ErrorResponse(req, wire.UnknownServerError)
						}
						code = wire.NotLeaderOrFollower
						if p.State.Load().Leader == r.NodeID {
							_, code = tc.appendMarker(now, p, marker)
						}
					}
					written.Set(w.ProducerID, t.Topic, index, code)
				}
			}
		}
		return written.Resp
	})
}

// verifyOffsets checks that the group's offsets partition is in the producer's transaction. From v5
// on it adds the partition. The group coordinator calls it before it accepts transactional offsets.
// It runs on the loop.
func (tc *Transactions) verifyOffsets(req *kmsg.TxnOffsetCommitRequest) wire.Code {
	if req.Version < 5 && !tc.Meta.ClusterValues().Bool("transaction.partition.verification.enable") {
		return wire.None
	}
	tp := tc.offsetsPartition(req.Group)
	if p := tc.Meta.Load().Partition(tp.Topic, tp.Partition); p != nil {
		stale, open := p.ProducerState(req.ProducerID, req.ProducerEpoch)
		if stale {
			return wire.InvalidProducerEpoch
		}
		if open { // the transactional ID is not checked
			return wire.None
		}
	}
	code := tc.VerifyPartitions(req.TransactionalID, transactions.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch}, []transactions.TopicPartition{tp}, req.Version >= 5)[0]
	switch code {
	case wire.ProducerFenced:
		return wire.InvalidProducerEpoch
	case wire.TransactionAbortable:
		if req.Version < 4 {
			return wire.InvalidTxnState
		}
	case wire.NotCoordinator, wire.CoordinatorNotAvailable:
		return wire.CoordinatorNotAvailable
	case wire.CoordinatorLoadInProgress:
		if req.Version < 2 {
			return wire.CoordinatorNotAvailable
		}
		return wire.CoordinatorLoadInProgress
	}
	return code
}

func (tc *Transactions) describeTransactions(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeTransactionsRequest)
	return eventloop.Call(tc.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeTransactionsResponse)
		for _, id := range req.TransactionalIDs {
			s := kmsg.NewDescribeTransactionsResponseTransactionState()
			s.TransactionalID = id
			sh, code := tc.shardOn(r.NodeID, id)
			if sh != nil {
				var d transactions.Description
				var c int16
				d, c = sh.Describe(id)
				code = wire.Code(c)
				if code == wire.None {
					s.State, s.TimeoutMillis, s.StartTimestamp = d.State.String(), d.TimeoutMs, d.StartTimestamp
					s.ProducerID, s.ProducerEpoch = d.Producer.ID, d.Producer.Epoch
					s.Topics = describedTopics(d.Partitions)
				}
			} else if id == "" {
				code = wire.InvalidRequest
			}
			s.ErrorCode = int16(code)
			resp.TransactionStates = append(resp.TransactionStates, s)
		}
		return resp
	})
}

func describedTopics(ps []transactions.TopicPartition) []kmsg.DescribeTransactionsResponseTransactionStateTopic {
	var topics []kmsg.DescribeTransactionsResponseTransactionStateTopic
	for _, p := range ps {
		if n := len(topics); n == 0 || topics[n-1].Topic != p.Topic {
			t := kmsg.NewDescribeTransactionsResponseTransactionStateTopic()
			t.Topic = p.Topic
			topics = append(topics, t)
		}
		t := &topics[len(topics)-1]
		t.Partitions = append(t.Partitions, p.Partition)
	}
	return topics
}

// listTransactions lists the transactional IDs that this broker coordinates.
func (tc *Transactions) listTransactions(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ListTransactionsRequest)
	resp := req.ResponseKind().(*kmsg.ListTransactionsResponse)
	var pattern *regexp.Regexp
	if p := req.TransactionalIDPattern; r.Version >= 2 && p != nil && *p != "" {
		var err error
		if pattern, err = regexp.Compile(`^(?:` + *p + `)$`); err != nil {
			resp.ErrorCode = int16(wire.InvalidRegularExpression)
			return resp, nil
		}
	}
	known, unknown := map[string]bool{}, map[string]bool{}
	for _, name := range req.StateFilters {
		if transactions.KnownState(name) {
			known[name] = true
		} else {
			unknown[name] = true
		}
	}
	resp.UnknownStateFilters = append(resp.UnknownStateFilters, sorted.Keys(unknown)...)
	if len(req.StateFilters) > 0 && len(known) == 0 {
		return resp, nil
	}
	return eventloop.Call(tc.Loop, func() protocol.Response {
		now := tc.Clock.NowMillis()
		tc.each(func(sh *txnShard) {
			if sh.node != r.NodeID {
				return
			}
			for _, id := range sh.IDs() {
				d, _ := sh.Describe(id)
				switch {
				case len(known) > 0 && !known[d.State.String()],
					len(req.ProducerIDFilters) > 0 && !slices.Contains(req.ProducerIDFilters, d.Producer.ID),
					r.Version >= 1 && req.DurationFilterMillis >= 0 && now-d.StartTimestamp <= req.DurationFilterMillis,
					pattern != nil && !pattern.MatchString(id):
					continue
				}
				s := kmsg.NewListTransactionsResponseTransactionState()
				s.TransactionalID, s.ProducerID, s.TransactionState = id, d.Producer.ID, d.State.String()
				resp.TransactionStates = append(resp.TransactionStates, s)
			}
		})
		return resp
	})
}
