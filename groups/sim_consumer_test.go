package groups

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/grouptest"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// TestConsumerSimulator runs random clients of both protocols in one group. They join, send
// heartbeats, acknowledge late, lose responses, leave, crash and restart. Meanwhile topics change,
// the coordinator restarts and time passes.
//
// After every step, no partition has two owners, a client of the consumer protocol consumes only
// partitions that it owns, no member epoch has decreased, and the indexes are correct. A replay of
// the log must equal the live shard. After the faults stop, the running clients must own all
// partitions.
//
// For a failing seed, the test removes the steps that the failure does not need and prints the
// trace.
func TestConsumerSimulator(t *testing.T) {
	t.Parallel()
	if *simSeed >= 0 {
		w := newConsumerSim(uint64(*simSeed))
		w.traced = true
		err := w.run(nil)
		t.Log(w.trace.String())
		if err != nil {
			t.Fatal(err)
		}
		return
	}
	eachSeed(t, long.Count(10, 50), func(t *testing.T, seed uint64) {
		if newConsumerSim(seed).run(nil) != nil {
			reportConsumerSim(t, seed)
		}
	})
}

// reportConsumerSim minimizes the steps of a failing seed and prints their trace.
func reportConsumerSim(t *testing.T, seed uint64) {
	skip := make([]bool, consumerSimSteps)
	for n := len(skip); n > 0; n /= 2 { // try large ranges first
		for i := 0; i < len(skip); i += n {
			fewer := slices.Clone(skip)
			for j := i; j < min(i+n, len(skip)); j++ {
				fewer[j] = true
			}
			if newConsumerSim(seed).run(fewer) != nil {
				skip = fewer
			}
		}
	}
	w := newConsumerSim(seed)
	w.traced = true
	err := w.run(skip)
	lines := strings.SplitAfter(w.trace.String(), "\n")
	const maxLines = 400
	if cut := len(lines) - maxLines; cut > 0 { // the rest only repeats a failure to converge
		lines = append(lines[:maxLines:maxLines], fmt.Sprintf("... and %d more lines\n", cut))
	}
	t.Errorf("seed %d (full trace: -sim.seed=%d): %v\n%+v\n%s", seed, seed, err, w.settings, strings.Join(lines, ""))
}

type consumerSimSettings struct {
	prompt   bool
	interval time.Duration
	assignor string
	policy   string
	mixed    bool // some clients use the classic protocol
	faults   int  // the probability in percent
}

type consumerSim struct {
	settings consumerSimSettings
	seed     uint64
	rng      *rand.Rand // seeded per step, so that other steps can be skipped
	cfg      Config
	shard    *Shard
	meta     *grouptest.Metadata
	now      time.Time
	log      []loggedRecord
	shards   uint64 // the number of shards created
	shadow   *Shard // has replayed log[:shadowed]
	shadowed int
	clients  []*simMember
	tickets  map[Ticket]func(kmsg.Response)
	last     Ticket
	seq      int
	traced   bool
	trace    strings.Builder
	step     int

	epochDecreased bool // a client has received a lower member epoch
}

func newConsumerSim(seed uint64) *consumerSim {
	rng := rand.New(rand.NewPCG(seed, 77))
	w := &consumerSim{
		seed: seed, rng: rng,
		settings: consumerSimSettings{
			prompt:   rng.IntN(2) == 0,
			interval: []time.Duration{0, time.Second}[rng.IntN(2)],
			assignor: []string{"uniform", "range"}[rng.IntN(2)],
			policy:   []string{"bidirectional", "bidirectional", "upgrade", "downgrade", "disabled"}[rng.IntN(5)],
			mixed:    rng.IntN(2) == 0,
			faults:   rng.IntN(30),
		},
		meta:    grouptest.NoTopics(),
		now:     time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC),
		tickets: make(map[Ticket]func(kmsg.Response)),
	}
	w.cfg = DefaultConfig()
	w.cfg.Prompt = w.settings.prompt
	w.cfg.ConsumerAssignment = w.settings.interval
	w.cfg.ConsumerMigrationPolicy = w.settings.policy
	w.cfg.InitialRebalanceDelay = 100 * time.Millisecond
	w.cfg.Assignors = grouptest.ServerAssignors()
	if w.settings.assignor == "range" {
		slices.Reverse(w.cfg.Assignors)
	}
	w.shard, w.shadow = w.newShard(), w.newShard()
	w.shard.Loaded(w.now)
	w.meta = w.meta.With("foo", 4).With("bar", 3)
	w.effects(w.shard.MetadataChanged(w.now, w.meta))
	for i := range 2 + rng.IntN(4) {
		c := &simMember{name: fmt.Sprintf("c%d", i), software: []string{"apache-kafka-java", "kgo", "librdkafka", "sarama"}[rng.IntN(4)]}
		c.classic = w.settings.mixed && i%2 == 1
		if rng.IntN(3) == 0 {
			instance := fmt.Sprintf("i%d", i)
			c.instance = &instance
		}
		w.clients = append(w.clients, c)
	}
	return w
}

