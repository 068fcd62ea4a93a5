package transactions

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// driverInState returns a driver whose transactional ID "t" is in the given state, and the ID's
// producer. In a Prepare state, the shard has replayed its log but Loaded has not been called, so
// no marker is outstanding.
//
// If bumpEpoch is set, EndTxn v5 leads to the Prepare and Complete states. The returned producer
// then has the epoch from before the bump.
func driverInState(t *testing.T, state State, bumpEpoch bool) (*driver, Producer) {
	d := newDriver(t)
	d.nextID = 7 // keeps producer IDs distinct from epochs
	p, code := d.init(noProducer)
	require.Zero(t, code)
	p, code = d.init(p)
	require.Zero(t, code)
	require.Equal(t, Producer{7, 1}, p)
	if state == Empty {
		return d, p
	}
	require.Zero(t, d.add(p, 0, orders0))
	if state == Ongoing {
		return d, p
	}
	version := int16(4)
	if bumpEpoch {
		version = 5
	}
	d.deferMarkers = state == PrepareCommit || state == PrepareAbort
	_, code = d.end(p, state == PrepareCommit || state == CompleteCommit, version)
	require.Zero(t, code)
	if d.deferMarkers {
		d.s = d.replayed()
	}
	require.Equal(t, state, d.state())
	return d, p
}

var allStates = []State{Empty, Ongoing, PrepareCommit, PrepareAbort, CompleteCommit, CompleteAbort}

// EndTxn v0 to v4 checks the producer first, and then the transaction's state.
func TestEndTxnBeforeV5ByState(t *testing.T) {
	t.Parallel()
	for state, want := range map[State]struct{ commit, abort int16 }{
		Empty:          {errcode.InvalidTxnState, errcode.InvalidTxnState},
		Ongoing:        {errcode.None, errcode.None},
		PrepareCommit:  {errcode.ConcurrentTransactions, errcode.InvalidTxnState},
		PrepareAbort:   {errcode.InvalidTxnState, errcode.ConcurrentTransactions},
		CompleteCommit: {errcode.None, errcode.InvalidTxnState},
		CompleteAbort:  {errcode.InvalidTxnState, errcode.None},
	} {
		for commit, want := range map[bool]int16{true: want.commit, false: want.abort} {
			what := fmt.Sprintf("%s, commit %t", state, commit)
			for given, want := range map[Producer]int16{
				{7, 1}: want,
				{8, 1}: errcode.InvalidProducerIDMapping,
				{8, 9}: errcode.InvalidProducerIDMapping, // the ID is checked before the epoch
				{7, 0}: errcode.ProducerFenced,
				{7, 2}: errcode.ProducerFenced,
			} {
				for _, version := range []int16{0, 4} {
					d, _ := driverInState(t, state, false)
					written := len(d.log)
					d.deferMarkers = true
					result, code := d.end(given, commit, version)
					assert.Equal(t, want, code, "%s by %v", what, given)
					assert.Equal(t, noProducer, result, "%s by %v", what, given)
					if code == errcode.None && state == Ongoing {
						assert.Len(t, d.log, written+1, what)
						assert.Equal(t, map[bool]State{true: PrepareCommit, false: PrepareAbort}[commit], d.state(), what)
						assert.Equal(t, []Markers{{"t", 7, 1, commit, 0, []TopicPartition{orders0}}}, d.sentMarkers, what)
						assert.Equal(t, errcode.ConcurrentTransactions, second(d.end(given, commit, version)), "its markers are outstanding")
						assert.Equal(t, errcode.ConcurrentTransactions, second(d.end(given, !commit, version)), "before it is looked at what was decided")
						continue
					}
					assert.Len(t, d.log, written, "%s by %v", what, given)
					assert.Equal(t, state, d.state(), what)
				}
			}
		}
	}
	d, p := driverInState(t, Ongoing, false)
	for id, want := range map[string]int16{"": errcode.InvalidRequest, "unknown": errcode.InvalidProducerIDMapping} {
		for _, version := range []int16{4, 5} {
			result, code, fx := d.s.EndTxn(d.now, id, p, true, version)
			assert.Equal(t, want, code, "%q", id)
			assert.Equal(t, noProducer, result)
			assert.Empty(t, fx)
		}
	}
}

