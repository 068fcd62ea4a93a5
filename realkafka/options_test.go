package realkafka_test

import (
	"log/slog"
	"net"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/assignors"
	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// customAssignor is never called.
type customAssignor struct{ assignors.ServerAssignor }

func (customAssignor) Name() string { return "custom" }

// docs/real-cluster.md lists these options.
var supportedOptions = map[string]fk.Option{
	"Brokers":         fk.Brokers(1),
	"KafkaTimings":    fk.KafkaTimings(),
	"Logger":          fk.Logger(slog.New(slog.DiscardHandler)),
	"MaxMemory":       fk.MaxMemory(1 << 20),
	"NoProcessErrors": fk.NoProcessErrors(),
	"RestartOnError":  fk.RestartOnError(),
	"Partitioner":     fk.Partitioner("sarama"),
	"Seed":            fk.Seed(1),
	"Topic":           fk.Topic("of-an-option", 1),
	"WaitLimit":       fk.WaitLimit(time.Second),
}

var embeddedOptions = map[string]fk.Option{
	"ACLs":                fk.ACLs(),
	"Advertise":           fk.Advertise("localhost"),
	"Assignor":            fk.Assignor("custom", customAssignor{}),
	"AutoCreateTopics":    fk.AutoCreateTopics(false),
	"Broker":              fk.Broker(1, ""),
	"ClusterID":           fk.ClusterID("id"),
	"Config":              fk.Config("cluster.id", "id"),
	"DataDir":             fk.DataDir("unused"),
	"DualStack":           fk.DualStack(),
	"Fsync":               fk.Fsync(),
	"ImmediateAutoCreate": fk.ImmediateAutoCreate(),
	"InMemoryNetwork":     fk.InMemoryNetwork(),
	"Listen":              fk.Listen("127.0.0.1:0"),
	"ListenFunc":          fk.ListenFunc(net.Listen),
	"Listener":            fk.Listener("OTHER", fk.ListenerConfig{}),
	"ManualClock":         fk.ManualClock(time.Now()),
	"MaxFetchWait":        fk.MaxFetchWait(time.Minute),
	"MaxVersion":          fk.MaxVersion(fk.Fetch, 12),
	"MutualTLS":           fk.MutualTLS(),
	"NoLeaks":             fk.NoLeaks(),
	"OAuthBearer":         fk.OAuthBearer(nil),
	"Racks":               fk.Racks("a"),
	"StableIDs":           fk.StableIDs(),
	"SuperUsers":          fk.SuperUsers("admin"),
	"TLS":                 fk.TLS(nil),
	"User":                fk.User("ada", "secret"),
	"Version":             fk.Version("3.6"),
}

func TestSupportedOptionsRun(t *testing.T) {
	t.Parallel()
	var all []fk.Option
	for name, option := range supportedOptions {
		if name != "Topic" { // it can be created only once
			require.True(t, start(t, option).IsReal(), name)
		}
		all = append(all, option)
	}
	require.True(t, start(t, all...).IsReal())
}

func TestSkipNamesTheOption(t *testing.T) {
	t.Parallel()
	for name, option := range embeddedOptions {
		for _, opts := range [][]fk.Option{{option}, {fk.KafkaTimings(), option}} {
			require.Regexp(t, `SKIP fakekafka: a real cluster does not support the option `+name+`\b`,
				outcome(t, func(tb testing.TB) { start(tb, opts...) }))
		}
	}
}
