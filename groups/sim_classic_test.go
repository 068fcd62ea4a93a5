package groups

import (
	"cmp"
	"container/heap"
	"flag"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var (
	simSeeds = flag.Int("sim.seeds", simSeedsFromEnv(), "the number of seeds for the simulators (default FAKEKAFKA_SIM_SEEDS); 0 means a quick run")
	simSeed  = flag.Int64("sim.seed", -1, "run only this seed in the simulators, and print its trace")
)

func simSeedsFromEnv() int {
	n, _ := strconv.Atoi(os.Getenv("FAKEKAFKA_SIM_SEEDS"))
	return n
}

// TestClassicSimulator runs a classic group with realistic clients, a network that delays and drops
// messages, and a simulated clock. The seed determines everything. After each step it checks that:
//
//   - a replay of the log equals the live durable state;
//   - the generation never decreases while the group exists;
//   - no two members own a partition in the same generation, and without faults, no two members of the
//     current generation own the same partition;
//   - the members of a Stable group own what its last sync assigned to them.
//
// Then the faults stop. The group must become Stable, and running members must own all partitions. For
// a failing seed, the test removes the actions that the failure does not need and prints the trace.
func TestClassicSimulator(t *testing.T) {
	t.Parallel()
	if *simSeed >= 0 {
		r := newClassicSim(uint64(*simSeed))
		err := r.run(r.actions, true)
		t.Logf("%+v\n%s", r.settings, r.trace.String())
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	eachSeed(t, long.Count(40, 200), func(t *testing.T, seed uint64) {
		r := newClassicSim(seed)
		if err := r.run(r.actions, false); err != nil {
			reportClassicSim(t, seed, err)
		}
	})
}

// eachSeed runs seeds on two workers until one fails. quick is the number of seeds without
// -sim.seeds. The script .ci/soak runs thousands.
func eachSeed(t *testing.T, quick int, run func(*testing.T, uint64)) {
	seeds := cmp.Or(*simSeeds, quick)
	var next atomic.Int64
	for worker := range 2 {
		t.Run(fmt.Sprint("worker-", worker), func(t *testing.T) {
			t.Parallel()
			for !t.Failed() {
				seed := next.Add(1) - 1
				if seed >= int64(seeds) {
					return
				}
				run(t, uint64(seed))
			}
		})
	}
}

// reportClassicSim minimizes the actions of a failing seed and prints their trace.
func reportClassicSim(t *testing.T, seed uint64, err error) {
	actions := newClassicSim(seed).actions
	for removed := true; removed; {
		removed = false
		for i := 0; i < len(actions); i++ {
			fewer := slices.Delete(slices.Clone(actions), i, i+1)
			if e := newClassicSim(seed).run(fewer, false); e != nil {
				actions, err, removed = fewer, e, true
				i--
			}
		}
	}
	r := newClassicSim(seed)
	_ = r.run(actions, true)
	t.Errorf("seed %d: %v\n%+v\n%s", seed, err, r.settings, r.trace.String())
}

// simAction is something that happens to a client, the coordinator or the cluster.
type simAction struct {
	at     time.Duration
	kind   string
	client int
	d      time.Duration
}

func (a simAction) String() string {
	return fmt.Sprintf("%s client %d (%s)", a.kind, a.client, a.d)
}

// classicSim is the simulation of one seed.
type classicSim struct {
	seed     uint64
	rng      *rand.Rand // for delays and losses
	settings classicSimSettings
	actions  []simAction

	cfg           Config
	shard         *Shard
	shards        uint64 // counts the shards, so that each generates different member IDs
	shadow        *Shard // only replays the log
	log           []loggedRecord
	meta          *grouptest.Metadata
	now           time.Time
	start         time.Time
	queue         simQueue
	seq           uint64
	tickets       map[Ticket]*simCall
	ticket        Ticket
	clients       []*classicClient
	faultsStopped bool

	generation int32 // the last stored generation
	tracing    bool
	trace      strings.Builder
	err        error
}

type classicSimSettings struct {
	assignor   string
	clients    int
	partitions int32
	prompt     bool
	delay      time.Duration
	faultFree  bool // no faults and no static members
}

const simGroup = "g"

func newClassicSim(seed uint64) *classicSim {
	rng := rand.New(rand.NewPCG(seed, 1))
	pick := func(names ...string) string { return names[rng.IntN(len(names))] }
	r := &classicSim{
		seed: seed,
		rng:  rand.New(rand.NewPCG(seed, 2)),
		settings: classicSimSettings{
			assignor:   pick("range", "roundrobin", "sticky", "cooperative-sticky", "cooperative-sticky", "cooperative-sticky"),
			clients:    1 + rng.IntN(5),
			partitions: int32(1 + rng.IntN(8)),
			prompt:     rng.IntN(2) == 0,
			delay:      time.Duration(rng.IntN(3)) * 500 * time.Millisecond,
			faultFree:  rng.IntN(3) == 0,
		},
		tickets: map[Ticket]*simCall{},
		meta:    grouptest.NoTopics(),
	}
	kinds := []string{"start", "start", "start", "start", "leave", "restart-coordinator", "rebalance", "commit", "commit", "txn-commit", "txn-commit", "end-txn", "abort-txn", "recreate-topic", "grow"}
	if !r.settings.faultFree {
		kinds = append(kinds, "offline", "offline", "crash", "crash", "restart-client", "restart-client", "lossy", "evict", "fence")
	}
	at := time.Duration(0)
	for i := range r.settings.clients {
		r.actions = append(r.actions, simAction{at: at, kind: "start", client: i})
		at += time.Duration(rng.IntN(3000)) * time.Millisecond
	}
	for range 3 + rng.IntN(12) {
		at += time.Duration(rng.IntN(6000)) * time.Millisecond
		r.actions = append(r.actions, simAction{
			at: at, kind: kinds[rng.IntN(len(kinds))], client: rng.IntN(r.settings.clients),
			d: time.Duration(rng.IntN(12000)) * time.Millisecond,
		})
	}
	r.cfg = DefaultConfig()
	r.cfg.InitialRebalanceDelay, r.cfg.Prompt = r.settings.delay, r.settings.prompt
	r.meta = r.meta.With("foo", r.settings.partitions).With("bar", 2)
	r.start = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	r.now = r.start
	for i := range r.settings.clients {
		c := &classicClient{r: r, name: fmt.Sprintf("c%d", i), session: time.Duration(6+rng.IntN(5)) * time.Second, gen: -1, ownedGen: -1}
		if !r.settings.faultFree && rng.IntN(3) == 0 {
			c.instance = kmsg.StringPtr(fmt.Sprintf("i%d", i))
		}
		c.cooperative = r.settings.assignor == "cooperative-sticky"
		c.software = pick("kgo", "apache-kafka-java", "librdkafka", "sarama", "")
		r.clients = append(r.clients, c)
	}
	r.shadow = r.newShard()
	r.shard = r.newShard()
	r.shard.Loaded(r.now)
	return r
}

func (r *classicSim) newShard() *Shard {
	r.shards++
	return NewShard(r.cfg, Deps{Rand: rand.New(rand.NewPCG(r.seed, r.shards)), Metadata: r.meta})
}

// simQueue is a heap of events, ordered by time.
type simQueue []simEvent

type simEvent struct {
	at  time.Time
	seq uint64
	do  func()
}

func (q simQueue) Len() int { return len(q) }
func (q simQueue) Less(i, j int) bool {
	if q[i].at.Equal(q[j].at) {
		return q[i].seq < q[j].seq
	}
	return q[i].at.Before(q[j].at)
}
func (q simQueue) Swap(i, j int) { q[i], q[j] = q[j], q[i] }
func (q *simQueue) Push(x any)   { *q = append(*q, x.(simEvent)) }
func (q *simQueue) Pop() any {
	old := *q
	e := old[len(old)-1]
	*q = old[:len(old)-1]
	return e
}

func (r *classicSim) after(d time.Duration, do func()) {
	r.seq++
	heap.Push(&r.queue, simEvent{r.now.Add(d), r.seq, do})
}

func (r *classicSim) tracef(format string, args ...any) {
	if r.tracing {
		fmt.Fprintf(&r.trace, "%10s  %s\n", "+"+r.now.Sub(r.start).String(), fmt.Sprintf(format, args...))
	}
}

func (r *classicSim) fail(format string, args ...any) {
	if r.err == nil {
		r.err = fmt.Errorf(format, args...)
		r.tracef("FAILED: %v", r.err)
	}
}

// run performs the actions, stops the faults and waits for the group to converge. It returns the
// first failure.
func (r *classicSim) run(actions []simAction, trace bool) error {
	r.tracing = trace
	end := time.Duration(0)
	for _, a := range actions {
		r.seq++
		heap.Push(&r.queue, simEvent{r.start.Add(a.at), r.seq, func() { r.act(a) }})
		end = max(end, a.at)
	}
	r.seq++
	heap.Push(&r.queue, simEvent{r.start.Add(end + time.Second), r.seq, func() {
		r.tracef("the faults stop")
		r.faultsStopped = true
		for _, c := range r.clients {
			c.offlineUntil = time.Time{}
		}
	}})
	limit := r.start.Add(end + 2*time.Minute)
	for steps := 0; r.err == nil; steps++ {
		at, timer := r.shard.Deadline()
		if len(r.queue) > 0 && (!timer || !r.queue[0].at.After(at)) {
			e := heap.Pop(&r.queue).(simEvent)
			r.now = e.at
			e.do()
		} else {
			r.now = at
			r.effects(r.shard.Tick(r.now))
			r.check()
		}
		switch {
		case r.faultsStopped && r.converged():
			return nil
		case r.now.After(limit), steps > 100_000:
			r.fail("the group did not become stable within %s and %d steps", limit.Sub(r.start), steps)
		}
	}
	return r.err
}

func (r *classicSim) act(a simAction) {
	if r.err != nil {
		return
	}
	r.tracef("action: %s", a)
	c := r.clients[a.client]
	switch a.kind {
	case "start":
		if !c.running {
			c.startUp()
		}
	case "leave":
		if c.running {
			c.shutDown(true)
		}
	case "crash":
		c.shutDown(false)
	case "restart-client":
		c.shutDown(false)
		c.startUp()
	case "offline":
		c.offlineUntil = r.now.Add(a.d)
	case "lossy":
		c.lossyUntil = r.now.Add(a.d)
	case "commit":
		c.commit()
	case "txn-commit":
		c.txnCommit()
	case "end-txn", "abort-txn":
		r.endTxn(int64(a.client), a.kind == "end-txn")
	case "recreate-topic":
		for _, n := range []int32{0, 2} {
			r.meta = r.meta.With("bar", n)
			r.effects(r.shard.MetadataChanged(r.now, r.meta))
		}
	case "grow":
		t, _ := r.meta.Topic("foo")
		r.meta = r.meta.With("foo", t.Partitions+1)
		r.effects(r.shard.MetadataChanged(r.now, r.meta))
	case "rebalance":
		fx, _ := r.shard.Rebalance(r.now, simGroup, "the simulator asked for it")
		r.effects(fx)
	case "evict":
		fx, _ := r.shard.Evict(r.now, simGroup, c.member, "the simulator evicted it")
		r.effects(fx)
	case "fence":
		if c.instance == nil { // fencing is fatal for a static client
			fx, _ := r.shard.Fence(r.now, simGroup, c.member)
			r.effects(fx)
		}
	case "restart-coordinator":
		r.effects(r.shard.Unload(r.now))
		r.shard = r.newShard()
		removed := removedByCompaction(r.log, r.rng.IntN(len(r.log)+1))
		for i, rec := range r.log {
			switch {
			case removed[i]:
			case rec.marker:
				r.shard.ReplayMarker(int64(i), rec.producer, rec.commit)
			default:
				r.shard.Replay(int64(i), rec.Record, rec.producer)
			}
		}
		r.checkReplay()
		r.effects(r.shard.Loaded(r.now))
	}
	r.check()
}

// effects logs the records, replays them into the shadow shard, and sends the responses.
func (r *classicSim) effects(fx Effects) {
	for _, b := range fx.Batches {
		for _, rec := range b.Records {
			r.shadow.Replay(int64(len(r.log)), rec, b.ProducerID)
			r.log = append(r.log, loggedRecord{Record: rec, producer: b.ProducerID})
		}
	}
	if r.tracing {
		for _, e := range fx.Events {
			r.tracef("event %s", describeEvent(e))
		}
	}
	if len(fx.Batches) > 0 {
		r.checkReplay()
	}
	r.deliver(fx.Replies)
	r.shard.Recycle(fx)
}

// endTxn writes the marker of a producer's transaction and notifies the shard.
func (r *classicSim) endTxn(producer int64, commit bool) {
	at := int64(len(r.log))
	r.log = append(r.log, loggedRecord{producer: producer, marker: true, commit: commit})
	r.shadow.ReplayMarker(at, producer, commit)
	r.effects(r.shard.CompleteTransaction(r.now, producer, commit, at))
	r.checkReplay()
}

// deliver sends responses to their clients.
func (r *classicSim) deliver(replies []Reply) {
	for _, reply := range replies {
		call := r.tickets[reply.Ticket]
		if call == nil {
			r.fail("a response for ticket %d, which is not waiting: %T", reply.Ticket, reply.Response)
			return
		}
		delete(r.tickets, reply.Ticket)
		call.responded = true
		c := call.c
		if r.lost(c) {
			r.tracef("the response to %s is lost: %s", c.name, kmsg.NameForKey(reply.Response.Key()))
			continue
		}
		r.after(r.latency(c), func() { call.deliver(reply.Response) })
	}
}

// lost reports whether the network drops a client's next message.
func (r *classicSim) lost(c *classicClient) bool {
	if r.faultsStopped || r.settings.faultFree {
		return false
	}
	if r.now.Before(c.offlineUntil) {
		return true
	}
	if r.now.Before(c.lossyUntil) {
		return r.rng.IntN(3) == 0
	}
	return r.rng.IntN(100) == 0
}

func (r *classicSim) latency(c *classicClient) time.Duration {
	if !r.faultsStopped && r.now.Before(c.lossyUntil) {
		return time.Duration(r.rng.IntN(3000)) * time.Millisecond
	}
	return time.Duration(r.rng.IntN(20)) * time.Millisecond
}