// EndTxn v5 also checks the producer and the state, and it bumps the epoch. A request with the
// previous epoch is a retry.
func TestEndTxnV5ByState(t *testing.T) {
	t.Parallel()
	const ends = int16(-100) // the request ends the transaction
	type cells struct{ abort, abortRetry, commit, commitRetry int16 }
	for state, row := range map[State]cells{
		Ongoing:        {ends, errcode.ProducerFenced, ends, errcode.ProducerFenced},
		Empty:          {ends, errcode.ProducerFenced, errcode.InvalidTxnState, errcode.ProducerFenced},
		CompleteAbort:  {ends, errcode.None, errcode.InvalidTxnState, errcode.InvalidTxnState},
		CompleteCommit: {ends, errcode.InvalidTxnState, errcode.InvalidTxnState, errcode.None},
		PrepareCommit:  {errcode.ProducerFenced, errcode.InvalidTxnState, errcode.ProducerFenced, errcode.ConcurrentTransactions},
		PrepareAbort:   {errcode.ProducerFenced, errcode.ConcurrentTransactions, errcode.ProducerFenced, errcode.InvalidTxnState},
	} {
		for _, tc := range []struct {
			commit, retry bool
			want          int16
		}{{false, false, row.abort}, {false, true, row.abortRetry}, {true, false, row.commit}, {true, true, row.commitRetry}} {
			what := fmt.Sprintf("%s, commit %t, retry %t", state, tc.commit, tc.retry)
			d, _ := driverInState(t, state, true)
			now, _ := d.s.Describe("t")
			given := now.Producer
			if tc.retry {
				given.Epoch--
			}
			written, sentMarkers := len(d.log), len(d.sentMarkers)
			d.deferMarkers = true
			d.now = d.now.Add(time.Second)
			result, code := d.end(given, tc.commit, 5)
			if tc.want != ends {
				assert.Equal(t, tc.want, code, what)
				assert.Len(t, d.log, written, what)
				if code == errcode.None {
					assert.Equal(t, now.Producer, result, what)
				} else {
					assert.Equal(t, noProducer, result, what)
				}
				continue
			}
			require.Zero(t, code, what)
			bumped := Producer{now.Producer.ID, now.Producer.Epoch + 1}
			assert.Equal(t, bumped, result, what)
			require.Len(t, d.log, written+1, what)
			require.Len(t, d.sentMarkers, sentMarkers+1, what)
			assert.Equal(t, Markers{"t", bumped.ID, bumped.Epoch, tc.commit, 2, now.Partitions}, d.sentMarkers[sentMarkers], what)
			after, _ := d.s.Describe("t")
			assert.Equal(t, map[bool]State{true: PrepareCommit, false: PrepareAbort}[tc.commit], after.State, what)
			if state == Ongoing {
				assert.Equal(t, now.StartTimestamp, after.StartTimestamp, what)
			} else {
				assert.Equal(t, d.now.UnixMilli(), after.StartTimestamp, what)
			}
			assert.Equal(t, errcode.ConcurrentTransactions, second(d.end(result, tc.commit, 5)), "its markers are outstanding")
		}
		for _, given := range []Producer{{8, 1}, {8, 2}, {8, maxEpoch - 1}} {
			d, _ := driverInState(t, state, true)
			assert.Equal(t, errcode.InvalidProducerIDMapping, second(d.end(given, true, 5)), "%s by %v", state, given)
		}
		for _, epoch := range []int16{-1, 3, 4, maxEpoch - 1} {
			d, _ := driverInState(t, state, true)
			assert.Equal(t, errcode.ProducerFenced, second(d.end(Producer{7, epoch}, true, 5)), "%s at epoch %d", state, epoch)
		}
	}
}

