package queue_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/examples/queue"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

type app = func(context.Context, *fakekafka.Process) error

func worker(ctx context.Context, p *fakekafka.Process) error {
	return queue.Run(ctx, func(job string) error {
		if job == `"poison"` {
			return errors.New("cannot process this job")
		}
		return nil
	}, kgotest.Opts(p, p.Name())...)
}

func TestPoisonMessage(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("jobs", 1), fakekafka.Topic("done", 1))
	g := k.Group("workers")
	g.SetConfig("share.auto.offset.reset", "earliest")
	k.Topic("jobs").Produce(fakekafka.V(`1`), fakekafka.V(`"poison"`), fakekafka.V(`{`), fakekafka.V(`2`))
	k.Go("worker", worker)

	g.AwaitAcknowledged(t, "jobs", 0, 0, 3)
	g.AwaitArchived(t, "jobs", 0, 1, 2)
	g.RequireDeliveryCount(t, "jobs", 0, 1, 5) // retried up to the delivery limit
	g.RequireDeliveryCount(t, "jobs", 0, 2, 1) // rejected at once
	k.Topic("done").RequireRecords(t, fakekafka.AnyOrder(fakekafka.V(`1`), fakekafka.V(`2`)))
}

func TestFailedJobsBecomeDeadLetters(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Version("4.4"), fakekafka.Topic("jobs", 1), fakekafka.Topic("done", 1),
		fakekafka.Topic("dlq.jobs", 1, fakekafka.With("errors.deadletterqueue.group.enable", "true")))
	g := k.Group("workers")
	g.SetConfig("share.auto.offset.reset", "earliest")
	g.SetConfig("errors.deadletterqueue.topic.name", "dlq.jobs")
	g.SetConfig("errors.deadletterqueue.copy.record.enable", "true")
	k.Topic("jobs").Produce(fakekafka.V(`1`), fakekafka.V(`"poison"`), fakekafka.V(`{`))
	k.Go("worker", worker)

	k.Topic("dlq.jobs").AwaitRecords(t, fakekafka.AnyOrder(
		fakekafka.V(`"poison"`).HasHeader("__dlq.errors.delivery.count", "5"),
		fakekafka.V(`{`).HasHeader("__dlq.errors.message", "Offset rejected by client."),
	))
}

func TestAnotherWorkerTakesOverAfterTheLockExpires(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("jobs", 1), fakekafka.Topic("done", 1))
	g := k.Group("workers")
	g.SetConfig("share.auto.offset.reset", "earliest")
	k.Topic("jobs").Produce(fakekafka.V(`1`))
	defer k.On(fakekafka.ShareFetch).From("stuck").HoldReply().Release()
	k.Go("stuck", worker)
	g.AwaitAcquired(t, "jobs", 0, 0)

	k.Go("healthy", worker)
	k.FastForward(30 * time.Second)
	g.AwaitAcknowledged(t, "jobs", 0, 0)
	g.RequireDeliveryCount(t, "jobs", 0, 0, 2)
}

func everyJobIsDone(workers int, run app) explore.Scenario {
	jobs := []fakekafka.Record{fakekafka.V("1"), fakekafka.V("2"), fakekafka.V("3")}
	return explore.Scenario{
		Options: []fakekafka.Option{fakekafka.Topic("jobs", 2), fakekafka.Topic("done", 1), fakekafka.Brokers(2), fakekafka.InMemoryNetwork()},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			g := k.Group("workers")
			g.SetConfig("share.auto.offset.reset", "earliest")
			// A schedule has up to three faults, which can use up the default five deliveries of a
			// job. A pause alone can cost three, because the client fetches ahead.
			g.SetConfig("share.delivery.count.limit", "10")
			k.Topic("jobs").Produce(jobs...)
			for i := range workers {
				k.Go(fmt.Sprint("worker-", i+1), run)
			}
			g.AwaitLag(t, 0)
			g.RequireNothingArchived(t)
			k.Topic("done").AwaitRecords(t, fakekafka.AtLeastOnce(jobs...))
		},
	}
}

func TestNoFaultLosesAJob(t *testing.T) {
	long.Only(t)
	explore.Run(t, everyJobIsDone(2, worker))
}

func TestAcceptingFirstLosesJobs(t *testing.T) {
	long.Only(t)
	s := everyJobIsDone(1, func(ctx context.Context, p *fakekafka.Process) error {
		cl, err := kgo.NewClient(append(kgotest.Opts(p, p.Name()), kgo.ShareGroup("workers"), kgo.ConsumeTopics("jobs"))...)
		if err != nil {
			return err
		}
		defer cl.Close()
		for ctx.Err() == nil && err == nil {
			for job := range cl.PollFetches(ctx).RecordsAll() {
				job.Ack(kgo.AckAccept) // the bug: the job is not done yet
				err = errors.Join(err, cl.FlushAcks(ctx), cl.ProduceSync(ctx, &kgo.Record{Topic: "done", Value: job.Value}).FirstErr())
			}
		}
		return err
	})
	s.MaxFailures = 1
	report := explore.Search(t, s)
	t.Log(report)
	require.NotEmpty(t, report.Failures)
	require.NotEmpty(t, report.Failures[0].Schedule, "the worker fails only under a fault")
}
