package fakekafka_test

import (
	"fmt"
	"io"
	"log/slog"
	"net"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/run/sockets"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

func dial(t testing.TB, addr string) *rawclient.Client {
	t.Helper()
	return rawclient.Dial(t, addr, "lifecycle")
}

func metadata(topics ...string) *kmsg.MetadataRequest {
	req := kmsg.NewPtrMetadataRequest()
	req.Version = 12
	for _, name := range topics {
		t := kmsg.NewMetadataRequestTopic()
		t.Topic = kmsg.StringPtr(name)
		req.Topics = append(req.Topics, t)
	}
	return req
}

func describe(t testing.TB, addr string, topics ...string) *kmsg.MetadataResponse {
	t.Helper()
	return dial(t, addr).Do(metadata(topics...)).(*kmsg.MetadataResponse)
}

// clusterGoroutines returns the stacks of all cluster goroutines. Do not call it in a parallel
// test, because other clusters are running then.
func clusterGoroutines() []string {
	buf := make([]byte, 1<<20)
	buf = buf[:runtime.Stack(buf, true)]
	var left []string
	for stack := range strings.SplitSeq(string(buf), "\n\n") {
		if strings.Contains(stack, "fakekafka/internal/") && !strings.Contains(stack, "testing.tRunner") {
			left = append(left, stack)
		}
	}
	return left
}

func requireNoClusterGoroutines(t *testing.T) {
	t.Helper()
	// The last instructions of a goroutine that Close has waited for may still run.
	require.Eventually(t, func() bool { return len(clusterGoroutines()) == 0 }, 20*time.Second, time.Millisecond, "%v", clusterGoroutines())
}

func TestStartTwice(t *testing.T) {
	t.Parallel()
	a := fakekafka.Start(t, fakekafka.Topic("a", 1))
	b := fakekafka.Start(t, fakekafka.Topic("b", 2))
	require.NotEqual(t, a.Bootstrap(), b.Bootstrap())
	require.Len(t, describe(t, a.Bootstrap()).Topics, 1)
	require.Len(t, describe(t, b.Bootstrap(), "b").Topics[0].Partitions, 2)
	require.NotEqual(t, describe(t, a.Bootstrap()).ClusterID, describe(t, b.Bootstrap()).ClusterID)
}

func TestStartInParallel(t *testing.T) {
	t.Parallel()
	for i := range 20 {
		t.Run(fmt.Sprint(i), func(t *testing.T) {
			t.Parallel()
			k := fakekafka.Start(t, fakekafka.Topic("t", i+1))
			require.Len(t, describe(t, k.Bootstrap(), "t").Topics[0].Partitions, i+1)
		})
	}
}

func TestManyConcurrentClusters(t *testing.T) { // not parallel: it inspects all goroutines
	const n = 200
	all := make([]*fakekafka.Cluster, n)
	var wg sync.WaitGroup
	for i := range all {
		wg.Go(func() {
			var err error
			all[i], err = fakekafka.New(fakekafka.Topic("t", 3))
			assert.NoError(t, err)
		})
	}
	wg.Wait()
	for _, k := range all {
		require.NotNil(t, k)
		require.Len(t, describe(t, k.Bootstrap(), "t").Topics[0].Partitions, 3)
	}
	for _, k := range all {
		wg.Go(k.Close)
	}
	wg.Wait()
	requireNoClusterGoroutines(t)
}

// join sends a JoinGroup, which waits for the initial rebalance delay.
func join(t testing.TB, c *rawclient.Client) {
	t.Helper()
	c.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"})
	req := kmsg.NewPtrJoinGroupRequest()
	req.Group, req.SessionTimeoutMillis, req.RebalanceTimeoutMillis, req.ProtocolType = "g", 30000, 60000, "consumer"
	p := kmsg.NewJoinGroupRequestProtocol()
	p.Name = "range"
	req.Protocols = append(req.Protocols, p)
	c.Send(req)
}

func fetch(topic string) *kmsg.FetchRequest {
	req := brokertest.FetchRequest(topic, time.Minute, 0)
	req.Version = 11
	return req
}

func TestCloseWhileRequestsWait(t *testing.T) { // not parallel: it inspects all goroutines
	k, err := fakekafka.New(fakekafka.Topic("t", 1), fakekafka.Brokers(2), fakekafka.Config("group.initial.rebalance.delay.ms", "60000"))
	require.NoError(t, err)
	idle := dial(t, k.Bootstrap())
	half := dial(t, k.Bootstrap()) // in the middle of a frame
	_, err = half.Write([]byte{0, 0, 1, 0, 0, 3})
	require.NoError(t, err)
	joining, fetching := dial(t, k.Bootstrap()), dial(t, k.Bootstrap())
	join(t, joining)
	fetching.Send(fetch("t"))
	behind := dial(t, k.Bootstrap()) // a request behind one that waits
	behind.Send(fetch("t"))
	behind.Send(metadata())
	other := dial(t, k.Addrs()[1])
	other.Do(metadata())

	began := time.Now()
	k.Close()
	require.Less(t, time.Since(began), 5*time.Second)
	for _, c := range []*rawclient.Client{idle, half, joining, fetching, behind, other} {
		c.AwaitClosed()
	}
	requireNoClusterGoroutines(t)
	for _, addr := range k.Addrs() {
		_, err := net.Dial("tcp", addr)
		require.Error(t, err, "something still listens on %s", addr)
	}
	k.Close() // a second call does nothing
}

func TestCloseWhileClientsConnect(t *testing.T) { // not parallel: it inspects all goroutines
	for range 10 {
		k, err := fakekafka.New(fakekafka.Topic("t", 1))
		require.NoError(t, err)
		var wg sync.WaitGroup
		for range 10 {
			wg.Go(func() {
				for {
					nc, err := net.Dial("tcp", k.Bootstrap())
					if err != nil {
						return // closed
					}
					_, _ = nc.Write(rawclient.Encode("lifecycle", metadata(), 1))
					_, _ = nc.Read(make([]byte, 100))
					nc.Close()
				}
			})
		}
		describe(t, k.Bootstrap())
		k.Close()
		wg.Wait()
	}
	requireNoClusterGoroutines(t)
}

func TestAutoCreateTopics(t *testing.T) {
	t.Parallel()
	for _, on := range []bool{true, false} {
		k := fakekafka.Start(t, fakekafka.AutoCreateTopics(on))
		req := metadataRequest()
		topic := kmsg.NewMetadataRequestTopic()
		topic.Topic = kmsg.StringPtr("asked-for")
		req.Topics, req.AllowAutoTopicCreation = append(req.Topics, topic), true
		dialRaw(t, k, "client").Do(req)
		_ = k.Timeline() // waits for the control loop to create the topic
		want := 0
		if on {
			want = 1
		}
		require.Equal(t, want, k.Topic("asked-for").Partitions())
	}
}

func TestBadOptions(t *testing.T) {
	t.Parallel()
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer taken.Close()
	for _, c := range []struct {
		opts []fakekafka.Option
		want []string
	}{
		{[]fakekafka.Option{nil}, []string{"option 1 is nil"}},
		{[]fakekafka.Option{fakekafka.Brokers(0)}, []string{"Brokers(0)", "1 to 1000"}},
		{[]fakekafka.Option{fakekafka.Brokers(2), fakekafka.Racks("a")}, []string{"racks", "1 given for 2 brokers"}},
		{[]fakekafka.Option{fakekafka.Topic("a b", 1)}, []string{`topic "a b"`}},
		{[]fakekafka.Option{fakekafka.Topic("t", 0)}, []string{`Topic("t", 0)`}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1), fakekafka.Topic("t", 2)}, []string{`topic "t"`, "twice"}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1, fakekafka.Replicas(3))}, []string{`topic "t"`, "replication factor of 3", "1 broker", "cordoned; use Brokers(3), or fewer Replicas"}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1, fakekafka.Replicas(0))}, []string{`Topic("t")`, "Replicas(0)"}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1, fakekafka.With("retention.ms", "soon"))}, []string{`topic "t"`, "retention.ms", "soon"}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1, fakekafka.With("retention.ms", "1"), fakekafka.With("retention.ms", "2"))}, []string{`Topic("t"): With("retention.ms") is given twice`}},
		{[]fakekafka.Option{fakekafka.Config("session.timeout.ms", "100")}, []string{"it is a client config: set it in the client", "group.consumer.session.timeout.ms"}},
		{[]fakekafka.Option{fakekafka.Topic("t", 1, fakekafka.With("no.such", "1"))}, []string{`topic "t"`, "no.such"}},
		{[]fakekafka.Option{fakekafka.Config("no.such.setting", "1")}, []string{"no.such.setting"}},
		{[]fakekafka.Option{fakekafka.Config("num.partitions", "many")}, []string{"num.partitions", "many"}},
		{[]fakekafka.Option{fakekafka.Config("num.partitions", "1"), fakekafka.Config("num.partitions", "1")}, []string{"num.partitions", "twice"}},
		{[]fakekafka.Option{fakekafka.Config("authorizer.class.name", "com.example.Authorizer")}, []string{"authorizer.class.name"}},
		{[]fakekafka.Option{fakekafka.Listen("")}, []string{"Listen"}},
		{[]fakekafka.Option{fakekafka.Listen("localhost")}, []string{"listen", `"localhost"`, "HOST:PORT"}},
		{[]fakekafka.Option{fakekafka.Listen("127.0.0.1:70000")}, []string{"listen", "70000"}},
		{[]fakekafka.Option{fakekafka.Listen("127.0.0.1:65535"), fakekafka.Brokers(2)}, []string{"listen", "65536"}},
		{[]fakekafka.Option{fakekafka.Listen(taken.Addr().String())}, []string{"broker 1", taken.Addr().String(), "in use"}},
		{[]fakekafka.Option{fakekafka.Advertise("")}, []string{"Advertise"}},
		{[]fakekafka.Option{fakekafka.Logger(nil)}, []string{"Logger(nil)"}},
		{[]fakekafka.Option{fakekafka.Seed(0)}, []string{"Seed(0)"}},
		{[]fakekafka.Option{fakekafka.WaitLimit(0)}, []string{"WaitLimit(0s)"}},
		{[]fakekafka.Option{fakekafka.Assignor("x", nil)}, []string{`Assignor("x")`}},
	} {
		k, err := fakekafka.New(c.opts...)
		if k != nil {
			k.Close()
		}
		if assert.Error(t, err, "%v", c.want) {
			for _, s := range c.want {
				assert.ErrorContains(t, err, s)
			}
			assert.NotContains(t, err.Error(), "\n", "one line")
			assert.True(t, strings.HasPrefix(err.Error(), "fakekafka: "), err.Error())
		}
	}
}