// The last epoch of a producer ID is reserved for markers, so the producer continues with a new ID.
// The coordinator still recognizes a retry that has the old ID.
func TestEndTxnV5AtLastEpoch(t *testing.T) {
	t.Parallel()
	for _, commit := range []bool{true, false} {
		d, old := driverInState(t, Ongoing, false)
		d.s.entries["t"].epoch, old.Epoch = maxEpoch-1, maxEpoch-1
		d.deferMarkers = true
		next, code := d.end(old, commit, 5)
		require.Zero(t, code)
		require.Equal(t, Producer{8, 0}, next)
		require.Equal(t, []Markers{{"t", 7, maxEpoch, commit, 2, []TopicPartition{orders0}}}, d.sentMarkers)
		pending, _ := d.s.Describe("t")
		require.Equal(t, Producer{7, maxEpoch}, pending.Producer)

		// The next coordinator restores the reserved producer ID from the log.
		d.s = d.replayed()
		d.apply(d.s.Loaded())
		d.apply(d.s.MarkersWritten(d.now, "t", orders0))
		done, _ := d.s.Describe("t")
		require.Equal(t, next, done.Producer)

		again, code := d.end(old, commit, 5)
		require.Zero(t, code)
		require.Equal(t, next, again)
		require.Equal(t, errcode.InvalidTxnState, second(d.end(old, !commit, 5)))
		for _, other := range []Producer{{old.ID, maxEpoch - 2}, {old.ID, maxEpoch}, {old.ID, 0}} {
			require.Equal(t, errcode.InvalidProducerIDMapping, second(d.end(other, commit, 5)), "%v", other)
		}
		require.Zero(t, d.add(next, 0, orders0))
		require.Equal(t, errcode.InvalidProducerIDMapping, second(d.end(old, commit, 5)), "the new id's transaction is not the old one's")
	}

	// An abort by the coordinator also moves the producer to a new ID. EndTxn v4 does not, because
	// it keeps the epoch.
	d, old := driverInState(t, Ongoing, false)
	d.s.entries["t"].epoch, old.Epoch = maxEpoch-1, maxEpoch-1
	require.Equal(t, errcode.ConcurrentTransactions, second(d.init(noProducer)))
	next, code := d.init(noProducer)
	require.Zero(t, code)
	require.Equal(t, Producer{8, 1}, next)

	d, old = driverInState(t, Ongoing, false)
	d.s.entries["t"].epoch, old.Epoch = maxEpoch-1, maxEpoch-1
	require.Zero(t, second(d.end(old, true, 4)))
	done, _ := d.s.Describe("t")
	require.Equal(t, old, done.Producer)
}

// The epoch that InitProducerId returns depends on the producer ID and epoch in the request.
func TestInitProducerIDEpochs(t *testing.T) {
	t.Parallel()
	for _, state := range []State{Empty, CompleteCommit, CompleteAbort} {
		for given, want := range map[Producer]struct {
			p    Producer
			code int16
		}{
			noProducer: {Producer{7, 2}, errcode.None},
			{7, 1}:     {Producer{7, 2}, errcode.None},
			{7, 0}:     {Producer{7, 1}, errcode.None}, // a retry of the request in driverInState
			{7, 2}:     {noProducer, errcode.ProducerFenced},
			{8, 1}:     {noProducer, errcode.ProducerFenced},
		} {
			d, _ := driverInState(t, state, false)
			written := len(d.log)
			p, code := d.init(given)
			assert.Equal(t, want.code, code, "%s, %v", state, given)
			assert.Equal(t, want.p, p, "%s, %v", state, given)
			desc, _ := d.s.Describe("t")
			if code != errcode.None {
				assert.Len(t, d.log, written)
				continue
			}
			assert.Len(t, d.log, written+1)
			assert.Equal(t, Description{TransactionalID: "t", State: Empty, Producer: want.p, TimeoutMs: 60000, StartTimestamp: -1}, desc)
			// A retry after a lost response gets the same epoch. If the first request named no
			// producer, the coordinator cannot recognize a retry.
			lost, code := d.init(Producer{7, p.Epoch - 1})
			if given == noProducer {
				assert.Equal(t, errcode.ProducerFenced, code, "%s, %v", state, given)
				assert.Equal(t, errcode.ProducerFenced, second(d.init(Producer{7, 0})), "%s, %v", state, given)
			} else {
				assert.Equal(t, p, lost, "%s, %v", state, given)
			}
		}
	}
	for _, state := range []State{PrepareCommit, PrepareAbort} {
		for given, want := range map[Producer]int16{noProducer: errcode.ConcurrentTransactions, {7, 1}: errcode.ConcurrentTransactions, {8, 1}: errcode.ProducerFenced} {
			d, _ := driverInState(t, state, false)
			assert.Equal(t, want, second(d.init(given)), "%s, %v", state, given)
		}
	}
	for given, want := range map[Producer]int16{noProducer: errcode.ConcurrentTransactions, {7, 1}: errcode.ConcurrentTransactions, {7, 0}: errcode.ConcurrentTransactions, {8, 1}: errcode.ProducerFenced} {
		d, _ := driverInState(t, Ongoing, false)
		assert.Equal(t, want, second(d.init(given)), "%v", given)
		assert.Equal(t, map[bool]State{true: CompleteAbort, false: Ongoing}[want == errcode.ConcurrentTransactions], d.state(), "%v", given)
	}

	// For an unknown transactional ID, the request's producer is ignored.
	d := newDriver(t)
	p, code := d.init(Producer{5, 3})
	require.Zero(t, code)
	require.Equal(t, Producer{0, 0}, p)
}

