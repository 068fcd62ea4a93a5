package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// raw is a connection that sends exactly the requests it is given.
type raw struct {
	*rawclient.Client
	t testing.TB
}

func dialRaw(t testing.TB, k *fakekafka.Cluster, client string) *raw {
	return dialBroker(t, k, client, k.Bootstrap())
}

func dialBroker(t testing.TB, k *fakekafka.Cluster, client, addr string) *raw {
	t.Helper()
	nc, err := k.DialContext(t.Context(), "tcp", addr)
	require.NoError(t, err)
	t.Cleanup(func() { nc.Close() })
	return &raw{rawclient.New(t, nc, client), t}
}

// cut sends a request and requires that the broker closes the connection instead of responding.
func (r *raw) cut(req kmsg.Request) {
	r.t.Helper()
	r.Send(req)
	require.Empty(r.t, r.AwaitClosed())
}

// rawTxn is a transactional producer that asks for everything by itself.
type rawTxn struct {
	r        *raw
	id       string
	producer int64
	epoch    int16
	next     map[int32]int32 // sequence number of the next record, by partition
}

// transaction makes a transactional producer.
func (r *raw) transaction(id string) *rawTxn {
	find := versioned(kmsg.NewPtrFindCoordinatorRequest(), 3)
	find.CoordinatorKey, find.CoordinatorType = id, 1
	require.Zero(r.t, r.Do(find).(*kmsg.FindCoordinatorResponse).ErrorCode)
	begin := versioned(kmsg.NewPtrInitProducerIDRequest(), 4)
	begin.TransactionalID, begin.TransactionTimeoutMillis, begin.ProducerID, begin.ProducerEpoch = kmsg.StringPtr(id), 60_000, -1, -1
	got := r.Do(begin).(*kmsg.InitProducerIDResponse)
	require.Zero(r.t, got.ErrorCode)
	return &rawTxn{r, id, got.ProducerID, got.ProducerEpoch, map[int32]int32{}}
}

// add adds a partition to the transaction, which so begins.
func (x *rawTxn) add(topic string, partition int32) {
	add := versioned(kmsg.NewPtrAddPartitionsToTxnRequest(), 3)
	add.TransactionalID, add.ProducerID, add.ProducerEpoch = x.id, x.producer, x.epoch
	t := kmsg.NewAddPartitionsToTxnRequestTopic()
	t.Topic, t.Partitions = topic, []int32{partition}
	add.Topics = append(add.Topics, t)
	for _, t := range x.r.Do(add).(*kmsg.AddPartitionsToTxnResponse).Topics {
		for _, p := range t.Partitions {
			require.Zero(x.r.t, p.ErrorCode)
		}
	}
}

// produce writes a record in the transaction.
func (x *rawTxn) produce(topic string, partition int32, value string) {
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Value: []byte(value), Timestamp: time.Now().UnixMilli()}},
		partitionlog.BatchOptions{Codecs: new(partitionlog.Codecs), Transactional: true, ProducerID: x.producer, ProducerEpoch: x.epoch, BaseSequence: x.next[partition]})
	require.NoError(x.r.t, err)
	x.next[partition]++
	req := produceTo(x.r.t, topic, partition)
	req.TransactionID, req.Topics[0].Partitions[0].Records = &x.id, batch
	require.Equal(x.r.t, map[int32]fakekafka.ErrorCode{partition: fakekafka.NoError}, producedCodes(x.r.Do(req)))
}

// end ends the transaction; its markers are written after the answer.
func (x *rawTxn) end(commit bool) {
	end := versioned(kmsg.NewPtrEndTxnRequest(), 3)
	end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = x.id, x.producer, x.epoch, commit
	require.Zero(x.r.t, x.r.Do(end).(*kmsg.EndTxnResponse).ErrorCode)
}

func versioned[R kmsg.Request](req R, version int16) R {
	req.SetVersion(version)
	return req
}

func oneRecord(t testing.TB, value string) []byte {
	b, err := partitionlog.BuildBatch([]partitionlog.Record{{Value: []byte(value), Timestamp: time.Now().UnixMilli()}}, partitionlog.BatchOptions{Codecs: new(partitionlog.Codecs)})
	require.NoError(t, err)
	return b
}

// produceTo is a Produce v9 of one record to each of the partitions.
func produceTo(t testing.TB, topic string, partitions ...int32) *kmsg.ProduceRequest {
	req := versioned(kmsg.NewPtrProduceRequest(), 9)
	req.Acks, req.TimeoutMillis = -1, 1000
	rt := kmsg.NewProduceRequestTopic()
	rt.Topic = topic
	for _, p := range partitions {
		rp := kmsg.NewProduceRequestTopicPartition()
		rp.Partition, rp.Records = p, oneRecord(t, "x")
		rt.Partitions = append(rt.Partitions, rp)
	}
	req.Topics = append(req.Topics, rt)
	return req
}

// producedCodes are the error codes of a Produce answer, by partition.
func producedCodes(resp kmsg.Response) map[int32]fakekafka.ErrorCode {
	codes := map[int32]fakekafka.ErrorCode{}
	for _, t := range resp.(*kmsg.ProduceResponse).Topics {
		for _, p := range t.Partitions {
			codes[p.Partition] = fakekafka.ErrorCode(p.ErrorCode)
		}
	}
	return codes
}

// fetchFrom is a Fetch v12 (by topic name) of the partitions from offset 0.
func fetchFrom(wait time.Duration, session, epoch int32, topic string, partitions ...int32) *kmsg.FetchRequest {
	req := brokertest.FetchRequest(topic, wait, partitions...)
	req.MaxBytes, req.SessionID, req.SessionEpoch = 1<<20, session, epoch
	if len(partitions) == 0 {
		req.Topics = nil
	}
	return req
}

func fetchedCodes(resp kmsg.Response) map[int32]fakekafka.ErrorCode {
	codes := map[int32]fakekafka.ErrorCode{}
	for _, t := range resp.(*kmsg.FetchResponse).Topics {
		for _, p := range t.Partitions {
			codes[p.Partition] = fakekafka.ErrorCode(p.ErrorCode)
		}
	}
	return codes
}
