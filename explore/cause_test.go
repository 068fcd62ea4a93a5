package explore_test

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// shopInput has three records in in-0 and two in in-1.
var shopInput = []fakekafka.Record{
	fakekafka.KV("a", "1").On(0), fakekafka.KV("a", "2").On(0), fakekafka.KV("b", "3").On(0),
	fakekafka.KV("c", "4").On(1), fakekafka.KV("c", "5").On(1),
}

// shop is an incarnation of a worker without a client library.
type shop struct {
	ctx     context.Context
	p       *fakekafka.Process
	k       *fakekafka.Cluster
	db      *shopDB
	batch   []fakekafka.Record // the input that was not committed at its start
	convert func(fakekafka.Record) partitionlog.Record
}

type shopDB struct {
	mu   sync.Mutex
	rows []string
}

func (s shop) request(req kmsg.Request) (kmsg.Response, error) {
	conn, err := s.p.DialContext(s.p.Context(), "tcp", s.p.Bootstrap())
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	return rawclient.RoundTrip(conn, "shop", req)
}

func (s shop) send(records ...fakekafka.Record) error { return s.sendTo("out", records...) }

func (s shop) sendTo(topic string, records ...fakekafka.Record) error {
	var converted []partitionlog.Record
	for _, r := range records {
		converted = append(converted, s.convert(r))
	}
	batch, err := partitionlog.BuildBatch(converted, partitionlog.BatchOptions{})
	if err != nil {
		return err
	}
	req := kmsg.NewPtrProduceRequest()
	req.Version, req.Acks, req.TimeoutMillis = 9, -1, 1000
	req.Topics = []kmsg.ProduceRequestTopic{{Topic: topic, Partitions: []kmsg.ProduceRequestTopicPartition{{Records: batch}}}}
	resp, err := s.request(req)
	if err == nil && resp.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode != 0 {
		return fmt.Errorf("the send failed")
	}
	return err
}

func (s shop) commit(records ...fakekafka.Record) error { return s.commitIn("g", records...) }