// The highest epoch that a producer can get is 32766.
func TestEpochsRunOut(t *testing.T) {
	t.Parallel()
	for given, want := range map[Producer]struct {
		p    Producer
		code int16
	}{
		noProducer:        {Producer{8, 0}, errcode.None},
		{7, maxEpoch - 1}: {Producer{8, 0}, errcode.None},
		{7, maxEpoch - 2}: {noProducer, errcode.UnknownServerError},
		{9, maxEpoch - 1}: {noProducer, errcode.ProducerFenced},
	} {
		d, _ := driverInState(t, Empty, false)
		d.s.entries["t"].epoch = maxEpoch - 1
		p, code := d.init(given)
		assert.Equal(t, want.code, code, "%v", given)
		assert.Equal(t, want.p, p, "%v", given)
		if code != errcode.None {
			continue
		}
		again, code := d.init(Producer{7, maxEpoch - 1})
		if given == noProducer {
			assert.Equal(t, errcode.ProducerFenced, code, "who said nothing is not known by its last epoch")
		} else {
			assert.Zero(t, code)
			assert.Equal(t, p, again, "the answer may have been lost")
		}
	}
	d, _ := driverInState(t, Empty, false)
	d.s.entries["t"].epoch = maxEpoch - 2
	p, _ := d.init(noProducer)
	assert.Equal(t, Producer{7, maxEpoch - 1}, p, "the last one that is given")
}

// A timeout must be positive and at most the broker's limit. This is checked before anything else.
// Each successful call replaces the timeout.
func TestTransactionTimeoutLimits(t *testing.T) {
	t.Parallel()
	d := newDriver(t)
	for ms, want := range map[int32]int16{
		-1: errcode.InvalidTransactionTimeout, 0: errcode.InvalidTransactionTimeout, 900_001: errcode.InvalidTransactionTimeout, 1: errcode.None, 900_000: errcode.None,
	} {
		p, code, _ := d.s.InitProducerID(d.now, "t", ms, noProducer)
		assert.Equal(t, want, code, "%d ms", ms)
		if code != errcode.None {
			assert.Equal(t, noProducer, p)
			continue
		}
		desc, _ := d.s.Describe("t")
		assert.Equal(t, ms, desc.TimeoutMs)
	}
	d = newDriver(t)
	_, code, _ := d.s.InitProducerID(d.now, "t", 0, noProducer)
	require.Equal(t, errcode.InvalidTransactionTimeout, code)
	require.Empty(t, d.s.IDs(), "the id was not looked at")
}

// AddPartitionsToTxn checks the producer first, and then the state. VerifyOnly looks up the
// partition in any state except the Prepare states, and changes nothing.
func TestAddPartitionsByProducerAndState(t *testing.T) {
	t.Parallel()
	orders1 := TopicPartition{"orders", 1}
	for _, state := range allStates {
		right := errcode.None
		if state == PrepareCommit || state == PrepareAbort {
			right = errcode.ConcurrentTransactions
		}
		for given, want := range map[Producer]int16{
			{7, 1}: right, {8, 1}: errcode.InvalidProducerIDMapping, {8, 0}: errcode.InvalidProducerIDMapping, {7, 0}: errcode.ProducerFenced, {7, 2}: errcode.ProducerFenced,
		} {
			for _, version := range []int16{0, 2} {
				d, _ := driverInState(t, state, false)
				written := len(d.log)
				before, _ := d.s.Describe("t")
				d.now = d.now.Add(time.Second)
				code := d.add(given, version, orders1, orders0)
				assert.Equal(t, want, code, "%s by %v", state, given)
				after, _ := d.s.Describe("t")
				if code != errcode.None {
					assert.Equal(t, before, after)
					assert.Len(t, d.log, written)
					continue
				}
				assert.Len(t, d.log, written+1)
				started := d.now.UnixMilli()
				if state == Ongoing {
					started = before.StartTimestamp
				}
				assert.Equal(t, Description{"t", Ongoing, given, 60000, started, []TopicPartition{orders0, orders1}}, after)
				assert.Zero(t, d.add(given, version, orders1), "it is in already")
				assert.Len(t, d.log, written+1)
			}
			d, _ := driverInState(t, state, false)
			verified := want
			if want == errcode.None {
				verified = errcode.TransactionAbortable
			}
			written := len(d.log)
			assert.Equal(t, verified, d.s.VerifyPartition("t", given, orders1), "%s by %v", state, given)
			if want == errcode.None && state == Ongoing {
				assert.Zero(t, d.s.VerifyPartition("t", given, orders0))
			}
			assert.Len(t, d.log, written)
		}
	}
	d, p := driverInState(t, Ongoing, false)
	for id, want := range map[string]int16{"": errcode.InvalidRequest, "unknown": errcode.InvalidProducerIDMapping} {
		code, fx := d.s.AddPartitions(d.now, id, p, []TopicPartition{orders0}, 0)
		assert.Equal(t, want, code, "%q", id)
		assert.Empty(t, fx)
		assert.Equal(t, want, d.s.VerifyPartition(id, p, orders0), "%q", id)
	}

	// An empty list of partitions also opens the transaction.
	d, p = driverInState(t, Empty, false)
	require.Zero(t, d.add(p, 0))
	require.Equal(t, Ongoing, d.state())

	// While markers are outstanding, AddPartitions fails before it checks the producer.
	// VerifyPartition still checks the producer first.
	d, p = driverInState(t, Ongoing, false)
	d.deferMarkers = true
	require.Zero(t, second(d.end(p, true, 4)))
	require.Equal(t, errcode.ConcurrentTransactions, d.add(Producer{8, 1}, 0, orders1), "before it is looked at who asks")
	require.Equal(t, errcode.InvalidProducerIDMapping, d.s.VerifyPartition("t", Producer{8, 1}, orders0))
	require.Equal(t, errcode.ConcurrentTransactions, d.s.VerifyPartition("t", p, orders0))
}

