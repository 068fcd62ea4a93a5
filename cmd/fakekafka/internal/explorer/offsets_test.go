package explorer

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func TestStartIsNoCommitOnceTheWorkerHasFetched(t *testing.T) {
	for name, byID := range map[string]bool{"by name": false, "by topic ID": true} {
		t.Run(name, func(t *testing.T) {
			k := fakekafka.Start(t, fakekafka.Topic("in", 2))
			k.Topic("in").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(1))
			k.Group("g").SetCommitted("in", map[int32]int64{1: 1})
			(&run{shared: new(shared), k: k}).startAtInput()
			started := make(chan *fakekafka.Process)
			k.Go("worker", func(ctx context.Context, p *fakekafka.Process) error {
				started <- p
				<-ctx.Done()
				return nil
			})
			p := <-started
			conn, err := p.DialContext(t.Context(), "tcp", p.Bootstrap())
			require.NoError(t, err)
			defer conn.Close()
			send := func(req kmsg.Request) kmsg.Response {
				resp, err := rawclient.RoundTrip(conn, "worker", req)
				require.NoError(t, err)
				return resp
			}
			committed := func(group string) []int64 {
				req := &kmsg.OffsetFetchRequest{Version: 5, Group: group, Topics: []kmsg.OffsetFetchRequestTopic{{Topic: "in", Partitions: []int32{0, 1}}}}
				partitions := send(req).(*kmsg.OffsetFetchResponse).Topics[0].Partitions
				return []int64{partitions[0].Offset, partitions[1].Offset}
			}
			fetch := kmsg.NewPtrFetchRequest()
			fetch.Version = 11
			fetch.Topics = []kmsg.FetchRequestTopic{{Topic: "in", Partitions: []kmsg.FetchRequestTopicPartition{kmsg.NewFetchRequestTopicPartition()}}}
			if byID {
				info, err := k.Topic("in").Describe()
				require.NoError(t, err)
				fetch.Version, fetch.Topics[0].TopicID = 13, info.ID
			}

			send(fetch) // it may be left from an earlier assignment
			require.Equal(t, []int64{0, 1}, committed("g"))
			require.Equal(t, []int64{0, 1}, committed("g"), "a callback may ask before the client does")
			send(fetch)
			require.Equal(t, []int64{-1, 1}, committed("g"))
			require.Equal(t, []int64{0, 0}, committed("other"))

			send(&kmsg.SyncGroupRequest{Version: 3, Group: "g"})
			require.Equal(t, []int64{0, 1}, committed("g"), "a new assignment starts there again")
		})
	}
}