func (s shop) commitIn(group string, records ...fakekafka.Record) error {
	next := map[int32]int64{}
	for _, r := range records {
		next[r.Partition] = r.Offset + 1
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Topics = 5, group, []kmsg.OffsetCommitRequestTopic{{Topic: "in"}}
	for p, offset := range next {
		req.Topics[0].Partitions = append(req.Topics[0].Partitions, kmsg.OffsetCommitRequestTopicPartition{Partition: p, Offset: offset})
	}
	_, err := s.request(req)
	return err
}

// insert is an external step.
func (s shop) insert(table string, r fakekafka.Record) error {
	return s.p.Step(table, func() error {
		s.db.mu.Lock()
		defer s.db.mu.Unlock()
		s.db.rows = append(s.db.rows, table+" "+string(r.Value))
		return nil
	})
}

func (db *shopDB) count(table string, r fakekafka.Record) int {
	db.mu.Lock()
	defer db.mu.Unlock()
	return len(slices.DeleteFunc(slices.Clone(db.rows), func(row string) bool { return row != table+" "+string(r.Value) }))
}

type step = func(shop, fakekafka.Record) error

// each returns a worker that calls the steps for each record, and exits at the first error.
func each(steps ...func(shop, fakekafka.Record) error) func(shop) error {
	return func(s shop) error {
		for _, r := range s.batch {
			for _, step := range steps {
				if err := step(s, r); err != nil {
					return err
				}
			}
		}
		return nil
	}
}

func sendOne(s shop, r fakekafka.Record) error   { return s.send(r) }
func commitOne(s shop, r fakekafka.Record) error { return s.commit(r) }
func chargeOne(s shop, r fakekafka.Record) error { return s.insert("charge", r) }

func ignoring(step func(shop, fakekafka.Record) error) func(shop, fakekafka.Record) error {
	return func(s shop, r fakekafka.Record) error { _ = step(s, r); return nil }
}

func retrying(step func(shop, fakekafka.Record) error) func(shop, fakekafka.Record) error {
	return func(s shop, r fakekafka.Record) error {
		if step(s, r) == nil {
			return nil
		}
		return step(s, r)
	}
}

func commitThenSend(s shop) error {
	if err := s.commit(s.batch...); err != nil {
		return err
	}
	return each(sendOne)(s)
}

// commitAllPartitions handles one partition at a time, and commits the whole batch after each.
func commitAllPartitions(s shop) error {
	for p := range int32(2) {
		part := slices.DeleteFunc(slices.Clone(s.batch), func(r fakekafka.Record) bool { return r.Partition != p })
		if len(part) == 0 {
			continue
		}
		if err := s.send(part...); err != nil {
			return err
		}
		if err := s.commit(s.batch...); err != nil {
			return err
		}
	}
	return nil
}

// commitBatchEachTime commits its whole batch after each record.
func commitBatchEachTime(s shop) error {
	return each(sendOne, func(s shop, _ fakekafka.Record) error { return s.commit(s.batch...) })(s)
}

// secondFirst finishes the second record before the first. Each commit follows its own effect.
func secondFirst(effect func(shop, fakekafka.Record) error) func(shop) error {
	return func(s shop) error {
		if len(s.batch) == len(shopInput) {
			if err := errors.Join(effect(s, s.batch[1]), s.commit(s.batch[1])); err != nil {
				return err
			}
			if err := effect(s, s.batch[0]); err != nil {
				return err
			}
			s.batch = s.batch[2:]
		}
		return each(effect, commitOne)(s)
	}
}

// leaveBatch stops before the next record when it is told to, and commits its whole batch.
func leaveBatch(effect func(shop, fakekafka.Record) error) func(shop) error {
	return func(s shop) error {
		for _, r := range s.batch {
			if s.ctx.Err() != nil {
				break
			}
			if err := effect(s, r); err != nil {
				return err
			}
		}
		return s.commit(s.batch...)
	}
}

// sendInPairs sends two records at once, as a producer with a buffer does.
func sendInPairs(s shop, r fakekafka.Record) error {
	if i := slices.IndexFunc(s.batch, func(o fakekafka.Record) bool { return string(o.Value) == string(r.Value) }); i%2 == 0 {
		return s.send(s.batch[i:min(i+2, len(s.batch))]...)
	}
	return nil
}

// skipFirst has no output for the first record.
func skipFirst(s shop, r fakekafka.Record) error {
	if string(r.Value) == "1" {
		return nil
	}
	return s.send(r)
}

// inPool starts the records a second apart, and does not wait for the previous one.
func inPool(steps ...func(shop, fakekafka.Record) error) func(shop) error {
	return func(s shop) error {
		var wg sync.WaitGroup
		for _, r := range s.batch {
			one := s
			one.batch = []fakekafka.Record{r}
			wg.Go(func() { _ = each(steps...)(one) })
			time.Sleep(time.Second)
		}
		wg.Wait()
		return nil
	}
}

// retryLast repeats the records that failed after all others.
func retryLast(steps ...func(shop, fakekafka.Record) error) func(shop) error {
	return func(s shop) error {
		for queue := slices.Clone(s.batch); len(queue) > 0; queue = queue[1:] {
			one := s
			if one.batch = queue[:1]; each(steps...)(one) != nil {
				queue = append(queue, queue[0])
			}
		}
		return s.commit(s.batch...)
	}
}

// markFirst skips a record that it has marked, although it marks it before the send.
func markFirst(s shop, r fakekafka.Record) error {
	if s.db.count("seen", r) > 0 {
		return nil
	}
	if err := s.insert("seen", r); err != nil {
		return err
	}
	return s.send(r)
}

// deleteThenSend has an outbox, and deletes a row of it before the send.
func deleteThenSend(s shop) error {
	if err := each(func(s shop, r fakekafka.Record) error { return s.insert("outbox", r) }, commitOne)(s); err != nil {
		return err
	}
	s.batch = slices.DeleteFunc(s.k.Topic("in").Records(), func(r fakekafka.Record) bool { return s.db.count("delete", r) > 0 })
	return each(func(s shop, r fakekafka.Record) error { return s.insert("delete", r) }, sendOne)(s)
}

func parking(s shop, r fakekafka.Record) error {
	if s.send(r) == nil {
		return nil
	}
	return s.sendTo("dlq", r)
}

// poisoned parks the first record in every run.
func poisoned(s shop, r fakekafka.Record) error {
	if string(r.Value) == "1" {
		return s.sendTo("dlq", r)
	}
	return parking(s, r)
}

// counting writes the number of records so far for each key. If durable is set, it keeps the counts
// in the topic "state".
func counting(durable bool) func(shop) error {
	return countingWith(durable, func(count step) func(shop) error { return each(count, commitOne) })
}

func countingWith(durable bool, worker func(count step) func(shop) error) func(shop) error {
	return func(s shop) error {
		counts := map[string]int{}
		if durable {
			req := kmsg.NewPtrFetchRequest()
			from := kmsg.NewFetchRequestTopicPartition()
			from.PartitionMaxBytes = 1 << 20
			req.Version, req.Topics = 11, []kmsg.FetchRequestTopic{{Topic: "state", Partitions: []kmsg.FetchRequestTopicPartition{from}}}
			if _, err := s.request(req); err != nil {
				return err
			}
			for _, r := range s.k.Topic("state").Records() {
				counts[string(r.Key)]++
			}
		}
		return worker(func(s shop, r fakekafka.Record) error {
			counts[string(r.Key)]++
			r.Value = fmt.Append(nil, counts[string(r.Key)])
			if err := s.sendTo("state", r); err != nil {
				return err
			}
			return s.send(r)
		})(s)
	}
}

// The forms of an output record.
func copied(r fakekafka.Record) partitionlog.Record {
	return partitionlog.Record{Key: r.Key, Value: r.Value, Timestamp: time.Now().UnixMilli()}
}

func sameKey(r fakekafka.Record) partitionlog.Record {
	r.Value = append([]byte("invoice "), r.Value...)
	return copied(r)
}

func unrelated(r fakekafka.Record) partitionlog.Record {
	r.Key = append([]byte("#"), r.Value...)
	return sameKey(r)
}

func invoiced(r fakekafka.Record) partitionlog.Record {
	r.Value = fmt.Appendf(nil, `{"invoice":%s}`, r.Value[len(`{"id":`):len(r.Value)-1])
	return copied(r)
}

func stamped(r fakekafka.Record) partitionlog.Record {
	r.Value = fmt.Appendf(nil, `{"id":%s,"at":%d}`, r.Value, time.Now().UnixNano())
	return copied(r)
}

// A shopCheck is an assertion of the test's own.
type shopCheck func(t testing.TB, last shop)

func matches(e fakekafka.Expectation) shopCheck {
	return func(t testing.TB, s shop) { s.k.Topic("out").RequireRecords(t, e) }
}

func chargedOnce(t testing.TB, s shop) {
	for _, r := range shopInput {
		require.Equal(t, 1, s.db.count("charge", r))
	}
}

func briefly(t testing.TB) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	t.Cleanup(cancel)
	return ctx
}

