package clienttests

import (
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

const stepsOfScript = 8

// scriptRun is one run of a random script.
type scriptRun struct {
	deployment
	t      *testing.T
	k      *fakekafka.Cluster
	g      *fakekafka.Group
	random *rand.Rand // only the test's goroutine uses it, so each run draws the same steps
	delays *delays

	instances map[string]*scriptInstance // those that the test counts as members
	started   int

	account     *account
	flow        sync.Mutex // holding it stops the flow of records, and allows changes of the next two fields
	partitions  map[string]int32
	nextOffsets map[scriptPartition]int64
	foundBug    bool

	step                      string
	firstRow                  int // of the step's timeline
	rebalances, interruptions int // at the last checkpoint
	mayAddRebalance           bool
	mustReconnect             bool // the step has had a fault of the coordinator
	mayCommitBackwards        bool // a coordinator has failed, and commitsOvertake applies
	checkpoints               []checkpoint
}

// scriptInstance is a supervised process, or one plain client.
type scriptInstance struct {
	name   string
	size   int
	client matrixClient
	revoke time.Duration

	app    *fakekafka.App // nil for a plain client
	starts int            // of a plain client
	close  func()
}

func newScriptRun(t *testing.T, d deployment, delays *delays) *scriptRun {
	r := &scriptRun{
		deployment: d, t: t, delays: delays,
		random: rand.New(rand.NewPCG(uint64(d.seed), 2)), instances: map[string]*scriptInstance{},
		account:    &account{records: map[recordPosition]*recordFate{}},
		partitions: map[string]int32{}, nextOffsets: map[scriptPartition]int64{},
	}
	// With the default cap, empty fetches would take most of the CPU time.
	opts := []fakekafka.Option{fakekafka.Brokers(r.brokers), fakekafka.WaitLimit(time.Minute), fakekafka.MaxFetchWait(2 * time.Second)}
	for _, topic := range r.topics {
		opts = append(opts, fakekafka.Topic(topic, matrixPartitions))
		r.partitions[topic] = matrixPartitions
	}
	r.k = fakekafka.Start(t, opts...)
	r.g = r.k.Group("billing")
	r.k.Broker(1).Latency(r.latency)
	r.g.Lockstep()
	r.g.LeaveTogether()
	t.Cleanup(func() {
		if t.Failed() {
			r.account.locked(func() { t.Logf("the run has ended in step %s\n%s", r.step, strings.Join(r.account.notes, "\n")) })
		}
	})
	return r
}

// play plays the script's steps, and collects the checkpoints.
func (r *scriptRun) play() {
	r.beginStep("0, begin")
	if r.isNative() {
		r.startFlow()
		if r.delays != nil {
			r.stallRequests()
		}
	}
	for range 3 {
		r.start()
	}
	r.settle()
	if r.bug == seeksToEnd || r.bug == rewinds { // these bugs begin when the group has commits
		r.withoutFlow(r.catchUp)
	}
	for number := 1; number <= stepsOfScript; number++ {
		if r.isNative() {
			r.compareBetweenSteps()
		}
		step, in := r.drawStep(), r.instances[choose(r.random, slices.Sorted(maps.Keys(r.instances))...)]
		r.beginStep(fmt.Sprintf("%d, %s (%s)", number, step.name, in.name))
		step.play(r, in)
		r.settle()
		r.awaitReconnects()
	}
	if r.isNative() {
		r.beginStep(fmt.Sprint(stepsOfScript+1, ", end"))
		r.foundBug = r.compareAtEnd()
		r.settle() // it shows a late rebalance
	}
}

func (r *scriptRun) beginStep(name string) {
	r.step, r.firstRow = name, len(r.timelineRows())-1
	r.note("step " + name)
}

// start starts a new instance.
func (r *scriptRun) start() *scriptInstance {
	in := &scriptInstance{
		name: string(rune('a' + r.started)), size: choose(r.random, r.sizes...), client: r.client,
		revoke: r.revoke * time.Duration(r.started%2),
	}
	r.started++
	if r.migrates && r.random.IntN(3) == 0 {
		r.switchProtocol(in)
	}
	r.instances[in.name] = in
	if !r.supervised {
		r.startPlain(in)
		return in
	}
	in.app = r.k.Go(in.name, func(ctx context.Context, p *fakekafka.Process) error {
		r.runMembers(ctx, p.Context(), in, slowTarget{p, p.DialContext, r.delays}, in.client.defaultID)
		return nil
	})
	return in
}

func (r *scriptRun) switchProtocol(in *scriptInstance) {
	if in.client.name == kip848Client {
		in.client = r.client
		return
	}
	all := goMatrixClients()
	in.client = all[slices.IndexFunc(all, func(c matrixClient) bool { return c.name == kip848Client })]
}

// clientID returns the name by which the group knows the instance's current clients.
func (in *scriptInstance) clientID() string {
	if in.app != nil {
		return in.name
	}
	return fmt.Sprint(in.name, in.starts)
}

func (r *scriptRun) startPlain(in *scriptInstance) {
	in.starts++
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	id := in.clientID()
	running.Go(func() {
		r.runMembers(ctx, context.Background(), in, slowTarget{r.k, r.k.DialContext, r.delays}, func(int) string { return id })
	})
	in.close = func() { cancel(); running.Wait() }
	r.t.Cleanup(in.close)
}

// runMembers runs the members of an instance until ctx ends. A crash also ends alive.
func (r *scriptRun) runMembers(ctx, alive context.Context, in *scriptInstance, target fakekafka.Target, clientID func(member int) string) {
	alive, kill := context.WithCancel(alive)
	defer kill()
	defer context.AfterFunc(r.t.Context(), kill)()

	var running sync.WaitGroup
	client := in.client
	for i := range in.size {
		spec := memberSpec{
			id: clientID(i), group: "billing", topic: r.topics[0], moreTopics: r.topics[1:],
			opts: []fakekafka.ClientOption{fakekafka.KeepTimers()}, session: r.session, rebalance: r.rebalance,
		}
		if r.static {
			spec.instanceID = fmt.Sprint(in.name, "-", i)
		}
		if in.revoke > 0 {
			spec.onRevoke = func() { time.Sleep(in.revoke); r.delays.stall() }
		}
		if r.isNative() {
			spec.consumer = r.newConsumer(alive, in, i, spec.onRevoke)
		}
		if r.shortTimers {
			spec.opts = nil
		}
		if r.ownIDs && r.supervised {
			spec.id = spec.consumer.name
		}
		running.Go(func() {
			r.delays.stall()
			w := client.launch(r.t, target, spec)
			<-ctx.Done()
			r.delays.stall()
			_ = w.close() // it fails after a crash
		})
	}
	running.Wait()
}

// members returns the number of members of all instances but these.
func (r *scriptRun) members(absent ...*scriptInstance) (n int) {
	for _, in := range r.instances {
		if !slices.Contains(absent, in) {
			n += in.size
		}
	}
	return n
}

// settle waits for all instances but the absent ones. It then checks the group, and adds a checkpoint.
func (r *scriptRun) settle(absent ...*scriptInstance) {
	r.t.Helper()
	r.delays.stall()
	r.g.AwaitStable(r.t, r.members(absent...))
	owners := r.owners()
	rebalances, interruptions := countAll(r.g, groups.EventRebalance, groups.EventEpoch), len(r.g.Interruptions())
	result := "owners " + owners
	if !r.mayAddRebalance {
		result += fmt.Sprintf(", %d rebalances, %d moves, %d interruptions, sticky %t", rebalances-r.rebalances,
			len(r.g.Moved()), interruptions-r.interruptions, faketb.FatalMessage(otherTest{r.t}, r.g.RequireSticky) == "")
	}
	r.rebalances, r.interruptions, r.mayAddRebalance = rebalances, interruptions, false
	r.note("checkpoint: " + result)
	r.checkpoints = append(r.checkpoints, checkpoint{r.step, result, r.rowsOfStep()})

	require.NotContains(r.t, owners, noOwner, r.g.Timeline())
	for _, in := range absent {
		require.NotContains(r.t, owners, in.name, r.g.Timeline())
	}
	r.requireCorrectClients()
	if r.client.isRange && r.g.State().Protocol == "classic" {
		r.g.AwaitBalanced(r.t, r.topics...) // range does not balance the topics together
	} else {
		r.g.AwaitBalanced(r.t)
	}
	r.delays.stall()
}

// requireCorrectClients makes the assertions that hold for a correct client at any time.
func (r *scriptRun) requireCorrectClients() {
	r.t.Helper()
	r.g.RequireNoDoubleOwner(r.t)
	r.requireCorrectDeliveries()
	require.NotContains(r.t, r.owners(), severalOwners, r.g.Timeline())
}

const noOwner, severalOwners = "-", "*"

// owners returns one letter for each partition: the name of the instance that owns it.
func (r *scriptRun) owners() string {
	all := r.allPartitions()
	owners := slices.Repeat([]string{noOwner}, len(all))
	assignment := r.g.Assignment()
	for _, m := range r.g.State().Members {
		owned, isNamedByID := assignment[m.ID]
		if !isNamedByID {
			owned = assignment[m.ClientID]
		}
		for i, p := range all {
			if slices.Contains(owned[p.topic], p.index) {
				owners[i] = addOwner(owners[i], m.ClientID[:1])
			}
		}
	}
	return strings.Join(owners, "")
}

// addOwner returns the letter of a partition after an instance is found to own it.
func addOwner(letter, instance string) string {
	if letter == noOwner {
		return instance
	}
	return severalOwners
}

func (r *scriptRun) allPartitions() (all []scriptPartition) {
	for _, topic := range r.topics {
		for index := range r.partitions[topic] {
			all = append(all, scriptPartition{topic, index})
		}
	}
	return all
}

// rowsOfStep returns the timeline since the start of the step.
func (r *scriptRun) rowsOfStep() string {
	rows := r.timelineRows()
	return strings.Join(rows[min(r.firstRow, len(rows)):], "\n") // a long history loses its oldest rows
}

func (r *scriptRun) timelineRows() []string { return strings.Split(r.g.Timeline(), "\n") }

func countAll(g *fakekafka.Group, kinds ...groups.EventKind) int {
	return len(slices.DeleteFunc(g.History(), func(e fakekafka.Event) bool { return !slices.Contains(kinds, e.Kind) }))
}
