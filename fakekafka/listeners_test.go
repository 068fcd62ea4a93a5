package fakekafka_test

import (
	"crypto/tls"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestResponsesNameTheListenerInUse(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Brokers(2), fakekafka.Topic("orders", 2), fakekafka.ClusterID("prod-eu"),
		fakekafka.Config("node.id", "0"),
		fakekafka.Config("listeners", "HOST://127.0.0.1:0,CONTROLLER://127.0.0.1:0,DOCKER://127.0.0.1:0"),
		fakekafka.Config("advertised.listeners", "DOCKER://kafka.test:29092"),
		fakekafka.Config("listener.security.protocol.map", "HOST:PLAINTEXT,DOCKER:PLAINTEXT"))
	listeners := k.Listeners()
	require.Len(t, listeners, 2)
	require.Equal(t, k.Addrs(), listeners[0].BoundAddrs)
	require.Equal(t, []string{"kafka.test:29092", "kafka.test:29093"}, k.Listener("docker").Addrs)
	k.Broker(0).Restart()
	require.Equal(t, listeners, k.Listeners())

	for _, l := range listeners {
		check := func(id int32, host string, port int32) {
			t.Helper()
			require.Equal(t, l.Addrs[id], fmt.Sprint(host, ":", port))
		}
		r := dialBroker(t, k, "app", l.BoundAddrs[0])
		m := r.Do(&kmsg.MetadataRequest{Version: 12}).(*kmsg.MetadataResponse)
		require.Equal(t, "prod-eu", *m.ClusterID)
		require.Len(t, m.Brokers, 2)
		for _, b := range m.Brokers {
			check(b.NodeID, b.Host, b.Port)
		}
		b := r.Do(&kmsg.DescribeClusterRequest{}).(*kmsg.DescribeClusterResponse).Brokers[1]
		check(b.NodeID, b.Host, b.Port)
		c := r.Do(&kmsg.FindCoordinatorRequest{CoordinatorKey: "g"}).(*kmsg.FindCoordinatorResponse)
		check(c.NodeID, c.Host, c.Port)
		hint := r.Do(versioned(produceTo(t, "orders", 1), 10)).(*kmsg.ProduceResponse).Brokers[0]
		check(hint.NodeID, hint.Host, hint.Port)
	}

	described := dialBroker(t, k, "app", k.Broker(1).Addr()).Do(&kmsg.DescribeConfigsRequest{Version: 4, Resources: []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: "1", ConfigNames: []string{"advertised.listeners", "node.id"}},
	}}).(*kmsg.DescribeConfigsResponse)
	got := map[string]string{}
	for _, c := range described.Resources[0].Configs {
		got[c.Name] = *c.Value
	}
	require.Equal(t, map[string]string{"node.id": "1", "advertised.listeners": "HOST://" + k.Addrs()[1] + ",DOCKER://kafka.test:29093"}, got)
}

func TestListenersHaveTheirOwnProtocols(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.InMemoryNetwork(), fakekafka.User("alice", password), fakekafka.Advertise("proxy.test:1"),
		fakekafka.Listener("INTERNAL", fakekafka.ListenerConfig{Protocol: fakekafka.Plaintext}),
		fakekafka.Listener("EXTERNAL", fakekafka.ListenerConfig{Protocol: fakekafka.SASLSSL}))
	require.Equal(t, "proxy.test:1", k.Bootstrap())
	require.Equal(t, "ANONYMOUS", dialRaw(t, k, "app").principal())
	r := dialBroker(t, k, "app", k.Listener("EXTERNAL").Bootstrap())
	require.NoError(t, r.withTLS(k.ClientTLS()))
	require.Zero(t, r.login("alice", password))
	require.Equal(t, "alice", r.principal())
}

