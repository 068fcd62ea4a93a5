package saramatest

import (
	"reflect"
	"strings"
	"time"

	"github.com/IBM/sarama"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// shortenTimers never lengthens a timer. It leaves the backoffs of producers, transactions and
// admin requests alone, because they would use up their retries sooner.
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
	shorten(&config.Producer.Flush.Frequency, time.Millisecond)
	// Older releases have no Retry.Max and retry forever.
	if limit := reflect.ValueOf(consumer.Retry).FieldByName("Max"); !limit.IsValid() || limit.IsZero() {
		shorten(&consumer.Retry.Backoff, tick)
	}
	// A real coordinator takes time to load, which these retries must cover.
	if !c.Real {
		shorten(&group.Rebalance.Retry.Backoff, tick)
	}
}

// extendMemberRetries adds the time saved on heartbeats to a group member's last metadata retry.
//
// A member notices an outage at its next heartbeat, and Consume fails once the metadata retries
// that follow are used up. Without this, a shorter interval would shorten the outage that a member
// survives.
func extendMemberRetries(config *sarama.Config, saved time.Duration) {
	retry := &config.Metadata.Retry
	own := retry.BackoffFunc
	retry.BackoffFunc = func(retries, maxRetries int) time.Duration {
		backoff := retry.Backoff
		if own != nil {
			backoff = own(retries, maxRetries)
		}
		if retries == maxRetries-1 && hasJoinedGroup(config) {
			backoff += saved
		}
		return backoff
	}
}

// hasJoinedGroup tells members from producers, which have the same kind of configuration.
func hasJoinedGroup(config *sarama.Config) (joined bool) {
	if config.MetricRegistry != nil {
		config.MetricRegistry.Each(func(name string, _ any) {
			joined = joined || strings.HasPrefix(name, "consumer-group-join-total-")
		})
	}
	return joined
}
