package clienttests

import (
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

// With librdkafka and Java, records flow during a script. This file produces them, and compares the
// delivery assertions with the account.

// startFlow produces a record to each partition, and then about ten a second until the test ends.
func (r *scriptRun) startFlow() {
	if r.bug != noBug {
		r.k.On(fakekafka.Fetch).Optional().Observe(r.account.noteSent)
	}
	r.produceToAll()
	var flowing sync.WaitGroup
	flowing.Go(func() {
		for ; r.t.Context().Err() == nil; time.Sleep(rand.N(200 * time.Millisecond)) {
			if r.flow.TryLock() {
				all := r.allPartitions()
				r.produce(all[rand.N(len(all))])
				r.flow.Unlock()
			}
		}
	})
	r.t.Cleanup(flowing.Wait)
}

// withoutFlow stops the flow during fn.
func (r *scriptRun) withoutFlow(fn func()) {
	r.flow.Lock()
	defer r.flow.Unlock()
	fn()
}

// produce must not run beside the flow.
func (r *scriptRun) produce(p scriptPartition) {
	topic := r.k.Topic(p.topic)
	at := recordPosition{p, r.nextOffsets[p]}
	r.nextOffsets[p]++
	r.account.locked(func() { r.account.fate(at).isInput = true })
	assert.NoError(r.t, topic.Produce(fakekafka.V("order").On(p.index)))
}

func (r *scriptRun) produceToAll() {
	for _, p := range r.allPartitions() {
		r.produce(p)
	}
}

// transact writes a committed and an aborted record to each partition, with their markers.
func (r *scriptRun) transact() {
	cl, err := kgo.NewClient(kgo.SeedBrokers(r.k.Addrs()...), kgo.ClientID("feed"), kgo.TransactionalID("feed"),
		kgo.RecordPartitioner(kgo.ManualPartitioner()))
	require.NoError(r.t, err)
	defer cl.Close()
	for _, commits := range []bool{true, false} {
		var records []*kgo.Record
		for _, p := range r.allPartitions() {
			records = append(records, &kgo.Record{Topic: p.topic, Partition: p.index, Value: []byte("order")})
			r.account.locked(func() { r.account.fate(recordPosition{p, r.nextOffsets[p]}).isInput = commits })
			r.nextOffsets[p] += 2
		}
		require.NoError(r.t, cl.BeginTransaction())
		require.NoError(r.t, cl.ProduceSync(r.t.Context(), records...).FirstErr())
		require.NoError(r.t, cl.EndTransaction(r.t.Context(), kgo.TransactionEndTry(commits)))
		r.poll("the transaction's markers", func(fakekafka.GroupState) bool {
			for p, next := range r.nextOffsets {
				if r.k.Topic(p.topic).EndOffset(p.index) != next {
					return false
				}
			}
			return true
		})
	}
}

// compareBetweenSteps makes one of the comparisons that need a wait. Half of the time it makes none,
// so that the next step follows AwaitStable at once, unless fetchesLostPartition applies.
func (r *scriptRun) compareBetweenSteps() {
	if fetchesLostPartition.applies(r.deployment) {
		r.g.AwaitFetching(r.t)
	}
	switch r.random.IntN(4) {
	case 0:
		r.compareOwners()
	case 1:
		r.withoutFlow(r.catchUp)
	}
}

// compareOwners checks that AwaitFetching covers the consumers' callbacks.
func (r *scriptRun) compareOwners() {
	r.g.AwaitFetching(r.t)
	require.Equal(r.t, r.owners(), r.ownersByCallbacks(), "AwaitFetching has passed, but the callbacks give other owners")
}

// catchUp waits until the group has no lag, and checks that the consumers have then handled every
// record. The flow must be stopped.
func (r *scriptRun) catchUp() {
	if r.bug == startsAtEnd || r.bug == seeksToEnd { // skipped records are lag until the next commit
		r.g.AwaitFetching(r.t)
		r.produceToAll()
	}
	if !r.isNative() || r.random.IntN(2) == 0 || (r.delays != nil && neverIdle.applies(r.deployment)) {
		r.g.AwaitLag(r.t, 0)
	} else {
		r.k.AwaitIdle(r.t)
	}
	r.account.mu.Lock()
	defer r.account.mu.Unlock()
	r.account.hasCommits = true
	if r.isNative() && r.bug == noBug && !r.commitsBeforeHandler() {
		require.Empty(r.t, r.account.where(isUnhandled), "the group has caught up, but these records are not handled")
	}
}

// requireCorrectDeliveries makes the delivery assertions that hold for a correct consumer at any time.
func (r *scriptRun) requireCorrectDeliveries() {
	r.t.Helper()
	if r.bug != noBug {
		return
	}
	r.g.RequireNothingSkipped(r.t)
	// The scripts do not avoid this cause, so that the other assertions still meet it.
	if r.mayCommitBackwards {
		for _, finding := range r.g.UnsafeCommits() {
			require.Contains(r.t, finding, "backwards from offset")
		}
	} else {
		r.g.RequireSafeCommits(r.t)
	}
	if r.marks && !r.commitsBeforeHandler() {
		r.g.RequireHandled(r.t)
	}
}

// compareAtEnd requires each assertion to fail if the account has evidence for that. It reports
// whether the bug of a broken twin has done harm that an assertion must find.
func (r *scriptRun) compareAtEnd() (harmed bool) {
	r.flow.Lock() // it stays stopped
	r.compareOwners()
	r.produceToAll()
	r.catchUp()
	r.requireCorrectDeliveries()

	// The lock stops the handlers, so that the assertions and the account see the same reports.
	a := r.account
	a.mu.Lock()
	defer a.mu.Unlock()
	require.Empty(r.t, a.where(func(f *recordFate) bool { return f.handled > 0 && !f.isInput }), "these handled records are no inputs")
	if r.marks && (r.bug == noBug || r.bug == dropsRecords) {
		late := a.where(func(f *recordFate) bool { return isUnhandled(f) || f.committedFirst })
		repeated := a.where(func(f *recordFate) bool { return f.handled > 1 })
		r.requireFinding("RequireHandled", r.g.RequireHandled, late)
		r.requireFinding("RequireHandledOnce", r.g.RequireHandledOnce, repeated)
		if len(late)+len(repeated) == 0 && !r.commitsBeforeHandler() {
			r.g.RequireHandledOnce(r.t)
		}
		harmed = r.bug == dropsRecords && len(late) > 0
	}
	if r.bug == startsAtEnd || r.bug == seeksToEnd {
		// A record that was sent can count as received, so only RequireHandled is sure to find its loss.
		skipped := a.where(func(f *recordFate) bool { return isUnhandled(f) && !f.wasSent })
		r.requireFinding("RequireNothingSkipped", r.g.RequireNothingSkipped, skipped)
		harmed = len(skipped) > 0
	}
	if a.hasRewound {
		require.NotEmpty(r.t, faketb.FatalMessage(otherTest{r.t}, r.g.RequireSafeCommits), "RequireSafeCommits has missed a commit of offset 0")
	}
	return harmed || a.hasRewound
}

// requireFinding requires an assertion to fail if there are records that it must report.
func (r *scriptRun) requireFinding(name string, assertion func(testing.TB), records []recordPosition) {
	r.t.Helper()
	if len(records) > 0 && faketb.FatalMessage(otherTest{r.t}, assertion) == "" {
		r.t.Fatalf("%s has missed %v\n%s", name, records, r.g.Timeline())
	}
}
