package fakekafka_test

import (
	"cmp"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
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

// requireDisconnect sends a request and requires that the broker closes the connection instead of
// responding.
func (r *raw) requireDisconnect(req kmsg.Request) {
	r.t.Helper()
	r.Send(req)
	require.Empty(r.t, r.AwaitClosed())
}

// rawTxn is a transactional producer that sends raw requests.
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

// add adds a partition to the transaction, and starts the transaction if necessary.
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

// end ends the transaction. The broker writes the markers after its response.
func (x *rawTxn) end(commit bool) {
	end := versioned(kmsg.NewPtrEndTxnRequest(), 3)
	end.TransactionalID, end.ProducerID, end.ProducerEpoch, end.Commit = x.id, x.producer, x.epoch, commit
	require.Zero(x.r.t, x.r.Do(end).(*kmsg.EndTxnResponse).ErrorCode)
}

// deleteRecords sends a DeleteRecords request, which must succeed.
func (r *raw) deleteRecords(topic string, partition int32, before int64) {
	req := versioned(kmsg.NewPtrDeleteRecordsRequest(), 2)
	req.Topics = []kmsg.DeleteRecordsRequestTopic{{Topic: topic, Partitions: []kmsg.DeleteRecordsRequestTopicPartition{{Partition: partition, Offset: before}}}}
	require.Zero(r.t, r.Do(req).(*kmsg.DeleteRecordsResponse).Topics[0].Partitions[0].ErrorCode)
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

// producedCodes returns the error codes of a Produce response by partition.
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

// rawMember is a classic member on a connection of its own.
type rawMember struct {
	*raw
	group, id  string
	generation int32
	software   string // sent in ApiVersions
	instance   *string
	assignor   string // "": range
	kind       string // protocol type, "": consumer
}

// joinRaw creates a group with one member, which assigns itself orders-0.
func joinRaw(t *testing.T, k *fakekafka.Cluster, group, client string) *rawMember {
	t.Helper()
	m := &rawMember{raw: dialRaw(t, k, client), group: group, software: "apache-kafka-java"}
	m.joinAndSync()
	return m
}

// identify sends the member's software name, as a client library does first.
func (m *rawMember) identify() {
	m.t.Helper()
	versions := versioned(kmsg.NewPtrApiVersionsRequest(), 3)
	versions.ClientSoftwareName, versions.ClientSoftwareVersion = m.software, "1"
	m.Do(versions)
}

func (m *rawMember) joinAndSync() {
	m.t.Helper()
	m.identify()
	require.Zero(m.t, m.Do(&kmsg.FindCoordinatorRequest{Version: 2, CoordinatorKey: m.group}).(*kmsg.FindCoordinatorResponse).ErrorCode)
	if m.instance == nil {
		m.id = m.Do(m.join()).(*kmsg.JoinGroupResponse).MemberID
	}
	joined := m.Do(m.join()).(*kmsg.JoinGroupResponse)
	require.Zero(m.t, joined.ErrorCode)
	m.id, m.generation = joined.MemberID, joined.Generation
	require.Zero(m.t, m.Do(m.sync()).(*kmsg.SyncGroupResponse).ErrorCode)
}

func (m *rawMember) protocol() string { return cmp.Or(m.assignor, "range") }

func (m *rawMember) protocolType() string { return cmp.Or(m.kind, "consumer") }

func (m *rawMember) join() *kmsg.JoinGroupRequest {
	req := versioned(kmsg.NewPtrJoinGroupRequest(), 9)
	req.Group, req.MemberID, req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.ProtocolType = m.group, m.id, 45_000, 60_000, m.protocolType()
	req.InstanceID = m.instance
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name = m.protocol()
	p.Metadata, _ = assignors.EncodeSubscription(assignors.Subscription{Topics: []string{"orders"}, Generation: -1}, 3)
	req.Protocols = append(req.Protocols, p)
	return req
}

func (m *rawMember) sync() *kmsg.SyncGroupRequest {
	req := versioned(kmsg.NewPtrSyncGroupRequest(), 5)
	req.Group, req.MemberID, req.Generation, req.ProtocolType, req.Protocol = m.group, m.id, m.generation, kmsg.StringPtr(m.protocolType()), kmsg.StringPtr(m.protocol())
	req.InstanceID = m.instance
	a := kmsg.NewSyncGroupRequestGroupAssignment()
	a.MemberID = m.id
	a.MemberAssignment, _ = assignors.EncodeAssignment(assignors.Assignment{Partitions: []assignors.TopicPartition{{Topic: "orders", Partition: 0}}}, 3)
	req.GroupAssignment = append(req.GroupAssignment, a)
	return req
}

func (m *rawMember) heartbeat() *kmsg.HeartbeatRequest {
	req := versioned(kmsg.NewPtrHeartbeatRequest(), 4)
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	req.InstanceID = m.instance
	return req
}

func (m *rawMember) commit(offset int64) *kmsg.OffsetCommitRequest {
	req := versioned(kmsg.NewPtrOffsetCommitRequest(), 8)
	req.Group, req.MemberID, req.Generation = m.group, m.id, m.generation
	topic := kmsg.NewOffsetCommitRequestTopic()
	topic.Topic = "orders"
	p := kmsg.NewOffsetCommitRequestTopicPartition()
	p.Offset = offset
	topic.Partitions = append(topic.Partitions, p)
	req.Topics = append(req.Topics, topic)
	return req
}

func startRaw(t *testing.T, opts ...fakekafka.Option) *fakekafka.Cluster {
	return fakekafka.Start(t, append([]fakekafka.Option{fakekafka.Topic("orders", 1)}, opts...)...)
}

func heartbeatCode(t *testing.T, resp kmsg.Response, err error) fakekafka.ErrorCode {
	t.Helper()
	require.NoError(t, err)
	return fakekafka.ErrorCode(resp.(*kmsg.HeartbeatResponse).ErrorCode)
}

func findGroup(id string) *kmsg.FindCoordinatorRequest {
	find := versioned(kmsg.NewPtrFindCoordinatorRequest(), 4)
	find.CoordinatorKeys = []string{id}
	return find
}

func metadataOf(topic string) *kmsg.MetadataRequest {
	return versioned(brokertest.MetadataRequest(topic), 9)
}

func metadataRequest() *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 9
	return req
}
