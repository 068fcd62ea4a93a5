package clienttests

import (
	"slices"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/groups"
)

// scriptStep is one action of a random script. It gets a random instance, and a wait for all instances
// follows it.
type scriptStep struct {
	name    string
	applies func(*scriptRun) bool
	play    func(*scriptRun, *scriptInstance)
}

// A script keeps its group between these sizes.
const fewestInstances, mostMembers = 2, 6

func (r *scriptRun) drawStep() scriptStep {
	if len(r.instances) < fewestInstances {
		return startStep
	}
	if r.members() > mostMembers {
		return stopStep
	}
	return choose(r.random, slices.DeleteFunc(slices.Clone(scriptSteps), func(s scriptStep) bool { return !s.applies(r) })...)
}

func always(*scriptRun) bool             { return true }
func ifStatic(r *scriptRun) bool         { return r.static }
func ifSupervised(r *scriptRun) bool     { return r.supervised }
func ifSeveralBrokers(r *scriptRun) bool { return r.brokers > 1 }
func ifNative(r *scriptRun) bool         { return r.isNative() }
func ifMigrates(r *scriptRun) bool       { return r.migrates }
func ifRoundCanEndEarly(r *scriptRun) bool {
	return r.static && r.session > 2*r.rebalance && r.g.State().Protocol == "classic"
}

var (
	startStep = scriptStep{"start", always, func(r *scriptRun, _ *scriptInstance) { r.start() }}
	stopStep  = scriptStep{"stop", always, (*scriptRun).remove}
)

var scriptSteps = []scriptStep{
	startStep,
	stopStep,
	{"restart", always, (*scriptRun).restart},
	{"replace", always, func(r *scriptRun, in *scriptInstance) {
		r.remove(in)
		r.start()
	}},
	{"crash", ifSupervised, func(r *scriptRun, in *scriptInstance) {
		r.prepareExpiry()
		in.app.Crash()
		delete(r.instances, in.name)
		r.expire()
	}},
	{"crash and restart", ifSupervised, func(r *scriptRun, in *scriptInstance) {
		in.app.Crash()
		if r.failsAtUnreleasedID() {
			in.app.Process().Expire()
		}
		in.app.Restart()
	}},
	{"evict", always, (*scriptRun).evict},
	{"fence", always, (*scriptRun).fence},
	{"pause", always, func(r *scriptRun, in *scriptInstance) {
		r.prepareExpiry()
		r.prepareRemoval()
		member := r.g.Member(in.clientID())
		member.Pause()
		r.expire()
		r.settle(in)
		member.Resume()
		r.prepareReturn(in)
	}},
	{"rebalance", always, func(r *scriptRun, _ *scriptInstance) { r.g.Rebalance() }},
	{"skip time", always, func(r *scriptRun, _ *scriptInstance) { r.expire() }},
	{"produce", always, func(r *scriptRun, _ *scriptInstance) {
		r.withoutFlow(func() {
			for index := range r.partitions["orders"] {
				r.produce(scriptPartition{"orders", index})
			}
			r.catchUp()
		})
	}},
	{"reject a commit", func(r *scriptRun) bool { return slices.Max(r.sizes) == 1 }, (*scriptRun).rejectCommit},
	{"begin lockstep again", always, func(r *scriptRun, _ *scriptInstance) {
		r.k.ReleaseAll()
		r.g.Lockstep()
		r.g.LeaveTogether()
	}},

	{"expect", always, func(r *scriptRun, _ *scriptInstance) { r.enter(r.start()) }},
	{"admit the later of two", always, func(r *scriptRun, _ *scriptInstance) {
		early, late := r.start(), r.start()
		r.g.Admit(late.clientID())
		r.settle(early)
	}},
	{"admit in place of an evicted one", always, func(r *scriptRun, in *scriptInstance) {
		r.evict(in)
		r.g.Admit(r.start().clientID())
		r.settle(in)
	}},

	{"short downtime", ifStatic, func(r *scriptRun, in *scriptInstance) {
		r.stop(in)
		r.k.FastForward(5 * time.Second)
		r.startAgain(in)
	}},
	{"grow during a downtime", ifStatic, func(r *scriptRun, in *scriptInstance) {
		r.stop(in)
		r.enter(r.start())
		r.startAgain(in)
	}},
	{"grow during a restart", func(r *scriptRun) bool { return r.static && r.supervised }, func(r *scriptRun, in *scriptInstance) {
		r.restart(in)
		r.start()
	}},
	{"grow before an expiry", ifStatic, func(r *scriptRun, in *scriptInstance) {
		r.stop(in)
		r.enter(r.start())
		delete(r.instances, in.name)
		r.expire()
	}},
	{"end a round in a downtime", ifRoundCanEndEarly, func(r *scriptRun, in *scriptInstance) {
		r.stop(in)
		r.g.Rebalance()
		r.k.FastForward(r.rebalance + 10*time.Second) // the skip must also cover the slowest SyncGroup
		r.requireCorrectClients()
		r.startAgain(in)
		if returnAfterRound.applies(r.deployment) {
			r.settle()
			r.expire()
		}
	}},

	{"migrate", ifMigrates, (*scriptRun).migrate},
	{"migrate while one is evicted", ifMigrates, func(r *scriptRun, in *scriptInstance) {
		other := r.start()
		r.settle()
		r.evict(other)
		r.g.Admit(r.migrateBeside(in, other))
		r.settle(other)
	}},

	{"reload the coordinator", always, func(r *scriptRun, _ *scriptInstance) {
		r.prepareCoordinatorFault()
		r.g.ReloadCoordinator()
	}},
	{"move the coordinator", ifSeveralBrokers, func(r *scriptRun, _ *scriptInstance) { r.moveCoordinator() }},
	{"move it while one is evicted", ifSeveralBrokers, func(r *scriptRun, in *scriptInstance) {
		r.evict(in)
		r.moveCoordinator()
		r.settle(in)
	}},
	{"restart a broker", ifSeveralBrokers, func(r *scriptRun, _ *scriptInstance) {
		id := 1 + r.random.IntN(r.brokers)
		if id == r.g.Coordinator() {
			r.prepareCoordinatorFault()
		} else {
			r.prepareBrokerFault()
		}
		r.withoutFlow(func() { r.k.Broker(id).Restart() })
	}},

	{"pause briefly", ifNative, func(r *scriptRun, in *scriptInstance) {
		member := r.g.Member(in.clientID())
		member.Pause()
		time.Sleep(time.Second)
		member.Resume()
	}},
	{"transact", ifNative, func(r *scriptRun, _ *scriptInstance) { r.withoutFlow(r.transact) }},
	{"add partitions", func(r *scriptRun) bool { return r.addsPartitions }, func(r *scriptRun, _ *scriptInstance) { r.addPartitions() }},
	{"stop the coordinator's broker", ifNative, func(r *scriptRun, _ *scriptInstance) {
		r.prepareCoordinatorFault()
		r.withoutFlow(func() { r.k.Broker(r.g.Coordinator()).RestartAfter(2 * time.Second) })
	}},
	{"kill the coordinator's broker", ifNative, func(r *scriptRun, _ *scriptInstance) {
		r.prepareCoordinatorFault()
		broker := r.k.Broker(r.g.Coordinator())
		r.withoutFlow(func() {
			broker.Kill()
			broker.Start()
		})
	}},
}