// newShard returns a shard that generates different member IDs than earlier ones.
func (w *consumerSim) newShard() *Shard {
	w.shards++
	return NewShard(w.cfg, Deps{Rand: rand.New(rand.NewPCG(5, w.shards)), Metadata: w.meta})
}

func (w *consumerSim) tracef(format string, args ...any) {
	if !w.traced {
		return
	}
	fmt.Fprintf(&w.trace, "%4d +%s %s\n", w.step, w.now.Sub(time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)), fmt.Sprintf(format, args...))
}

func (w *consumerSim) effects(fx Effects) {
	for _, b := range fx.Batches {
		for _, r := range b.Records {
			w.log = append(w.log, loggedRecord{Record: r, producer: b.ProducerID})
		}
	}
	if w.traced {
		for _, e := range fx.Events {
			w.tracef("  event %s", describeEvent(e))
		}
	}
	for _, r := range fx.Replies {
		onResponse := w.tickets[r.Ticket]
		delete(w.tickets, r.Ticket)
		if onResponse != nil {
			onResponse(r.Response)
		}
	}
	w.shard.Recycle(fx)
}

// send passes a request to the shard. If lost is set, the client misses the response, as if its
// connection had broken.
func (w *consumerSim) send(c *simMember, req kmsg.Request, lost bool, onResponse func(kmsg.Response)) {
	w.last++
	t := w.last
	c.waiting = t
	w.tickets[t] = func(resp kmsg.Response) {
		if c.waiting != t {
			return // the client has abandoned this request
		}
		c.waiting = 0
		if lost {
			w.tracef("  the response to %s is lost", c.name)
			c.needsFull, c.needsAck = true, true
			return
		}
		onResponse(resp)
	}
	w.effects(w.shard.Handle(w.now, Command{
		Ticket: t, Request: req,
		Client: Client{ID: c.name, Host: "/127.0.0.1", Software: c.software, Principal: "User:ANONYMOUS"},
	}))
	if w.rng.IntN(3) > 0 {
		w.effects(w.shard.Flush(w.now))
	}
}

func (w *consumerSim) fault() bool { return w.rng.IntN(100) < w.settings.faults }

// consumerSimSteps is the number of steps with faults.
const consumerSimSteps = 300

// begin starts a step, which has its own random source.
func (w *consumerSim) begin(step int) {
	w.step, w.rng = step, rand.New(rand.NewPCG(w.seed, uint64(step)))
}

// run runs the simulation, without the steps that are marked in skip.
func (w *consumerSim) run(skip []bool) error {
	for step := range consumerSimSteps {
		if skip != nil && skip[step] {
			continue
		}
		w.begin(step)
		w.randomStep()
		w.effects(w.shard.Flush(w.now))
		if err := w.check(); err != nil {
			return err
		}
	}
	// The faults stop, and all clients follow the protocol.
	w.settings.faults = 0
	for _, c := range w.clients {
		if !c.running && !(c.classic && w.settings.policy == "disabled") {
			w.start(c)
		}
	}
	for i := range 150 {
		w.begin(consumerSimSteps + i)
		for _, c := range w.clients {
			if c.running {
				w.act(c)
			}
		}
		w.effects(w.shard.Flush(w.now))
		w.advance(time.Second)
		if err := w.check(); err != nil {
			return err
		}
		if w.unsettledReason() == "" {
			return nil
		}
	}
	return fmt.Errorf("the group did not converge: %s\n%s", w.unsettledReason(), durableState(w.shard))
}