func neverRestarted(t testing.TB, s shop) { require.Equal(t, 1, s.p.Incarnation()) }

type causeCase struct {
	worker  func(shop) error
	convert func(fakekafka.Record) partitionlog.Record
	promise explore.Promise
	check   shopCheck
	json    bool // the values of the input are objects with an ID
	faults  string
	want    string
}

func (c causeCase) scenario() explore.Scenario {
	s := explore.Scenario{
		Options: []fakekafka.Option{
			fakekafka.InMemoryNetwork(), fakekafka.Topic("in", 2), fakekafka.Topic("out", 1),
			fakekafka.Topic("dlq", 1), fakekafka.Topic("state", 1),
		},
		Test: func(t testing.TB, k *fakekafka.Cluster) {
			for _, r := range shopInput {
				if c.json {
					r.Value = fmt.Appendf(nil, `{"id":%s}`, r.Value)
				}
				k.Topic("in").Produce(r)
			}
			k.Group("g").SetCommitted("in", map[int32]int64{0: 0, 1: 0}) // creates the coordinator's log
			base := shop{k: k, db: new(shopDB), convert: c.convert}
			if c.convert == nil {
				base.convert = copied
			}
			app := k.Go("w", func(ctx context.Context, p *fakekafka.Process) error {
				s := base
				s.ctx = ctx
				s.p, s.batch = p, slices.DeleteFunc(k.Topic("in").Records(), func(r fakekafka.Record) bool {
					committed, _ := k.Group("g").Committed("in", r.Partition)
					return r.Offset < committed
				})
				slices.SortStableFunc(s.batch, func(a, b fakekafka.Record) int { return int(a.Partition - b.Partition) })
				return c.worker(s)
			})
			app.AwaitExit(t)
			if last := base; c.check != nil {
				last.p = app.Process()
				c.check(t, last)
			}
		},
	}
	if c.promise.Topic = "out"; c.check == nil {
		s.Promises = []explore.Promise{c.promise}
	}
	return s
}

