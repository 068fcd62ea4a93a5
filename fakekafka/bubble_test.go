package fakekafka_test

import (
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"os"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestBubbleRunsInVirtualTime(t *testing.T) {
	t.Parallel()
	cleanedUp := false
	fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
		t.Cleanup(func() { cleanedUp = true })
		require.True(t, k.InMemory())
		require.Len(t, k.Addrs(), 3)
		time.Sleep(time.Hour)
		require.Equal(t, time.Date(2000, 1, 1, 1, 0, 0, 0, time.UTC), k.Now().UTC())
		go time.Sleep(time.Minute) // like the backoff of a closed client
	}, fakekafka.Brokers(3))
	require.True(t, cleanedUp)
}

func TestBubbleFailsOnlyItsOwnTest(t *testing.T) {
	long.Only(t)
	t.Parallel()
	nothing := func(*testing.T, *fakekafka.Cluster) {}
	bubble := func(test func(*testing.T, *fakekafka.Cluster), opts ...fakekafka.Option) func(*testing.T) {
		return func(t *testing.T) {
			fakekafka.Bubble(t, test, opts...)
			t.Log("continued")
		}
	}
	cases := map[string]struct {
		test          func(*testing.T)
		verdict, want string
	}{
		"frozen": {bubble(func(*testing.T, *fakekafka.Cluster) {
			var mu sync.Mutex
			mu.Lock()
			time.AfterFunc(time.Second, mu.Unlock)
			mu.Lock()
		}), "FAIL", "the bubble is frozen"},
		"paused": {bubble(func(t *testing.T, k *fakekafka.Cluster) {
			k.Broker(1).Isolate("w1")
			var mu sync.Mutex
			mu.Lock()
			mu.Lock()
		}), "FAIL", "the test withholds: the isolation of broker 1 from client w1. Call Resume or Release"},
		"leak":   {bubble(func(*testing.T, *fakekafka.Cluster) { go func() { select {} }() }), "FAIL", "still blocked"},
		"fatal":  {bubble(func(t *testing.T, _ *fakekafka.Cluster) { t.Fatal("gave up") }), "FAIL", "gave up"},
		"skip":   {bubble(func(t *testing.T, _ *fakekafka.Cluster) { t.Skip("not today") }), "SKIP", "not today"},
		"pass":   {bubble(nothing), "PASS", "continued"},
		"listen": {bubble(nothing, fakekafka.Listen("127.0.0.1:0")), "FAIL", "cannot be combined"},
		"nil":    {bubble(nil), "FAIL", "the test function is nil"},
		"nested": {func(t *testing.T) { synctest.Test(t, bubble(nothing)) }, "FAIL", "already in a synctest bubble"},
	}
	const child = "FAKEKAFKA_TEST_BUBBLE_CHILD"
	if os.Getenv(child) != "" {
		for name, c := range cases {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				c.test(t)
			})
		}
		return
	}
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout=2m")
	cmd.Env = append(os.Environ(), child+"=1")
	out, _ := cmd.CombinedOutput()
	text := string(out)
	for name, c := range cases {
		require.Contains(t, text, "--- "+c.verdict+": "+t.Name()+"/"+name+" ")
		require.Contains(t, text, c.want)
	}
	require.Equal(t, 1, strings.Count(text, "continued"), text)
	require.NotContains(t, text, "panic")
	require.NotContains(t, text, "DATA RACE")
}

func TestRealDatesInBubble(t *testing.T) {
	t.Parallel()
	const day = 24 * time.Hour
	past, now := time.Date(2024, 6, 1, 0, 0, 0, 0, time.UTC), time.Now()
	bubbleStart := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC)
	for name, c := range map[string]struct {
		config   []string
		at       time.Time
		accepted bool
	}{
		"past":                          {nil, past, true},
		"present":                       {nil, now, true},
		"future":                        {nil, now.Add(day), false},
		"just ahead of the bubble":      {nil, bubbleStart.Add(2 * time.Hour), false},
		"own limit for the future":      {[]string{"log.message.timestamp.after.max.ms", "3600000"}, past, false},
		"own wide limit for the future": {[]string{"log.message.timestamp.after.max.ms", "9223372036854775807"}, past, true},
		"beyond own limit for the past": {[]string{"log.message.timestamp.before.max.ms", "86400000"}, past, false},
		"within own limit for the past": {[]string{"log.message.timestamp.before.max.ms", "86400000"}, now.Add(-time.Hour), true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				opts := []fakekafka.Option{fakekafka.InMemoryNetwork(), fakekafka.Topic("orders", 1)}
				if c.config != nil {
					opts = append(opts, fakekafka.Config(c.config[0], c.config[1]))
				}
				k, err := fakekafka.New(opts...)
				require.NoError(t, err)
				defer k.Close()
				orders := k.Topic("orders")
				err = orders.Produce(fakekafka.Record{}, fakekafka.Record{Timestamp: c.at})
				if !c.accepted {
					require.Error(t, err)
					require.Empty(t, orders.Records())
					return
				}
				require.NoError(t, err)
				require.NoError(t, k.FastForward(7*day-time.Hour))
				require.Equal(t, c.at.UnixMilli(), orders.Records()[1].Timestamp.UnixMilli())
				require.NoError(t, k.FastForward(2*time.Hour))
				require.Empty(t, orders.Records(), "retention counts from the arrival")
			})
		})
	}
}

func TestTLSInBubble(t *testing.T) {
	t.Parallel()
	public, key, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"fakekafka.invalid"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, key)
	require.NoError(t, err)
	for _, config := range []*tls.Config{nil, {Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}}} {
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			handshake := func() error {
				conn, err := k.TLSDialer(nil)(t.Context(), "tcp", k.Bootstrap())
				if err == nil {
					conn.Close()
				}
				return err
			}
			require.NoError(t, handshake())
			require.NoError(t, k.ExpireCertificate())
			require.ErrorContains(t, handshake(), "expired")
			require.NoError(t, k.RotateCertificate())
			require.NoError(t, handshake())
		}, fakekafka.TLS(config), fakekafka.MutualTLS())
	}
}

func TestBubbleWithScopeProcessAndDataDir(t *testing.T) {
	t.Parallel()
	opts := []fakekafka.Option{fakekafka.DataDir(t.TempDir()), fakekafka.Topic("orders", 1)}
	for run := range 2 {
		fakekafka.Bubble(t, func(t *testing.T, k *fakekafka.Cluster) {
			require.Len(t, k.Topic("orders").Records(), run)
			k.Topic("orders").Produce(fakekafka.Record{Timestamp: time.Date(2024, 6, 1, 0, 0, 0, 0, time.UTC)})
			app := k.Scope(t).Go("worker", func(ctx context.Context, _ *fakekafka.Process) error {
				<-ctx.Done()
				time.Sleep(time.Second)
				return nil
			})
			app.Crash()
			time.Sleep(time.Hour)
		}, opts...)
	}
}
