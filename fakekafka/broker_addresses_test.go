package fakekafka_test

import (
	"errors"
	"net"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func brokerIDs(r *raw) (ids []int32) {
	for _, b := range r.Do(&kmsg.MetadataRequest{Version: 9}).(*kmsg.MetadataResponse).Brokers {
		ids = append(ids, b.NodeID)
	}
	return ids
}

func TestBrokersWithChosenIDsSurviveARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	k := fk.Start(t, fk.DataDir(dir), fk.Broker(1_000_000, ""), fk.Broker(0, ""), fk.Topic("o", 2))
	require.NoError(t, k.Broker(5).Add(""))
	added, _ := k.AddBroker()
	require.Equal(t, 1_000_001, added.ID())
	require.Equal(t, []int32{0, 5, 1_000_000, 1_000_001}, brokerIDs(dialRaw(t, k, "c")))
	k.Topic("o").MoveLeader(0, 5)
	require.Equal(t, fk.NoError, producedCodes(dialBroker(t, k, "c", k.Broker(5).Addr()).Do(produceTo(t, "o", 0)))[0])
	k.Broker(0).Remove()
	k.Broker(0).Add("")
	require.Len(t, brokerIDs(dialBroker(t, k, "c", k.Broker(0).Addr())), 4)
	k.Close()

	_, err := fk.New(fk.DataDir(dir), fk.Broker(0, ""))
	require.ErrorContains(t, err, "Broker options")
	k = fk.Start(t, fk.DataDir(dir), fk.Broker(5, ""), fk.Broker(1_000_000, ""))
	require.Equal(t, 5, k.Topic("o").Leader(0))
	require.Len(t, k.Topic("o").Records(), 1)
}

// customListener has its own error for being closed, as the listeners of virtual networks do.
type customListener struct {
	net.Listener
	open *atomic.Int32
}

func (l customListener) Accept() (net.Conn, error) {
	nc, err := l.Listener.Accept()
	if err != nil {
		return nil, errors.New("closed")
	}
	return struct{ net.Conn }{nc}, nil
}

func (l customListener) Close() error {
	l.open.Add(-1)
	return l.Listener.Close()
}

func TestListenFuncGetsEachBrokersAddress(t *testing.T) {
	t.Parallel()
	var asked []string
	var open atomic.Int32
	listen := func(network, address string) (net.Listener, error) {
		asked = append(asked, address)
		l, err := net.Listen(network, "127.0.0.1:0")
		open.Add(1)
		return customListener{l, &open}, err
	}
	k := fk.Start(t, fk.ListenFunc(listen), fk.Listen("a:100"), fk.Broker(9, "b:7"), fk.Broker(3, ""), fk.Broker(20, ""))
	k.Broker(4).Add("c:1")
	k.Broker(1).Add("")
	require.Equal(t, []string{"a:100", "b:7", "a:102", "c:1", "a:104"}, asked)
	require.Equal(t, []int32{1, 3, 4, 9, 20}, brokerIDs(dialRaw(t, k, "c")))
	k.Close()
	require.Zero(t, open.Load())
}

func TestInvalidBrokerAndVersionOptions(t *testing.T) {
	t.Parallel()
	for want, opts := range map[string][]fk.Option{
		"a node ID is from 0":    {fk.Broker(-1, "")},
		"not HOST:PORT":          {fk.Broker(0, "9092")},
		"given twice":            {fk.Broker(0, ""), fk.Broker(0, "")},
		"contradicts":            {fk.Broker(0, ""), fk.Brokers(2)},
		"omit the configs":       {fk.Broker(0, ""), fk.Config("node.id", "0")},
		"its own addresses":      {fk.Broker(0, "127.0.0.1:0"), fk.InMemoryNetwork()},
		"cannot be combined":     {fk.ListenFunc(net.Listen), fk.InMemoryNetwork()},
		"ListenFunc(nil)":        {fk.ListenFunc(nil)},
		"neither a listener":     {fk.ListenFunc(func(_, _ string) (net.Listener, error) { return nil, nil })},
		"that is served is 4":    {fk.MaxVersion(fk.Fetch, 3)},
		"or -1 to remove":        {fk.MaxVersion(fk.Fetch, -2)},
		"clients need this API":  {fk.MaxVersion(fk.ApiVersions, -1)},
		"MaxVersion(AnyAPI, 1):": {fk.MaxVersion(fk.AnyAPI, 1)},
	} {
		_, err := fk.New(opts...)
		require.ErrorContains(t, err, want)
	}
	k, err := fk.New()
	require.NoError(t, err)
	defer k.Close()
	require.ErrorContains(t, k.Broker(1).Add(""), "already exists")
	require.ErrorContains(t, k.Broker(2).Add(k.Bootstrap()), "can't listen")
	require.NoError(t, k.Broker(2).Add(""), "a failed attempt leaves nothing behind")
}

func TestMaxVersionLimitsOneAPI(t *testing.T) {
	t.Parallel()
	advertised := func(k *fk.Cluster) (map[fk.API]int16, map[string]int16) {
		req := &kmsg.ApiVersionsRequest{Version: 3, ClientSoftwareName: "a", ClientSoftwareVersion: "1"}
		resp := dialRaw(t, k, "c").Do(req).(*kmsg.ApiVersionsResponse)
		versions, features := map[fk.API]int16{}, map[string]int16{}
		for _, a := range resp.ApiKeys {
			versions[fk.API(a.ApiKey)] = a.MaxVersion
		}
		for _, f := range resp.FinalizedFeatures {
			features[f.Name] = f.MaxVersionLevel
		}
		return versions, features
	}
	want, wantFeatures := advertised(fk.Start(t))
	want[fk.Produce], wantFeatures["transaction.version"] = 8, 1
	delete(want, fk.ListGroups)
	k := fk.Start(t, fk.Topic("o", 1), fk.MaxVersion(fk.Produce, 8), fk.MaxVersion(fk.ListGroups, -1), fk.MaxVersion(fk.Fetch, 99))
	got, gotFeatures := advertised(k)
	require.Equal(t, want, got)
	require.Equal(t, wantFeatures, gotFeatures)
	dialRaw(t, k, "c").Do(versioned(produceTo(t, "o", 0), 8))
	dialRaw(t, k, "c").requireDisconnect(versioned(produceTo(t, "o", 0), 9))
	dialRaw(t, k, "c").requireDisconnect(&kmsg.ListGroupsRequest{})

	got, _ = advertised(fk.Start(t, fk.MaxVersion(fk.Produce, 12), fk.MaxVersion(fk.Fetch, 11), fk.Version("3.6")))
	require.Equal(t, []int16{9, 11}, []int16{got[fk.Produce], got[fk.Fetch]})
}