// The log has Kafka's field values for a transaction that begins and ends under transaction version
// 2.
func TestRecordFields(t *testing.T) {
	t.Parallel()
	d := newDriver(t)
	d.nextID = 7
	p, _ := d.init(noProducer)
	begun := d.now.UnixMilli()
	require.Zero(t, d.add(p, 2, TopicPartition{"b", 1}, TopicPartition{"a", 2}, TopicPartition{"b", 0}))
	d.now = d.now.Add(time.Second)
	require.Zero(t, second(d.end(p, true, 5)))
	ended := d.now.UnixMilli()
	topics := []kmsg.TxnMetadataValueTopic{{Topic: "a", Partitions: []int32{2}}, {Topic: "b", Partitions: []int32{0, 1}}}
	value := func(epoch int16, state State, topics []kmsg.TxnMetadataValueTopic, updated, started, previous int64, clientTV int16) kmsg.TxnMetadataValue {
		v := kmsg.NewTxnMetadataValue()
		v.Version, v.ProducerID, v.ProducerEpoch, v.TimeoutMillis, v.State = 1, 7, epoch, 60000, kmsg.TransactionState(state)
		v.Topics, v.LastUpdateTimestamp, v.StartTimestamp = topics, updated, started
		v.PreviousProducerID, v.NextProducerID, v.ClientTransactionVersion, v.NextProducerEpoch = previous, -1, clientTV, -1
		return v
	}
	for i, want := range []kmsg.TxnMetadataValue{
		value(0, Empty, nil, begun, -1, 7, 0),
		value(0, Ongoing, topics, begun, begun, 7, 2),
		value(1, PrepareCommit, topics, ended, begun, 7, 2),
		value(1, CompleteCommit, []kmsg.TxnMetadataValueTopic{}, ended, begun, 7, 2),
	} {
		key := kmsg.NewTxnMetadataKey()
		require.NoError(t, key.ReadFrom(d.log[i].Key))
		require.Equal(t, "t", key.TransactionalID)
		got := kmsg.NewTxnMetadataValue()
		require.NoError(t, got.ReadFrom(d.log[i].Value))
		if len(want.Topics) == 0 {
			require.Equal(t, want.Topics == nil, got.Topics == nil, "record %d", i)
		}
		for j := range got.Topics {
			got.Topics[j].UnknownTags = want.Topics[j].UnknownTags
		}
		got.UnknownTags = want.UnknownTags
		require.Equal(t, want, got, "record %d", i)
	}
	require.Len(t, d.log, 4)
}

