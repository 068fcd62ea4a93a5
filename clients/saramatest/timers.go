package saramatest

import (
	"reflect"
	"time"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// minSessionTimeout is Kafka's default minimum. A shorter session is a test's setting, which relies
// on short heartbeats.
const minSessionTimeout = 6 * time.Second

// shortenTimers never lengthens a timer. It leaves a backoff alone if its retries are limited or
// reported. A larger count would not do: the time of an attempt depends on the fault.
func shortenTimers(config *sarama.Config, c fakekafka.ClientConfig) {
	tick, fetchWait := 10*time.Millisecond, 2*time.Millisecond
	if c.InBubble { // well within WaitLimit, and cheap during a long sleep
		tick, fetchWait = 500*time.Millisecond, 100*time.Millisecond
	}
	shorten := func(timer *time.Duration, to time.Duration) { *timer = min(*timer, to) }
	consumer, group := &config.Consumer, &config.Consumer.Group

	// sarama must still reject an interval that lets the session expire.
	expires := group.Session.Timeout >= minSessionTimeout && group.Heartbeat.Interval >= group.Session.Timeout
	if saved := group.Heartbeat.Interval - tick; saved > 0 && !expires {
		group.Heartbeat.Interval = tick
		outlastOutages(config, saved)
	}
	shorten(&consumer.Offsets.AutoCommit.Interval, tick)
	shorten(&consumer.MaxWaitTime, fetchWait)
	// Older releases have no Retry.Max and retry forever.
	limit := reflect.ValueOf(consumer.Retry).FieldByName("Max")
	if (!limit.IsValid() || limit.IsZero()) && !consumer.Return.Errors {
		shorten(&consumer.Retry.Backoff, tick)
	}
}
