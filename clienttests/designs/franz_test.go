//go:build long

package designs

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

func (inst instance) franzOptions() []kgo.Opt {
	return []kgo.Opt{kgo.SeedBrokers(inst.p.Addrs()...), kgo.WithContext(inst.grace)}
}

// closer returns a function that closes a client, which also happens when the grace period ends.
// In an outage, only Close ends a write that the broker may have received.
func (inst instance) closer(cl *kgo.Client) func() {
	closeClient := sync.OnceFunc(cl.CloseAllowingRebalance)
	context.AfterFunc(inst.grace, closeClient)
	return closeClient
}

func writerOf(cl *kgo.Client) writeFunc {
	return func(ctx context.Context, m message) error {
		return cl.ProduceSync(ctx, &kgo.Record{Topic: m.topic, Key: m.key, Value: m.value}).FirstErr()
	}
}

func batchWriterOf(cl *kgo.Client) batchFunc {
	return func(ctx context.Context, batch []message) (errs []error) {
		var records []*kgo.Record
		for _, m := range batch {
			records = append(records, &kgo.Record{Topic: m.topic, Key: m.key, Value: m.value})
		}
		for _, result := range cl.ProduceSync(ctx, records...) {
			errs = append(errs, result.Err)
		}
		return errs
	}
}

func newFranzWriter(inst instance) (writeFunc, func(), error) {
	cl, err := kgo.NewClient(inst.franzOptions()...)
	if err != nil {
		return nil, nil, err
	}
	return writerOf(cl), inst.closer(cl), nil
}

func (inst instance) franzGroupOptions(id string) []kgo.Opt {
	opts := append(inst.franzOptions(), kgo.ConsumerGroup(group), kgo.ConsumeTopics(inst.topics()...),
		kgo.SessionTimeout(inst.Session), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	switch inst.Strategy {
	case "range":
		opts = append(opts, kgo.Balancers(kgo.RangeBalancer()))
	case "kip848":
		opts = append(opts, kgo.ServerSideBalancer())
	}
	if inst.IsStatic {
		opts = append(opts, kgo.InstanceID(id))
	}
	return opts
}

func messagesOf(fetches kgo.Fetches) (batch []message) {
	for _, r := range fetches.Records() {
		batch = append(batch, message{r.Topic, r.Key, r.Value, r})
	}
	return batch
}

func consumeWithFranz(inst instance, id string) error {
	if inst.Result == inTransaction {
		return transactWithFranz(inst, id)
	}
	var cancelBatch atomic.Pointer[context.CancelFunc]
	opts := inst.franzGroupOptions(id)
	switch inst.Commit {
	case onTimer:
		opts = append(opts, kgo.AutoCommitMarks(), kgo.AutoCommitInterval(inst.Interval))
	case afterEach:
		opts = append(opts, kgo.DisableAutoCommit())
	case blocking:
		opts = append(opts, kgo.DisableAutoCommit(), kgo.BlockRebalanceOnPoll())
	}
	if inst.Loss == dropsAtRevoke {
		opts = append(opts, kgo.OnPartitionsCallbackBlocked(func(context.Context, *kgo.Client) {
			if cancel := cancelBatch.Load(); cancel != nil {
				(*cancel)()
			}
		}))
	}
	offsets := &tracker{instance: inst, latest: map[int32]*kgo.Record{}}
	if inst.TracksOffsets {
		opts = append(opts, kgo.OnPartitionsRevoked(offsets.revoke), kgo.OnPartitionsLost(offsets.forget))
	}
	cl, err := kgo.NewClient(opts...)
	if err != nil {
		return err
	}
	defer inst.closer(cl)()
	defer offsets.start(cl)()
	inst.writeBatch = batchWriterOf(cl)
	h := handler{inst, func(batch []message) error { return inst.commitWithFranz(cl, offsets, batch) }}
	for inst.stop.Err() == nil {
		batch := messagesOf(cl.PollRecords(inst.stop, inst.Batch))
		ctx, cancel := context.WithCancel(inst.stop)
		cancelBatch.Store(&cancel)
		err := h.finish(ctx, batch)
		cancel()
		if err != nil {
			return err
		}
		cl.AllowRebalance()
	}
	return nil
}

func (inst instance) commitWithFranz(cl *kgo.Client, offsets *tracker, batch []message) error {
	var records []*kgo.Record
	for _, m := range batch {
		records = append(records, m.original.(*kgo.Record))
	}
	if inst.TracksOffsets {
		offsets.mark(records)
		return nil
	}
	if inst.Commit == onTimer {
		cl.MarkCommitRecords(records...)
		return nil
	}
	// Without BlockRebalanceOnPoll, any rebalance can fail a commit. The next one covers it.
	err := cl.CommitRecords(inst.grace, records...)
	if errors.As(err, new(*kerr.Error)) {
		offsets.noteFailure(cl, records)
	}
	if inst.Commit == blocking && inst.ExitsAtError {
		return err
	}
	return nil
}

func transactWithFranz(inst instance, id string) error {
	session, err := kgo.NewGroupTransactSession(append(inst.franzGroupOptions(id), kgo.TransactionalID(id))...)
	if err != nil {
		return err
	}
	defer inst.closer(session.Client())()
	inst.write = writerOf(session.Client())
	h := handler{inst, func([]message) error { return nil }} // End commits the offsets
	for inst.stop.Err() == nil {
		batch := messagesOf(session.PollRecords(inst.stop, inst.Batch))
		if len(batch) == 0 {
			continue
		}
		if err := session.Begin(); err != nil {
			return err
		}
		failure := h.finish(inst.stop, batch)
		_, err := session.End(inst.grace, failure == nil)
		if err != nil || (failure != nil && inst.ExitsAtError) {
			return cmp.Or(err, failure)
		}
		if failure != nil {
			pause(inst.stop, 200*time.Millisecond)
		}
	}
	return nil
}