// An ID without an unfinished transaction is removed after the expiration time. An open transaction
// is aborted after its timeout. Both limits are exact to the millisecond.
func TestHousekeepingByState(t *testing.T) {
	t.Parallel()
	for _, state := range allStates {
		d, _ := driverInState(t, state, false)
		d.apply(d.s.AbortTimedOut(d.now.Add(time.Minute)))
		assert.Equal(t, state, d.state())
		d.deferMarkers = true
		d.apply(d.s.AbortTimedOut(d.now.Add(time.Minute + time.Millisecond)))
		if state == Ongoing {
			assert.Equal(t, PrepareAbort, d.state())
			assert.Equal(t, []Markers{{"t", 7, 2, false, 2, []TopicPartition{orders0}}}, d.sentMarkers)
			d.apply(d.s.AbortTimedOut(d.now.Add(time.Hour)))
			assert.Len(t, d.sentMarkers, 1, "once is enough")
		} else {
			assert.Equal(t, state, d.state())
		}

		d, _ = driverInState(t, state, false)
		d.apply(d.s.RemoveExpired(d.now.Add(7*24*time.Hour - time.Millisecond)))
		assert.Equal(t, []string{"t"}, d.s.IDs())
		written := len(d.log)
		fx := d.s.RemoveExpired(d.now.Add(7 * 24 * time.Hour))
		if state == Ongoing || state == PrepareCommit || state == PrepareAbort {
			assert.Equal(t, []string{"t"}, d.s.IDs(), state.String())
			assert.Empty(t, fx)
			continue
		}
		assert.Empty(t, d.s.IDs(), state.String())
		require.Len(t, fx.Records, 1)
		assert.Equal(t, d.log[written-1].Key, fx.Records[0].Key)
		assert.Nil(t, fx.Records[0].Value)
		assert.Equal(t, []Event{{"t", 7, 1, state, "expired and removed"}}, fx.Events)
	}

	// An ID does not expire while its markers are outstanding.
	d, p := driverInState(t, Ongoing, false)
	d.deferMarkers = true
	require.Zero(t, second(d.end(p, true, 4)))
	assert.Empty(t, d.s.RemoveExpired(d.now.Add(30*24*time.Hour)))
	assert.Equal(t, []Markers{{"t", 7, 1, true, 0, []TopicPartition{orders0}}}, d.s.Outstanding())
	assert.Empty(t, d.s.MarkersWritten(d.now, "unknown", orders0))
	d.apply(d.s.MarkersWritten(d.now, "t", TopicPartition{"orders", 1}))
	assert.Equal(t, PrepareCommit, d.state(), "of another partition")
	d.apply(d.s.MarkersWritten(d.now, "t", orders0))
	assert.Equal(t, CompleteCommit, d.state())
	assert.Empty(t, d.s.Outstanding())
	assert.Empty(t, d.s.MarkersWritten(d.now, "t", orders0), "nothing is outstanding")
	assert.Empty(t, d.s.MarkersRefused("t"))
	assert.Empty(t, d.s.MarkersRefused("unknown"))
}

func TestDescriptions(t *testing.T) {
	t.Parallel()
	d, p := driverInState(t, Ongoing, false)
	for id, want := range map[string]int16{"": errcode.InvalidRequest, "unknown": errcode.TransactionalIDNotFound} {
		desc, code := d.s.Describe(id)
		assert.Equal(t, want, code, "%q", id)
		assert.Zero(t, desc)
	}
	desc, _ := d.s.Describe("t")
	desc.Partitions[0].Partition = 9
	again, _ := d.s.Describe("t")
	assert.Equal(t, []TopicPartition{orders0}, again.Partitions, "a description is a copy")
	assert.Equal(t, p, again.Producer)
	for state, name := range map[State]string{
		Empty: "Empty", Ongoing: "Ongoing", PrepareCommit: "PrepareCommit", PrepareAbort: "PrepareAbort", CompleteCommit: "CompleteCommit", CompleteAbort: "CompleteAbort",
	} {
		assert.Equal(t, name, state.String())
		assert.True(t, KnownState(name))
	}
	assert.True(t, KnownState("Dead"))
	assert.True(t, KnownState("PrepareEpochFence"))
	assert.False(t, KnownState("ongoing"))
	assert.False(t, KnownState(""))
}

