package dataplane

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// openPeer is a peer for requests that never wait.
type openPeer struct{ transport.Peer }

func (openPeer) Done() <-chan struct{} { return nil }

// The first incremental fetch does not read the partitions that the full fetch found at their end.
func TestFirstIncrementalFetchSkipsCaughtUpPartitions(t *testing.T) {
	t.Parallel()
	configs, err := config.New(config.Start{PerBroker: map[int32]map[string]string{1: nil}})
	require.NoError(t, err)
	e := eventloop.NewEnv(eventloop.Options{})
	j := journal.New(e, 0)
	st := metadata.NewStore(e, j, metadata.Options{Config: configs, Brokers: []*metadata.Broker{{ID: 1, Alive: true}}})
	require.NoError(t, st.CreateFromSpecs([]metadata.TopicSpec{{Name: "orders", Partitions: 50}}))
	_, err = st.ProduceTo("orders", 7, []partitionlog.Record{{Value: []byte("v")}})
	require.NoError(t, err)
	h := New(Deps{Env: e, Meta: st, Journal: j, Ledger: ledger.New(clockOnly{})})
	h.ResetSessions(1)

	s := &transport.Session{}
	fetch := func(id, epoch, from, to int32, offset int64) *wire.FetchResponse {
		req := kmsg.NewPtrFetchRequest()
		req.Version, req.SessionID, req.SessionEpoch = 12, id, epoch
		req.Topics = []kmsg.FetchRequestTopic{{Topic: "orders"}}
		for i := from; i < to; i++ {
			p := kmsg.NewFetchRequestTopicPartition()
			p.Partition, p.FetchOffset, p.PartitionMaxBytes = i, offset, 1<<20
			req.Topics[0].Partitions = append(req.Topics[0].Partitions, p)
		}
		resp, err := h.fetch(&transport.Request{Key: wire.Fetch, Version: req.Version, NodeID: 1, Body: req, Peer: openPeer{}, Session: s})
		require.NoError(t, err)
		return resp.(*wire.FetchResponse)
	}
	id := fetch(0, 0, 0, 50, 0).SessionID
	due := func() (list []int32) {
		for _, m := range h.cache(1).shardOf(id).cache.Session(id).Due() {
			list = append(list, m.Partition.Partition)
		}
		return list
	}
	require.Equal(t, []int32{7}, due())
	require.Empty(t, fetch(id, 1, 7, 8, 1).Topics)
	require.Empty(t, due())
}

// clockOnly is the environment of a ledger without groups.
type clockOnly struct{ ledger.Env }

func (clockOnly) Wall() int64 { return 0 }