func TestHandlesUseConfiguredNodeIDs(t *testing.T) {
	t.Parallel()
	for _, first := range []int{0, 1001} {
		rec := faketb.New(t)
		k := fakekafka.Start(rec, fakekafka.Brokers(2), fakekafka.Config("node.id", fmt.Sprint(first)), fakekafka.Topic("orders", 1, fakekafka.Replicas(2)))
		require.Equal(t, []int{first, first + 1}, k.NodeIDs())
		k.On(fakekafka.ListGroups).Broker(first).Fail(fakekafka.CoordinatorNotAvailable)
		for _, id := range k.NodeIDs() {
			resp := dialBroker(t, k, "app", k.Broker(id).Addr()).Do(&kmsg.ListGroupsRequest{})
			require.Equal(t, id == first, resp.(*kmsg.ListGroupsResponse).ErrorCode != 0)
		}
		require.Equal(t, 1, k.Requests(fakekafka.ListGroups).Broker(first).Count())
		require.Equal(t, 2, k.Requests(fakekafka.ListGroups).Count())

		k.Join("g", fakekafka.Member{ClientID: "scripted", Topics: []string{"orders"}})
		for _, id := range []int{first + 1, first} {
			k.Group("g").MoveCoordinator(id)
			k.Group("g").AwaitStable(t, 1)
			k.Topic("orders").MoveLeader(0, id)
			require.Equal(t, id, k.Topic("orders").Leader(0))
		}
		require.Empty(t, rec.Errors())
		k.Broker(first + 2).Stop()
		require.Contains(t, rec.End(), fmt.Sprintf("%d to %d", first, first+1))
	}
}

func TestWarnsBeyondLoopback(t *testing.T) {
	t.Parallel()
	for addr, warnings := range map[string]int{"127.0.0.1:0": 0, "localhost:0": 0, ":0": 1} {
		var log strings.Builder
		fakekafka.Start(t, fakekafka.Brokers(2), fakekafka.Listen(addr), fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil)))).Close()
		require.Equal(t, warnings, strings.Count(log.String(), "beyond loopback"), addr)
	}
}

func TestVersionLimitsApiVersions(t *testing.T) {
	t.Parallel()
	r := dialRaw(t, fakekafka.Start(t, fakekafka.Version("2.8")), "app")
	req := &kmsg.ApiVersionsRequest{Version: 4, ClientSoftwareName: "a", ClientSoftwareVersion: "1"}
	r.Send(req)
	fallback, err := r.TryReceive(&kmsg.ApiVersionsRequest{})
	require.NoError(t, err)
	require.Equal(t, []kmsg.ApiVersionsResponseApiKey{{ApiKey: 18, MaxVersion: 3}}, fallback.(*kmsg.ApiVersionsResponse).ApiKeys)

	resp := r.Do(versioned(req, 3)).(*kmsg.ApiVersionsResponse)
	require.Contains(t, resp.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: 1, MinVersion: 0, MaxVersion: 12})
	require.Less(t, resp.ApiKeys[len(resp.ApiKeys)-1].ApiKey, int16(fakekafka.ConsumerGroupHeartbeat))
	require.Empty(t, resp.FinalizedFeatures)
}

func TestBadListenerAndSecurityOptions(t *testing.T) {
	t.Parallel()
	for want, opts := range map[string][]fakekafka.Option{
		"choose from 2.8":     {fakekafka.Version("1.0")},
		`ClusterID("")`:       {fakekafka.ClusterID("")},
		"must not be empty":   {fakekafka.User("", password)},
		"no listener uses it": {fakekafka.User("alice", password), fakekafka.Config("listeners", "PLAINTEXT://127.0.0.1:0")},
		"needs a chain":       {fakekafka.TLS(&tls.Config{Certificates: make([]tls.Certificate, 1)})},
		"must be equal":       {fakekafka.Config("node.id", "1"), fakekafka.Config("broker.id", "2")},
		"node.id":             {fakekafka.Config("node.id", "2147483647"), fakekafka.Brokers(2)},
	} {
		_, err := fakekafka.New(opts...)
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), password)
	}
}