// Each event names its cause, and lists a limited number of partitions.
func TestCauses(t *testing.T) {
	t.Parallel()
	d := newDriver(t)
	p, _, fx := d.s.InitProducerID(d.now, "t", 60000, noProducer)
	assert.Equal(t, []Event{{"t", 0, 0, Empty, "InitProducerId"}}, fx.Events)
	_, fx = d.s.AddPartitions(d.now, "t", p, nil, 0)
	assert.Equal(t, []Event{{"t", 0, 0, Ongoing, "added nothing"}}, fx.Events)
	_, fx = d.s.AddPartitions(d.now, "t", p, []TopicPartition{{"b", 1}, {"a", 2}}, 0)
	assert.Equal(t, []Event{{"t", 0, 0, Ongoing, "added b-1, a-2"}}, fx.Events)
	_, fx = d.s.AddPartitions(d.now, "t", p, slices.Repeat([]TopicPartition{{"c", 0}}, 50), 0)
	assert.NotContains(t, fx.Events[0].Cause, "more")
	_, fx = d.s.AddPartitions(d.now, "t", p, slices.Repeat([]TopicPartition{{"d%d", 0}}, 52), 0)
	assert.Contains(t, fx.Events[0].Cause, ", d%d-0 and 2 more")
	_, _, fx = d.s.EndTxn(d.now, "t", p, true, 4)
	assert.Equal(t, []Event{{"t", 0, 0, PrepareCommit, "EndTxn: commit"}}, fx.Events)
	fx = d.s.MarkersRefused("t")
	require.Len(t, fx.Events, 1)
	assert.Equal(t, PrepareCommit, fx.Events[0].State)
	assert.Contains(t, fx.Events[0].Cause, "refused")
	assert.Empty(t, d.s.MarkersRefused("t"), "it is said once")

	d, p = driverInState(t, Ongoing, false)
	_, _, fx = d.s.EndTxn(d.now, "t", p, false, 4)
	assert.Equal(t, []Event{{"t", 7, 1, PrepareAbort, "EndTxn: abort"}}, fx.Events)
	fx = d.s.MarkersWritten(d.now, "t", orders0)
	assert.Equal(t, []Event{{"t", 7, 1, CompleteAbort, "all markers are written"}}, fx.Events)
	d, _ = driverInState(t, Ongoing, false)
	fx = d.s.AbortTimedOut(d.now.Add(time.Hour))
	assert.Equal(t, []Event{{"t", 7, 2, PrepareAbort, "its timeout of 1m0s has passed"}}, fx.Events)
	d, _ = driverInState(t, Ongoing, false)
	_, _, fx = d.s.InitProducerID(d.now, "t", 60000, noProducer)
	assert.Equal(t, []Event{{"t", 7, 2, PrepareAbort, "a new incarnation of the producer"}}, fx.Events)
}

// Replay rejects malformed records and accepts valid ones.
func TestRecordsThatCannotBeRead(t *testing.T) {
	t.Parallel()
	d, _ := driverInState(t, Ongoing, false)
	good := d.log[len(d.log)-1]
	s := NewShard(DefaultConfig(), d.newID)
	for what, r := range map[string]Record{
		"no key":              {nil, good.Value},
		"a key cut short":     {good.Key[:len(good.Key)-1], good.Value},
		"a key of version 1":  {append([]byte{0, 1}, good.Key[2:]...), good.Value},
		"no value's bytes":    {good.Key, []byte{}},
		"a value cut short":   {good.Key, good.Value[:10]},
		"a state that isn't":  {good.Key, slices.Replace(slices.Clone(good.Value), 16, 17, 6)},
		"a state less than 0": {good.Key, slices.Replace(slices.Clone(good.Value), 16, 17, 0xff)},
	} {
		require.Error(t, s.Replay(r), what)
		require.Empty(t, s.IDs(), what)
	}
	require.NoError(t, s.Replay(good))
	require.Equal(t, []string{"t"}, s.IDs())
	require.NoError(t, s.Replay(Record{Key: good.Key}))
	require.Empty(t, s.IDs())
	require.Empty(t, s.Loaded())

	// The next coordinator resends markers only for transactions in a Prepare state.
	for _, state := range allStates {
		d, _ := driverInState(t, state, false)
		markers := d.replayed().Loaded().Markers
		if state == PrepareCommit || state == PrepareAbort {
			require.Equal(t, []Markers{{"t", 7, 1, state == PrepareCommit, 0, []TopicPartition{orders0}}}, markers)
		} else {
			require.Empty(t, markers, state.String())
		}
	}
}

// IDs are independent of each other, and an operation on the whole shard covers each of them.
func TestSeveralIDs(t *testing.T) {
	t.Parallel()
	now := time.Unix(1000, 0)
	var log []Record
	next := int64(-1)
	newID := func() int64 { next++; return next }
	s := NewShard(DefaultConfig(), newID)
	ps := make(map[string]Producer)
	for _, id := range []string{"c", "a", "b", "idle"} {
		p, code, fx := s.InitProducerID(now, id, 60000, noProducer)
		require.Zero(t, code)
		ps[id], log = p, append(log, fx.Records...)
		if id == "idle" {
			continue
		}
		code, fx = s.AddPartitions(now, id, p, []TopicPartition{orders0}, 0)
		require.Zero(t, code)
		log = append(log, fx.Records...)
	}
	_, code, fx := s.EndTxn(now, "b", ps["b"], true, 4)
	require.Zero(t, code)
	log = append(log, fx.Records...)
	fx = s.AbortTimedOut(now.Add(time.Hour))
	log = append(log, fx.Records...)
	require.Equal(t, []Markers{
		{"a", ps["a"].ID, 1, false, 2, []TopicPartition{orders0}},
		{"c", ps["c"].ID, 1, false, 2, []TopicPartition{orders0}},
	}, fx.Markers)
	outstanding := []Markers{
		{"a", ps["a"].ID, 1, false, 0, []TopicPartition{orders0}},
		{"b", ps["b"].ID, 0, true, 0, []TopicPartition{orders0}},
		{"c", ps["c"].ID, 1, false, 0, []TopicPartition{orders0}},
	}
	require.Equal(t, outstanding, s.Outstanding())

	loaded := NewShard(DefaultConfig(), newID)
	for _, r := range log {
		require.NoError(t, loaded.Replay(r))
	}
	require.Equal(t, outstanding, loaded.Loaded().Markers)
	for _, id := range []string{"a", "b", "c"} {
		loaded.MarkersWritten(now, id, orders0)
	}
	require.Empty(t, loaded.Outstanding())
	loaded.SetReadOnly(true)
	require.Empty(t, loaded.RemoveExpired(now.Add(30*24*time.Hour)))
	require.Len(t, loaded.IDs(), 4)
	loaded.SetReadOnly(false)
	require.Len(t, loaded.RemoveExpired(now.Add(30*24*time.Hour)).Records, 4)
	require.Empty(t, loaded.IDs())
}