func TestIgnoredConfigsAreLoggedOnce(t *testing.T) {
	t.Parallel()
	var log brokertest.LogBuffer
	logger := slog.New(slog.NewTextHandler(&log, nil))
	k, err := fakekafka.New(fakekafka.Brokers(3), fakekafka.Logger(logger), fakekafka.Config("num.io.threads", "4"), fakekafka.Config("num.partitions", "3"))
	require.NoError(t, err)
	defer k.Close()
	require.Equal(t, 1, strings.Count(log.String(), "num.io.threads"), log.String())
	require.NotContains(t, log.String(), "num.partitions", "it has an effect")
}

func TestStartFailsTheTestForABadOption(t *testing.T) {
	t.Parallel()
	require.Contains(t, faketb.FatalMessage(t, func(tb testing.TB) { fakekafka.Start(tb, fakekafka.Brokers(-1)) }), "Brokers(-1)")
}

func TestNoLeaksNamesTheClient(t *testing.T) {
	t.Parallel()
	p := faketb.New(t)
	k := fakekafka.Start(p, fakekafka.NoLeaks())
	dial(t, k.Bootstrap()).Do(metadata())
	require.Contains(t, p.End(), `still connected at the end of the test: "lifecycle"`)

	p = faketb.New(t)
	k = fakekafka.Start(p)
	dial(t, k.Bootstrap()).Do(metadata())
	require.Empty(t, p.End())
	require.Contains(t, strings.Join(p.Logs(), "\n"), `"lifecycle"`)
}

