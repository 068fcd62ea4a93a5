package plan

import (
	"cmp"
	"time"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// Over TCP every second of a fault is a second of the search. So the plan first tries stalls and
// outages at a length that suits the application's timers, and repeats those of the core at their
// full length if the application was still waiting at the end.
const (
	// briefOutage exceeds the default retries of sarama, kafka-go and KafkaJS.
	briefOutage = 12 * time.Second
	// tcpOutage also exceeds timeouts of 30 seconds.
	tcpOutage    = 35 * time.Second
	bubbleOutage = 6 * time.Minute
	defaultStall = 6 * time.Second

	// The shortest lengths for an application whose adapters shorten its timers.
	adapterStall, adapterOutage = 300 * time.Millisecond, 700 * time.Millisecond
)

// Timing has the lengths of faults that a scenario sets. Zero selects the default.
type Timing struct {
	Delay, StallLimit, OutageLimit time.Duration
	InMemory, Bubble               bool
	OwnStall, OwnOutage            bool // the scenario sets the limit
}

// WithDefaults gives an in-memory run the same faults with and without a bubble.
func (c Timing) WithDefaults() Timing {
	delay, outage := 150*time.Millisecond, tcpOutage
	if c.InMemory {
		delay, outage = 6*time.Second, bubbleOutage
	}
	c.OwnStall, c.OwnOutage = c.StallLimit > 0, c.OutageLimit > 0
	c.Delay, c.StallLimit, c.OutageLimit = cmp.Or(c.Delay, delay), cmp.Or(c.StallLimit, defaultStall), cmp.Or(c.OutageLimit, outage)
	return c
}

// Limits are the durations of the faults and waits of one run.
type Limits struct {
	Delay, Stall, Outage time.Duration
	Backoff              time.Duration // for which a permanent error waits for the next attempt
	Takeover             time.Duration // for which a process is held until another one commits
	Shutdown             time.Duration // for which a step is held after its process was told to stop
	Checkpoint           time.Duration // see Effort
	ExpectsLoss          bool          // see Effort
	Wait                 time.Duration // if not zero, it shortens the test's waits
}

// Effort selects the limits of a run.
type Effort struct {
	Full bool // faults have their full length
	// Hold, if not zero, bounds every fault, because the test gave up during a longer one.
	Hold time.Duration
	Wait time.Duration
	// Checkpoint, if not zero, is the time within which the application saves its position.
	Checkpoint time.Duration
	// ExpectsLoss is set for the replay of a loss. After a single error, the process is then restarted
	// soon after it has committed all of its input.
	ExpectsLoss bool
	// AnyInstance lets a fault fire in another process of the same group, which may have been
	// assigned the partitions this time.
	AnyInstance bool
}

// CommitWindow returns how long a fault must last so that the application's commit timer fires in it.
func (b *Baseline) CommitWindow() time.Duration { return b.CommitWait * 5 / 4 }

// Limits returns the durations for one run.
func (c *Timing) Limits(e Effort, base *Baseline) Limits {
	l := Limits{Delay: c.Delay, Stall: c.StallLimit, Outage: c.OutageLimit, Takeover: c.Delay * 3 / 2, Shutdown: c.Delay / 3, Wait: e.Wait}
	timer := max(defaultStall, base.CommitWindow())
	if !c.OwnStall {
		l.Stall = max(l.Stall, base.CommitWindow())
	}
	if !c.OwnOutage { // it ends with the second commit
		l.Outage = max(l.Outage, 2*base.CommitWindow())
	}
	l.Backoff, l.Checkpoint = max(l.Stall, e.Checkpoint), e.Checkpoint
	l.ExpectsLoss = e.ExpectsLoss
	stall, outage := l.Stall, l.Outage
	switch {
	case c.Bubble:
		l.Wait, l.Takeover = 0, max(l.Takeover, base.CommitWindow())
	case c.InMemory:
		outage, l.Takeover = tcpOutage, max(l.Takeover, base.CommitWindow())
	case base.ShortTimers:
		// A timer that commits has fired once by the time of the first commit.
		stall = max(adapterStall, 2*base.CommitAfter)
		outage = min(max(adapterOutage, 2*base.CommitAfter), briefOutage)
		l.Takeover, l.Shutdown = max(5*c.Delay, min(stall, timer)*3/2), max(l.Shutdown, 50*time.Millisecond)
	default:
		outage = briefOutage
		l.Takeover, l.Shutdown = max(5*c.Delay, timer*3/2), max(l.Shutdown, time.Second)
	}
	if !e.Full && !c.OwnStall {
		l.Stall = min(l.Stall, stall)
	}
	if !e.Full && !c.OwnOutage {
		l.Outage = min(l.Outage, outage)
	}
	if e.Hold > 0 {
		for _, d := range []*time.Duration{&l.Delay, &l.Stall, &l.Outage, &l.Backoff, &l.Takeover, &l.Shutdown, &l.Checkpoint} {
			*d = min(*d, e.Hold)
		}
	}
	return l
}

// Of returns the limit of a stall, an outage or a permanent error, and 0 for other kinds.
func (l Limits) Of(k schedule.Kind) time.Duration {
	switch {
	case k == schedule.Stall:
		return l.Stall
	case k.IsOutage() || k == schedule.PermanentError:
		return l.Outage
	}
	return 0
}