// While markers are outstanding, InitProducerId and EndTxn v5 return CONCURRENT_TRANSACTIONS before
// they check the producer.
func TestOutstandingMarkersComeFirst(t *testing.T) {
	t.Parallel()
	d, p := driverInState(t, Ongoing, false)
	d.deferMarkers = true
	require.Zero(t, second(d.end(p, false, 4)))
	for _, given := range []Producer{noProducer, p, {8, 1}, {7, 0}} {
		require.Equal(t, errcode.ConcurrentTransactions, second(d.init(given)), "%v", given)
		require.Equal(t, errcode.ConcurrentTransactions, second(d.end(Producer{8, 1}, true, 5)), "%v", given)
	}
	// Markers can be written in any order and in several calls.
	d, p = driverInState(t, Ongoing, false)
	more := []TopicPartition{{"b", 1}, {"a", 2}, {"b", 0}, {"c", 0}}
	require.Zero(t, d.add(p, 0, more...))
	d.deferMarkers = true
	require.Zero(t, second(d.end(p, false, 4)))
	d.apply(d.s.MarkersWritten(d.now, "t", more...))
	desc, _ := d.s.Describe("t")
	require.Equal(t, []TopicPartition{orders0}, desc.Partitions)
	d.apply(d.s.MarkersWritten(d.now, "t", orders0, orders0))
	require.Equal(t, CompleteAbort, d.state())
}

// The log does not store the previous epoch, so a new coordinator fences a retry after a lost
// response. A record can also list its partitions in any order.
func TestReplayDropsLastEpochAndSortsPartitions(t *testing.T) {
	t.Parallel()
	d := newDriver(t)
	p, _ := d.init(noProducer)
	p, _ = d.init(p)
	p, _ = d.init(p)
	require.Equal(t, Producer{0, 2}, p)
	d.s = d.replayed()
	for _, epoch := range []int16{0, 1} {
		require.Equal(t, errcode.ProducerFenced, second(d.init(Producer{0, epoch})))
	}
	v := kmsg.NewTxnMetadataValue()
	v.Version, v.ProducerID, v.TimeoutMillis, v.State = 1, 7, 60000, kmsg.TransactionState(Ongoing)
	v.Topics = []kmsg.TxnMetadataValueTopic{{Topic: "b", Partitions: []int32{1, 0}}, {Topic: "a", Partitions: []int32{2}}}
	require.NoError(t, d.s.Replay(Record{recordKey("t"), v.AppendTo(nil)}))
	for _, part := range []TopicPartition{{"a", 2}, {"b", 0}, {"b", 1}} {
		require.Zero(t, d.s.VerifyPartition("t", Producer{7, 0}, part), "%v", part)
	}
}

// The coordinator forgets the previous producer ID once the new ID has ended a transaction.
func TestPreviousIDIsForgotten(t *testing.T) {
	t.Parallel()
	d, old := driverInState(t, Ongoing, false)
	d.s.entries["t"].epoch, old.Epoch = maxEpoch-1, maxEpoch-1
	next, _ := d.end(old, true, 5)
	require.Equal(t, Producer{8, 0}, next)
	require.Zero(t, d.add(next, 2, orders0))
	next, code := d.end(next, true, 5)
	require.Zero(t, code)
	require.Equal(t, Producer{8, 1}, next)
	require.Equal(t, errcode.ProducerFenced, second(d.init(old)))
	require.Equal(t, errcode.InvalidProducerIDMapping, second(d.end(old, true, 5)))
}
