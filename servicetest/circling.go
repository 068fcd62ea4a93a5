package servicetest

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
	"github.com/fakekafka/fakekafka/servicetest/internal/report"
	"github.com/fakekafka/fakekafka/servicetest/internal/traffic"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

// This file finds input that circles in a retry topic without end.

const (
	floodSize    = 20_000 // records
	usualRetries = 10     // of one input

	circlingRisk = "records may keep circling in topic %s, which the group reads; it still got new records %s after the last input"
	floodRisk    = "topic %s, which the group reads, has %d records for %d inputs, so the test cannot check the rounds after round %d"
)

// stayQuiet sends no input for d, and checks that the retries end. A short time cannot tell endless retries
// from limited ones, unless they flood their topic.
func (c *churner) stayQuiet(d time.Duration) {
	began := time.Now()
	r, isEndless := c.watchRetries(d)
	if r.Input != nil && !isEndless && faketime.Enabled && c.service.runs("Trickle") {
		r, _ = c.watchRetries(longestTimer)
		isEndless = true
	}
	switch waited := time.Since(began).Round(time.Second); {
	case isEndless && r.Copies >= usualRetries:
		c.reportOwn(&report.Problem{
			Kind: verdict.Leak, Signature: "circling",
			Headline: fmt.Sprintf("input %d keeps circling in topic %s, which the group reads", r.Input.Number, r.Topic),
			Cause:    fmt.Sprintf("the service was still writing it there %s after the last input, although nothing was failing", waited),
			Facts:    []string{"input: " + r.Input.Record.String(), "limit the number of attempts, and then park the input"},
		})
	case r.Topic != "":
		c.logRisk(circlingRisk, r.Topic, waited)
	}
}

// watchRetries waits for d, and returns the retries in the last third of that time. A flood ends the wait.
func (c *churner) watchRetries(d time.Duration) (r traffic.Retries, isFlood bool) {
	news := c.observer.WatchRetries()
	for _, part := range []time.Duration{d * 2 / 3, d / 3} {
		before := c.observer.OtherInput()
		c.rest(part, func() bool {
			for topic, count := range c.observer.OtherInput() {
				isFlood = isFlood || count > before[topic]+floodSize
			}
			return isFlood || c.exitedInstance() != ""
		})
		if r = news(c.checker.Inputs()); isFlood {
			break
		}
	}
	return r, isFlood
}

// floodedTopic returns another topic of the group that has far more records than retries explain, or "".
func (b *testbed) floodedTopic() string {
	counts := b.observer.OtherInput()
	for _, topic := range sorted.Keys(counts) {
		if counts[topic] > floodSize+usualRetries*int64(b.checker.Mark()) {
			return topic
		}
	}
	return ""
}

// endsInFlood reports whether records circle so fast that more rounds would exhaust the memory. The
// failures of the rounds can cause such a flood too, so it fails only if it continues without them.
func (c *churner) endsInFlood() bool {
	topic := c.floodedTopic()
	if topic == "" || c.hasRisk(floodRisk) || len(c.noted) > 0 {
		return topic != ""
	}
	if c.stayQuiet(c.timeouts.Long); len(c.noted) == 0 {
		c.logRisk(floodRisk, topic, c.observer.OtherInput()[topic], c.checker.Mark(), len(c.played))
	}
	return true
}
