//go:build long || e2e

package assertions

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// These tests compare two runs with one symptom. The failure of each must name only its own cause.

func TestCauseOfAReplay(t *testing.T) {
	const rewound, uncommitted = `"a" had moved the committed offset back from 3 to 1`, "left before it committed"
	for _, c := range []struct {
		commits     []int64
		want, omits string
	}{{[]int64{3, 1}, rewound, uncommitted}, {[]int64{3, 2, 1}, rewound, uncommitted}, {[]int64{1}, uncommitted, rewound}} {
		inBubble(t, func(t *testing.T, f fixture) {
			f.fill(3)
			a := f.consumer("a")
			require.Len(t, poll(a), 3)
			for _, offset := range c.commits {
				f.commit(a, 0, offset)
			}
			a.Close()
			require.Len(t, poll(f.consumer("b")), 2)
			out := f.k.Topic("out")
			out.Produce(fakekafka.V("duplicate"))
			message := faketb.FatalMessage(t, out.RequireNoMore)
			require.Contains(t, message, c.want)
			require.NotContains(t, message, c.omits)
		}, fakekafka.Topic("out", 1))
	}
}

// fetchAt fetches in-0 without a consumer.
func (f fixture) fetchAt(client string, offset int64) {
	info, err := f.k.Topic("in").Describe()
	require.NoError(f.t, err)
	req, p := kmsg.NewPtrFetchRequest(), kmsg.NewFetchRequestTopicPartition()
	p.FetchOffset, p.PartitionMaxBytes = offset, 1<<20
	req.Topics = []kmsg.FetchRequestTopic{{Topic: "in", TopicID: info.ID, Partitions: []kmsg.FetchRequestTopicPartition{p}}}
	_, err = req.RequestWith(f.t.Context(), f.client(client).Broker(1))
	require.NoError(f.t, err)
}

// joinOnly adds a KIP-848 member that neither asks for its offsets nor fetches.
func (f fixture) joinOnly(client string) {
	req := kmsg.NewPtrConsumerGroupHeartbeatRequest()
	req.Group, req.MemberID, req.RebalanceTimeoutMillis = "g", "m", 60_000
	req.SubscribedTopicNames, req.Topics = []string{"in"}, []kmsg.ConsumerGroupHeartbeatRequestTopic{}
	_, err := req.RequestWith(f.t.Context(), f.client(client))
	require.NoError(f.t, err)
	f.g.AwaitStable(f.t, 1)
}

func TestCauseOfAStartAtTheLogEnd(t *testing.T) {
	const reset, seek = "only with auto.offset.reset=earliest", "as a seek does"
	for want, omits := range map[string]string{reset: seek, seek: reset} {
		inBubble(t, func(t *testing.T, f fixture) {
			f.fill(1)
			if want == seek {
				f.joinOnly("a")
				f.fetchAt("a", 1)
			} else {
				require.Empty(t, poll(f.consumer("a", latest, kgo.ServerSideBalancer())))
			}
			message := f.g.LagAtMost(canceled(t), 0).Error()
			require.Contains(t, message, want)
			require.NotContains(t, message, omits)
		})
	}
}

func TestLaterSeekIsNotBlamedOnTheResetPolicy(t *testing.T) {
	inBubble(t, func(t *testing.T, f fixture) {
		f.fill(1)
		a := f.consumer("a")
		require.Len(t, poll(a), 1)
		a.PauseFetchTopics("in")
		time.Sleep(6 * time.Second) // its waiting fetch ends
		f.fill(2)
		a.SetOffsets(map[string]map[int32]kgo.EpochOffset{"in": {0: {Epoch: -1, Offset: 3}}})
		a.ResumeFetchTopics("in")
		require.Empty(t, poll(a))
		message := f.g.LagAtMost(canceled(t), 0).Error()
		require.Contains(t, message, "2 records are skipped")
		require.NotContains(t, message, "auto.offset.reset")
	})
}

func TestFetchOfAnotherClientIDIsNotCalledMissing(t *testing.T) {
	for _, isFetched := range []bool{false, true} {
		inBubble(t, func(t *testing.T, f fixture) {
			f.fill(1)
			f.joinOnly("a")
			if isFetched {
				f.fetchAt("a-fetcher", 0)
			}
			for claim, err := range map[string]error{
				"has not fetched": f.g.LagAtMost(canceled(t), 0),
				"is not fetching": f.g.Fetching(canceled(t)),
			} {
				want, omits := claim, "cannot attribute"
				if isFetched {
					want, omits = omits, want
				}
				require.ErrorContains(t, err, want)
				require.NotContains(t, err.Error(), omits)
			}
		})
	}
}
