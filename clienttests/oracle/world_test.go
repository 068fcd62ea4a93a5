//go:build long

package oracle

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// world runs one history. Topics a and b always exist, c can be deleted, d1, d2 and so on are
// created for a regex to match, and e1, e2 and so on after a member has subscribed to them.
type world struct {
	profile
	t    *testing.T
	seed int
	seen *coverage
	rec  *record
	// random selects the steps. Its use never depends on timing or on an assignment, so a seed
	// always gives the same steps. Checks draw from sample.
	random, sample *rand.Rand

	latest, readCommitted bool
	latency               bool // in a bubble, requests take time
	dir                   string
	commits               bool // the application commits what it has handled
	marks                 bool // its handler calls MarkHandled
	adapted               bool // it uses kgotest, which reports its polls
	brokers               int
	rack                  string // of the clients, which then read from the replica in it

	k       *fakekafka.Cluster
	g       *fakekafka.Group
	current atomic.Pointer[fakekafka.Cluster] // k, for the clients' dialers
	admin   *kgo.Client

	members []*member // those that the group should have
	all     []*member
	topics  []string             // those that exist
	created map[string]time.Time // by the brokers' clock
	overlap atomic.Bool
	gate    atomic.Pointer[gate]
	// unsubscribed has the topics that their last reader dropped while it stayed in the group. The
	// value is false if the cluster has been reopened since.
	unsubscribed map[string]bool

	// producing keeps the truth in the order of the log, and guards busy. A goroutine that waits for
	// a mutex would stop a bubble's clock.
	producing chan struct{}
	busy      bool    // see arrive
	moments   moments // at which records arrive during each change of the current step

	steps     []string
	last      description // at the end of the previous change
	lastMoved []move
	reported  map[string]bool // the checks that have failed
}

func newWorld(t *testing.T, seed int, seen *coverage) *world {
	random := rand.New(rand.NewPCG(uint64(seed), 1))
	w := &world{
		profile: profileOf(seed), t: t, seed: seed, seen: seen, random: random, sample: rand.New(rand.NewPCG(uint64(seed), 2)),
		latest: random.IntN(3) == 0, readCommitted: random.IntN(2) == 0, latency: random.IntN(3) > 0,
		created: map[string]time.Time{}, reported: map[string]bool{},
		unsubscribed: map[string]bool{}, producing: make(chan struct{}, 1),
		commits: random.IntN(4) > 0, brokers: 1 + random.IntN(2),
	}
	if !w.commits {
		w.latest = random.IntN(4) > 0
	}
	if w.brokers > 1 && random.IntN(2) == 0 && w.lib.racks && !(w.migrates && w.lib.splitsTopics) {
		w.rack = "east"
	}
	w.readCommitted = w.readCommitted && w.lib.transactions
	w.rec = newRecord(w.readCommitted)
	if random.IntN(3) == 0 {
		w.dir = t.TempDir()
	}
	// An adapter reports to one cluster, and a member may outlive that.
	w.marks, w.adapted = random.IntN(5) < 2, random.IntN(3) == 0 && w.lib == &franzLibrary && w.dir == ""
	seen.add(fmt.Sprintf("application: latest=%t, commits=%t", w.latest, w.commits))
	for what, applies := range map[string]bool{
		"reads from its rack": w.rack != "", "marks records as handled": w.marks, "uses kgotest": w.adapted,
		"reports nothing": !w.marks && !w.adapted,
	} {
		if applies {
			seen.add("application: " + what)
		}
	}
	w.open()
	w.createTopic("a", 2+random.IntN(5))
	w.createTopic("b", 1+random.IntN(3))
	w.createTopic("c", 1+random.IntN(3))
	return w
}

