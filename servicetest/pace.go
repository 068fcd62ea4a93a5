package servicetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
)

// A profile is what the probe has shown about the speed of the service. It sizes the workloads.
type profile struct {
	startup   time.Duration // from the start to the first result
	latency   time.Duration // from a single input to its result
	commitLag time.Duration // from the first result to its commit
	perRecord time.Duration // what each further input adds to latency

	batch      int // the most inputs that a subtest sends at once, however slow the service is
	stalledAt  int // the number of inputs at which the probe has stopped waiting, or 0
	partitions int // that get input
	instances  int // how many may run at once

	joins         bool // it is a member of the group, and does not assign partitions itself
	transactional bool
	calls         callKinds
	requests      traffic.Settings
}

// minBacklog lets even a slow service reach the invalid records among its first inputs.
const minBacklog = 10

// inputFor returns how many inputs the service handles in d, within bounds.
func (p *profile) inputFor(d time.Duration, minimum, maximum int) int {
	return min(max(int(d/max(p.perRecord, 1)), minimum), maximum)
}

func (p *profile) backlog() int {
	return p.inputFor(2*time.Second, max(minBacklog, p.stalledAt), 1200)
}

// deepBacklog returns a number of inputs that fills the usual queues of a client and of a service.
func (p *profile) deepBacklog() int { return p.inputFor(4*time.Second, minBacklog, 1200) }

// burst returns a number of inputs that fills several batches.
func (p *profile) burst() int { return p.inputFor(time.Second, minBacklog, 250) }

// round returns how long an input for each partition takes.
func (p *profile) round() time.Duration { return p.latency + time.Duration(p.batch/2)*p.perRecord }

func (p *profile) wave() int { return p.inputFor(time.Second, 4, 12) }

// hasSlowWaves reports whether each wave of Faults, and the stop, would wait for a fetch.
func (p *profile) hasSlowWaves() bool { return p.waitsForBytes() && p.wave() >= minBacklog }

// waitsForBytes reports whether the broker holds each input for seconds, because the fetches ask
// for more.
func (p *profile) waitsForBytes() bool {
	r := p.requests
	return r.MinBytes > 1 && r.MaxWait >= 2*time.Second && p.latency >= r.MaxWait/2
}

// A cost is the usual duration of a subtest: a fixed time, and a number of waits for a round of
// input.
type cost struct {
	fixed  time.Duration
	rounds int
}

// usualFaults is the usual number of runs with a fault, without MoreFaults.
const usualFaults = 11

// expectedTime estimates how long all subtests take.
func (s *suite) expectedTime() time.Duration {
	p := s.profile
	round := p.round() + p.commitLag/2
	atOnce := max((p.instances+1)/2, 1)
	if s.clusters != nil {
		atOnce = min(atOnce, cap(s.clusters))
	}
	var sum, longest time.Duration
	for _, sub := range s.service.subtests() {
		if s.whySkipped(sub) != "" {
			continue
		}
		d := sub.cost.fixed + time.Duration(sub.cost.rounds)*round
		if sub.name == "Churn" && !s.service.Churn {
			d /= 2
		}
		if sub.runner == searchClusters {
			const moreRuns, outages = 8, 3
			sum += usualFaults * (d + p.startup)
			if s.service.runs(moreFaultsName) {
				sum += moreRuns*(d+p.startup) + outages*briefOutage
			}
		}
		if s.holdsCalls(sub) {
			d *= 2
		}
		sum += d + p.startup
		longest = max(longest, d+p.startup)
	}
	return max(sum/time.Duration(atOnce), longest)
}

// whyInTurn returns why only one cluster may run at a time, or "".
func (s *suite) whyInTurn() string {
	if method, ok := s.processWide.Load().(string); ok {
		return "t." + method + " affects the whole process"
	}
	if s.service.Reset != nil || s.service.Stored != nil {
		return "the clusters share a store; Service.Setup can give each its own"
	}
	return ""
}

// explainTime returns the expected time, and a line for each thing that makes it long.
func (s *suite) explainTime(expected time.Duration) []string {
	p := s.profile
	if p.instances == 0 {
		return []string{"the first records have not finished"}
	}
	if faketime.Enabled { // the profile has virtual times
		return []string{"with the build tag faketime, only computing and other processes take real time"}
	}
	rounded := func(d time.Duration) time.Duration { return d.Round(time.Second / 10) }
	lines := []string{fmt.Sprintf("all subtests together may take about %s", expected.Round(10*time.Second))}
	add := func(applies bool, format string, args ...any) {
		if applies {
			lines = append(lines, fmt.Sprintf(format, args...))
		}
	}
	add(p.waitsForBytes(), "each fetch waits up to %s for a minimum of %d bytes; in the test, lower MinBytes (fetch.min.bytes) or MaxWait (fetch.max.wait.ms)",
		p.requests.MaxWait, p.requests.MinBytes)
	add(p.latency >= time.Second, "a single input takes %s to get its result", rounded(p.latency))
	add(p.perRecord >= time.Second/10, "each further input takes %s", rounded(p.perRecord))
	add(p.commitLag >= 2*time.Second, "a commit follows its result after %s", rounded(p.commitLag))
	add(p.startup >= p.latency+2*time.Second, "an instance takes %s to start", rounded(p.startup-p.latency))
	add(s.whyInTurn() != "", "the subtests run in turn, because %s", s.whyInTurn())
	return lines
}

// logPace says early why a run will be slow. Without -v, go test would show that only before a
// failure.
func (s *suite) logPace() {
	s.t.Helper()
	const long = time.Minute
	switch why := s.whyInTurn(); {
	case !testing.Verbose():
	case !faketime.Enabled && (s.expectedTime() >= long || s.profile.waitsForBytes()):
		s.t.Log("servicetest: " + strings.Join(s.explainTime(s.expectedTime()), "\n"))
	case why != "":
		s.t.Log("servicetest: the subtests run in turn, because " + why)
	}
}
