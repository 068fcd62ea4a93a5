package saramatest

import (
	"reflect"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// shortenTimers never lengthens a timer. It leaves a backoff alone if its retries are limited or
// reported. A larger count would not do: the time of an attempt depends on the fault.
func shortenTimers(config *sarama.Config, c fakekafka.ClientConfig) {
	tick, fetchWait := 10*time.Millisecond, 2*time.Millisecond
	if c.InBubble { // well within WaitLimit, and cheap during a long sleep
		tick, fetchWait = 500*time.Millisecond, 100*time.Millisecond
	}
	shorten := func(timer *time.Duration, to time.Duration) { *timer = min(*timer, to) }
	consumer, group := &config.Consumer, &config.Consumer.Group

	if saved := group.Heartbeat.Interval - tick; saved > 0 {
		group.Heartbeat.Interval = tick
		extendMemberRetries(config, saved)
	}
	shorten(&consumer.Offsets.AutoCommit.Interval, tick)
	shorten(&consumer.MaxWaitTime, fetchWait)
	// Older releases have no Retry.Max and retry forever.
	limit := reflect.ValueOf(consumer.Retry).FieldByName("Max")
	if (!limit.IsValid() || limit.IsZero()) && !consumer.Return.Errors {
		shorten(&consumer.Retry.Backoff, tick)
	}
}

// extendMemberRetries adds the time saved on heartbeats to a group member's metadata retries.
//
// A member notices an outage at its next heartbeat, and Consume fails once the metadata retries
// that follow are used up. Without this, a shorter interval would shorten the outage that a member
// survives. The time is added once per outage, because sarama nests these retries in others.
func extendMemberRetries(config *sarama.Config, saved time.Duration) {
	own := metadataBackoff(config)
	var mu sync.Mutex
	var graceEnd, lastRetry time.Time
	config.Metadata.Retry.BackoffFunc = func(retries, maxRetries int) time.Duration {
		backoff := own(retries, maxRetries)
		if retries != maxRetries-1 || !hasJoinedGroup(config) {
			return backoff
		}
		mu.Lock()
		defer mu.Unlock()
		// During an outage, no pause between two series of retries is this long.
		if time.Since(lastRetry) > config.Consumer.Group.Rebalance.Retry.Backoff+saved {
			graceEnd = time.Now().Add(saved)
		}
		backoff += min(max(time.Until(graceEnd), 0), saved)
		lastRetry = time.Now().Add(backoff)
		return backoff
	}
}

// metadataBackoff returns the function that currently decides the backoff of metadata retries.
func metadataBackoff(config *sarama.Config) func(retries, maxRetries int) time.Duration {
	if own := config.Metadata.Retry.BackoffFunc; own != nil {
		return own
	}
	return func(int, int) time.Duration { return config.Metadata.Retry.Backoff }
}

// hasJoinedGroup tells members from producers, which have the same kind of configuration.
func hasJoinedGroup(config *sarama.Config) (joined bool) {
	if config.MetricRegistry != nil {
		config.MetricRegistry.Each(func(name string, metric any) {
			if syncs, ok := metric.(metrics.Counter); ok && strings.HasPrefix(name, "consumer-group-sync-total-") {
				joined = joined || syncs.Count() > 0 || syncs == metrics.NilCounter{}
			}
		})
	}
	return joined
}