// reportsCloseBeforeRead reports whether the system shows a peer's close while its data is unread.
func reportsCloseBeforeRead(t *testing.T) bool {
	l, err := net.ListenTCP("tcp", &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1)})
	require.NoError(t, err)
	defer l.Close()
	c := dial(t, l.Addr().String())
	server, err := l.AcceptTCP()
	require.NoError(t, err)
	defer server.Close()
	c.Send(metadata())
	require.NoError(t, c.Close())
	sockets.FlushLoopback()
	return sockets.HungUp(server)
}

// The broker does not read from a connection while a fetch waits on it, so it has not yet seen the
// close.
func TestNoLeaksIgnoresClosedConnectionWithWaitingFetch(t *testing.T) {
	t.Parallel()
	for name, behind := range map[string]int{"a fetch waits": 0, "requests are queued behind it": 2} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if behind > 0 && runtime.GOOS == "windows" && !reportsCloseBeforeRead(t) {
				t.Skip("Wine reports no close while unread data remains")
			}
			p := faketb.New(t)
			k := fakekafka.Start(p, fakekafka.Topic("orders", 1), fakekafka.NoLeaks())
			c := dial(t, k.Bootstrap())
			fetch := brokertest.FetchRequest("orders", 20*time.Second, 0)
			fetch.Version = 11
			c.Send(fetch)
			k.Requests(fakekafka.Fetch).AwaitCount(t, 1)
			for range behind {
				c.Send(metadata())
			}
			require.NoError(t, c.Close())
			require.Empty(t, p.End())
		})
	}
}

