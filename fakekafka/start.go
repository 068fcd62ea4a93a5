package fakekafka

import (
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/backend"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// start builds the cluster; tb is nil outside a test.
func start(o *core.Options, tb testing.TB) (*Cluster, error) {
	k := newCluster(&core.Cluster{Options: o, OnClose: new(concurrent.List[*func()])}, tb, &skippedTime{})
	if o.Connect != nil {
		return k.connect()
	}
	if tb != nil {
		if o.Broker.Logger == nil {
			o.Broker.Logger = slog.New(slog.NewTextHandler(testLog{tb}, &slog.HandlerOptions{Level: slog.LevelWarn}))
		}
		o.Broker.User = func(text string) { k.errorf("fakekafka: the test's own code: %s", text) }
		o.Broker.Bug = func(text string) { k.errorf("fakekafka: a bug in fakekafka: %s", text) }
	}
	b, err := broker.New(o.Broker)
	if err != nil {
		if more := o.TooFewBrokers(); more != "" {
			err = fmt.Errorf("%s; %s", strings.TrimSuffix(err.Error(), "."), more)
		}
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	k.core.Backend = backend.Embedded{Cluster: b}
	k.diagnose().LogUnassigned()
	return k, nil
}

// noTest replaces the testing.TB under New.
type noTest struct{}

func (noTest) Helper() {}

func knownAPI(name string) bool {
	_, known := wire.KeyNamed(name)
	return known
}

// testLog writes the brokers' log to the test's log.
type testLog struct{ tb testing.TB }

func (l testLog) Write(line []byte) (int, error) {
	l.tb.Log("fakekafka: " + strings.TrimRight(string(line), "\n"))
	return len(line), nil
}
