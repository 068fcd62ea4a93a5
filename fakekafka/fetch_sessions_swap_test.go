package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// swapper is a client that reads partition 0 from broker 1, and partition 1 from broker 2.
type swapper struct {
	k             *fk.Cluster
	first, second *raw
	secondID      int32 // of the session at broker 2
}

func startSwapper(t *testing.T) swapper {
	k := fk.Start(t, fk.Brokers(2), fk.Topic("o", 2, fk.Replicas(2)), fk.ManualClock(startTime))
	k.Topic("o").MoveLeader(0, 1)
	k.Topic("o").MoveLeader(1, 2)
	s := swapper{k: k, first: dialBroker(t, k, "c", k.Addrs()[0]), second: dialBroker(t, k, "c", k.Addrs()[1])}
	open := func(conn *raw, partition int32) int32 {
		metadata := conn.Do(&kmsg.MetadataRequest{Version: 9}).(*kmsg.MetadataResponse)
		req := fetchFrom(0, 0, 0, "o", partition)
		req.Topics[0].Partitions[0].CurrentLeaderEpoch = metadata.Topics[0].Partitions[partition].LeaderEpoch
		return conn.Do(req).(*kmsg.FetchResponse).SessionID
	}
	open(s.first, 0)
	s.secondID = open(s.second, 1)
	return s
}

func (s swapper) swap() {
	s.k.Topic("o").MoveLeader(0, 2)
	s.k.Topic("o").MoveLeader(1, 1)
}

func TestReopenedNeedsBothBrokersIfTwoLeadersSwap(t *testing.T) {
	t.Parallel()
	for name, untilFirstHasReopened := range map[string]func(s swapper){
		"with both partitions": func(s swapper) {
			s.k.FetchSessions().EvictAll()
			s.swap()
			s.first.openSession("o", 0, 1)
		},
		"before the swap": func(s swapper) {
			s.k.FetchSessions().EvictAll()
			id := s.first.openSession("o", 0)
			s.swap()
			s.first.Do(fetchFrom(0, id, 1, "o", 1))
		},
		"twice": func(s swapper) {
			s.k.FetchSessions().EvictAll()
			s.swap()
			s.first.openSession("o", 0)
			s.first.openSession("o", 1)
		},
		"evicted after the swap": func(s swapper) {
			s.swap()
			s.k.FetchSessions().EvictAll()
			s.first.openSession("o", 0, 1)
		},
		"only the other session was evicted": func(s swapper) {
			s.k.FetchSessions().Evict(s.secondID)
			s.swap()
			s.first.openSession("o", 1)
		},
		"evicted again": func(s swapper) {
			s.k.FetchSessions().EvictAll()
			s.swap()
			s.first.openSession("o", 0, 1)
			s.k.FetchSessions().EvictAll()
			s.first.openSession("o", 1)
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := startSwapper(t)
			untilFirstHasReopened(s)
			require.ErrorContains(t, checkNow(s.k.FetchSessions().Reopened), "of broker 2")
			s.second.openSession("o", 0)
			require.NoError(t, checkNow(s.k.FetchSessions().Reopened))
		})
	}
}

func TestReopenedNeedsNoBrokerThatHasOnlyLostALeader(t *testing.T) {
	t.Parallel()
	s := startSwapper(t)
	s.k.FetchSessions().EvictAll()
	s.k.Topic("o").MoveLeader(1, 1)
	s.first.openSession("o", 0, 1)
	require.NoError(t, checkNow(s.k.FetchSessions().Reopened))
}

func TestReopenedNeedsNoLeaderOfAPartitionThatIsReadFromAFollower(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Brokers(2), fk.Topic("o", 2, fk.Replicas(2)), fk.ManualClock(startTime))
	k.Topic("o").MoveLeader(0, 2)
	k.Topic("o").MoveLeader(1, 2)
	follower := dialBroker(t, k, "c", k.Addrs()[0])
	follower.openSession("o", 0)
	dialBroker(t, k, "c", k.Addrs()[1]).openSession("o", 1)
	k.FetchSessions().EvictAll()
	k.Topic("o").MoveLeader(1, 1)
	follower.openSession("o", 0, 1)
	require.NoError(t, checkNow(k.FetchSessions().Reopened))
}
