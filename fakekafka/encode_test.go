package fakekafka_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

type logLines chan string

func (l logLines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

func TestUnencodableResponseFailsOneRequest(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 32768)
	for _, version := range []int16{1, 3} { // both encodings of a string
		for _, latency := range []time.Duration{0, time.Millisecond} { // both ways to send
			log := make(logLines, 100)
			k := startRaw(t, fakekafka.Logger(slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))))
			k.Broker(1).Latency(latency)
			k.On(fakekafka.FindCoordinator).Times(1).Rewrite(func(c *fakekafka.Call) {
				c.Response.(*kmsg.FindCoordinatorResponse).Host = long
			})
			seen := make(chan string, 1)
			k.On(fakekafka.FindCoordinator).Times(1).Observe(func(c *fakekafka.Call) {
				seen <- c.Response.(*kmsg.FindCoordinatorResponse).Host
			})
			client, req := dialRaw(t, k, "app"), &kmsg.FindCoordinatorRequest{Version: version, CoordinatorKey: "billing"}
			require.EqualValues(t, -1, client.Do(req).(*kmsg.FindCoordinatorResponse).ErrorCode)
			require.Contains(t, <-log, "the string Host has 32768 bytes")
			require.Equal(t, long, <-seen)
			require.NotEqualValues(t, -1, client.Do(req).(*kmsg.FindCoordinatorResponse).ErrorCode, "the connection still works")
		}
	}
}

// Names from the test's own calls do not pass the decoder, and end up in __consumer_offsets.
func TestOverlongNamesAreRejected(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("x", 32768)
	for name, call := range map[string]func(*fakekafka.Cluster){
		"group of a commit": func(k *fakekafka.Cluster) { k.Group(long).SetCommitted("orders", map[int32]int64{0: 0}) },
		"group":             func(k *fakekafka.Cluster) { k.Join(long, fakekafka.Member{Topics: []string{"orders"}}) },
		"client ID":         func(k *fakekafka.Cluster) { k.Join("g", fakekafka.Member{ClientID: long, Topics: []string{"orders"}}) },
		"instance ID": func(k *fakekafka.Cluster) {
			k.Join("g", fakekafka.Member{InstanceID: long, Topics: []string{"orders"}})
		},
		"rack":  func(k *fakekafka.Cluster) { k.Join("g", fakekafka.Member{Rack: long, Topics: []string{"orders"}}) },
		"topic": func(k *fakekafka.Cluster) { k.Join("g", fakekafka.Member{Topics: []string{long}}) },
	} {
		r := faketb.New(t)
		call(fakekafka.Start(r, fakekafka.Topic("orders", 1)))
		text := strings.ReplaceAll(r.End(), long, "…")
		require.Contains(t, text, "32767", name)
	}
}
