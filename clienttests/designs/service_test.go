//go:build long

package designs

import (
	"context"
	"fmt"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/servicetest"
)

const group, in, out, dead, retry = "g", "in", "out", "dead", "retry"

func (d design) isInvalid(i int) bool { return d.HasDeadLetters && i%10 == 7 }

func (d design) input(i int) fakekafka.Record {
	kind := "order"
	switch {
	case d.isInvalid(i) && d.Letter != "":
		return fakekafka.KV(fmt.Sprint("k-", i%6), invalidObject(i))
	case d.isInvalid(i):
		kind = "invalid"
	case d.HasRetryTopic && i%9 == 4:
		kind = "late"
	}
	return fakekafka.KV(fmt.Sprint("k-", i%6), fmt.Sprint(kind, " ", i))
}

// service describes the design to servicetest.
func (d design) service(seed int) servicetest.Service {
	outPartitions := 2
	if d.WritesBatches { // with two, the keys of a batch often share one
		outPartitions = 4
	}
	s := servicetest.Service{
		Options: []fakekafka.Option{
			fakekafka.Seed(uint64(seed)), fakekafka.Brokers(d.Brokers),
			fakekafka.Topic(in, d.Partitions), fakekafka.Topic(out, outPartitions), fakekafka.Topic(dead, 1), fakekafka.Topic(retry, 2),
		},
		Group: group, In: in, Input: d.input, Setup: d.setup,
		Strict: d.RunsAll, Churn: d.RunsAll, ExactlyOnce: d.Result == inTransaction,
	}
	if d.Result != inStore {
		s.Out = out
		s.Output = func(i int) []fakekafka.Record {
			if d.isInvalid(i) {
				return nil
			}
			r := d.input(i)
			return []fakekafka.Record{fakekafka.KV(string(r.Key), "done "+string(r.Value))}
		}
	}
	if d.HasDeadLetters {
		s.DeadLetter = dead
	}
	if d.Letter == named {
		s.DeadLetterOf = namedLetter
	}
	if d.Client == kafkaGo { // it cannot discard aborted records
		s.Skip = append(s.Skip, "AbortedInput")
	}
	return s
}

func (d design) setup(_ testing.TB, _ *fakekafka.Cluster, s *servicetest.Service) {
	db := newDatabase()
	if d.Result == inStore {
		s.Stored = func(_ testing.TB, _ *fakekafka.Cluster, i int) (got, want int) {
			if !d.isInvalid(i) {
				want = 1
			}
			return db.count(d.input(i).Value), want
		}
	}
	s.Start = func(_ testing.TB, k *fakekafka.Cluster, name string) *fakekafka.App {
		return k.Go(name, func(ctx context.Context, p *fakekafka.Process) error {
			return instance{design: d, p: p, db: db}.run(ctx)
		})
	}
}

// An instance is one incarnation of the service.
type instance struct {
	design
	p  *fakekafka.Process
	db *database

	stop  context.Context // ends when the instance is told to stop, or fails
	grace context.Context // ends a few seconds later
	write writeFunc

	writeBatch batchFunc // only with franz-go
}

// A message is a record of any client.
type message struct {
	topic      string
	key, value []byte
	original   any // the client's own type, if the message was fetched
}

type writeFunc func(context.Context, message) error

// A batchFunc writes several messages, and returns their results in the order of their completion.
type batchFunc func(context.Context, []message) []error

// A client has the parts of a service that depend on the library.
type client struct {
	newWriter func(instance) (write writeFunc, closeWriter func(), err error)
	consume   func(inst instance, id string) error
}

var clients = map[string]client{
	franzGo:   {newFranzWriter, consumeWithFranz},
	ibmSarama: {newSaramaWriter, consumeWithSarama},
	kafkaGo:   {newKafkaGoWriter, consumeWithKafkaGo},
}

func (d design) topics() []string {
	if d.HasRetryTopic {
		return []string{in, retry}
	}
	return []string{in}
}

func (inst instance) run(ctx context.Context) error {
	const gracePeriod = 10 * time.Second
	tasks, stop := errgroup.WithContext(ctx)
	grace, endGrace := context.WithCancel(inst.p.Context())
	defer endGrace()
	context.AfterFunc(stop, func() { time.AfterFunc(gracePeriod, endGrace) })
	inst.stop, inst.grace = stop, grace

	writes := inst.Result == inTopic || inst.Result == viaOutbox || inst.HasDeadLetters || inst.HasRetryTopic
	if writes && inst.Result != inTransaction && !inst.WritesBatches { // otherwise the consumer's client writes
		write, closeWriter, err := clients[inst.Client].newWriter(inst)
		if err != nil {
			return err
		}
		defer closeWriter()
		inst.write = write
	}
	for i := range inst.Consumers {
		tasks.Go(func() error { return clients[inst.Client].consume(inst, fmt.Sprint(inst.p.Name(), i)) })
	}
	if inst.Result == viaOutbox {
		tasks.Go(inst.relay)
	}
	if err := tasks.Wait(); ctx.Err() == nil {
		return err
	}
	return nil
}

// pause reports whether ctx has outlasted the time d.
func pause(ctx context.Context, d time.Duration) bool {
	if d > 0 {
		select {
		case <-ctx.Done():
		case <-time.After(d):
		}
	}
	return ctx.Err() == nil
}
