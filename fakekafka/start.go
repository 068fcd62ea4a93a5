package fakekafka

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/backend"
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/sorted"
)

// start builds the cluster; tb is nil outside a test.
func start(o *core.Options, tb testing.TB) (*Cluster, error) {
	k := newCluster(&core.Cluster{Options: o, OnClose: new(concurrent.List[*func()])}, tb, &forwards{})
	if o.Connect != nil {
		return k.connect()
	}
	if tb != nil {
		if o.Broker.Logger == nil {
			o.Broker.Logger = slog.New(slog.NewTextHandler(testLog{tb}, &slog.HandlerOptions{Level: slog.LevelWarn}))
		}
		o.Broker.Unserved = k.unserved
		o.Broker.User = func(text string) { k.errorf("fakekafka: the test's own code: %s", text) }
		o.Broker.Bug = func(text string) { k.errorf("fakekafka: a bug in fakekafka: %s", text) }
	}
	b, err := broker.New(o.Broker)
	if err != nil {
		if more := o.TooFewBrokers(); more != "" {
			err = fmt.Errorf("%s; %s", strings.TrimSuffix(err.Error(), "."), more)
		}
		return nil, fmt.Errorf("fakekafka: %w", err)
	}
	k.core.Backend = backend.Embedded{Cluster: b}
	k.diagnose().LogUnassigned()
	return k, nil
}

// noTest stands for the test under New.
type noTest struct{}

func (noTest) Helper() {}

// unserved fails the test by the name of the request that nobody serves, unless the test ignores it.
func (k *Cluster) unserved(client string, key wire.Key, version int16) {
	if k.core.Options.Ignored[key.String()] {
		return
	}
	k.errorf("fakekafka: client %q sent %s v%d, which is not served here; its connection was closed. fakekafka.Ignore(%q) allows it", client, key, version, key)
}

// Ignore keeps requests of these unsupported APIs, such as "ReadShareGroupState", from failing the
// test. The broker still closes their connection. Naming a supported API is an error, except for
// those of share and streams groups: earlier releases lacked them, so naming them has no effect.
func Ignore(apis ...string) Option {
	return core.Option(func(o *core.Options) error {
		for _, a := range apis {
			if !knownAPI(a) {
				return fmt.Errorf("Ignore(%q): Kafka has no API of this name; use the name of a constant, such as %q", a, ReadShareGroupState)
			}
			if served(a) && !strings.Contains(a, "Share") && !strings.Contains(a, "Streams") {
				return fmt.Errorf("Ignore(%q): it is served here, so there is nothing to ignore", a)
			}
			o.Ignored[a] = true
		}
		return nil
	})
}

func knownAPI(name string) bool {
	_, known := wire.KeyNamed(name)
	return known
}

func served(name string) bool {
	key, known := wire.KeyNamed(name)
	return known && broker.Served(key)
}

// end closes the cluster at the end of its test and reports what the test left behind.
func (k *Cluster) end() {
	k.tb.Helper()
	k.untied()
	patience := 20 * time.Millisecond
	if k.core.Options.NoLeaks {
		patience = time.Second // a busy machine may not fail the test
	}
	if left := k.embedded().Servers.StillConnected(patience); len(left) > 0 {
		text := fmt.Sprintf("fakekafka: still connected at the end of the test: %s", strings.Join(left, ", "))
		if k.core.Options.NoLeaks {
			k.errorf("%s", text)
		} else {
			k.tb.Log(text)
		}
	}
	k.reportEnd(k.embedded().Faults.Unmatched())
	k.Close()
	k.ended.Store(true)
}

// reportEnd fails the test for unreleased holds and unused rules, and explains any failure.
func (k *Cluster) reportEnd(unusedRules []string) {
	k.tb.Helper()
	for _, h := range concurrent.Values(&k.holds) {
		if h.left != "" {
			k.errorf("fakekafka: %s", h.stillHolds(h.left))
		}
	}
	for _, f := range concurrent.Values(&k.faults) {
		k.errorf("fakekafka: %s has no action; add Fail, Delay, Hold, HoldReply, LoseReply, Drop, Reply or Observe; the rule is at %s", f.name, f.rule.At)
	}
	for _, name := range unusedRules {
		k.errorf("fakekafka: %s", name)
	}
	if k.tb.Failed() {
		k.report()
	}
}

// stillHolds describes a hold that blocks something when its test ends.
func (h *Hold) stillHolds(what string) string {
	return fmt.Sprintf("at the end of the test %s still holds: %s. %s it", h.Name(), what, h.k.pick("Release", "Remove"))
}

