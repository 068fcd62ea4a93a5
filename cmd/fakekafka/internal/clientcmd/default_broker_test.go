package clientcmd

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

func TestCommandsRejectTheDefaultIfClientsReachAnotherBroker(t *testing.T) {
	t.Parallel()
	first, second := start(t, fakekafka.Topic("t", 1)), start(t, fakekafka.Topic("t", 1))
	first.defaultBootstrap = "localhost:" + port(second.Bootstrap())
	for _, line := range []string{"topics delete t", "topics empty t", "topics", "groups delete g", "produce t", "consume t"} {
		_, _, err := first.run(t, "rejected", line)
		require.ErrorContains(t, err, first.defaultBootstrap, line)
		require.ErrorContains(t, err, first.Bootstrap(), line)
		require.ErrorContains(t, err, "add -http http://"+first.addr+";", line)
	}

	for _, addr := range []string{first.addr, second.addr} {
		_, _, err := first.run(t, "flag", "produce t -http http://"+addr)
		require.NoError(t, err)
	}
	first.env[bootstrapVariable] = first.Bootstrap()
	_, _, err := first.run(t, "variable", "produce t")
	require.NoError(t, err)
	first.Topic("t").RequireRecords(t, fakekafka.InOrder(fakekafka.V("flag"), fakekafka.V("variable")))
	first.Topic("t").RequireNoMore(t)
	second.Topic("t").RequireRecords(t, fakekafka.InOrder(fakekafka.V("flag")))
}

// This test is not parallel, because another one could take the port that it closes.
func TestOneBrokerOnAnyPortNeedsNoFlag(t *testing.T) {
	f, closed := start(t), start(t)
	f.defaultBootstrap = closed.Bootstrap()
	closed.Close()
	_, _, err := f.run(t, "v", "produce t")
	require.NoError(t, err)
}

func TestBrokerThatAdvertisesAnotherPort(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Advertise("kafka.invalid:1"))
	f.defaultBootstrap = "localhost:" + port(f.Listeners()[0].BoundAddrs[0])
	_, _, err := f.run(t, "", "topics")
	require.NoError(t, err)

	// Outside the broker's container, the port that it has bound belongs to another program.
	api, err := web.NewHandler(f.Cluster, web.Token("secret"))
	require.NoError(t, err)
	published := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.RemoteAddr = "192.0.2.1:1"
		api.ServeHTTP(w, r)
	}))
	defer published.Close()
	f.addr = strings.TrimPrefix(published.URL, "http://")
	_, _, err = f.run(t, "", "topics -http-token secret")
	require.ErrorContains(t, err, "another program listens")
}

func TestServesComparesHostsAndPorts(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		advertised, bound, bootstrap string
		want                         bool
	}{
		{"127.0.0.1:9092", "127.0.0.1:9092", "LOCALHOST", true},
		{"[::1]:9092", "[::1]:9092", "localhost:9092", true},
		{"kafka:29092", "[::]:9092", "127.0.0.1:9092", true},
		{"kafka:29092", "0.0.0.0:9092", "other:1, SSL://Kafka:29092", true},
		{"localhost:9092", "0.0.0.0:29092", "127.0.0.1:9092", true},
		{"kafka:9092", "127.0.0.1:19092", "localhost:9092", false},
		{"127.0.0.2:9092", "127.0.0.2:9092", "localhost:9092", false},
		{"192.0.2.1:9092", "192.0.2.1:9092", "localhost:9092", false},
		{"[::1]:9092", "[::1]:9092", "127.0.0.1:9092", false},
		{"localhost:9092", "0.0.0.0:9092", "kafka:9092", false},
	} {
		require.Equal(t, c.want, cluster{Addresses: []string{c.advertised}, BoundAddresses: []string{c.bound}}.serves(c.bootstrap), "%+v", c)
	}
}
