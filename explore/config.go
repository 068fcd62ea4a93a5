package explore

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/explore/internal/inject"
	"github.com/fakekafka/fakekafka/explore/internal/plan"
	"github.com/fakekafka/fakekafka/explore/internal/schedule"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// config is a valid scenario with its defaults filled in.
type config struct {
	Scenario
	planner  plan.Options
	timing   plan.Timing
	bubble   bool
	realTime *config // for runs that would freeze a bubble
	// recovery is the least that a shortened wait allows an application to recover from a fault.
	recovery             time.Duration
	ownTime, ownParallel bool // the scenario sets MaxTime and Parallel
}

func configure(s Scenario) (*config, error) {
	if err := s.validate(); err != nil {
		return nil, err
	}
	inMemory, brokers, err := inject.Probe(s.Options)
	if err != nil {
		return nil, err
	}
	c := s.withDefaults(inMemory, inMemory, brokers)
	if c.bubble {
		c.realTime = s.withDefaults(true, false, brokers)
	}
	return c, nil
}

func (s Scenario) withDefaults(inMemory, bubble bool, brokers int) *config {
	c := &config{Scenario: s, bubble: bubble, recovery: 5 * time.Second, ownTime: s.MaxTime > 0, ownParallel: s.Parallel > 0}
	wait, timeout := 50*time.Second, 2*time.Minute
	if bubble {
		wait, timeout = 3*time.Minute, 30*time.Second
	}
	if len(c.Faults) == 0 {
		c.Faults = DefaultFaults()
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
		Faults: convert(c.Faults, Kind.internal), MaxFaults: c.MaxFaults, Combinations: c.Combinations, Seed: c.Seed, Brokers: brokers, Bubble: bubble,
		Ordered:  slices.ContainsFunc(s.Promises, func(p Promise) bool { return p.Guarantee == OrderPerKey }),
		Promised: convert(s.Promises, func(p Promise) string { return p.Topic }),
	}
	if s.Filter != nil {
		c.planner.Filter = func(f schedule.Fault) bool { return s.Filter(publicFault(f)) }
	}
	return c
}

func (s Scenario) validate() error {
	switch {
	case s.Test == nil:
		return errors.New("Scenario.Test is nil")
	case s.MaxFaults < 0 || s.MaxFaults > schedule.MaxLen:
		return fmt.Errorf("Scenario.MaxFaults is %d; it must be from 1 to %d", s.MaxFaults, schedule.MaxLen)
	case s.Parallel < 0 || s.Parallel > 1024:
		return fmt.Errorf("Scenario.Parallel is %d; it must be from 1 to 1024", s.Parallel)
	case s.MaxRuns < 0 || s.MaxFailures < 0 || s.MaxTime < 0 || s.RunTimeout < 0 || s.Delay < 0 || s.StallLimit < 0 || s.OutageLimit < 0:
		return errors.New("MaxRuns, MaxFailures, MaxTime, RunTimeout, Delay, StallLimit and OutageLimit must not be negative")
	}
	for _, p := range s.Promises {
		if err := p.internal().Validate(); err != nil {
			return fmt.Errorf("the promise for topic %.100q: %w", p.Topic, err)
		}
	}
	for _, k := range s.Faults {
		if err := k.internal().Validate(); err != nil {
			return fmt.Errorf("Scenario.Faults: %w", err)
		}
	}
	return nil
}