func (w *consumerSim) randomStep() {
	c := w.clients[w.rng.IntN(len(w.clients))]
	switch n := w.rng.IntN(100); {
	case n < 60:
		if c.running {
			w.act(c)
		} else {
			w.start(c)
		}
	case n < 75:
		w.advance(time.Duration(w.rng.IntN(400)) * time.Millisecond)
	case n < 78:
		w.advance(time.Duration(w.rng.IntN(30)) * time.Second)
	case n < 81 && c.running:
		w.leave(c)
	case n < 83 && c.running:
		w.tracef("%s crashes", c.name)
		c.reset()
	case n < 85:
		w.restart()
	case n < 87:
		w.meta = w.meta.With("foo", min(w.meta.Topics["foo"].Partitions+1, 8))
		w.tracef("foo has %d partitions", w.meta.Topics["foo"].Partitions)
		w.effects(w.shard.MetadataChanged(w.now, w.meta))
	case n < 89:
		if _, ok := w.meta.Topics["bar"]; ok {
			w.meta = w.meta.With("bar", 0)
		} else {
			w.meta = w.meta.With("bar", 2)
		}
		w.tracef("bar has %d partitions", w.meta.Topics["bar"].Partitions)
		w.effects(w.shard.MetadataChanged(w.now, w.meta))
	case n < 91 && c.running && !c.classic:
		w.subscribe(c)
		c.needsFull = true
	case n < 92 && c.member != "":
		if g := w.shard.consumer.Group("g"); g != nil && g.HasMember(c.member) {
			w.tracef("%s is fenced", c.name)
			fx, _ := w.shard.Fence(w.now, "g", c.member)
			w.effects(fx)
		}
	case n < 93:
		fx, _ := w.shard.Rebalance(w.now, "g", "the simulator asked for it")
		w.effects(fx)
	}
}

func (w *consumerSim) advance(d time.Duration) {
	end := w.now.Add(d)
	for now := range grouptest.Deadlines(w.shard, w.now, end) {
		w.now = now
		w.effects(w.shard.Tick(w.now))
		w.effects(w.shard.Flush(w.now))
	}
	w.now = end
}

// hasRecreatedGroup reports whether the log has a group that was deleted without a record and then
// created again. Only a group epoch that does not grow shows where the new group starts. After a
// compaction, even Kafka's replay applies the old target to the new group.
func hasRecreatedGroup(log []loggedRecord) bool {
	epochs := map[string]int32{}
	for _, r := range log {
		if typ, _, _, err := records.DecodeConsumerKey(r.Key); err != nil || typ != records.TypeConsumerGroup {
			continue
		}
		if r.Value == nil {
			delete(epochs, string(r.Key))
			continue
		}
		v, err := records.DecodeConsumerGroup(r.Value)
		if before, seen := epochs[string(r.Key)]; err != nil || seen && v.Epoch <= before {
			return true
		}
		epochs[string(r.Key)] = v.Epoch
	}
	return false
}

func (w *consumerSim) restart() {
	w.tracef("the coordinator restarts")
	w.effects(w.shard.Unload(w.now))
	// Half of the restarts load a compacted log. The next check verifies that the state is the same.
	removed, compact := removedByCompaction(w.log, w.rng.IntN(len(w.log)+1)), w.rng.IntN(2) == 0 && !hasRecreatedGroup(w.log)
	w.shard = w.newShard()
	for i, r := range w.log {
		if !compact || !removed[i] {
			w.shard.Replay(int64(i), r.Record, r.producer)
		}
	}
	w.effects(w.shard.Loaded(w.now))
	for _, c := range w.clients {
		if c.waiting != 0 {
			c.waiting, c.needsFull, c.needsAck = 0, true, true
		}
	}
}