func (c causeCase) test(t *testing.T) {
	t.Setenv("FAKEKAFKA_REPLAY", c.faults)
	r := explore.Search(t, c.scenario())
	require.Len(t, r.Failures, 1)
	text, got := r.Failures[0].String(), ""
	if m := regexp.MustCompile(`^FAILURE: .*\n  cause: (.*)`).FindStringSubmatch(text); m != nil {
		got = m[1]
	}
	require.Equal(t, c.want, got, text)
}

func TestCauses(t *testing.T) {
	long.Only(t)
	atLeastOnce, exactlyOnce := explore.Promise{Guarantee: explore.AtLeastOnce}, explore.Promise{Guarantee: explore.ExactlyOnce}
	ordered, lastPerKey := explore.Promise{Guarantee: explore.OrderPerKey}, explore.Promise{Guarantee: explore.LastPerKey}
	var results []fakekafka.Record
	for _, r := range shopInput {
		results = append(results, r.On(0))
	}
	const (
		afterCommit, afterProduce = "crash-after:w/OffsetCommit/g#1", "crash-after:w/Produce/out#1"

		early      = "w committed offset 3 of in-0 and offset 2 of in-1 while 5 of their records were not yet written to out; commit after the send is acknowledged"
		ignored    = "w committed offset 2 of in-0 although its Produce to out had failed with NOT_LEADER_OR_FOLLOWER, so 1 record was never written; if a send fails, stop, retry or park its record, and do not commit past it before that"
		outOfOrder = "w committed offset 2 of in-0 while 1 of its records was not yet written to out, although a later one was; commit an offset only when all records before it are written"
		wholeBatch = "w had handled a part of its batch, but its commit also covered offset 3 of in-0 and offset 2 of in-1, with 4 records not yet sent to out; commit only the offsets of the records that were handled"
		restarted  = "w wrote 1 record to out again after its restart; write the records and commit their input's offsets in one transaction"
		counted    = "w wrote 1 record of state to state but did not commit its input, so the input was applied again to the restored state; write the state, the output and the offsets in one transaction"
		overtook   = `w wrote a later record of key "a" to out while the Produce of an earlier one was in flight; handle the records of a key one at a time`
	)
	handled := func(s shop, r fakekafka.Record) error {
		s.k.Group("g").MarkHandled("in", r.Partition, r.Offset)
		return nil
	}
	for name, c := range map[string]causeCase{
		"early commit":             {worker: commitThenSend, promise: atLeastOnce, faults: afterCommit, want: early},
		"early commit, new values": {worker: commitThenSend, convert: sameKey, promise: atLeastOnce, faults: afterCommit, want: early},
		"early commit, timestamps": {worker: commitThenSend, convert: stamped, promise: explore.Promise{Guarantee: explore.AtLeastOnce, ID: "json:id"}, faults: afterCommit, want: early},
		"early commit, matcher":    {worker: commitThenSend, check: matches(fakekafka.AtLeastOnce(results...)), faults: afterCommit, want: early},
		"early commit, wrapped error": {worker: commitThenSend, faults: afterCommit, want: early, check: func(t testing.TB, s shop) {
			if err := s.k.Topic("out").Has(briefly(t), fakekafka.AtLeastOnce(results...)); err != nil {
				t.Errorf("the invoices: %v", err)
			}
		}},
		"early commit, then an error": {worker: commitThenSend, promise: atLeastOnce, faults: "retriable-error:w/Produce/out#1", want: early},
		"early commit, new keys": {worker: each(commitOne, sendOne), convert: unrelated, promise: atLeastOnce, faults: "crash-after:w/OffsetCommit/g#4",
			want: "w committed offset 1 of in-1 while 1 record was not yet written to out; commit after the send is acknowledged"},
		"early commit of one partition": {worker: each(commitOne, sendOne), promise: atLeastOnce, faults: "crash-after:w/OffsetCommit/g#4",
			want: "w committed offset 1 of in-1 while 1 of its records was not yet written to out; commit after the send is acknowledged"},
		"early commit of a pool": {worker: inPool(sendOne, commitOne), promise: atLeastOnce, faults: "stall:w/Produce/out#1",
			want: "w committed offset 2 of in-0 while 1 of its records was not yet written to out, although a later one was; commit an offset only when all records before it are written"},
		"early commit of a pool, held": {worker: inPool(sendOne, commitOne), promise: atLeastOnce, faults: "hold:w/Produce/out#1,crash-at-progress:w/OffsetCommit/g#3",
			want: "w committed offset 2 of in-0 while 1 of its records was not yet written to out, although a later one was; commit an offset only when all records before it are written"},
		"early commit of a step": {worker: each(commitOne, chargeOne), check: chargedOnce, faults: "crash-after:w/OffsetCommit/g#3",
			want: `w committed offset 3 of in-0 while the step "charge" had succeeded 2 times instead of 3; commit a record after its step has succeeded`},

		"early commit of a pool of steps": {worker: inPool(chargeOne, commitOne), check: chargedOnce, faults: "stall:w/External/charge#1",
			want: `w committed offset 2 of in-0 while the step "charge" had succeeded 1 time instead of 2; commit an offset only when the steps of all records before it have succeeded`},
		"early commit of a pool, new keys": {worker: inPool(sendOne, commitOne), convert: unrelated, promise: atLeastOnce, faults: "stall:w/Produce/out#1",
			want: "w committed offset 2 of in-0 while 1 record was not yet written to out; commit an offset only when all records before it are written"},

		"out of order":               {worker: secondFirst(sendOne), promise: atLeastOnce, faults: afterCommit, want: outOfOrder},
		"out of order, copied field": {worker: secondFirst(sendOne), json: true, convert: invoiced, promise: atLeastOnce, faults: afterCommit, want: outOfOrder},
		"left batch":                 {worker: leaveBatch(sendOne), promise: atLeastOnce, faults: "restart:w/Produce/out#1", want: wholeBatch},
		"left batch, copied field":   {worker: leaveBatch(sendOne), json: true, convert: invoiced, promise: atLeastOnce, faults: "restart:w/Produce/out#1", want: wholeBatch},
		"whole batch at each record": {worker: commitBatchEachTime, promise: atLeastOnce, faults: afterCommit, want: wholeBatch},

		// The evidence of these fits several bugs, so they have no remedy.
		"out of order, new values": {worker: secondFirst(sendOne), convert: sameKey, promise: atLeastOnce, faults: afterCommit,
			want: "w committed offset 2 of in-0 while 1 of its records was not yet written to out"},
		"out of order, new keys": {worker: secondFirst(sendOne), convert: unrelated, promise: atLeastOnce, faults: afterCommit,
			want: "w committed offset 2 of in-0 while 1 record was not yet written to out"},
		"steps out of order, some records without": {check: chargedOnce, faults: afterCommit, worker: secondFirst(func(s shop, r fakekafka.Record) error {
			switch string(r.Value) {
			case "1":
				return errors.Join(chargeOne(s, r), chargeOne(s, shopInput[1]))
			case "2":
				return nil
			}
			return chargeOne(s, r)
		}), want: `w committed offset 2 of in-0 while the step "charge" had succeeded 0 times instead of 2`},
		"steps out of order": {worker: secondFirst(chargeOne), check: chargedOnce, faults: afterCommit,
			want: `w committed offset 2 of in-0 while the step "charge" had succeeded 1 time instead of 2`},
		"left batch of steps": {worker: leaveBatch(chargeOne), check: chargedOnce, faults: "restart:w/External/charge#1",
			want: `w committed offset 3 of in-0 and offset 2 of in-1 while the step "charge" had succeeded 1 time instead of 5`},
		"left batch with a buffer": {worker: leaveBatch(sendInPairs), promise: atLeastOnce, faults: "restart:w/Produce/out#1",
			want: "w committed offset 3 of in-0 and offset 2 of in-1 while 3 of their records were not yet written to out"},
		"whole batch after a record without output": {promise: atLeastOnce, faults: afterCommit,
			worker: each(skipFirst, func(s shop, _ fakekafka.Record) error { return s.commit(s.batch...) }),
			want:   "w committed offset 3 of in-0 and offset 2 of in-1 while 4 of their records were not yet written to out"},

		"ignored error":           {worker: each(ignoring(sendOne), commitOne), promise: atLeastOnce, faults: "retriable-error:w/Produce/out#2", want: ignored},
		"ignored error, new keys": {worker: each(ignoring(sendOne), commitOne), convert: unrelated, promise: atLeastOnce, faults: "retriable-error:w/Produce/out#2", want: ignored},
		"ignored error, own assertion": {worker: each(ignoring(sendOne), commitOne), faults: "retriable-error:w/Produce/out#2", want: ignored,
			check: func(t testing.TB, s shop) { require.Len(t, s.k.Topic("out").Records(), 5) }},
		"ignored error, own assertion after a poll": {worker: each(ignoring(sendOne), commitOne), faults: "retriable-error:w/Produce/out#2", want: ignored,
			check: func(t testing.TB, s shop) {
				require.Error(t, s.k.Group("other").Stable(briefly(t), 1))
				s.k.Topic("out").AwaitCount(t, 1)
				require.Len(t, s.k.Topic("out").Records(), 5)
			}},
		"ignored permanent error": {worker: each(ignoring(sendOne), commitOne), promise: atLeastOnce, faults: "permanent-error:w/Produce/out#2",
			want: strings.NewReplacer("NOT_LEADER_OR_FOLLOWER", "INVALID_RECORD", "1 record was", "4 records were").Replace(ignored)},
		"ignored disconnect": {worker: each(ignoring(sendOne), commitOne), promise: atLeastOnce, faults: "drop-connection:w/Produce/out#2",
			want: strings.Replace(ignored, "failed with NOT_LEADER_OR_FOLLOWER", "lost its connection", 1)},
		"ignored error of a step": {worker: each(ignoring(chargeOne), commitOne), check: chargedOnce, faults: "drop-connection:w/External/charge#4",
			want: `w committed offset 1 of in-1 although the step "charge" had failed, so it succeeded 4 times instead of 5; do not commit past a record whose step failed`},

		"other partitions": {worker: commitAllPartitions, promise: atLeastOnce, faults: afterCommit,
			want: "w had handled in-0, but its commit also covered offset 2 of in-1, with 2 records not yet sent to out; commit only the offsets of the records that were handled"},

		"repeat after a restart": {worker: each(sendOne, commitOne), promise: exactlyOnce, faults: afterProduce, want: restarted},
		"repeat by a retry of the handler": {worker: each(retrying(func(s shop, r fakekafka.Record) error {
			return errors.Join(sendOne(s, r), chargeOne(s, r))
		}), commitOne), promise: exactlyOnce, faults: "drop-connection:w/External/charge#1", want: "w wrote 1 record to out again"},
		"repeat by retries in an outage": {worker: each(func(s shop, r fakekafka.Record) error {
			for s.send(r) != nil {
				time.Sleep(time.Minute)
			}
			return nil
		}, commitOne), promise: exactlyOnce, faults: "outage-after:w/Produce/out#1",
			want: "w wrote 1 record to out again when it retried a Produce whose response was lost"},
		"repeated step and record": {worker: each(chargeOne, sendOne, commitOne), check: chargedOnce, faults: "crash-before:w/OffsetCommit/g#1",
			want: `the step "charge" succeeded 6 times instead of 5, and w wrote 1 record to out again after its restart`},
		"repeat without commits": {worker: each(sendOne), promise: exactlyOnce, faults: afterProduce, want: "w wrote 1 record to out again after its restart"},
		"repeat, matcher":        {worker: each(sendOne, commitOne), check: matches(fakekafka.AtMostOnce(results...)), faults: afterProduce, want: restarted},
		"repeat by a retry": {worker: each(retrying(sendOne), commitOne), promise: exactlyOnce, faults: "lose-response:w/Produce/out#1",
			want: "w wrote 1 record to out again when it retried a Produce whose response was lost; enable the producer's idempotence, and leave retries to it"},
		"repeated step": {worker: each(chargeOne, commitOne), check: chargedOnce, faults: "crash-after:w/External/charge#2",
			want: `the step "charge" took effect 6 times instead of 5, because it was repeated after a restart; make it idempotent, with a key that comes from the record`},
		"repeated step, RequireHandledOnce": {worker: each(chargeOne, handled, commitOne), faults: "crash-before:w/OffsetCommit/g#1",
			check: func(t testing.TB, s shop) { s.k.Group("g").RequireHandledOnce(t) },
			want:  `the step "charge" took effect 6 times instead of 5, because it was repeated after a restart; make it idempotent, with a key that comes from the record`},
		"retried step": {worker: each(retrying(chargeOne), commitOne), check: chargedOnce, faults: "lose-response:w/External/charge#1",
			want: `the step "charge" took effect 6 times instead of 5, because it was retried after its response was lost; make it idempotent, with a key that comes from the record`},

		"repeated update": {worker: counting(true), promise: exactlyOnce, faults: "crash-before:w/OffsetCommit/g#2", want: counted},

		"repeated update, last values": {worker: counting(true), promise: lastPerKey, faults: "crash-before:w/OffsetCommit/g#2", want: counted},
		"early commit, last values":    {worker: commitThenSend, promise: lastPerKey, faults: afterCommit, want: early},
		"overtaken send, last values":  {worker: inPool(sendOne), promise: lastPerKey, faults: "delay:w/Produce/out#1", want: overtook},
		"ignored error, dead letters": {worker: each(ignoring(sendOne), commitOne), promise: explore.Promise{Guarantee: explore.AtLeastOnce, DeadLetter: "dlq"},
			faults: "retriable-error:w/Produce/out#2", want: ignored},

		"overtaken send":          {worker: inPool(sendOne), promise: ordered, faults: "delay:w/Produce/out#1", want: overtook},
		"overtaken send, matcher": {worker: inPool(sendOne), check: matches(fakekafka.PerKey(results...)), faults: "delay:w/Produce/out#1", want: overtook},
		"overtaken step": {worker: inPool(chargeOne, sendOne), promise: ordered, faults: "stall:w/External/charge#1",
			want: `w wrote a later record of key "a" to out before an earlier one, while the step "charge" was still in progress; handle the records of a key one at a time`},
		"late retry of a send": {worker: retryLast(sendOne), promise: ordered, faults: "retriable-error:w/Produce/out#1",
			want: `w wrote a later record of key "a" to out after the Produce of an earlier one had failed with NOT_LEADER_OR_FOLLOWER; finish a record, with its retries, before the next one of its key`},
		"late retry of a step": {worker: retryLast(chargeOne, sendOne), promise: ordered, faults: "drop-connection:w/External/charge#1",
			want: `w wrote a later record of key "a" to out before an earlier one, after the step "charge" had failed; finish a record, with its retries, before the next one of its key`},

		// These have no cause.
		"mark before the send":           {worker: each(markFirst, commitOne), promise: atLeastOnce, faults: "crash-after:w/External/seen#2"},
		"mark before the send, new keys": {worker: each(markFirst, commitOne), convert: unrelated, promise: atLeastOnce, faults: "crash-after:w/External/seen#2"},
		"mark before a failed send":      {worker: each(markFirst, commitOne), promise: atLeastOnce, faults: "retriable-error:w/Produce/out#2"},
		"outbox":                         {worker: deleteThenSend, promise: atLeastOnce, faults: "crash-before:w/Produce/out#1"},
		"state in memory":                {worker: counting(false), promise: exactlyOnce, faults: "crash-before:w/OffsetCommit/g#2"},
		"state in memory, last values":   {worker: counting(false), promise: lastPerKey, faults: "crash-before:w/OffsetCommit/g#2"},
		"one more parked record":         {worker: each(poisoned, commitOne), promise: atLeastOnce, faults: "retriable-error:w/Produce/out#1"},
		"parked record":                  {worker: each(parking, commitOne), promise: atLeastOnce, faults: "retriable-error:w/Produce/out#1"},
		"unrelated, with a duplicate":    {worker: each(sendOne, commitOne), check: neverRestarted, faults: afterProduce},
		"unrelated, with a repeat":       {worker: each(chargeOne, commitOne), check: neverRestarted, faults: "crash-after:w/External/charge#1"},
		"unrelated, with a loss":         {worker: commitThenSend, check: neverRestarted, faults: afterCommit},
		"unrelated, with a held step":    {worker: inPool(chargeOne, commitOne), check: neverRestarted, faults: "hold:w/External/charge#1,crash-at-progress:w/OffsetCommit/g#3"},
		"another topic": {worker: commitThenSend, faults: afterCommit, check: func(t testing.TB, s shop) {
			if s.p.Incarnation() > 1 {
				s.k.Topic("dlq").RequireRecords(t, fakekafka.AtLeastOnce(results...))
			}
		}},
		"failed wait": {worker: each(sendOne, commitOne), faults: afterProduce, check: func(t testing.TB, s shop) {
			if len(s.k.Topic("out").Records()) > len(shopInput) {
				require.NoError(t, s.k.Group("other").Stable(briefly(t), 1))
			}
		}},
		"failed assertion without a symptom": {worker: commitThenSend, faults: afterCommit, check: func(t testing.TB, s shop) {
			if len(s.k.Topic("out").Records()) == 0 {
				s.k.Group("other").RequireSafeCommits(t)
			}
		}},
		"panic": {worker: commitThenSend, faults: afterCommit, check: func(_ testing.TB, s shop) { _ = []int{1: 0}[s.p.Incarnation()] }},
	} {
		t.Run(name, c.test)
	}
}