// expire skips enough time for Kafka to remove any member that is silent. Each of two rounds can end
// without a static member, which then has a rebalance timeout to sync.
func (r *scriptRun) expire() { r.k.FastForward(max(r.session, 3*r.rebalance) + time.Minute) }

// stop closes the clients of an instance. Static members stay in the group.
func (r *scriptRun) stop(in *scriptInstance) {
	r.mayAddRebalance = rejoinWhileClosing.applies(r.deployment)
	if in.app == nil {
		in.close()
	} else {
		require.NoError(r.t, in.app.Stop())
	}
	if r.isNative() && !r.static {
		r.g.RequireLeft(r.t, in.clientID())
	}
}

// remove stops an instance permanently.
func (r *scriptRun) remove(in *scriptInstance) {
	r.stop(in)
	delete(r.instances, in.name)
	if r.static {
		r.expire()
	}
}

// startAgain starts an instance that has stopped.
func (r *scriptRun) startAgain(in *scriptInstance) {
	if in.app != nil {
		require.NoError(r.t, in.app.Restart())
		return
	}
	r.startPlain(in)
	if r.static { // no wait knows that a plain client is about to replace a member
		r.poll("the replacement of "+in.name, func(s fakekafka.GroupState) bool {
			return slices.ContainsFunc(s.Members, func(m fakekafka.MemberState) bool { return m.ClientID == in.clientID() })
		})
	}
}

func (r *scriptRun) restart(in *scriptInstance) {
	r.mayAddRebalance = rejoinWhileClosing.applies(r.deployment)
	if in.app == nil {
		r.stop(in)
	}
	r.startAgain(in)
}

func (r *scriptRun) evict(in *scriptInstance) {
	r.prepareRemoval()
	r.g.Member(in.clientID()).Evict()
	r.settle(in)
	r.prepareReturn(in)
}

func (r *scriptRun) fence(in *scriptInstance) {
	fenced := countAll(r.g, groups.EventFenced)
	r.prepareRemoval()
	cannotRejoin := r.static && (in.client.name == kip848Client || r.isNative())
	if cannotRejoin {
		r.account.allowFailure(in)
	}
	r.g.Member(in.clientID()).Fence()
	if !cannotRejoin {
		return
	}
	r.poll("the fenced requests", func(fakekafka.GroupState) bool { return countAll(r.g, groups.EventFenced) >= fenced+in.size })
	if !r.failsAtUnreleasedID() {
		r.restart(in)
		return
	}
	// The fenced client does not leave, and its replacement would fail with UNRELEASED_INSTANCE_ID.
	r.stop(in)
	if r.supervised {
		in.app.Process().Expire()
		r.startAgain(in)
		return
	}
	r.expire()
	r.settle(in)
	r.startPlain(in)
}

