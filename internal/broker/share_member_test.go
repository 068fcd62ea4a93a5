package broker_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

const ackAccept, ackRelease, ackReject = 1, 2, 3

// shareFixture is a cluster with the topic "in" and the share group "g".
type shareFixture struct {
	t  *testing.T
	k  *fakekafka.Cluster
	g  *fakekafka.Group
	in *fakekafka.TopicHandle
}

func openShare(t *testing.T, opts ...fakekafka.Option) shareFixture {
	k := fakekafka.Start(t, append(opts, fakekafka.Topic("in", 2), fakekafka.Config("offsets.topic.num.partitions", "1"),
		fakekafka.Config("share.coordinator.state.topic.num.partitions", "1"))...)
	return shareFixture{t, k, k.Group("g"), k.Topic("in")}
}

// startShare is like openShare. It also makes the group start at offset 0, produces three records to
// partition 0, and adds a member.
func startShare(t *testing.T, opts ...fakekafka.Option) shareFixture {
	fx := openShare(t, opts...)
	fx.g.SetConfig("share.auto.offset.reset", "earliest")
	fx.g.MoveCoordinator(1)
	fx.in.MoveLeader(0, 1)
	fx.produce(0, 3)
	require.Zero(t, fx.member("a", 1).heartbeat(0))
	return fx
}

func (fx shareFixture) produce(partition int32, n int) {
	for range n {
		fx.in.Produce(fakekafka.V("v").On(partition))
	}
}

// shareMember sends requests on one connection.
type shareMember struct {
	*rawclient.Client // its ClientID is also the member ID
	conn              net.Conn
	topic             [16]byte
	epoch             int32
}

func (fx shareFixture) member(id string, broker int) *shareMember {
	conn, err := fx.k.DialContext(fx.t.Context(), "tcp", fx.k.Broker(broker).Addr())
	require.NoError(fx.t, err)
	fx.t.Cleanup(func() { conn.Close() })
	m := &shareMember{Client: rawclient.New(fx.t, conn, id), conn: conn}
	m.Timeout = time.Minute
	req := &kmsg.MetadataRequest{Version: 12, Topics: []kmsg.MetadataRequestTopic{{Topic: kmsg.StringPtr("in")}}}
	m.topic = m.Do(req).(*kmsg.MetadataResponse).Topics[0].TopicID
	return m
}

func (m *shareMember) heartbeat(epoch int32) fakekafka.ErrorCode {
	req := &kmsg.ShareGroupHeartbeatRequest{Version: 1, GroupID: "g", MemberID: m.ClientID, MemberEpoch: epoch, SubscribedTopicNames: []string{"in"}}
	return fakekafka.ErrorCode(m.Do(req).(*kmsg.ShareGroupHeartbeatResponse).ErrorCode)
}

// fetch adds partitions to the session. It returns errors and acquired ranges, formatted as
// "PARTITION:FIRST-LAST/COUNT".
func (m *shareMember) fetch(partitions ...int32) string { return m.fetchAtMost(500, partitions...) }

func (m *shareMember) fetchAtMost(limit int32, partitions ...int32) string {
	return m.doFetch(m.fetchRequest(limit, partitions...))
}

// releaseAndFetch releases offsets of partition 0 in a fetch request.
func (m *shareMember) releaseAndFetch(first, last int64) string {
	req := m.fetchRequest(500, 0)
	req.MinBytes, req.MaxWaitMillis = 1, 1000
	req.Topics[0].Partitions[0].AcknowledgementBatches = []kmsg.ShareFetchRequestTopicPartitionAcknowledgementBatch{
		{FirstOffset: first, LastOffset: last, AcknowledgeTypes: []int8{ackRelease}},
	}
	return m.doFetch(req)
}

func (m *shareMember) fetchRequest(limit int32, partitions ...int32) *kmsg.ShareFetchRequest {
	req := &kmsg.ShareFetchRequest{
		Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: &m.ClientID, ShareSessionEpoch: m.epoch, MaxBytes: 1 << 20, MaxRecords: limit, BatchSize: limit,
	}
	for _, p := range partitions {
		req.Topics = append(req.Topics, kmsg.ShareFetchRequestTopic{TopicID: m.topic, Partitions: []kmsg.ShareFetchRequestTopicPartition{{Partition: p}}})
	}
	return req
}

func (m *shareMember) doFetch(req *kmsg.ShareFetchRequest) string {
	resp := m.Do(req).(*kmsg.ShareFetchResponse)
	if resp.ErrorCode != 0 {
		return fakekafka.ErrorCode(resp.ErrorCode).String()
	}
	m.epoch++
	var texts []string
	for _, topic := range resp.Topics {
		for _, p := range topic.Partitions {
			if p.ErrorCode != 0 {
				texts = append(texts, fmt.Sprintf("%d:%s", p.Partition, fakekafka.ErrorCode(p.ErrorCode)))
			}
			for _, r := range p.AcquiredRecords {
				texts = append(texts, fmt.Sprintf("%d:%d-%d/%d", p.Partition, r.FirstOffset, r.LastOffset, r.DeliveryCount))
			}
		}
	}
	for _, n := range resp.NodeEndpoints {
		texts = append(texts, fmt.Sprint("leader=", n.NodeID))
	}
	return strings.Join(texts, " ")
}

// ack acknowledges consecutive offsets of partition 0.
func (m *shareMember) ack(first int64, types ...int8) fakekafka.ErrorCode {
	return m.ackEach([]int32{0}, first, types...)[0]
}

func (m *shareMember) ackEach(partitions []int32, first int64, types ...int8) (codes []fakekafka.ErrorCode) {
	topic := kmsg.ShareAcknowledgeRequestTopic{TopicID: m.topic}
	for _, p := range partitions {
		topic.Partitions = append(topic.Partitions, kmsg.ShareAcknowledgeRequestTopicPartition{
			Partition: p, AcknowledgementBatches: []kmsg.ShareAcknowledgeRequestTopicPartitionAcknowledgementBatch{
				{FirstOffset: first, LastOffset: first + int64(len(types)-1), AcknowledgeTypes: types},
			},
		})
	}
	resp := m.Do(&kmsg.ShareAcknowledgeRequest{
		Version: 2, GroupID: kmsg.StringPtr("g"), MemberID: &m.ClientID, ShareSessionEpoch: m.epoch, Topics: []kmsg.ShareAcknowledgeRequestTopic{topic},
	}).(*kmsg.ShareAcknowledgeResponse)
	require.Zero(m.TB, resp.ErrorCode)
	m.epoch++
	for _, p := range resp.Topics[0].Partitions {
		codes = append(codes, fakekafka.ErrorCode(p.ErrorCode))
	}
	return codes
}
