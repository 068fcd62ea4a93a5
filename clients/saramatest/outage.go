package saramatest

import (
	"regexp"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/IBM/sarama"
	"github.com/rcrowley/go-metrics"
)

// outlastOutages gives Consume the time that was saved on heartbeats, once per outage.
//
// A member notices an outage at its next heartbeat. Its session ends, and the next call of Consume
// fails once its metadata retries are used up. Without this, a shorter interval would shorten the
// outage that a member survives. BackoffFunc does not get the error, so any other failure of that
// refresh has the same grace.
//
// sarama also calls BackoffFunc for final commits, OffsetFetch, claims, coordinator lookups and the
// refreshes of every client that shares config. All those keep the application's backoff.
func outlastOutages(config *sarama.Config, saved time.Duration) {
	own := metadataBackoff(config)
	grace := &outageGrace{length: saved, maxPause: config.Consumer.Group.Rebalance.Retry.Backoff + saved}
	config.Metadata.Retry.BackoffFunc = func(retries, maxRetries int) time.Duration {
		backoff := own(retries, maxRetries)
		if retries != maxRetries-1 || !hasJoinedGroup(config) {
			return backoff
		}
		left := grace.left(backoff)
		// sarama omits a retry that would follow this timeout.
		timeout := config.Metadata.Timeout
		isInTime := timeout <= 0 || time.Duration(maxRetries)*backoff+left < timeout
		if left > 0 && isInTime && isRefreshOfConsume() {
			return backoff + left
		}
		return backoff
	}
}

// outageGrace is the first part of an outage, in which a member at its own interval may send no heartbeat.
type outageGrace struct {
	length   time.Duration
	maxPause time.Duration // between two series of retries in one outage

	mu             sync.Mutex
	end, lastRetry time.Time
}

// left records the last retry of a series, and returns the rest of the grace.
func (g *outageGrace) left(backoff time.Duration) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	now := time.Now()
	if now.Sub(g.lastRetry) > g.maxPause {
		g.end = now.Add(g.length)
	}
	left := max(g.end.Sub(now), 0)
	g.lastRetry = now.Add(backoff + left)
	return left
}

// metadataBackoff returns the function that currently decides the backoff of metadata retries.
func metadataBackoff(config *sarama.Config) func(retries, maxRetries int) time.Duration {
	if own := config.Metadata.Retry.BackoffFunc; own != nil {
		return own
	}
	return func(int, int) time.Duration { return config.Metadata.Retry.Backoff }
}

// hasJoinedGroup reports whether a client with this config has been a member of a group.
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

// In a traceback, each call has two lines.
var (
	refreshOfConsume = regexp.MustCompile(`\.RefreshMetadata\(.*\n.*\n.*sarama\.\(\*consumerGroup\)\.Consume\(`)
	refreshCreator   = regexp.MustCompile(`created by .*sarama\.\(\*currentRefresh\)\.start in (goroutine \d+)`)
)

// isRefreshOfConsume reports whether the caller runs the metadata refresh with which Consume begins.
// BackoffFunc has no argument that identifies its caller, so this reads the stack.
func isRefreshOfConsume() bool {
	stack := traceback(false)
	// With Metadata.SingleFlight, a refresh has a goroutine of its own, for which its creator waits.
	if creator := refreshCreator.FindStringSubmatch(stack); creator != nil {
		_, stack, _ = strings.Cut(traceback(true), "\n\n"+creator[1]+" ")
		stack, _, _ = strings.Cut(stack, "\n\n")
	}
	return refreshOfConsume.MatchString(stack)
}

func traceback(allGoroutines bool) string {
	for size := 64 << 10; ; size *= 4 {
		buf := make([]byte, size)
		if n := runtime.Stack(buf, allGoroutines); n < size {
			return string(buf[:n])
		}
	}
}
