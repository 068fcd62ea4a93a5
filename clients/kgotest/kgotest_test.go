package kgotest_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/adaptertest"
)

var must = adaptertest.Must

func client(app ...kgo.Opt) adaptertest.Client {
	connect := func(c adaptertest.Conn, opts ...kgo.Opt) (*kgo.Client, error) {
		return kgo.NewClient(append(append(kgotest.Opts(c.Target, c.ID, c.Options...), opts...), app...)...)
	}
	return adaptertest.Client{
		Producer: func(c adaptertest.Conn) (func(...string) error, func(), error) {
			cl, err := connect(c, kgo.DefaultProduceTopic(c.Topic))
			return func(values ...string) error {
				var records []*kgo.Record
				for _, v := range values {
					records = append(records, kgo.KeyStringRecord(v, v))
				}
				return cl.ProduceSync(context.Background(), records...).FirstErr()
			}, cl.Close, err
		},
		Consume: func(ctx context.Context, c adaptertest.Conn, handle func(string)) error {
			cl, err := connect(c, kgo.ConsumerGroup(c.Group), kgo.ConsumeTopics(c.Topic))
			if err != nil {
				return err
			}
			defer cl.Close()
			for {
				fetches := cl.PollFetches(ctx)
				if err := fetches.Err(); err != nil {
					return err
				}
				fetches.EachRecord(func(r *kgo.Record) { handle(string(r.Value)) })
			}
		},
		Persist: func(ctx context.Context, c adaptertest.Conn, handle func(string), failed func(string)) {
			cl, err := connect(c, kgo.ConsumerGroup(c.Group), kgo.ConsumeTopics(c.Topic), kgo.DisableAutoCommit())
			if err != nil {
				failed("NewClient")
				return
			}
			defer cl.Close()
			for ctx.Err() == nil {
				fetches := cl.PollFetches(ctx)
				if fetches.Err() != nil {
					failed("PollFetches")
				}
				for _, r := range fetches.Records() {
					handle(string(r.Value))
					if commit(ctx, cl, c.Group, r) != nil {
						failed("commit")
					}
				}
			}
		},
	}
}

func TestSecurity(t *testing.T)   { t.Parallel(); client().TestSecurity(t) }
func TestTargets(t *testing.T)    { t.Parallel(); client().TestTargets(t) }
func TestSlowBroker(t *testing.T) { t.Parallel(); client().TestSlowBroker(t) }
func TestBubble(t *testing.T)     { t.Parallel(); client().TestBubble(t) }

// At its defaults, a member survives an outage that ends before its next heartbeat, at +6 s.
func TestOutages(t *testing.T) {
	t.Parallel()
	outage := 900 * time.Millisecond
	if !kgotest.AtLeast1225() {
		outage = 0 // see TestHeartbeatInAShortOutage
	}
	client().TestOutages(t, outage)
}

// Before 1.22.5, a heartbeat that cannot connect ends the session, whatever the interval.
func TestHeartbeatInAShortOutage(t *testing.T) {
	t.Parallel()
	own := []fk.ClientOption{fk.KeepTimers()}
	for name, c := range map[string]struct {
		opts         []fk.ClientOption
		phase        time.Duration // from a heartbeat to the outage
		hasHeartbeat bool
	}{
		"short timers":                   {nil, time.Millisecond, true},
		"own timers, before a heartbeat": {own, 2900 * time.Millisecond, true},
		"own timers, after a heartbeat":  {own, time.Millisecond, false},
	} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Second)
			defer cancel()
			ended := make(chan error, 1)
			go func() { ended <- client().Consume(ctx, adaptertest.To(k, "worker", c.opts...), func(string) {}) }()
			k.Requests(fk.Heartbeat).AwaitCount(t, 2) // the first one follows the join sooner
			time.Sleep(c.phase)
			k.Broker(1).Stop()
			time.Sleep(900 * time.Millisecond)
			k.Broker(1).Start()
			err := <-ended
			if _, isLost := errors.AsType[*kgo.ErrGroupSession](err); isLost != (c.hasHeartbeat && !kgotest.AtLeast1225()) {
				t.Errorf("%s: the poll returned %v", name, err)
			}
		}, fk.Topic("orders", 1))
	}
}

func TestOwnDialerReplacesTheAdaptersTLS(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.TLS(nil))
	cl := newClient(t, kgotest.Opts(k, "a"), kgo.Dialer(k.TLSDialer(k.ClientConfig("a").TLS)))
	must(t, cl.Ping(t.Context()))
}

func TestLongOutageIsReported(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		limit := 20 * time.Second
		if kgotest.AtLeast1225() {
			limit += 45 * time.Second // it retries a heartbeat for the session timeout
		}
		ctx, cancel := context.WithTimeout(t.Context(), limit)
		defer cancel()
		time.AfterFunc(time.Second, func() { k.Broker(1).Stop() })
		var session *kgo.ErrGroupSession
		if err := client().Consume(ctx, adaptertest.To(k, "worker"), func(string) {}); !errors.As(err, &session) {
			t.Errorf("got %v, want ErrGroupSession", err)
		}
	}, fk.Topic("orders", 1))
}