// In a controlled shutdown, Apache Kafka 4.3.1 responds to a waiting join or sync with
// NOT_COORDINATOR and then closes the connection. A killed broker does not respond.
func TestStopRespondsToWaitingJoin(t *testing.T) {
	for name, s := range map[string]struct {
		stop     func(*fakekafka.BrokerHandle) error
		responds bool
	}{
		"stop": {(*fakekafka.BrokerHandle).Stop, true},
		"kill": {(*fakekafka.BrokerHandle).Kill, false},
	} {
		t.Run(name, func(t *testing.T) {
			k := startRaw(t, fakekafka.Brokers(2))
			require.NoError(t, k.Group("billing").MoveCoordinator(1))
			joinRaw(t, k, "billing", "stays")
			waits := &rawMember{raw: dialRaw(t, k, "waits"), group: "billing"}
			waits.id = waits.Do(waits.join()).(*kmsg.JoinGroupResponse).MemberID
			join := waits.join()
			waits.Send(join)
			require.Eventually(t, func() bool {
				return slices.ContainsFunc(k.Group("billing").State().Members, func(m fakekafka.MemberState) bool { return m.ParkedIn == "join" })
			}, 10*time.Second, time.Millisecond)
			require.NoError(t, s.stop(k.Broker(1)))
			resp, err := waits.TryReceive(join)
			if !s.responds {
				require.Error(t, err)
				return
			}
			require.NoError(t, err)
			require.Equal(t, int16(fakekafka.NotCoordinator), resp.(*kmsg.JoinGroupResponse).ErrorCode)
			_, err = waits.Read(make([]byte, 1))
			require.ErrorIs(t, err, io.EOF)
		})
	}
}

func TestConfigAcceptsContainerSettings(t *testing.T) {
	t.Parallel()
	const id = "AAECAwQFBgcICQoLDA0ODw"
	k := fakekafka.Start(t, fakekafka.Config("cluster.id", id),
		fakekafka.Config("confluent.license.topic.replication.factor", "1"),
		fakekafka.Config("rest.bootstrap.servers", "kafka:9092"),
		fakekafka.Config("schema.registry.url", "http://registry:8081"))
	metadata := dialRaw(t, k, "admin").Do(&kmsg.MetadataRequest{Version: 9}).(*kmsg.MetadataResponse)
	require.Equal(t, id, *metadata.ClusterID)

	for _, misspelled := range []string{"clusterid", "num.partition", "zookeeper.conect", "producer.id.expiration"} {
		_, err := fakekafka.New(fakekafka.Config(misspelled, "1"))
		require.ErrorContains(t, err, misspelled)
	}
	_, err := fakekafka.New(fakekafka.Config("cluster.id", ""))
	require.ErrorContains(t, err, "1 to 255 bytes")
}