// untieAtEnd lifts every pause, isolation and hold as soon as the test's function has ended. Cleanups run in the reverse order of their
// registration, so that those of the clients come before the cluster's, and a client that is closed while nobody answers it takes a minute or two.
func (k *Cluster) untieAtEnd() {
	done := make(chan struct{})
	ctx := testContext(k.tb)
	// Ginkgo returns a new context each time, and cancels it in an ordinary cleanup.
	k.rearm = ctx.Done() == nil || ctx.Done() != testContext(k.tb).Done()
	cleaningUp, cleanedUp := context.WithCancel(context.Background())
	stop := context.AfterFunc(ctx, func() {
		defer close(done)
		k.untie(journal.EventTestEnded)
		k.evictDeparted(cleaningUp)
	})
	k.untied = func() {
		cleanedUp()
		if stop() {
			k.untie(journal.EventTestEnded)
			return
		}
		<-done
	}
}

// lastWords is how long before go test ends it a test is told what it may be waiting for.
const lastWords = 2 * time.Second

// untieBeforeDeadline is for a test that stands until go test ends it, which prints nothing of what the test has said: mostly a client that is closed in a defer waits
// for an answer that a pause or a hold keeps from it. A moment before the deadline that is said, and all are let go, so that the test can end by itself.
func (k *Cluster) untieBeforeDeadline() {
	at, ok := testDeadline(k.tb)
	if !ok {
		return
	}
	done := make(chan struct{})
	timer := time.AfterFunc(time.Until(at)-lastWords, func() {
		defer close(done)
		stopped, stalls := k.stops(), k.registryStalls()
		for _, f := range stalls {
			stopped = append(stopped, f.String())
		}
		if len(stopped) == 0 {
			return
		}
		k.errorf("fakekafka: go test ends this test in %s. It may be blocked by its own pauses or holds: %s. Releasing them. Close clients in t.Cleanup, "+
			"not in a defer, or call Resume and Release first", lastWords, strings.Join(stopped, "; "))
		k.untie(journal.EventDeadline)
		for _, f := range stalls {
			f.Release()
		}
	})
	untied := k.untied
	k.untied = func() {
		if !timer.Stop() {
			<-done
		}
		untied()
	}
}

// untie lets go what the test has stopped, and notes how the test ends.
func (k *Cluster) untie(how groups.EventKind) {
	k.untying.Lock()
	defer k.untying.Unlock()
	holds := slices.DeleteFunc(concurrent.Values(&k.holds), func(h *Hold) bool { return h.letGo })
	var names []string
	for _, h := range holds {
		names = append(names, h.Name())
		h.letGo = true
	}
	k.embedded().Faults.NoteEnd(how, names, k.scope)
	for _, h := range holds {
		if stands, what := k.standsAt(h); stands {
			h.left = what
		}
		h.once.Do(h.open)
	}
	k.endPauses()
	k.endLockstep()
}

// testContext is done when the test's function has ended. The TB of another framework may have none.
func testContext(tb testing.TB) (ctx context.Context) {
	defer func() {
		if recover() != nil {
			ctx = context.Background()
		}
	}()
	return tb.Context()
}

// stops is what the test has stopped: brokers that don't run, pauses, isolations, holds at which something stands.
func (k *Cluster) stops() []string {
	stopped := slices.DeleteFunc(k.embedded().Faults.Disturbances(), k.namesOtherScope)
	for _, h := range concurrent.Values(&k.holds) {
		if stands, what := k.standsAt(h); stands {
			stopped = append(stopped, h.Name()+" holds "+what)
		}
	}
	return stopped
}

// standsAt tells whether something stands at a hold.
func (k *Cluster) standsAt(h *Hold) (stands bool, what string) {
	k.core.Backend.Look(func() { stands, what = h.standing() })
	return stands, what
}

// mostReported is how many groups' timelines the end of a failed test prints: many subtests may share a cluster.
const mostReported = 8

// report prints what helps to understand a failed test: the groups' timelines as far as no failure has shown them, first of the groups that a failure was about; records
// that were matched and are not committed; and the seed.
func (k *Cluster) report() {
	k.tb.Helper()
	var ids []string
	k.core.Backend.Look(func() { ids = k.groupIDs() })
	sorted.Stable(ids, func(a, b string) int { return min(k.shown.Of(b), 1) - min(k.shown.Of(a), 1) })
	printed, more := 0, 0
	for _, id := range ids {
		switch text := k.Group(id).unshown(); {
		case text == "":
		case printed == mostReported:
			more++
		default:
			if k.shown.Of(id) == 0 { // otherwise the failure has named the races
				text += strings.TrimPrefix(lines(k.Group(id).races()), "\n")
			}
			k.tb.Log("fakekafka: " + text)
			printed++
		}
	}
	if more > 0 {
		k.tb.Logf("fakekafka: … and timelines of %s more: Group(id).Timeline() has each", count(more, "group"))
	}
	k.reportUnassigned(ids)
	k.reportUncommitted()
	k.tb.Logf("fakekafka: this run's seed: fakekafka.Seed(%d)", k.embedded().Seed())
}

// testLog writes the brokers' log to the test's.
type testLog struct{ tb testing.TB }

func (l testLog) Write(line []byte) (int, error) {
	l.tb.Log("fakekafka: " + strings.TrimRight(string(line), "\n"))
	return len(line), nil
}
