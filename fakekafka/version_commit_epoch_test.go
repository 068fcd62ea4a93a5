package fakekafka_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// commitAt commits one partition of topic o with a member epoch.
func commitAt(c *raw, member string, epoch, partition int32) fk.ErrorCode {
	req := versioned(kmsg.NewPtrOffsetCommitRequest(), 9)
	req.Group, req.MemberID, req.Generation = "g", member, epoch
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "o", Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Partition: partition}}}}
	return fk.ErrorCode(c.Do(req).(*kmsg.OffsetCommitResponse).Topics[0].Partitions[0].ErrorCode)
}

// The codes are those of Kafka 4.0.2, 4.1.2, 4.2.2, 4.3.1 and 4.4.0.
func TestCommitWithAnEarlierEpochNeedsKafka43(t *testing.T) {
	for version, want := range map[string]fk.ErrorCode{
		"4.0": fk.StaleMemberEpoch, "4.1": fk.StaleMemberEpoch, "4.2": fk.StaleMemberEpoch, "4.3": fk.NoError, "4.4": fk.NoError,
	} {
		t.Run(version, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				m := joinManualMember(t, k, "consumer", "a")
				earlier := m.epoch
				k.Group("g").Rebalance()
				time.Sleep(2 * time.Second)
				require.Greater(t, k.Group("g").State().AssignmentEpoch, earlier, "a shortcut has run the assignor")
				require.Equal(t, fk.NoError, commitAt(m.raw, m.id, earlier, 0), "only its own heartbeat changes its epoch")
				m.sendHeartbeat(nil)
				require.Equal(t, want, commitAt(m.raw, m.id, earlier, 0))
				require.Equal(t, fk.NoError, commitAt(m.raw, m.id, m.epoch, 0))
			}, fk.Version(version), fk.Topic("o", 1))
		})
	}
}

// A short interval is librdkafka's timeout too. After it, the client continues on a new connection.
func TestShortIntervalCausesNoStaleCommit(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		revoke := func(m *manualMember) {
			time.Sleep(2 * time.Second) // the assignment interval
			m.sendHeartbeat(nil)
			m.sendHeartbeat(m.assigned)
		}
		a, b := joinManualMember(t, k, "consumer", "a"), joinManualMember(t, k, "consumer", "b")
		revoke(a)
		b.sendHeartbeat(nil)
		c := &manualMember{raw: dialRaw(t, k, "c"), protocol: "consumer", id: "c"}
		c.Do(&kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareName: "librdkafka", ClientSoftwareVersion: "2.14.1"})
		c.sendHeartbeat(nil)
		revoke(a)
		c.sendHeartbeat(nil) // it still waits for b, so it gets the short interval
		require.Len(t, c.assigned, 1)
		earlier, kept := c.epoch, c.assigned[0]

		k.Group("g").Rebalance()
		revoke(b)
		c.sendHeartbeat(nil)
		require.Greater(t, c.epoch, earlier)
		require.Equal(t, fk.StaleMemberEpoch, commitAt(c.raw, c.id, earlier, kept))
		require.Equal(t, fk.NoError, commitAt(dialRaw(t, k, "c"), c.id, earlier, kept))
	}, fk.Version("4.2"), fk.Topic("o", 6))
}
