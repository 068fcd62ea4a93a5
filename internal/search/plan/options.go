// Package plan turns what a run without faults has shown into schedules, and into the lengths of
// their faults. Its functions are pure, so they are tested without a broker.
package plan

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// DefaultSeed leaves the single faults in the order of their yield.
const DefaultSeed = 1

// Options select the faults of a search.
type Options struct {
	Faults                  []schedule.Kind
	Filter                  func(schedule.Fault) bool // may be nil
	MaxFaults, Combinations int
	Seed                    uint64
	Brokers                 int
	Bubble                  bool
	OrderedCalls            bool     // the core looks for External steps that overtake each other
	OrderedProduces         bool     // likewise for Produce requests
	Promised                []string // the topics that have a promise
	Complete                []string // those with a promise that no record is missing
}

// allows reports whether the search may inject a kind of fault at a visited step.
func (c *Options) allows(k schedule.Kind, v schedule.Visit) bool {
	return c.wants(k, v) && (k != schedule.TakePartitions || v.Movable)
}

// wants is like allows, but ignores what the group of a step permits.
func (c *Options) wants(k schedule.Kind, v schedule.Visit) bool {
	spec := k.Spec()
	return c.selects(k, v) && c.Brokers >= spec.MinBrokers && spec.Applies(v) && c.passesFilter(k, v)
}

func (c *Options) passesFilter(k schedule.Kind, v schedule.Visit) bool {
	return c.Filter == nil || c.Filter(schedule.Fault{Kind: k, Step: v.Step})
}

// selects reports whether the scenario lists a kind, or the default faults imply it.
func (c *Options) selects(k schedule.Kind, v schedule.Visit) bool {
	if slices.Contains(c.Faults, k) {
		return true
	}
	if k == schedule.HTTPError {
		return c.hasDefaults()
	}
	if k == schedule.UnreadablePartition { // a correct log.Fatal in a function would end the test binary
		return c.hasDefaults() && v.Child
	}
	if k == schedule.TakePartitions {
		// A scenario that filters out rebalances or evictions accepts what its application does when it
		// loses a partition.
		return c.hasDefaults() && k.Spec().Applies(v) && c.passesFilter(schedule.Rebalance, v) && c.passesFilter(schedule.Evict, v)
	}
	if k == schedule.RejectedLastPartition { // only the core has it, wherever it has RejectedPartition
		return false
	}
	if !k.RejectsRecords() || !k.Spec().Applies(v) {
		return false
	}
	promisesOnlyOrder := slices.Contains(c.Promised, v.Resource) && !slices.Contains(c.Complete, v.Resource)
	if k.RejectsOnce() && promisesOnlyOrder { // its run cannot check the order
		return false
	}
	// An assertion that a rejected write breaks, such as one about order, breaks here too.
	if k == schedule.RejectedPartition && !c.passesFilter(schedule.RejectedWrite, v) {
		return false
	}
	// A scenario that filters out permanent errors accepts what its application does after a rejection.
	return c.hasDefaults() && c.passesFilter(schedule.PermanentError, v)
}

// hasDefaults reports whether the scenario has the default faults. They may lack the cluster's
// incidents, as they do for brokers with fixed ports.
func (c *Options) hasDefaults() bool {
	return !slices.ContainsFunc(schedule.Defaults(), func(k schedule.Kind) bool {
		return !slices.Contains(c.Faults, k) && !k.Spec().Incident
	})
}
