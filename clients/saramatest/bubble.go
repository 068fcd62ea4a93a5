package saramatest

import (
	"runtime"
	"strings"
	"sync/atomic"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// noFetchWait is a Consumer.MaxWaitTime of zero, which sarama's validation would reject: it sends
// the milliseconds as an int32.
const noFetchWait = 1 << 32 * time.Millisecond

// adaptToBubble works around the parts of sarama that stop or outlive a synctest bubble.
//
// sarama holds a mutex per broker during each request. Virtual time does not pass while a goroutine
// waits for a mutex, so a heartbeat or commit behind a waiting fetch would wait forever. Fetches
// therefore do not wait at the broker. The client sleeps after each one, when the mutex is free.
func adaptToBubble(config *sarama.Config, c fakekafka.ClientConfig) {
	registry := bubbleRegistry{config.MetricRegistry, config.Consumer.MaxWaitTime}
	if earlier, ok := config.MetricRegistry.(bubbleRegistry); ok { // config is configured again
		registry.Registry, registry.fetchWait = earlier.Registry, min(earlier.fetchWait, registry.fetchWait)
	}
	if registry.Registry == nil {
		registry.Registry = metrics.NewRegistry()
	}
	if registry.fetchWait >= time.Millisecond { // otherwise sarama reports the invalid value
		config.MetricRegistry, config.Consumer.MaxWaitTime = registry, noFetchWait
	}

	if !poolsInBubble.Swap(true) {
		emptyPools()
	}
	if c.OnClose != nil {
		c.OnClose(func() {
			time.Sleep(time.Second) // a partition consumer's goroutine outlives Close
			if poolsInBubble.Swap(false) {
				emptyPools()
			}
		})
	}
}

// poolsInBubble is set while sarama's global pool may hold channels of a bubble.
var poolsInBubble atomic.Bool

// emptyPools drops the channels that SyncProducer keeps in a global sync.Pool. A channel must not
// cross the boundary of a bubble. A pool releases its items at the second collection.
func emptyPools() {
	runtime.GC()
	runtime.GC()
}

// bubbleRegistry has no real meters, because go-metrics runs those on a global ticker that never ends.
type bubbleRegistry struct {
	metrics.Registry
	fetchWait time.Duration
}

func (r bubbleRegistry) GetOrRegister(name string, metric any) any {
	if name == "consumer-fetch-rate" {
		return fetchPause{wait: r.fetchWait}
	}
	if _, meter := metric.(func() metrics.Meter); meter {
		return metrics.NilMeter{}
	}
	return r.Registry.GetOrRegister(name, metric)
}

// sarama also marks a meter in the default registry for each fetch, whatever the configuration says.
// The variable has no lock, so it can be changed only before the tests start.
func init() {
	metrics.DefaultRegistry = defaultRegistry{metrics.DefaultRegistry}
}

type defaultRegistry struct{ metrics.Registry }

func (r defaultRegistry) GetOrRegister(name string, metric any) any {
	if strings.HasPrefix(name, "consumer-fetch-rate-for-topic-") {
		return metrics.NilMeter{}
	}
	return r.Registry.GetOrRegister(name, metric)
}

// fetchPause is the meter that sarama marks after each fetch, when it has released the mutex.
type fetchPause struct {
	metrics.NilMeter
	wait time.Duration
}

func (p fetchPause) Mark(int64) { time.Sleep(p.wait) }