// failsAtUnreleasedID reports whether a member that has not left causes a fatal error in its successor.
func (r *scriptRun) failsAtUnreleasedID() bool { return r.static && r.isNative() && r.usesKIP848() }

// rejectCommit evicts a member whose commit is held.
func (r *scriptRun) rejectCommit(in *scriptInstance) {
	owned := r.g.Assignment()[in.clientID()]["orders"]
	if len(owned) == 0 {
		return
	}
	r.g.AwaitFetching(r.t)
	commit := r.g.Hold(fakekafka.Commit)
	r.withoutFlow(func() { r.produce(scriptPartition{"orders", owned[0]}) })
	commit.Await(r.t)
	r.g.Member(in.clientID()).Evict()
	commit.Release()
	r.settle(in)
	r.withoutFlow(r.catchUp)
	r.prepareReturn(in)
}

func (r *scriptRun) addPartitions() {
	r.withoutFlow(func() {
		require.NoError(r.t, r.k.Topic("orders").AddPartitions(2))
		r.partitions["orders"] += 2
	})
	if !followersRejoin.applies(r.deployment) {
		return
	}
	// The next step must not count these rejoins, so wait until every member has seen the partitions.
	r.mayAddRebalance = true
	for _, in := range r.instances {
		refreshes := r.k.Requests(fakekafka.Metadata).From(in.clientID())
		refreshes.AwaitCount(r.t, refreshes.Count()+3*in.size)
	}
}

// enter admits a new instance, and does not wait for the end of its rebalance.
func (r *scriptRun) enter(in *scriptInstance) {
	n := r.members()
	r.g.ExpectMembers(n)
	r.poll("the admission of "+in.name, func(s fakekafka.GroupState) bool { return len(s.Members) >= n })
}

func (r *scriptRun) migrate(in *scriptInstance) { r.migrateBeside(in) }

// migrateBeside restarts an instance with the other protocol, and returns its client ID.
func (r *scriptRun) migrateBeside(in *scriptInstance, absent ...*scriptInstance) string {
	r.remove(in)
	r.settle(absent...)
	r.instances[in.name] = in
	r.switchProtocol(in)
	if in.app == nil {
		r.startPlain(in)
	} else {
		r.startAgain(in)
	}
	return in.clientID()
}

func (r *scriptRun) moveCoordinator() {
	r.prepareCoordinatorFault()
	r.g.MoveCoordinator(1 + r.g.Coordinator()%r.brokers)
}

func (r *scriptRun) prepareExpiry() {
	if slowRejoin.applies(r.deployment) {
		r.g.AwaitFetching(r.t)
	}
}

func (r *scriptRun) prepareRemoval() {
	if removalBeforeOffsets.applies(r.deployment) {
		r.g.AwaitFetching(r.t)
	}
}

// prepareReturn lets lockstep reject the first join of each removed member, so that the next wait
// admits a later one.
func (r *scriptRun) prepareReturn(in *scriptInstance) {
	if discardsFirstJoin.applies(r.deployment) {
		joins := r.k.Requests(fakekafka.JoinGroup).From(in.clientID())
		joins.AwaitCount(r.t, joins.Count()+2*in.size)
	}
}

func (r *scriptRun) prepareCoordinatorFault() {
	r.mayCommitBackwards = commitsOvertake.applies(r.deployment)
	r.prepareBrokerFault()
}

func (r *scriptRun) prepareBrokerFault() {
	r.mustReconnect = slowReconnect.applies(r.deployment)
	if faultBeforeOffsets.applies(r.deployment) || offsetFetchNotRepeated.applies(r.deployment) || restartBeforeSync.applies(r.deployment) {
		r.g.AwaitFetching(r.t)
	}
}

// awaitReconnects waits until each member has renewed its session after a fault of its coordinator. In
// virtual time, the run without delays does not wait, so it tests a FastForward directly after the fault.
func (r *scriptRun) awaitReconnects() {
	if r.mustReconnect && (r.delays != nil || r.isNative()) {
		since := r.k.Now()
		r.poll("a heartbeat of each member", func(s fakekafka.GroupState) bool {
			return !slices.ContainsFunc(s.Members, func(m fakekafka.MemberState) bool { return !m.LastHeartbeat.After(since) })
		})
	}
	r.mustReconnect = false
}

// poll waits for a group state that no Await method covers.
func (r *scriptRun) poll(wanted string, holds func(fakekafka.GroupState) bool) {
	r.t.Helper()
	for began := time.Now(); !holds(r.g.State()); time.Sleep(100 * time.Millisecond) {
		if time.Since(began) > time.Minute {
			r.t.Fatalf("wanted %s\n%s", wanted, r.g.Timeline())
		}
	}
}
