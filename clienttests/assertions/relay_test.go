//go:build long || e2e

package assertions

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// relayTest is a test of services in the group "billing" that copy "orders" to "receipts".
type relayTest struct {
	*testing.T
	k *fk.Cluster
	g *fk.Group
}

func inRelayTest(t *testing.T, test func(relayTest), opts ...fk.Option) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		test(relayTest{t, k, k.Group("billing")})
	}, append(opts, fk.Topic("orders", 1), fk.Topic("receipts", 1))...)
}

// scope returns another test on the same cluster.
func (r relayTest) scope() relayTest {
	k := r.k.Scope(r.T, fk.Topic("orders", 1), fk.Topic("receipts", 1))
	return relayTest{r.T, k, k.Group("billing")}
}

func (r relayTest) options(extra ...kgo.Opt) []kgo.Opt {
	return append([]kgo.Opt{
		kgo.SeedBrokers(r.k.Bootstrap()), kgo.Dialer(r.k.DialContext), kgo.ConsumerGroup(r.g.ID()),
		kgo.ConsumeTopics(r.k.Name("orders")), kgo.DefaultProduceTopic(r.k.Name("receipts")),
		kgo.DisableAutoCommit(), // its goroutine can freeze a bubble during a rebalance
	}, extra...)
}

// client returns a consumer that belongs to no process, and polls only when the test does.
func (r relayTest) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(r.options(opts...)...)
	require.NoError(r, err)
	r.Cleanup(cl.Close)
	return cl
}

// start starts a service, which ignores all errors.
func (r relayTest) start(name string, opts ...kgo.Opt) *fk.App {
	return r.k.Go(name, func(ctx context.Context, p *fk.Process) error { return r.run(ctx, p.Bootstrap(), opts...) })
}

func (r relayTest) run(ctx context.Context, address string, opts ...kgo.Opt) error {
	cl, err := kgo.NewClient(append(r.options(kgo.SeedBrokers(address)), opts...)...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		cl.PollFetches(ctx).EachRecord(func(in *kgo.Record) { cl.ProduceSync(ctx, kgo.SliceRecord(in.Value)) })
		_ = cl.CommitUncommittedOffsets(ctx)
	}
	return nil
}

func (r relayTest) order() { r.k.Topic("orders").Produce(fk.V("order")) }

// openTransaction writes a record and does not commit it.
func (r relayTest) openTransaction(topic string) {
	cl, err := kgo.NewClient(kgo.SeedBrokers(r.k.Bootstrap()), kgo.Dialer(r.k.DialContext), kgo.ClientID(r.k.Name("tx")), kgo.TransactionalID("tx"))
	require.NoError(r, err)
	r.Cleanup(cl.Close)
	require.NoError(r, cl.BeginTransaction())
	require.NoError(r, cl.ProduceSync(r.Context(), &kgo.Record{Topic: r.k.Name(topic)}).FirstErr())
}

type waitFunc func(context.Context) error

func (r relayTest) receipt(ctx context.Context) error {
	return r.k.Topic("receipts").Has(ctx, fk.InOrder(fk.V("order")))
}

func (r relayTest) noLag(ctx context.Context) error { return r.g.LagAtMost(ctx, 0) }

func (r relayTest) stable(n int) waitFunc {
	return func(ctx context.Context) error { return r.g.Stable(ctx, n) }
}

// message returns the text above the timeline, or "" if the wait passes within the limit.
func (r relayTest) message(limit time.Duration, wait waitFunc) string {
	ctx, cancel := context.WithTimeout(r.Context(), limit)
	defer cancel()
	err := wait(ctx)
	if err == nil {
		return ""
	}
	text, _, _ := strings.Cut(err.Error(), "\ngroup ")
	r.Log(text)
	return text
}

// renamedBalancer is the range balancer with another protocol name.
type renamedBalancer struct {
	kgo.GroupBalancer
	name string
}

func (b renamedBalancer) ProtocolName() string { return b.name }