func TestSlowRebalanceDoesNotFreezeBubble(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		g := k.Group("billing")
		barrier := g.Hold(fk.JoinBarrier)
		client().Join(t, adaptertest.To(k, "worker"))
		barrier.Await(t)
		time.Sleep(2 * time.Second)
		barrier.Release()
		g.AwaitStable(t, 1)
	}, fk.Topic("orders", 1))
}

func newClient(t *testing.T, opts []kgo.Opt, app ...kgo.Opt) *kgo.Client {
	t.Helper()
	cl, err := kgo.NewClient(append(opts, app...)...)
	must(t, err)
	t.Cleanup(cl.Close)
	return cl
}

func TestOnlyTimersChange(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	defaults := newClient(t, nil, kgo.SeedBrokers(k.Addrs()...))
	short, kept := newClient(t, kgotest.Opts(k, "a")), newClient(t, kgotest.Opts(k, "b", fk.KeepTimers()))
	for _, name := range strings.Fields(`RequiredAcks DisableIdempotentWrite DisableAutoCommit GreedyAutoCommit AutoCommitMarks
		ConsumeResetOffset FetchIsolationLevel Balancers RecordRetries RequestRetries UnknownTopicRetries SessionTimeout
		ProducerLinger ProducerBatchMaxBytes MaxBufferedRecords`) {
		want, got := defaults.OptValue(name), short.OptValue(name)
		if want == nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s is %v, want %v", name, got, want)
		}
	}
	for _, name := range strings.Fields("HeartbeatInterval MetadataMinAge FetchMaxWait AutoCommitInterval") {
		if got := short.OptValue(name).(time.Duration); got > 100*time.Millisecond {
			t.Errorf("%s is %v", name, got)
		}
		if got, want := kept.OptValue(name), defaults.OptValue(name); got != want {
			t.Errorf("with KeepTimers, %s is %v, want %v", name, got, want)
		}
	}
	own := newClient(t, kgotest.Opts(k, "c"), kgo.FetchMaxWait(time.Second))
	if got := own.OptValue(kgo.FetchMaxWait); got != time.Second {
		t.Errorf("a later FetchMaxWait of 1s became %v", got)
	}
}

func TestInvalidCallFailsRequests(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.User("alice", "a"), fk.User("bob", "b"), fk.Logger(slog.New(slog.DiscardHandler)))
	must(t, err)
	defer k.Close()
	if err := newClient(t, kgotest.Opts(k, "a")).Ping(t.Context()); err == nil || !strings.Contains(err.Error(), "fakekafka.AsUser") {
		t.Errorf("got %v, want an error that names AsUser", err)
	}
}

func TestCompressionInBubbles(t *testing.T) {
	t.Parallel()
	for _, codec := range []kgo.CompressionCodec{kgo.ZstdCompression(), kgo.Lz4Compression(), kgo.ZstdCompression()} {
		fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
			value := strings.Repeat("compressible ", 100)
			cl := newClient(t, kgotest.Opts(k, "a"), kgo.ProducerBatchCompression(codec), kgo.ConsumeTopics("orders"))
			must(t, cl.ProduceSync(t.Context(), &kgo.Record{Topic: "orders", Value: []byte(value)}).FirstErr())
			fetches := cl.PollFetches(t.Context())
			must(t, fetches.Err())
			if r := fetches.Records()[0]; string(r.Value) != value || r.Attrs.CompressionType() == 0 {
				t.Errorf("got %d bytes with codec %d", len(r.Value), r.Attrs.CompressionType())
			}
		}, fk.Topic("orders", 1))
	}
	for range 3 { // empties the pools and runs their items' finalizers
		runtime.GC()
	}
}

func TestTransactionsInBubble(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		session, err := kgo.NewGroupTransactSession(append(kgotest.Opts(k, "worker"),
			kgo.TransactionalID("billing-1"), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("orders"),
			//lint:ignore SA1019 Without it, older releases sleep after a commit while they hold a mutex.
			kgo.RequireStableFetchOffsets(),
			kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.ProducerBatchCompression(kgo.ZstdCompression()))...)
		must(t, err)
		defer session.Close()
		var receipts []fk.Record
		for i := range 3 {
			k.Topic("orders").Produce(fk.V(fmt.Sprint("order ", i)))
			receipts = append(receipts, fk.V(fmt.Sprint("paid order ", i)))
			// The first attempt of each order is aborted.
			for _, end := range []kgo.TransactionEndTry{kgo.TryAbort, kgo.TryCommit} {
				fetches := session.PollFetches(t.Context())
				must(t, fetches.Err())
				must(t, session.Begin())
				receipt := &kgo.Record{Topic: "receipts", Value: append([]byte("paid "), fetches.Records()[0].Value...)}
				must(t, session.ProduceSync(t.Context(), receipt).FirstErr())
				_, err := session.End(t.Context(), end)
				must(t, err)
			}
		}
		k.Group("billing").AwaitCommitted(t, "orders", 0, 3)
		k.Topic("receipts").ReadCommitted().RequireRecords(t, fk.InOrder(receipts...))
	}, fk.Topic("orders", 1), fk.Topic("receipts", 1))
}

func TestContextOfTheApplicationStays(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(t.Context())
	cl := newClient(t, []kgo.Opt{kgo.WithContext(ctx)}, kgotest.Opts(fk.Start(t), "worker")...)
	if cancel(); cl.Context().Err() == nil {
		t.Error("the adapter has replaced the client's context")
	}
}