// Each of these runs loses the first record of a key, so its last values are right.
func TestLossSuggestsNoWeakerPromise(t *testing.T) {
	for name, c := range map[string]causeCase{
		"known cause":   {worker: each(commitOne, sendOne), convert: sameKey, faults: "crash-after:w/OffsetCommit/g#1"},
		"unknown cause": {worker: each(markFirst, commitOne), convert: sameKey, faults: "crash-after:w/External/seen#1"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("FAKEKAFKA_REPLAY", c.faults)
			c.promise.Guarantee = explore.AtLeastOnce
			r := explore.Search(t, c.scenario())
			require.Len(t, r.Failures, 1)
			require.NotContains(t, r.String(), string(explore.LastPerKey))

			c.promise.Guarantee = explore.LastPerKey
			require.Empty(t, explore.Search(t, c.scenario()).Failures, "the weaker promise would hide the loss")
		})
	}
}

// The relay drops the first record in its second run, so that only an earlier value of a key differs.
func TestRelayThatVariesWithoutFaultsGetsNoWeakerPromise(t *testing.T) {
	runs := 0
	c := causeCase{json: true, convert: invoiced, promise: explore.Promise{Guarantee: explore.AtLeastOnce}, worker: func(s shop) error {
		if runs++; runs == 2 {
			s.batch = s.batch[1:]
		}
		return each(sendOne, commitOne)(s)
	}}
	text := faketb.Run(t, func(t testing.TB) {
		s := c.scenario()
		s.Options = append(s.Options[1:], fakekafka.WaitLimit(2*time.Second)) // a bubble needs a *testing.T
		explore.Run(t, s)
	})
	require.Contains(t, text, "two runs without faults wrote different records")
	require.NotContains(t, text, string(explore.LastPerKey))
}