func (w *world) open() {
	timeout := strconv.FormatInt(sessionTimeout.Milliseconds(), 10)
	opts := []fakekafka.Option{
		fakekafka.Seed(uint64(w.seed) + 1), fakekafka.AutoCreateTopics(false), fakekafka.WaitLimit(*limit),
		fakekafka.Config("group.consumer.session.timeout.ms", timeout),
		fakekafka.Config("group.consumer.max.session.timeout.ms", timeout),
		fakekafka.Config("connections.max.idle.ms", "-1"),
		fakekafka.Config("offsets.retention.minutes", fmt.Sprint(offsetRetention.Minutes())),
		fakekafka.Config("offsets.topic.num.partitions", "1"),
		fakekafka.Config("transaction.state.log.num.partitions", "1"),
	}
	if w.bubble {
		opts = append(opts, fakekafka.InMemoryNetwork())
	}
	if w.brokers > 1 {
		opts = append(opts, fakekafka.Brokers(w.brokers), fakekafka.Racks("east", "west"),
			fakekafka.Config("replica.selector.class", "org.apache.kafka.common.replica.RackAwareReplicaSelector"))
	}
	if w.lib == &confluentLibrary { // it would get 5 s; the interval is also its request timeout
		opts = append(opts, fakekafka.Config("group.consumer.min.heartbeat.interval.ms", "1000"),
			fakekafka.Config("group.consumer.heartbeat.interval.ms", "1000"))
	}
	if w.lib.finishesFetches {
		opts = append(opts, fakekafka.MaxFetchWait(2*heartbeat))
	}
	if w.dir != "" {
		opts = append(opts, fakekafka.DataDir(w.dir))
	}
	w.k = fakekafka.Start(w.t, opts...)
	w.g = w.k.Group(w.groupID())
	for id := 1; id <= w.brokers && w.bubble && w.latency; id++ {
		w.must(w.k.Broker(id).Latency(time.Millisecond))
	}
	if w.lib.discardsAssignments && w.protocol != kip848 {
		w.watchDiscards()
	}
	if w.lib.repeatsLookups && w.latest {
		w.watchRepeatedLookups()
	}
	w.watchSupersededAssignments()
	w.watchFetches()
	w.current.Store(w.k)
	w.admin = w.newFranz(w.k.Bootstrap(), kgo.Dialer(w.dial), kgo.ClientID("admin"))
}

func (w *world) groupID() string { return fmt.Sprint("group-", w.seed) }

func (w *world) dial(ctx context.Context, network, addr string) (net.Conn, error) {
	return w.current.Load().DialContext(ctx, network, addr)
}

func (w *world) newFranz(addr string, opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(append(opts, kgo.SeedBrokers(firstAddr(addr)), kgo.DisableClientMetrics(), kgo.MetadataMinAge(backoff),
		kgo.RequestTimeoutOverhead(sessionTimeout), kgo.RetryBackoffFn(func(int) time.Duration { return backoff }))...)
	w.must(err)
	return cl
}

func (w *world) close() {
	if w.t.Failed() || *seeds == 1 {
		w.t.Logf("rerun with -first %d -seeds 1\n%s, latest=%t, read_committed=%t, commits=%t, marks=%t, adapted=%t, brokers=%d, rack=%q\nsteps: %q\n%s",
			w.seed, w.name, w.latest, w.readCommitted, w.commits, w.marks, w.adapted, w.brokers, w.rack, w.steps, w.rec)
	}
	w.setBusy(false)
	if g := w.gate.Load(); g != nil {
		g.open()
	}
	w.k.ReleaseAll()
	for _, m := range w.all {
		w.stopClient(m)
		w.removeClosed(m) // or the others may wait for it in JoinGroup, where sarama cannot close
	}
	w.admin.Close()
}

func (w *world) must(err error) {
	w.t.Helper()
	require.NoError(w.t, err)
}

// do notes an action of the test, and applies its effect on the truth unless that is nil.
func (w *world) do(effect func(), format string, args ...any) {
	w.rec.note(effect, "  "+format, args...)
}

// await waits until unmet, which runs without the record's lock, returns "".
func (w *world) await(what string, unmet func() string) {
	w.t.Helper()
	for deadline := time.Now().Add(*limit); ; w.awaitRecord() {
		expired := time.Now().After(deadline)
		why := unmet()
		if why == "" {
			return
		}
		if expired {
			w.t.Fatalf("CLIENTS: waited in vain for %s: %s", what, why)
		}
	}
}

// awaitTruth waits until holds, which runs with the record's lock, reports true.
func (w *world) awaitTruth(what string, holds func() bool) {
	w.t.Helper()
	w.await(what, func() (why string) {
		w.rec.locked(func() {
			if !holds() {
				why = "there is none"
			}
		})
		return why
	})
}

// awaitRecord waits for the next entry in the record, but briefly: not every change has a callback.
func (w *world) awaitRecord() {
	select {
	case <-w.rec.changed:
	case <-time.After(heartbeat):
	}
}

func pick[T any](random *rand.Rand, list []T) T { return list[random.IntN(len(list))] }
