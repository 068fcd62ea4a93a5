// Package leftovers keeps the ports of ended instances while their Kafka clients are alive.
//
// A client can outlive the function that has created it. For example, kafka-go's default transport
// dials its address until the program ends. If another program got that port, the client would send
// requests to it. The ports are kept for the whole program, because such a client outlives its cluster.
package leftovers

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/run/goroutines"
	"github.com/fakekafka/fakekafka/internal/run/ports"
)

// KeepsPorts reports whether this system supports the package.
const KeepsPorts = ports.CanHold

const (
	// maxPorts bounds the descriptors. Beyond it, the oldest ports are released.
	maxPorts = 512
	// sweepEvery is the number of instances between two searches for clients, which stop the program.
	sweepEvery = 16
)

var program = keeper{limit: maxPorts}

// Keep takes over the ports of an ended instance, whose goroutines have a label. It calls release
// after the last goroutine of a Kafka client among them has ended, or at the limit.
func Keep(label goroutines.Label, count int, release func()) {
	program.keep(instance{label, count, release})
}

// Sweep releases the ports that no client can dial any more.
func Sweep() {
	program.mu.Lock()
	defer program.mu.Unlock()
	program.sweep()
}

type instance struct {
	label   goroutines.Label
	ports   int
	release func()
}

type keeper struct {
	limit int

	mu        sync.Mutex
	instances []instance // oldest first
	ports     int
	unswept   int
}

func (k *keeper) keep(in instance) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.instances = append(k.instances, in)
	k.ports += in.ports
	k.unswept++
	if k.unswept >= sweepEvery {
		k.sweep()
	}
	for k.ports > ports.MaxHeld(k.limit) {
		k.release(k.instances[0])
		k.instances = slices.Delete(k.instances, 0, 1)
	}
}

// sweep requires k.mu.
func (k *keeper) sweep() {
	k.unswept = 0
	if len(k.instances) == 0 {
		return
	}
	hasClient := goroutines.WithKafkaClient()
	k.instances = slices.DeleteFunc(k.instances, func(in instance) bool {
		if !hasClient[in.label] {
			k.release(in)
		}
		return !hasClient[in.label]
	})
}

func (k *keeper) release(in instance) {
	k.ports -= in.ports
	in.release()
}
