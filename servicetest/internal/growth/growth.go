// Package growth finds the resources of an instance whose number keeps growing. It uses no
// testing.T, cluster or clock.
package growth

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/goroutines"
)

// A Resource is the goroutines of one origin, or Connections.
type Resource = goroutines.Origin

// Connections stands for those to the brokers.
var Connections Resource

// A Sample has the resources of an idle instance.
type Sample struct {
	State   State
	Outages int // so far; each closes all connections
	Counts  map[Resource]int
}

// State is what two samples must share to be compared.
type State struct {
	Incarnation, Partitions int
	HasPeer                 bool
}

// A Suspect is a resource that has grown, and has not shrunk again.
type Suspect struct {
	Resource Resource
	Rises    []Rise // the shortest first
}

// A Rise is between two samples with equal states.
type Rise struct{ From, To int }

// Rounds counts those between the samples.
func (r Rise) Rounds() int { return r.To - r.From }

// Suspects returns those with the most rises first.
func Suspects(samples []Sample) []Suspect {
	all := map[Resource]Suspect{}
	for to, sample := range samples {
		for r := range sample.Counts {
			if from, ok := riseTo(samples, to, r); ok {
				all[r] = Suspect{r, append(all[r].Rises, Rise{from, to})}
			}
		}
	}
	var suspects []Suspect
	for _, r := range sorted.KeysFunc(all, Resource.Compare) {
		s := all[r]
		slices.Reverse(s.Rises) // a late rise is less likely that of a pool
		sorted.Stable(s.Rises, func(a, b Rise) int { return a.Rounds() - b.Rounds() })
		suspects = append(suspects, s)
	}
	sorted.Stable(suspects, func(a, b Suspect) int { return len(b.Rises) - len(a.Rises) })
	return suspects
}

// riseTo returns the previous comparable sample, if a resource has grown since then and stays above it.
func riseTo(samples []Sample, to int, r Resource) (from int, ok bool) {
	for i, s := range samples {
		switch isComparable := s.State == samples[to].State && (r != Connections || s.Outages == samples[to].Outages); {
		case !isComparable:
		case i < to:
			from, ok = i, true
		case s.Counts[r] <= samples[from].Counts[r]:
			return 0, false
		}
	}
	return from, ok
}
