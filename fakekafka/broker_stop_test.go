package fakekafka_test

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// The results of Stop for fetches are those of Apache Kafka 4.3.1 after SIGTERM. A fetch without a
// leader epoch may read from a follower from v11 on, so the leader change does not end its wait.
func TestShutdownRespondsToWaitingRequests(t *testing.T) {
	fetch := func(version int16, withEpoch bool) func(epoch int32) kmsg.Request {
		return func(epoch int32) kmsg.Request {
			req := brokertest.FetchRequest("orders", time.Minute, 0)
			if req.Version = version; withEpoch {
				req.Topics[0].Partitions[0].CurrentLeaderEpoch = epoch
			}
			return req
		}
	}
	produce := func(int32) kmsg.Request { return brokertest.ProduceRequest("orders", 0, brokertest.Batch(t, 1, 1)) }
	stop, kill := (*fakekafka.BrokerHandle).Stop, (*fakekafka.BrokerHandle).Kill
	const noResponse = fakekafka.NoError
	for name, c := range map[string]struct {
		end     func(*fakekafka.BrokerHandle) error
		request func(epoch int32) kmsg.Request
		want    fakekafka.ErrorCode
	}{
		"fetch":               {stop, fetch(11, true), fakekafka.FencedLeaderEpoch},
		"old fetch":           {stop, fetch(4, false), fakekafka.NotLeaderOrFollower},
		"fetch without epoch": {stop, fetch(11, false), noResponse},
		"produce":             {stop, produce, fakekafka.NotLeaderOrFollower},
		"fetch, removed":      {(*fakekafka.BrokerHandle).Remove, fetch(11, true), fakekafka.NotLeaderOrFollower},
		"fetch, killed":       {kill, fetch(11, true), noResponse},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				k := fakekafka.Start(t, fakekafka.InMemoryNetwork(), fakekafka.Brokers(3), fakekafka.Topic("orders", 1, fakekafka.Replicas(3)))
				orders := k.Topic("orders")
				require.NoError(t, orders.MoveLeader(0, 2))
				require.NoError(t, orders.Replica(0, 3).Stall())
				info, err := orders.Describe()
				require.NoError(t, err)
				req := c.request(info.Partitions[0].LeaderEpoch)
				var clients []*raw
				for range 20 {
					clients = append(clients, dialBroker(t, k, "waits", k.Addrs()[1]))
					clients[len(clients)-1].Send(req)
				}
				synctest.Wait()

				began := time.Now()
				require.NoError(t, c.end(k.Broker(2)))
				require.Zero(t, time.Since(began))
				for _, client := range clients {
					if c.want != noResponse {
						codes := brokertest.ErrorCodes(client.Receive(req))
						require.Contains(t, codes, wire.Code(c.want))
					}
					_, err := client.Read(make([]byte, 1))
					require.ErrorIs(t, err, io.EOF)
				}
			})
		})
	}
}

func TestShutdownDoesNotWaitForWithheldResponse(t *testing.T) {
	t.Parallel()
	// Each function withholds the response to the fetch that it sends.
	for name, withhold := range map[string]func(k *fakekafka.Cluster, send func()) (release func()){
		"pause": func(k *fakekafka.Cluster, send func()) func() {
			send()
			k.Group("billing").Member("waits").Pause()
			return func() {}
		},
		"isolation": func(k *fakekafka.Cluster, send func()) func() {
			send()
			k.Broker(2).Isolate("waits")
			return func() {}
		},
		"hold": func(k *fakekafka.Cluster, send func()) func() {
			hold := k.On(fakekafka.Fetch).HoldReply()
			send()
			return hold.Release
		},
	} {
		t.Run(name, func(t *testing.T) {
			fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
				require.NoError(t, k.Topic("orders").MoveLeader(0, 2))
				require.NoError(t, k.Group("billing").MoveCoordinator(1))
				joinRaw(t, k, "billing", "waits")
				client := dialBroker(t, k, "waits", k.Addrs()[1])
				req := brokertest.FetchRequest("orders", time.Minute, 0)
				req.Version = 4 // the leader change ends its wait
				release := withhold(k, func() { client.Send(req); synctest.Wait() })
				defer release()

				began := time.Now()
				require.NoError(t, k.Broker(2).Stop())
				require.Zero(t, time.Since(began))
				_, err := client.Read(make([]byte, 1))
				require.ErrorIs(t, err, io.EOF)
			}, fakekafka.Brokers(3), fakekafka.Topic("orders", 1, fakekafka.Replicas(3)))
		})
	}
}
