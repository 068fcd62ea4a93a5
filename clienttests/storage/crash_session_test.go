//go:build long || e2e

package storage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// session sends single requests without retries. The methods that change something report whether
// the broker acknowledged it. Offsets are those of partition 0.
type session struct {
	*brokertest.Client
	t       *testing.T
	old     bool // request versions without topic IDs and without KIP-890
	rng     *rand.Rand
	subject *subject // the one whose step is running
}

func (s *session) version(old, current int16) int16 {
	if s.old {
		return old
	}
	return current
}

func (s *session) succeeds(req kmsg.Request) bool { return len(brokertest.ErrorCodes(s.Do(req))) == 0 }

func (s *session) topicID(name string) [16]byte {
	return s.Do(brokertest.MetadataRequest(name)).(*kmsg.MetadataResponse).Topics[0].TopicID
}

func (s *session) createTopic(name string) bool {
	req := brokertest.CreateTopicsRequest(brokertest.NewTopic(name, 1, 1))
	req.Version = s.version(2, 7)
	return s.succeeds(req)
}

// autoCreateTopic works even while the disk fails, so its response is no acknowledgement.
func (s *session) autoCreateTopic(name string) {
	req := brokertest.MetadataRequest(name)
	req.Version, req.AllowAutoTopicCreation = s.version(4, 12), true
	s.Do(req)
}

func (s *session) deleteTopic(name string) bool {
	return s.succeeds(&kmsg.DeleteTopicsRequest{
		Version: s.version(1, 6), TimeoutMillis: 60_000, TopicNames: []string{name}, Topics: []kmsg.DeleteTopicsRequestTopic{{TopicID: s.topicID(name)}},
	})
}

// end returns a partition's end offset at an isolation level, or -1 if it does not exist.
func (s *session) end(topic string, partition int32, isolation int8) int64 {
	req := &kmsg.ListOffsetsRequest{Version: 2, ReplicaID: -1, IsolationLevel: isolation, Topics: []kmsg.ListOffsetsRequestTopic{{
		Topic: topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{{Partition: partition, Timestamp: -1}},
	}}}
	return s.Do(req).(*kmsg.ListOffsetsResponse).Topics[0].Partitions[0].Offset
}

func (s *session) readCommitted(topic string, partition int32) (numbers []int64) {
	for at, end := int64(0), s.end(topic, partition, 1); at < end; {
		req := brokertest.FetchRequest(topic, 0, partition)
		req.IsolationLevel, req.Topics[0].Partitions[0].FetchOffset = 1, at
		opts := kgo.ProcessFetchPartitionOpts{Offset: at, IsolationLevel: kgo.ReadCommitted()}
		got, next := kgo.ProcessFetchPartition(opts, &s.Do(req).(*kmsg.FetchResponse).Topics[0].Partitions[0], kgo.DefaultDecompressor(), nil)
		require.NoError(s.t, got.Err)
		require.Greater(s.t, next, at)
		for _, r := range got.Records {
			numbers = append(numbers, must(strconv.ParseInt(string(r.Value), 10, 64)))
		}
		at = next
	}
	return numbers
}

// producer is a transactional producer. It writes at most one batch per partition and epoch.
type producer struct {
	txn   string
	id    int64
	epoch int16
}

func (s *session) initProducer(by *producer, txn string) bool {
	req := kmsg.NewPtrInitProducerIDRequest()
	req.Version, req.TransactionalID, req.TransactionTimeoutMillis = s.version(0, 5), &txn, 900_000
	resp := s.Do(req).(*kmsg.InitProducerIDResponse)
	if wire.Code(resp.ErrorCode) == wire.ConcurrentTransactions { // the first request aborted a transaction
		resp = s.Do(req).(*kmsg.InitProducerIDResponse)
	}
	*by = producer{txn, resp.ProducerID, resp.ProducerEpoch}
	return resp.ErrorCode == 0
}

// produce writes a number, in a transaction unless by is nil.
func (s *session) produce(topic string, partition int32, by *producer, n int64) bool {
	var o partitionlog.BatchOptions
	req := brokertest.ProduceRequest(topic, partition, nil)
	req.Version, req.Topics[0].TopicID = s.version(3, 13), s.topicID(topic)
	if by != nil {
		o.Transactional, o.ProducerID, o.ProducerEpoch, req.TransactionID = true, by.id, by.epoch, &by.txn
		add := &kmsg.AddPartitionsToTxnRequest{
			TransactionalID: by.txn, ProducerID: by.id, ProducerEpoch: by.epoch,
			Topics: []kmsg.AddPartitionsToTxnRequestTopic{{Topic: topic, Partitions: []int32{partition}}},
		}
		if s.old && !s.succeeds(add) {
			return false
		}
	}
	record := partitionlog.Record{Timestamp: time.Now().UnixMilli(), Value: fmt.Append(nil, n)}
	req.Topics[0].Partitions[0].Records = must(partitionlog.BuildBatch([]partitionlog.Record{record}, o))
	return s.succeeds(req)
}

// commitInTxn commits an offset for the group that has the transaction's ID.
func (s *session) commitInTxn(by producer, topic string, offset int64) bool {
	add := &kmsg.AddOffsetsToTxnRequest{TransactionalID: by.txn, ProducerID: by.id, ProducerEpoch: by.epoch, Group: by.txn}
	return (!s.old || s.succeeds(add)) && s.succeeds(&kmsg.TxnOffsetCommitRequest{
		Version: s.version(0, 5), TransactionalID: by.txn, Group: by.txn, ProducerID: by.id, ProducerEpoch: by.epoch, Generation: -1,
		Topics: []kmsg.TxnOffsetCommitRequestTopic{{
			Topic: topic, Partitions: []kmsg.TxnOffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}},
		}},
	})
}

func (s *session) endTxn(by producer, commit bool) bool {
	return s.succeeds(&kmsg.EndTxnRequest{Version: s.version(0, 5), TransactionalID: by.txn, ProducerID: by.id, ProducerEpoch: by.epoch, Commit: commit})
}

func (s *session) commit(group, topic string, offset int64) bool {
	return s.succeeds(&kmsg.OffsetCommitRequest{
		Version: s.version(2, 10), Group: group, Generation: -1, RetentionTimeMillis: -1,
		Topics: []kmsg.OffsetCommitRequestTopic{{
			Topic: topic, TopicID: s.topicID(topic), Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1}},
		}},
	})
}

// committed returns a group's offset, and reports whether a transaction has another one pending. It
// asks by name, because a request by ID hides the offsets of an earlier topic.
func (s *session) committed(group, topic string) (offset int64, pending bool) {
	req := &kmsg.OffsetFetchRequest{Version: 7, Group: group, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: topic, Partitions: []int32{0}}}}
	resp := s.Do(req).(*kmsg.OffsetFetchResponse)
	require.Empty(s.t, brokertest.ErrorCodes(resp))
	req.RequireStable = true
	return resp.Topics[0].Partitions[0].Offset, slices.Contains(brokertest.ErrorCodes(s.Do(req)), wire.UnstableOffsetCommit)
}
