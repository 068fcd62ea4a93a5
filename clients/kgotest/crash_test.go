package kgotest_test

import (
	"context"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// A function that stays blocked after its crash would fail the bubble. ManualFlushing keeps the
// record in the buffer; without it, that takes a crash in the middle of a Produce call.
func TestCrashEndsTheWaitForABufferedRecord(t *testing.T) {
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		buffered, produced := make(chan struct{}), make(chan error, 1)
		app := k.Go("worker", func(ctx context.Context, p *fk.Process) error {
			cl, err := kgo.NewClient(append(kgotest.Opts(p, "worker"), kgo.DefaultProduceTopic("orders"), kgo.ManualFlushing())...)
			if err != nil {
				return err
			}
			defer cl.Close()
			result := make(chan error, 1)
			promise := func(_ *kgo.Record, err error) { result <- err }
			cl.Produce(ctx, kgo.StringRecord("written"), promise)
			if err := errors.Join(cl.Flush(ctx), <-result); err != nil {
				return err
			}
			cl.Produce(ctx, kgo.StringRecord("buffered"), promise)
			close(buffered)
			produced <- <-result
			return nil
		})
		<-buffered
		app.Crash()
		select {
		case err := <-produced:
			if err == nil {
				t.Error("the record was written after the crash")
			}
		default:
			t.Error("the function still waits for its record")
		}
		k.Topic("orders").RequireRecords(t, fk.InOrder(fk.V("written")))
		k.Topic("orders").RequireNoMore(t)
	}, fk.Topic("orders", 1))
}
