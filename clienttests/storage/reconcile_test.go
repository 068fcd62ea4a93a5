//go:build long || e2e

package storage

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/partitionlog"
)

var topicT = metadata.TopicSpec{Name: "t", Partitions: 1}

// commitThreeWays commits offset 7 of topic t for three groups. Only the plain commit stores the
// topic's ID.
func commitThreeWays(s *session) {
	var by producer
	require.True(s.t, s.commit("plain", "t", 7))
	require.True(s.t, s.initProducer(&by, "committed") && s.commitInTxn(by, "t", 7) && s.endTxn(by, true))
	require.True(s.t, s.initProducer(&by, "open") && s.commitInTxn(by, "t", 7))
}

func offsetsOfThreeGroups(s *session) (all []string) {
	for _, group := range []string{"plain", "committed", "open"} {
		all = append(all, fmt.Sprint(s.committed(group, "t")))
	}
	return all
}

// A topic's deletion is stored in the catalog, but the tombstones of its offsets are not.
func TestOffsetsOfDeletedTopicDoNotReturn(t *testing.T) {
	t.Parallel()
	for _, recreated := range []string{"at the next start", "before the crash", "at a start with a full disk"} {
		t.Run(recreated, func(t *testing.T) {
			dir, disk := t.TempDir(), &crashingDisk{writesLeft: -1}
			c, crash := disk.start(t, dir, topicT)
			s := newSession(t, c, true, nil)
			commitThreeWays(s)
			disk.fill("__consumer_offsets")
			require.True(t, s.deleteTopic("t"))
			if recreated == "before the crash" {
				s.autoCreateTopic("t")
			}
			crash()
			if recreated == "at a start with a full disk" {
				for range 2 {
					_, crash = (&crashingDisk{writesLeft: -1, full: disk.full}).start(t, dir, topicT)
					crash()
				}
			}

			c, crash = (&crashingDisk{writesLeft: -1}).start(t, dir, topicT)
			s = newSession(t, c, true, nil)
			require.Equal(t, []string{"-1 false", "-1 false", "-1 false"}, offsetsOfThreeGroups(s))
			commitThreeWays(s)
			crash()
			c, _ = (&crashingDisk{writesLeft: -1}).start(t, dir)
			require.Equal(t, []string{"7 false", "7 false", "-1 true"}, offsetsOfThreeGroups(newSession(t, c, true, nil)))
		})
	}
}

func TestTopicCreatedOnFullDiskKeepsLaterOffsets(t *testing.T) {
	t.Parallel()
	dir, disk := t.TempDir(), &crashingDisk{writesLeft: -1}
	c, crash := disk.start(t, dir, metadata.TopicSpec{Name: "other", Partitions: 1})
	s := newSession(t, c, true, nil)
	disk.fill("__consumer_offsets")
	require.False(t, s.commit("g", "other", 1))
	s.autoCreateTopic("t")
	disk.fill()
	for ctx := bounded(t); !s.commit("g", "other", 1); <-time.After(10 * time.Millisecond) {
		require.NoError(t, ctx.Err())
	}
	commitThreeWays(s)
	crash()
	c, _ = (&crashingDisk{writesLeft: -1}).start(t, dir)
	require.Equal(t, []string{"7 false", "7 false", "-1 true"}, offsetsOfThreeGroups(newSession(t, c, true, nil)))
}

// A clean election of a stalled follower truncates a transaction's marker and writes it again.
func TestCrashDuringTruncationLeavesNoOpenTransaction(t *testing.T) {
	t.Parallel()
	for writes, finished := 0, false; !finished; writes++ {
		dir, disk := t.TempDir(), &crashingDisk{writesLeft: -1}
		o := broker.Options{Brokers: 2, Topics: []metadata.TopicSpec{{Name: "t", Partitions: 1, ReplicationFactor: 2}}}
		c, crash := disk.startWith(t, dir, o)
		p := c.Meta.Load().Partition("t", 0)
		leader := p.State.Load().Leader
		batch := must(partitionlog.BuildBatch([]partitionlog.Record{{Timestamp: c.Now().UnixMilli()}}, partitionlog.BatchOptions{Transactional: true, ProducerID: 7}))
		require.NoError(t, p.AppendInternal(c.Now(), batch))
		require.NoError(t, c.Meta.StallReplica(metadata.Replica{Topic: "t", Broker: 3 - leader}, false))
		req := &kmsg.WriteTxnMarkersRequest{Version: 1, Markers: []kmsg.WriteTxnMarkersRequestMarker{brokertest.Marker(7, 0, 0)}}
		require.Empty(t, brokertest.ErrorCodes(brokertest.DialNode(t, c, leader).Do(req)))

		disk.crashAfter(writes)
		require.NoError(t, c.StopBroker(leader, false))
		require.Equal(t, []int64{1}, c.Meta.Truncations("t", 0))
		finished = !disk.crashed()
		crash()

		c, crash = (&crashingDisk{writesLeft: -1}).startWith(t, dir, o)
		c.Meta.Load().Partition("t", 0).WithLock(func(l metadata.Locked) {
			require.EqualValues(t, 2, l.Log().LastStable(), "after a crash at write %d", writes)
		})
		crash()
	}
}
