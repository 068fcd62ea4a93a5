package brokertest

import (
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// ClientID is the client ID that a Client starts with.
const ClientID = "raw"

// Client is a raw client with shorthands for common requests.
type Client struct {
	*rawclient.Client
	Node int32 // the broker that it is connected to
}

// NewClient returns a client on a connection to the given broker. The caller closes the connection.
func NewClient(tb testing.TB, conn net.Conn, node int32) *Client {
	return &Client{rawclient.New(tb, conn, ClientID), node}
}

// NewMemberID creates the group coordinator if necessary, and returns the member ID that the first
// JoinGroup is given.
func (c *Client) NewMemberID(group string) string {
	require.Zero(c.TB, c.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: group}).(*kmsg.FindCoordinatorResponse).ErrorCode)
	resp := c.Do(JoinRequest(group, "")).(*kmsg.JoinGroupResponse)
	require.Equal(c.TB, wire.MemberIDRequired, wire.Code(resp.ErrorCode))
	return resp.MemberID
}

// Produce appends a batch and returns its base offset. An error response fails the test.
func (c *Client) Produce(topic string, partition int32, batch []byte) int64 {
	c.TB.Helper()
	p := c.Do(ProduceRequest(topic, partition, batch)).(*kmsg.ProduceResponse).Topics[0].Partitions[0]
	require.Zero(c.TB, p.ErrorCode)
	return p.BaseOffset
}

// AwaitCoordinator waits until a group (kind 0) or a transactional ID (kind 1) has a coordinator.
func (c *Client) AwaitCoordinator(kind int8, key string) {
	req := kmsg.NewPtrFindCoordinatorRequest()
	req.Version, req.CoordinatorType, req.CoordinatorKeys = 4, kind, []string{key}
	require.Eventually(c.TB, func() bool {
		return c.Do(req).(*kmsg.FindCoordinatorResponse).Coordinators[0].ErrorCode == 0
	}, 5*time.Second, time.Millisecond)
}

// SetQuota sets a client quota of one entity. The value 0 removes it.
func (c *Client) SetQuota(kind, name, key string, value float64) {
	c.TB.Helper()
	req := kmsg.NewPtrAlterClientQuotasRequest()
	req.Version = 1
	e := kmsg.NewAlterClientQuotasRequestEntry()
	part := kmsg.NewAlterClientQuotasRequestEntryEntity()
	part.Type, part.Name = kind, &name
	e.Entity = append(e.Entity, part)
	op := kmsg.NewAlterClientQuotasRequestEntryOp()
	op.Key, op.Value, op.Remove = key, value, value == 0
	e.Ops = append(e.Ops, op)
	req.Entries = append(req.Entries, e)
	require.Zero(c.TB, c.Do(req).(*kmsg.AlterClientQuotasResponse).Entries[0].ErrorCode)
}

// Commit commits an offset for partition 0 of topic "t", without being a member of the group.
func (c *Client) Commit(group string, offset int64) wire.Code {
	return c.CommitWithMetadata(group, offset, nil)
}

// CommitWithMetadata is like Commit, and stores a text with the offset.
func (c *Client) CommitWithMetadata(group string, offset int64, metadata *string) wire.Code {
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Generation = 8, group, -1
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "t", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: offset, LeaderEpoch: -1, Metadata: metadata}}}}
	return wire.Code(c.Do(req).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}

// Committed returns the group's offset for partition 0 of topic "t".
func (c *Client) Committed(group string) int64 {
	req := kmsg.NewPtrOffsetFetchRequest()
	req.Version, req.Group = 5, group
	req.Topics = []kmsg.OffsetFetchRequestTopic{{Topic: "t", Partitions: []int32{0}}}
	return c.Do(req).(*kmsg.OffsetFetchResponse).Topics[0].Partitions[0].Offset
}

// Reassign reassigns a partition and returns its error code. Without replicas, it cancels a
// reassignment.
func (c *Client) Reassign(topic string, partition int32, replicas ...int32) wire.Code {
	c.TB.Helper()
	return wire.Code(c.Do(ReassignRequest(topic, partition, replicas...)).(*kmsg.AlterPartitionAssignmentsResponse).Topics[0].Partitions[0].ErrorCode)
}
