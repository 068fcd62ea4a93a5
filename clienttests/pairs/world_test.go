//go:build long

package pairs

import (
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

const (
	latency   = 5 * time.Millisecond // of every response, so that no client gets one within the pause
	interval  = time.Second          // the longest time between two heartbeats or fetches
	waitLimit = 10 * time.Second
)

// world is a cluster of three brokers with the instances a and b in one group. Broker 1 is the
// coordinator and the leader. The calls aim at instance a, broker 1, partition 0 and its follower 2.
type world struct {
	t        *testing.T
	protocol protocol
	k        *fk.Cluster
	g        *fk.Group
	orders   *fk.TopicHandle
	a, b     *fk.App
	rule     *fk.FaultRule
	holds    []*fk.Hold
	size     int // the number of members that AwaitStable expects
	paused   bool
	secured  bool

	sizeWithoutA int

	clients sync.Map // the current *kgo.Client of each instance
	running sync.WaitGroup
}

var denyGroup = fk.Deny("User:svc", fk.OpRead, fk.OnGroup("billing"))

func newWorld(t *testing.T, p protocol, f facts) *world {
	options := []fk.Option{
		fk.InMemoryNetwork(), fk.Brokers(3), fk.Seed(1), fk.Topic("orders", 2, fk.Replicas(3)),
		fk.Config("offsets.topic.num.partitions", "3"), fk.Config("transaction.state.log.num.partitions", "3"),
	}
	if f.secured {
		options = append(options, fk.TLS(nil), fk.User("svc", "secret"), fk.ACLs(
			fk.Allow("User:svc", fk.OpAll, fk.OnTopic("orders")), fk.Allow("User:svc", fk.OpAll, fk.OnGroup("billing"))))
	}
	k, err := fk.New(options...)
	require.NoError(t, err)
	w := &world{t: t, protocol: p, k: k, g: k.Group("billing"), orders: k.Topic("orders"), size: 2, sizeWithoutA: 1, secured: f.secured}
	t.Cleanup(func() {
		k.Close()
		w.running.Wait()
	})
	w.must(w.g.MoveCoordinator(1))
	w.must(w.orders.MoveLeader(0, 1))
	w.must(w.orders.MoveLeader(1, 1))
	w.must(w.orders.Produce(fk.V("0").On(0)))
	for _, id := range k.NodeIDs() {
		w.must(k.Broker(id).Latency(latency))
	}
	w.must(w.g.ExpectMembers(2))
	w.a = k.Go("a", w.work)
	time.Sleep(50*time.Millisecond + 61*time.Microsecond) // a joins first, and no timer of b is due with one of a
	w.b = k.Go("b", w.work)
	w.must(w.wait(func(ctx context.Context) error { return w.g.Stable(ctx, 2) }))
	time.Sleep(interval * 3 / 2) // each member sends a heartbeat, and opens its fetch session
	return w
}

func (w *world) newClient(p *fk.Process, options ...kgo.Opt) (*kgo.Client, error) {
	dial := p.DialContext
	if w.secured {
		options = append(options, kgo.SASL(plain.Auth{User: "svc", Pass: "secret"}.AsMechanism()))
		dial = withTLS(dial, w.k.ClientTLS())
	}
	return kgo.NewClient(append(options, kgo.SeedBrokers(p.Addrs()...), kgo.Dialer(dial),
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DisableClientMetrics(),
		kgo.RetryBackoffFn(func(n int) time.Duration { return 250 * time.Millisecond << min(n, 4) }))...) // no jitter
}

// work is the program of an instance.
func (w *world) work(ctx context.Context, p *fk.Process) error {
	w.running.Add(1)
	defer w.running.Done()
	cl, err := w.newClient(p, w.protocol.option, kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(), kgo.HeartbeatInterval(interval), kgo.FetchMaxWait(interval))
	if err != nil {
		return err
	}
	w.clients.Store(p.Name(), cl)
	stopClosing := context.AfterFunc(p.Context(), cl.Close)
	for ctx.Err() == nil && !cl.PollFetches(ctx).IsClientClosed() {
	}
	if stopClosing() {
		cl.Close()
	}
	return nil
}

func (w *world) client(name string) *kgo.Client {
	cl, _ := w.clients.Load(name)
	return cl.(*kgo.Client)
}

func (w *world) must(err error) {
	w.t.Helper()
	require.NoError(w.t, err)
}

func (w *world) wait(until func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	return until(ctx)
}

// loseIf notes that instance a will not be a member again.
func (w *world) loseIf(lost bool) {
	if lost {
		w.size = w.sizeWithoutA
	}
}

// write produces an instance's name.
func (w *world) write(name string) {
	w.client(name).Produce(context.Background(), &kgo.Record{Topic: "orders", Value: []byte(name)}, nil)
}

// commit sends a commit as member a. It uses a plain request, because the client's commit methods
// hold a mutex that would stop virtual time during a rebalance.
func (w *world) commit() {
	cl := w.client("a")
	info, err := w.orders.Describe()
	w.must(err)
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Group = "billing"
	req.MemberID, req.Generation = cl.GroupMetadata()
	req.Topics = []kmsg.OffsetCommitRequestTopic{{Topic: "orders", TopicID: info.ID,
		Partitions: []kmsg.OffsetCommitRequestTopicPartition{{Offset: 1, LeaderEpoch: -1}}}}
	w.running.Go(func() { _, _ = cl.Request(context.Background(), req) })
}

func (w *world) committed() string {
	if offset, ok := w.g.Committed("orders", 0); ok {
		return fmt.Sprint(offset)
	}
	return "none"
}

func (w *world) records() (values string) {
	for _, r := range w.orders.Records() {
		values += string(r.Value)
	}
	return values
}

// members describes the group without its random member IDs.
func (w *world) members() string {
	s := w.g.State()
	var list []string
	for _, m := range s.Members {
		list = append(list, m.ClientID+":"+m.State)
	}
	slices.Sort(list)
	return s.State + fmt.Sprint(list)
}

// removedSince lists the members that the group has lost or fenced since an earlier length of its history.
func (w *world) removedSince(length int) string {
	var list []string
	for _, e := range w.g.History()[length:] {
		switch e.Kind {
		case groups.EventExpired, groups.EventEvicted, groups.EventLeft, groups.EventFenced:
			list = append(list, e.ClientID+":"+string(e.Kind))
		}
	}
	slices.Sort(list)
	return fmt.Sprint(slices.Compact(list))
}

type dialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

func withTLS(dial dialFunc, config *tls.Config) dialFunc {
	return func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := dial(ctx, network, addr)
		if err != nil {
			return nil, err
		}
		config := config.Clone()
		config.ServerName, _, _ = net.SplitHostPort(addr)
		config.CurvePreferences = []tls.CurveID{tls.X25519} // the cheapest
		return tls.Client(conn, config), nil
	}
}
