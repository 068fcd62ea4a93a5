package broker

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/sorted"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// scriptDeps lists what a Driver needs from lower layers.
type scriptDeps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Groups  *coordinator.Groups
	// Served reports whether an API has a handler.
	Served func(wire.Key) bool
}

// Faults is the part of fault injection that scripted members consult on the loop.
type Faults interface {
	MayApply(*transport.Request) bool
	Paused(client string, broker int32, key wire.Key) bool
}

// newScripts returns a driver without members. Call Attach before adding one.
func newScripts(d scriptDeps) *scripts { return &scripts{scriptDeps: d} }

// Attach sets the faults, and the handler for requests that cannot run on the loop.
func (dr *scripts) Attach(f Faults, h transport.Handler) { dr.faults, dr.handle = f, h }

// InFlight describes the requests that have no response yet. It runs on the loop.
func (dr *scripts) InFlight() (busy []string) {
	for _, group := range sorted.Keys(dr.byGroup) {
		for _, s := range dr.byGroup[group] {
			if s.flying && s.Alive() {
				busy = append(busy, fmt.Sprintf("a request of scripted member %q is in flight", s.spec.Client))
			}
		}
	}
	return busy
}
