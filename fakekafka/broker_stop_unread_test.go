package fakekafka_test

import (
	"io"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/run/memnet"
)

// largeValue exceeds the buffer of an in-memory connection.
const largeValue = 3 * memnet.PipeBuffer

// fetchWithoutReading makes broker 1 send a client more than its connection buffers.
func fetchWithoutReading(t *testing.T, k *fk.Cluster, client *raw) *kmsg.FetchRequest {
	require.NoError(t, k.Topic("o").MoveLeader(0, 1))
	k.Topic("o").Produce(fk.Record{Value: make([]byte, largeValue)})
	req := brokertest.FetchRequest("o", 0, 0)
	client.Send(req)
	synctest.Wait()
	return req
}

func TestStopDoesNotWaitForAClientThatDoesNotRead(t *testing.T) {
	t.Parallel()
	for control, stop := range map[string]func(*fk.BrokerHandle) error{
		"Stop":                (*fk.BrokerHandle).Stop,
		"Restart":             (*fk.BrokerHandle).Restart,
		"Remove":              (*fk.BrokerHandle).Remove,
		"RestartAtNewAddress": (*fk.BrokerHandle).RestartAtNewAddress,
		"RestartAfter":        func(b *fk.BrokerHandle) error { return b.RestartAfter(0) },
	} {
		for name, c := range map[string]struct {
			opts           []fk.Option
			latency, takes time.Duration
		}{
			"plain":   {},
			"TLS":     {opts: []fk.Option{fk.TLS(nil)}},
			"latency": {latency: time.Second / 2, takes: time.Millisecond}, // the write begins during the stop
		} {
			t.Run(control+"/"+name, func(t *testing.T) {
				fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
					client := dialRaw(t, k, "c")
					if name == "TLS" {
						require.NoError(t, client.withTLS(k.ClientTLS()))
					}
					k.Broker(1).Latency(c.latency)
					req := fetchWithoutReading(t, k, client)
					require.Equal(t, c.takes, timeOf(func() { require.NoError(t, stop(k.Broker(1))) }))
					require.Empty(t, core.Of(k).Embedded().Servers.Connections())
					require.Zero(t, timeOf(func() { k.AwaitIdle(t) }))

					time.Sleep(time.Second - time.Millisecond)
					require.Greater(t, len(client.Receive(req).(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches), largeValue)
					require.Zero(t, timeOf(func() { require.Empty(t, client.AwaitClosed()) }))
					require.NotContains(t, k.Timeline(), "time limit")
				}, append(c.opts, fk.Brokers(2), fk.Topic("o", 1, fk.Replicas(2)))...)
			})
		}
	}
}

func TestStopCutsOffAResponseThatIsUnreadAfterASecond(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		client := dialRaw(t, k, "c")
		req := fetchWithoutReading(t, k, client)
		for range 20 {
			client.Send(req)
		}
		require.Zero(t, timeOf(func() { k.Broker(1).Stop() }))
		time.Sleep(time.Second)
		synctest.Wait()
		require.Len(t, client.AwaitClosed(), memnet.PipeBuffer)
		require.Contains(t, k.Timeline(), `broker 1 closes a connection after 1s, although client "c" has not received its response`)
	}, fk.Topic("o", 1))
}

func TestCloseAfterAStopDoesNotWaitForAClientThatDoesNotRead(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		fetchWithoutReading(t, k, dialRaw(t, k, "c"))
		require.Zero(t, timeOf(func() {
			k.Broker(1).Stop()
			k.Close()
		}))
	}, fk.Topic("o", 1))
}

// Without the acknowledgement, a producer that is not idempotent would write a duplicate.
func TestStopDeliversAnAcknowledgementBehindUnreadResponses(t *testing.T) {
	t.Parallel()
	const hookTime = 50 * time.Millisecond
	for name, c := range map[string]struct {
		obstruct    func(*fk.Cluster)
		takes       time.Duration
		isDelivered bool
	}{
		"queued": {func(*fk.Cluster) {}, 0, true},
		"hook": {func(k *fk.Cluster) {
			k.On(fk.Produce).Observe(func(*fk.Call) { time.Sleep(hookTime) })
		}, hookTime, true},
		"held response": {func(k *fk.Cluster) { k.On(fk.Produce).HoldReply() }, 0, false},
		"hook before": {func(k *fk.Cluster) {
			k.On(fk.Produce).Before(func(*fk.Call) { time.Sleep(hookTime) })
		}, 0, false},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				defer k.ReleaseAll()
				c.obstruct(k)
				k.Broker(1).Latency(time.Millisecond) // a delayed response does not block the next request
				client := dialRaw(t, k, "c")
				fetch := fetchWithoutReading(t, k, client)
				time.Sleep(10 * time.Millisecond)
				produce := brokertest.ProduceRequest("o", 0, brokertest.Batch(t, 1, 1))
				client.Send(produce)
				synctest.Wait()
				require.Equal(t, c.takes, timeOf(func() { k.Broker(1).Restart() }))

				time.Sleep(2 * hookTime)
				client.Receive(fetch)
				if c.isDelivered {
					require.Equal(t, int64(1), client.Receive(produce).(*kmsg.ProduceResponse).Topics[0].Partitions[0].BaseOffset)
				}
				require.Zero(t, timeOf(func() { require.Empty(t, client.AwaitClosed()) }))
			}, fk.Topic("o", 1))
		})
	}
}

func TestStopDeliversTheResponseThatWaitsForRoomInTheSendQueue(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		k.Broker(1).Latency(time.Millisecond)
		client := dialRaw(t, k, "c")
		req := fetchWithoutReading(t, k, client)
		const queued = (16 << 20) / largeValue // the size of the queue
		for range 2 * queued {
			client.Send(req)
		}
		time.Sleep(10 * time.Millisecond)
		require.Zero(t, timeOf(func() { k.Broker(1).Stop() }))
		for range queued + 1 {
			require.Greater(t, client.Skip(), largeValue)
		}
		require.Empty(t, client.AwaitClosed())
	}, fk.Topic("o", 1))
}

// hidingListener accepts connections whose sockets cannot be inspected.
type hidingListener struct{ net.Listener }

func (l hidingListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return struct{ net.Conn }{conn}, nil
}

func TestStopDoesNotWaitForASocketThatIsNotRead(t *testing.T) {
	t.Parallel()
	for name, opts := range map[string][]fk.Option{
		"TCP": nil,
		"TLS": {fk.TLS(nil)},
		"hidden": {fk.ListenFunc(func(network, address string) (net.Listener, error) {
			l, err := net.Listen(network, address)
			return hidingListener{l}, err
		})},
	} {
		t.Run(name, func(t *testing.T) {
			k := fk.Start(t, append(opts, fk.Topic("o", 1))...)
			const total = 32 << 20 // more than the buffers of a socket hold
			for range total / largeValue {
				k.Topic("o").Produce(fk.Record{Value: make([]byte, largeValue)})
			}
			client, req := dialRaw(t, k, "c"), brokertest.FetchRequest("o", 0, 0)
			if name == "TLS" {
				require.NoError(t, client.withTLS(k.ClientTLS()))
			}
			req.MaxBytes, req.Topics[0].Partitions[0].PartitionMaxBytes = total, total
			client.Send(req)
			_, err := io.ReadFull(client, make([]byte, 4)) // the write has begun
			require.NoError(t, err)
			require.NoError(t, k.Broker(1).Restart())
			require.NotContains(t, k.Timeline(), "broker 1 stops after")
			require.Empty(t, core.Of(k).Embedded().Servers.Connections())
		})
	}
}
