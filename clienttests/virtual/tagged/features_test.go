//go:build faketime

package tagged

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func TestRebalanceInASecureScopeWithARegistry(t *testing.T) {
	cluster := fakekafka.Start(t, fakekafka.TLS(nil), fakekafka.MutualTLS(), fakekafka.DataDir(t.TempDir()))
	registry := schemaregistry.Start(t, cluster)
	k := cluster.Scope(t, fakekafka.Topic("orders", 2))
	registry.Register(k.Name("orders")+"-value", "AVRO", `"string"`)
	lookUpSchema := func(_ context.Context, _ *kgo.Client, r *kgo.Record) error {
		path := fmt.Sprint("/schemas/ids/", r.Value[4])
		return exchange(strings.TrimPrefix(registry.URL(), "http://"), "GET "+path+" HTTP/1.1\r\nHost: localhost\r\n\r\n", "string", time.Second)
	}
	g := k.Group("g")
	g.Lockstep()
	for _, name := range []string{"a", "b"} {
		k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			return consume(ctx, lookUpSchema, append(kgotest.Opts(p, name), kgo.ConsumerGroup(k.Name("g")), kgo.ConsumeTopics(k.Name("orders")))...)
		})
	}
	g.AwaitStable(t, 2)
	g.Member("b").Pause()
	cluster.FastForward(time.Minute)
	g.AwaitStable(t, 1)
	registry.Attach(k.Topic("orders")).Produce(fakekafka.JSON(`"hello"`))
	g.AwaitLag(t, 0)
	g.RequireAssignment(t, fakekafka.Assignment{"a": {"orders": {0, 1}}})
}

func TestOwnCertificatesOfBothDates(t *testing.T) {
	for _, now := range []time.Time{time.Now(), faketime.RealNow()} {
		public, key, err := ed25519.GenerateKey(nil)
		require.NoError(t, err)
		template := &x509.Certificate{
			DNSNames: []string{"fakekafka.invalid"}, IPAddresses: []net.IP{{127, 0, 0, 1}}, NotBefore: now, NotAfter: now.Add(time.Hour),
		}
		der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
		require.NoError(t, err)
		option := fakekafka.TLS(&tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}})
		handshake := func(t *testing.T, k *fakekafka.Cluster) {
			conn, err := k.TLSDialer(nil)(t.Context(), "tcp", k.Bootstrap())
			require.NoError(t, err)
			conn.Close()
		}
		handshake(t, fakekafka.Start(t, option))
		fakekafka.Bubble(t, handshake, option)
	}
}

func TestRecordsOfBothDatesAgeWhileTheClusterIsStopped(t *testing.T) {
	options := []fakekafka.Option{fakekafka.DataDir(t.TempDir()), fakekafka.Topic("orders", 2), fakekafka.Config("log.retention.hours", "1")}
	k := fakekafka.Start(t, options...)
	dated := fakekafka.V("today").On(1)
	dated.Timestamp = faketime.RealNow()
	k.Topic("orders").Produce(fakekafka.V("2009").On(0), dated)
	for _, want := range []int{2, 0} {
		k.Close()
		time.Sleep(30 * time.Minute)
		k = fakekafka.Start(t, options...)
		time.Sleep(10 * time.Minute)
		require.Len(t, k.Topic("orders").Records(), want)
	}
}

func TestBudgetsOfASearchCountRealTime(t *testing.T) {
	for _, options := range [][]fakekafka.Option{nil, {fakekafka.InMemoryNetwork()}} {
		r := explore.Search(t, explore.Scenario{
			Options: options, Faults: []explore.Kind{explore.CrashAfter, explore.CrashBefore}, MaxTime: 5 * time.Minute,
			Test: func(t testing.TB, k *fakekafka.Cluster) {
				k.Go("a", func(_ context.Context, p *fakekafka.Process) error {
					return p.Step("write", func() error { return nil })
				})
				time.Sleep(10 * time.Minute)
			},
		})
		require.Empty(t, r.Failures)
		require.Empty(t, r.Stopped)
		require.Positive(t, r.Passed)
		require.Less(t, r.Elapsed, 5*time.Minute)
	}
}
