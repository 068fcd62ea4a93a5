//go:build long

package search

import (
	"context"
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// rejectingWorker copies records to "out". It rejects those that are "invalid" or cannot be written.
func rejectingWorker(ctx context.Context, p *fakekafka.Process) error {
	cl, err := kgo.NewClient(append(kgotest.Opts(p, p.Name()), kgo.ShareGroup("g"), kgo.ConsumeTopics("in"))...)
	if err != nil {
		return err
	}
	defer cl.Close()
	for ctx.Err() == nil {
		for r := range cl.PollFetches(ctx).RecordsAll() {
			if string(r.Value) == "invalid" || cl.ProduceSync(ctx, &kgo.Record{Topic: "out", Value: r.Value, Headers: r.Headers}).FirstErr() != nil {
				r.Ack(kgo.AckReject)
			} else {
				r.Ack(kgo.AckAccept)
			}
		}
	}
	return nil
}

func TestShareGroupParksRecords(t *testing.T) {
	t.Setenv("FAKEKAFKA_REPLAY", "rejected-write:worker/Produce/out#1")
	for _, c := range []struct {
		name             string
		copies, disabled bool
		id, deadLetter   string
		failure          string
	}{
		{name: "headers only", deadLetter: "dlq.in"},
		{name: "copied", copies: true, deadLetter: "dlq.in"},
		{name: "ID in a header", copies: true, id: "header:id", deadLetter: "dlq.in"},
		{name: "disabled topic", disabled: true, deadLetter: "dlq.in", failure: "records are missing"},
		{name: "not promised", failure: "missing records are in topic dlq.in"},
		{name: "copied but not promised", copies: true, failure: "missing records are in topic dlq.in"},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := relay(nil, fakekafka.InMemoryNetwork(), fakekafka.Version("4.4"),
				fakekafka.Topic("dlq.in", 1, fakekafka.With("errors.deadletterqueue.group.enable", fmt.Sprint(!c.disabled))))
			s.Promises[0].ID, s.Promises[0].DeadLetter = c.id, c.deadLetter
			s.Test = func(t testing.TB, k *fakekafka.Cluster) {
				g := k.Group("g")
				g.SetConfig("share.auto.offset.reset", "earliest")
				g.SetConfig("errors.deadletterqueue.topic.name", "dlq.in")
				g.SetConfig("errors.deadletterqueue.copy.record.enable", fmt.Sprint(c.copies))
				// A dead letter without a key or value must not be mistaken for the tombstone.
				k.Topic("in").Produce(fakekafka.V("1").With("id", "a"), fakekafka.V("invalid").With("id", "b"), fakekafka.Record{}.With("id", "c"))
				k.Go("worker", rejectingWorker)
				g.AwaitLag(t, 0)
			}
			r := explore.Search(t, s)
			if c.failure == "" {
				require.Empty(t, r.Failures, r)
				require.Contains(t, r.String(), "a fault sent records to a dead-letter topic")
			} else {
				require.Len(t, r.Failures, 1, r)
				require.Contains(t, r.Failures[0].String(), c.failure)
			}
		})
	}
}
