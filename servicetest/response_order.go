package servicetest

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/decode"
	searchreport "github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// A service that checks only one result of a batch notices a rejected partition only at one place in
// the response. Kafka promises no order there. Our broker follows the request, whose order is random
// in franz-go. This file fixes that order, so that Faults rejects the lowest and the highest partition
// both first and last.

// A responseOrder sorts the Produce responses of the runs that reject one partition.
type responseOrder struct {
	isUsed, isReversed atomic.Bool
}

func (o *responseOrder) apply(k *fakekafka.Cluster, faults schedule.Schedule) {
	if !slices.ContainsFunc(faults, func(f schedule.Fault) bool { return f.Kind.RejectsPartition() }) {
		return
	}
	o.isUsed.Store(true)
	sign := 1
	if o.isReversed.Load() {
		sign = -1
	}
	rule := k.On(fakekafka.Produce).Optional()
	rule.Rewrite(func(c *fakekafka.Call) {
		if slices.ContainsFunc(decode.Writes(c.Response), isRejected) {
			rule.Remove() // the order of later responses does not matter
		}
		topics := c.Response.(*kmsg.ProduceResponse).Topics
		sorted.Stable(topics, func(a, b kmsg.ProduceResponseTopic) int { return sign * cmp.Compare(a.Topic, b.Topic) })
		for _, topic := range topics {
			sorted.Stable(topic.Partitions, func(a, b kmsg.ProduceResponseTopicPartition) int {
				return sign * cmp.Compare(a.Partition, b.Partition)
			})
		}
	})
}

func isRejected(w decode.Write) bool { return w.Code == int16(wire.InvalidRecord) }

// repeatInReverse repeats the runs that have rejected one partition, and adds their results to the
// report of the first search. That search is conclusive without them, so the deadline may cut them.
func (f *faultSearch) repeatInReverse(ctx context.Context, c search.Config, r *searchreport.Report) {
	if !f.order.isUsed.Load() {
		return
	}
	f.order.isReversed.Store(true)
	c.Faults = []schedule.Kind{schedule.RejectedPartition}
	reversed, err := search.Run(ctx, c, quiet{})
	if clean := new(search.CleanError); errors.As(err, &clean) { // a rare bug may show in any run
		r.Failures = append(r.Failures, clean.Finding)
	}
	if why := whyNotReversed(reversed, err); why != "" {
		r.Uncovered = append(r.Uncovered, "a rejected partition in a response with the reverse order, because "+why)
	}
	if err == nil {
		r.Runs, r.Passed = r.Runs+reversed.Runs, r.Passed+reversed.Passed
		r.Failures = append(r.Failures, reversed.Failures...)
		r.NotFired, r.Flaky = append(r.NotFired, reversed.NotFired...), append(r.Flaky, reversed.Flaky...)
	}
}

// whyNotReversed returns why the search in reverse order has left out runs, or "" if it has not.
func whyNotReversed(r *searchreport.Report, err error) string {
	switch {
	case err != nil || r.Inconclusive || hasCutRuns(r):
		return "those runs did not finish"
	case r.Passed+r.Failed+len(r.NotFired) == 0: // clients batch differently in each run
		return "the second run without faults had no such write"
	}
	return ""
}

// hasCutRuns reports whether the deadline has cut a replay or a run of the core, even an optional one.
// Report.Cut of a search also counts the repeats, which Faults never runs.
func hasCutRuns(r *searchreport.Report) bool {
	if r.Tiers == nil { // a replay
		return r.Cut > 0
	}
	return r.Tiers[searchreport.Core].Cut > 0
}
