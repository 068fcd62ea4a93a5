package kafkagotest_test

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/segmentio/kafka-go"
	"github.com/segmentio/kafka-go/compress"

	"github.com/fakekafka/fakekafka/clients/kafkagotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestFaults(t *testing.T) {
	long.Only(t)
	t.Parallel()
	client.TestFaults(t, adaptertest.Matrix{Freezes: "^stall/busy member/", Differences: []adaptertest.Difference{{
		Name:      "without a long fetch to wait for, a member uses up its join attempts sooner",
		Scenarios: "^no coordinator/(idle|busy) member/14s", Phase: true,
	}}})
}

func startReader(t *testing.T, k *fk.Cluster, config kafka.ReaderConfig) *kafka.Reader {
	r := kafka.NewReader(config)
	t.Cleanup(func() { r.Close() })
	k.Group("billing").AwaitFetching(t)
	return r
}

func TestGenerationOutlastsFaultForOwnInterval(t *testing.T) {
	t.Parallel()
	for _, own := range []time.Duration{2 * time.Second, 8 * time.Second} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			config := kafka.ReaderConfig{GroupID: "billing", Topic: "orders", HeartbeatInterval: own}
			for range 2 { // as after a restart of the application
				kafkagotest.ConfigureReader(k, "worker", &config)
			}
			startReader(t, k, config)
			joins := k.Requests(fk.JoinGroup)
			before, began := joins.Count(), time.Now()
			k.DropConnections("worker")
			joins.AwaitCount(t, before+1)
			if took := time.Since(began); (took - own).Abs() > time.Second {
				t.Errorf("rejoined after %v, want about %v", took, own)
			}
		}, fk.Topic("orders", 1))
	}
}

func TestRebalanceAndCloseDoNotWaitForOwnInterval(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		config := kafka.ReaderConfig{GroupID: "billing", Topic: "orders", HeartbeatInterval: 9 * time.Second}
		kafkagotest.ConfigureReader(k, "worker", &config)
		r, began := startReader(t, k, config), time.Now()
		k.Group("billing").Rebalance()
		k.Group("billing").AwaitStable(t, 1)
		k.Group("billing").AwaitFetching(t)
		k.DropConnections("worker")
		time.Sleep(time.Second)
		r.Close()
		if took := time.Since(began); took > 4*time.Second {
			t.Errorf("took %v", took)
		}
	}, fk.Topic("orders", 1))
}

func TestLoggerStillReceivesMessages(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		var stops atomic.Int32
		config := kafka.ReaderConfig{GroupID: "billing", Topic: "orders", Logger: kafka.LoggerFunc(func(format string, args ...any) {
			if strings.HasPrefix(fmt.Sprintf(format, args...), "stopped heartbeat for group billing") {
				stops.Add(1)
			}
		})}
		kafkagotest.ConfigureReader(k, "worker", &config)
		startReader(t, k, config).Close()
		requireEqual(t, stops.Load(), int32(1))
	}, fk.Topic("orders", 1))
}

// codecAtStart is read after the adapter's package has been initialized, and before any bubble.
var codecAtStart = compress.Zstd.Codec()

func TestImportKeepsZstdCodec(t *testing.T) {
	if codecAtStart != &compress.ZstdCodec {
		t.Errorf("the zstd codec is a %T", codecAtStart)
	}
}

func TestKeepsAHeartbeatIntervalThatLetsTheSessionExpire(t *testing.T) {
	t.Parallel()
	const tick = 10 * time.Millisecond
	for _, c := range []struct{ interval, session, want time.Duration }{
		{30 * time.Second, 0, 30 * time.Second},
		{10 * time.Second, 10 * time.Second, 10 * time.Second},
		{29 * time.Second, 0, tick},
		{0, time.Second, tick}, // the test has shortened only the session
		{10 * time.Second, 2 * time.Second, tick},
		{6 * time.Second, 6 * time.Second, 6 * time.Second},
	} {
		config := kafka.ReaderConfig{GroupID: "billing", HeartbeatInterval: c.interval, SessionTimeout: c.session}
		kafkagotest.ConfigureReader(adaptertest.Fixed{ShortTimers: true}, "worker", &config)
		requireEqual(t, config.HeartbeatInterval, c.want)
	}
}
