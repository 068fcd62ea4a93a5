package fakekafka_test

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

// callingHandler is a log handler that calls the cluster.
type callingHandler struct {
	slog.Handler
	k     atomic.Pointer[fakekafka.Cluster]
	calls atomic.Int32
}

func (h *callingHandler) Enabled(context.Context, slog.Level) bool { return true }
func (h *callingHandler) WithAttrs([]slog.Attr) slog.Handler       { return h }
func (h *callingHandler) WithGroup(string) slog.Handler            { return h }
func (h *callingHandler) Handle(context.Context, slog.Record) error {
	if k := h.k.Load(); k != nil {
		_ = k.Group("billing").State()
		h.calls.Add(1)
	}
	return nil
}

// A handler that calls the cluster for a record from the control loop must not deadlock.
func TestLoggerMayCallCluster(t *testing.T) {
	t.Parallel()
	h := &callingHandler{}
	k, err := fakekafka.New(fakekafka.Logger(slog.New(h)), fakekafka.Topic("orders", 1), fakekafka.Assignor("mine", funcAssignor(func(assignors.ServerInput) (map[string]assignors.Partitions, error) { panic("oh") })))
	require.NoError(t, err)
	h.k.Store(k)
	brokertest.Within(t, "a logger that calls the cluster", func() {
		k.Join("billing", fakekafka.Member{Protocol: fakekafka.Consumer, Topics: []string{"orders"}, Assignors: []string{"mine"}})
		_ = k.Group("billing").State()
		k.Close()
	})
	require.NotZero(t, h.calls.Load(), "the assignor's panic was logged")
}

// A client older than Kafka 2.1 only sees its connection close, as on Apache Kafka 4. The log names
// the client, the reason and the fix.
func TestLogNamesOutdatedClient(t *testing.T) {
	t.Parallel()
	var log brokertest.LogBuffer
	k, err := fakekafka.New(fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))))
	require.NoError(t, err)
	defer k.Close()
	dialRaw(t, k, "worker-1").requireDisconnect(versioned(kmsg.NewPtrProduceRequest(), 0))
	k.Close()
	require.Contains(t, log.String(), "client=worker-1")
	require.Contains(t, log.String(), "Produce v0 is not served, versions 3 to 13 are. Apache Kafka 4 serves no version older than that either (KIP-896): update the client")
	require.Equal(t, 1, strings.Count(log.String(), "level=WARN"), "%s", log.String())
}

func TestRepeatedUserIsLogged(t *testing.T) {
	t.Parallel()
	var log strings.Builder
	k, err := fakekafka.New(fakekafka.Logger(slog.New(slog.NewTextHandler(&log, nil))),
		fakekafka.User("ann", "s3cret"), fakekafka.User("ann", "other"), fakekafka.User("bob", "s3cret"), fakekafka.User("bob", "s3cret"))
	require.NoError(t, err)
	k.Close()
	require.Contains(t, log.String(), `only the last one is valid" user=ann`)
	require.NotRegexp(t, "bob|s3cret", log.String())
}