func TestReportShowsTheLogAroundTheFault(t *testing.T) {
	s := job(nil, nil)
	s.Test = func(t testing.TB, k *fakekafka.Cluster) {
		app := k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			for i := range 100 {
				fmt.Fprintf(t.Output(), "\x1b[32mstart %d.%d\x1b[0m\n", p.Incarnation(), i)
			}
			return p.Step("work", func() error { t.Log("\x1b[1mworking"); return nil })
		})
		app.AwaitExit(t)
		require.Equal(t, 1, app.Process().Incarnation())
	}
	t.Setenv("FAKEKAFKA_REPLAY", "crash-after:job/External/work#1")
	text := explore.Search(t, s).String()
	require.Contains(t, text, "    start 1.99\n    working\n    --- FAULT: job crashed after its 1st call (work) ---\n    --- job: restarted ---\n    start 2.0\n")
	require.Contains(t, text, "    start 2.99\n    working\n  replay:")
	require.NotContains(t, text, "start 2.50")
}

func TestFailedCleanRunShowsItsTimelineAndLog(t *testing.T) {
	s := explore.Scenario{Test: func(t testing.TB, k *fakekafka.Cluster) {
		k.Go("job", func(_ context.Context, p *fakekafka.Process) error {
			for i := range 8 {
				_ = p.Step(fmt.Sprint("step ", i), func() error { t.Log("did", i); return nil })
			}
			return nil
		}).AwaitExit(t)
		t.Fatal("wrong")
	}}
	require.Regexp(t, `(?s)without any fault:\ncause_test.go:\d+: wrong\ntimeline:\n.*step 0.*step 7\)\nlog:\n    did 0\n.*did 7`,
		faketb.Run(t, func(t testing.TB) { explore.Run(t, s) }))
}
