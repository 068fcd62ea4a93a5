package search

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/inject"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/plan"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

// Config describes a search. The fields from Options on are those of explore.Scenario, which
// documents them and their defaults.
type Config struct {
	// Name is the name of the test, or the worker's command line.
	Name string
	// TB is the test that runs the search, and Command is the command that does. One of them is nil.
	TB      testing.TB
	Command Command
	// StartLate is like Command.Start, but holds back a part of the input. It is nil if the search does
	// not own the input, or cannot divide it.
	StartLate func(testing.TB, *fakekafka.Cluster) judge.Workload
	// SeparatesRuns is set if the command gives each run its own directory or number.
	SeparatesRuns bool
	Harness       Harness
	// Replay, if it is not empty, is the only schedule to run.
	Replay schedule.Schedule

	Options    []fakekafka.Option
	Test       func(testing.TB, *fakekafka.Cluster) // Command.Start replaces it
	Promises   []judge.Promise
	HTMLReport string

	Faults                         []schedule.Kind
	Filter                         func(schedule.Fault) bool
	MaxFaults, Combinations        int
	Seed                           uint64
	Delay, StallLimit, OutageLimit time.Duration

	CoreOnly                       bool
	MaxRuns, MaxFailures, Parallel int
	MaxTime, RunTimeout            time.Duration
}

// Harness is what package servicetest adds to a search.
type Harness struct {
	// TestOf, if set, replaces Test for a test that depends on the faults of its run.
	TestOf func(schedule.Schedule) func(testing.TB, *fakekafka.Cluster)
	// NoBubbles runs the test in real time even on an in-memory network. Clients that run beside the
	// search could otherwise share state with its bubbles.
	NoBubbles bool
	// Counts, if set, selects the findings that count toward MaxFailures. By default, the confirmed
	// ones do.
	Counts func(report.Finding) bool
	// Admit, if set, is called before each run and may block. Its result is called after the run's
	// cleanups.
	Admit func() (done func())
	// ProcessWide, if set, is inject.Config.ProcessWide. By default, it rejects calls if Parallel is
	// above 1.
	ProcessWide func(method string) error
	// Ordered means that Test checks the order of records. The core then stalls more External steps.
	// Unlike a promise of order, it does not stall more writes, because a Produce rarely overtakes
	// another one.
	Ordered bool
}

// Command is what "fakekafka explore" adds to a search.
type Command interface {
	// Start starts the workers of a run. It reports failures to t.
	Start(t testing.TB, k *fakekafka.Cluster) judge.Workload
	// ReplayCommand returns the command line that replays a schedule.
	ReplayCommand(schedule string) []shell.Line
	// Setting returns the flag for a setting such as "Scenario.MaxTime", for use in messages.
	Setting(name string) string
	// Isolated reports whether the command knows of nothing that simultaneous runs would share. It also
	// returns the CPU time that the workers of the runs so far have used, or 0 if that is not known.
	Isolated() (cpu time.Duration, ok bool)
	// Notes returns lines for the report about what the search cannot show with its settings.
	Notes() []string
}

// settings is a valid Config with its defaults filled in.
type settings struct {
	Config
	planner  plan.Options
	timing   plan.Timing
	bubble   bool
	realTime *settings // for runs that would freeze a bubble
	// recovery is the least that a shortened wait allows an application to recover from a fault.
	recovery             time.Duration
	ownTime, ownParallel bool // the scenario sets MaxTime and Parallel
}

func configure(s Config) (*settings, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	inMemory, brokers, err := inject.Probe(s.Options)
	if err != nil {
		return nil, err
	}
	if _, ok := s.TB.(*testing.T); inMemory && !ok {
		return nil, fmt.Errorf("InMemoryNetwork() needs a *testing.T for its synctest bubbles, not a %T", s.TB)
	}
	c := s.withDefaults(inMemory, inMemory && !s.Harness.NoBubbles, brokers)
	if c.bubble {
		c.realTime = s.withDefaults(true, false, brokers)
	}
	return c, nil
}

func (s Config) withDefaults(inMemory, bubble bool, brokers int) *settings {
	c := &settings{Config: s, bubble: bubble, recovery: 5 * time.Second, ownTime: s.MaxTime > 0, ownParallel: s.Parallel > 0}
	wait, timeout := 50*time.Second, 2*time.Minute
	if bubble {
		wait, timeout = 3*time.Minute, 30*time.Second
	}
	if len(c.Faults) == 0 {
		c.Faults = schedule.Defaults()
	}
	if c.Harness.Counts == nil {
		c.Harness.Counts = func(f report.Finding) bool { return f.Confirmed }
	}
	c.MaxFaults = cmp.Or(c.MaxFaults, 3)
	c.Combinations = cmp.Or(c.Combinations, 100)
	c.Seed = cmp.Or(c.Seed, plan.DefaultSeed)
	c.MaxTime = cmp.Or(c.MaxTime, 2*time.Minute)
	c.RunTimeout = cmp.Or(c.RunTimeout, timeout)
	c.Parallel = cmp.Or(c.Parallel, 1)
	c.Options = slices.Concat([]fakekafka.Option{fakekafka.WaitLimit(wait), fakekafka.Seed(c.Seed)}, s.Options)
	c.timing = plan.Timing{Delay: s.Delay, StallLimit: s.StallLimit, OutageLimit: s.OutageLimit, InMemory: inMemory, Bubble: bubble}.WithDefaults()
	c.planner = plan.Options{
		Faults: c.Faults, Filter: c.Filter, MaxFaults: c.MaxFaults, Combinations: c.Combinations,
		Seed: c.Seed, Brokers: brokers, Bubble: bubble, OrderedCalls: s.Harness.Ordered,
	}
	for _, p := range s.Promises {
		c.planner.Promised = append(c.planner.Promised, p.Topic)
		if p.Guarantee == judge.OrderPerKey {
			c.planner.OrderedCalls, c.planner.OrderedProduces = true, true
		} else {
			c.planner.Complete = append(c.planner.Complete, p.Topic)
		}
	}
	return c
}

func (s Config) validate() error {
	switch {
	case s.Test == nil && s.Harness.TestOf == nil && s.Command == nil:
		return errors.New("Scenario.Test is nil")
	case s.Replay.HasKind(schedule.LateInput) && s.StartLate == nil:
		return fmt.Errorf("%s needs fakekafka explore, with several records from -load", schedule.LateInput)
	case s.MaxFaults < 0 || s.MaxFaults > schedule.MaxLen:
		return fmt.Errorf("Scenario.MaxFaults is %d; it must be from 1 to %d", s.MaxFaults, schedule.MaxLen)
	case s.Parallel < 0 || s.Parallel > 1024:
		return fmt.Errorf("Scenario.Parallel is %d; it must be from 1 to 1024", s.Parallel)
	case s.MaxRuns < 0 || s.MaxFailures < 0 || s.MaxTime < 0 || s.RunTimeout < 0 || s.Delay < 0 || s.StallLimit < 0 || s.OutageLimit < 0:
		return errors.New("MaxRuns, MaxFailures, MaxTime, RunTimeout, Delay, StallLimit and OutageLimit must not be negative")
	}
	for _, p := range s.Promises {
		if err := p.Validate(); err != nil {
			return fmt.Errorf("the promise for topic %.100q: %w", p.Topic, err)
		}
	}
	for _, k := range s.Faults {
		if err := k.Validate(); err != nil {
			return fmt.Errorf("Scenario.Faults: %w", err)
		}
	}
	return nil
}
