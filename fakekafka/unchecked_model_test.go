package fakekafka_test

import (
	"cmp"
	"context"
	"flag"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// recordVerdict is the result of an assertion on records.
type recordVerdict string

const (
	passesSilently recordVerdict = "passes silently"
	cannotCheck    recordVerdict = "fails with cannot check"
	failsTheTest   recordVerdict = "fails"
)

// verdictOf runs an assertion, and returns its verdict with the failure.
func verdictOf(t *testing.T, assertion func(testing.TB)) (recordVerdict, string) {
	t.Helper()
	tb := faketb.New(t)
	tb.Stops(func() { assertion(tb) })
	require.Empty(t, tb.Logs())
	switch {
	case !tb.Failed():
		return passesSilently, ""
	case strings.Contains(tb.Errors(), "cannot check"):
		return cannotCheck, tb.Errors()
	}
	return failsTheTest, tb.Errors()
}

// writeInTransaction appends a record to the open transaction of a producer, without a coordinator.
func writeInTransaction(t *testing.T, k *fk.Cluster, topic string, producer int64, r fk.Record) {
	t.Helper()
	batch, err := partitionlog.BuildBatch([]partitionlog.Record{{Key: r.Key, Value: r.Value, Timestamp: k.Now().UnixMilli()}},
		partitionlog.BatchOptions{Transactional: true, ProducerID: producer})
	require.NoError(t, err)
	p := core.Of(k).Embedded().Meta.Load().Partition(topic, r.Partition)
	_, rejected := p.Append(k.Now().UnixMilli(), batch, partitionlog.AppendOptions{Origin: partitionlog.OriginCoordinator})
	require.Nil(t, rejected)
}

func endTransaction(t *testing.T, k *fk.Cluster, topic string, partition int32, producer int64, commit bool) {
	t.Helper()
	core.Of(k).Embedded().Meta.Load().Partition(topic, partition).Update(func(l *partitionlog.Log) wire.Code {
		_, rejected := l.AppendMarker(k.Now().UnixMilli(), partitionlog.Marker{ProducerID: producer, Commit: commit})
		require.Nil(t, rejected)
		return wire.None
	})
}

// modelRecord is a record that was written. The model keeps it after the broker has deleted it.
type modelRecord struct {
	fk.Record
	producer                  int64 // of its open transaction, or 0
	aborted, deleted, matched bool
	cleared                   bool // deleted by the test
}

// modelLimit is an AtMostOnce that has passed.
type modelLimit struct {
	want      fk.Record
	committed bool
	matched   bool // it had a copy when it passed
}

// recordModel runs a random history on a topic, and knows all that the history has written.
type recordModel struct {
	t       *testing.T
	k       *fk.Cluster
	topic   *fk.TopicHandle
	rng     *rand.Rand
	client  *raw // of the test
	service *raw // of an instance
	records []*modelRecord
	limits  []modelLimit
	grown   bool
	history []string
	seen    map[string]int // how often each assertion has had each verdict
}

var firstRecordSeed = flag.Uint64("first-record-seed", 0, "the first seed of TestAssertionsOnRecordsAgainstAModel")

func TestAssertionsOnRecordsAgainstAModel(t *testing.T) {
	long.Only(t)
	t.Parallel()
	synctest.Test(t, testAssertionsOnRecordsAgainstAModel)
}

func testAssertionsOnRecordsAgainstAModel(t *testing.T) {
	k := fk.Start(t, fk.ManualClock(time.Now()), fk.InMemoryNetwork(), fk.WaitLimit(time.Millisecond))
	seen := map[string]int{}
	app := k.Go("service", func(ctx context.Context, _ *fk.Process) error { <-ctx.Done(); return nil })
	client, service := dialRaw(t, k, "test"), dialBroker(t, k, "service", app.Process().Addrs()[0])
	for seed := *firstRecordSeed; seed < *firstRecordSeed+400; seed++ {
		m := &recordModel{t: t, k: k, topic: k.Topic(fmt.Sprint("seed-", seed)), rng: rand.New(rand.NewPCG(seed, 0)), seen: seen,
			client: client, service: service}
		m.topic.Create(1+m.rng.IntN(2), fk.With("cleanup.policy", "compact,delete"))
		steps := []func(){m.write, m.write, m.write, m.write, m.end, m.end, m.remove, m.grow, m.take, m.take, m.take,
			m.checkNoMore, m.checkNoMore, m.checkAtMostOnce, m.checkNoMore, m.checkPerKey, m.checkOffset}
		for range 40 {
			steps[m.rng.IntN(len(steps))]()
		}
		m.topic.Delete()
	}
	for _, assertion := range []string{"RequireNoMore", "AtMostOnce", "PerKey"} {
		for _, v := range []recordVerdict{passesSilently, cannotCheck, failsTheTest} {
			require.Greater(t, seen[assertion+" "+string(v)], 5, "%s %s too rarely", assertion, v)
		}
	}
	for _, situation := range []string{"Offset " + string(passesSilently), "Offset " + string(failsTheTest), "unexpected repeat", "cleared record"} {
		require.Greater(t, seen[situation], 5, "%s too rarely", situation)
	}
}

func (m *recordModel) note(format string, args ...any) {
	m.history = append(m.history, fmt.Sprintf(format, args...))
}

func (m *recordModel) anyPartition() int32 { return m.rng.Int32N(int32(m.topic.Partitions())) }

func (m *recordModel) anyRecord() fk.Record {
	return fk.KV(fmt.Sprint("k", m.rng.IntN(2)), fmt.Sprint("v", m.rng.IntN(2)))
}

func (m *recordModel) anyHandle() (_ *fk.TopicHandle, committed bool) {
	if m.rng.IntN(2) == 0 {
		return m.topic, true
	}
	m.note("with ReadUncommitted:")
	return m.topic.ReadUncommitted(), false
}

func (m *recordModel) write() {
	r := &modelRecord{Record: m.anyRecord().On(m.anyPartition()), producer: max(0, m.rng.Int64N(5)-2)}
	r.Offset = m.topic.EndOffset(r.Partition)
	if r.producer == 0 {
		m.topic.Produce(r.Record)
	} else {
		writeInTransaction(m.t, m.k, m.topic.Name(), r.producer, r.Record)
	}
	m.note("producer %d writes %s at %d/%d", r.producer, r.Record, r.Partition, r.Offset)
	m.records = append(m.records, r)
}

func (m *recordModel) end() {
	open := m.where(func(r *modelRecord) bool { return r.producer != 0 })
	if len(open) == 0 {
		return
	}
	ended, commit := *open[m.rng.IntN(len(open))], m.rng.IntN(2) == 0
	m.note("producer %d ends its transaction in %d, commit %t", ended.producer, ended.Partition, commit)
	endTransaction(m.t, m.k, m.topic.Name(), ended.Partition, ended.producer, commit)
	for _, r := range open {
		if r.producer == ended.producer && r.Partition == ended.Partition {
			r.producer, r.aborted = 0, !commit
		}
	}
}

func (m *recordModel) remove() {
	p := m.anyPartition()
	before := m.rng.Int64N(m.topic.EndOffset(p) + 1)
	switch m.rng.IntN(5) {
	case 0:
		m.note("the test deletes %d before %d", p, before)
		m.topic.DeleteRecords(p, before)
		m.clear(p, before)
	case 1:
		m.note("the test's client deletes %d before %d", p, before)
		m.client.deleteRecords(m.topic.Name(), p, before)
		m.clear(p, before)
	case 2:
		m.note("the instance deletes %d before %d", p, before)
		m.service.deleteRecords(m.topic.Name(), p, before)
	default:
		m.note("compact")
		m.topic.Compact()
	}
	left := m.topic.ReadUncommitted().Records()
	for _, r := range m.records {
		r.deleted = !slices.ContainsFunc(left, r.isAt)
	}
}

// clear marks the records that the test has deleted. Their transactions stay open.
func (m *recordModel) clear(partition int32, before int64) {
	for _, r := range m.where(func(r *modelRecord) bool { return !r.deleted && r.Partition == partition && r.Offset < before }) {
		m.seen["cleared record"]++
		r.cleared = true
	}
}

func (m *recordModel) grow() {
	if m.rng.IntN(3) == 0 {
		m.note("add a partition")
		m.topic.AddPartitions(1)
		m.grown = true
	}
}

func (r *modelRecord) isAt(read fk.Record) bool {
	return r.Partition == read.Partition && r.Offset == read.Offset
}

func (r *modelRecord) is(want fk.Record) bool { return r.String() == want.String() }

// where returns records by partition and offset.
func (m *recordModel) where(selects func(*modelRecord) bool) []*modelRecord {
	found := slices.DeleteFunc(slices.Clone(m.records), func(r *modelRecord) bool { return !selects(r) })
	slices.SortStableFunc(found, func(a, b *modelRecord) int { return cmp.Compare(a.Partition, b.Partition) })
	return found
}

// counts reports whether a consumer has received the record or will receive it, unless it is cleared.
func (r *modelRecord) counts(committed bool) bool {
	return !r.cleared && (!committed || !r.aborted && r.producer == 0)
}

// isUndecided reports whether the record may count later.
func (r *modelRecord) isUndecided(committed bool) bool {
	return !r.cleared && committed && r.producer != 0
}

func (m *recordModel) isVisible(r *modelRecord, committed bool) bool {
	isBlocked := committed && slices.ContainsFunc(m.records, func(open *modelRecord) bool {
		return open.producer != 0 && open.Partition == r.Partition && open.Offset <= r.Offset
	})
	return r.counts(committed) && !r.deleted && !isBlocked
}

func (m *recordModel) unmatched(committed bool) []*modelRecord {
	return m.where(func(r *modelRecord) bool { return !r.matched && m.isVisible(r, committed) })
}

func (m *recordModel) mark(accepted []fk.Record) {
	for _, r := range m.records {
		r.matched = r.matched || slices.ContainsFunc(accepted, r.isAt)
	}
}

func (m *recordModel) take() {
	topic, committed := m.anyHandle()
	n := len(m.unmatched(committed))
	if n > 0 {
		n -= m.rng.IntN(n) / 2
		m.note("take %d", n)
		m.mark(topic.AwaitCount(faketb.New(m.t), n))
	}
}

// expect runs an assertion, which must have one of the verdicts.
func (m *recordModel) expect(name string, assertion func(testing.TB), allowed ...recordVerdict) recordVerdict {
	got, text := verdictOf(m.t, assertion)
	m.note("%s %s", name, got)
	require.Contains(m.t, allowed, got, "%s\n%s\n%s", m.topic.Name(), strings.Join(m.history, "\n"), text)
	m.seen[name+" "+string(got)]++
	return got
}

// verdict returns the verdict of a limit, if RequireNoMore or AtMostOnce checks it now.
func (m *recordModel) verdict(l modelLimit) recordVerdict {
	copies := m.where(func(r *modelRecord) bool { return r.is(l.want) && r.counts(l.committed) })
	open := m.where(func(r *modelRecord) bool { return r.is(l.want) && r.isUndecided(l.committed) })
	withAnyKey := m.where(func(r *modelRecord) bool { return string(r.Value) == string(l.want.Value) && r.counts(l.committed) })
	switch {
	case len(copies) > 1:
		return failsTheTest
	case len(open) > 0, len(copies) == 0 && !l.matched && len(withAnyKey) > 1:
		return cannotCheck
	}
	return passesSilently
}

// isUnexpected reports whether no assertion has matched a record, or has accepted it in advance.
func (m *recordModel) isUnexpected(r *modelRecord) bool {
	return !r.matched && !slices.ContainsFunc(m.limits, func(l modelLimit) bool { return r.is(l.want) && r.counts(l.committed) })
}

func (m *recordModel) hasUnexpectedRepeat(committed bool) bool {
	var all []string
	for _, r := range m.where(func(r *modelRecord) bool { return r.counts(committed) && m.isUnexpected(r) }) {
		all = append(all, r.String())
	}
	slices.Sort(all)
	return len(slices.Compact(all)) < len(all)
}

func (m *recordModel) checkAtMostOnce() {
	topic, committed := m.anyHandle()
	l := modelLimit{want: m.anyRecord(), committed: committed}
	m.note("at most once %s:", l.want)
	want := m.verdict(l)
	l.matched = slices.ContainsFunc(m.records, func(r *modelRecord) bool { return r.is(l.want) && r.counts(committed) })
	if want == passesSilently && !l.matched && m.hasUnexpectedRepeat(committed) {
		m.seen["unexpected repeat"]++
		want = cannotCheck
	}
	got := m.expect("AtMostOnce", func(tb testing.TB) { m.mark(topic.AwaitMatches(tb, fk.AtMostOnce(l.want))) }, want)
	if got == passesSilently {
		m.limits = append(m.limits, l)
	}
}

func (m *recordModel) checkNoMore() {
	topic, committed := m.anyHandle()
	// If the test has cleared a copy that arrived after its limit, an earlier RequireNoMore may or may not have
	// learned from it that the expected record can match.
	informed := slices.Clone(m.limits)
	for i, l := range informed {
		informed[i].matched = l.matched || slices.ContainsFunc(m.records, func(r *modelRecord) bool { return r.cleared && r.is(l.want) })
	}
	allowed := []recordVerdict{m.noMoreVerdict(m.limits, committed), m.noMoreVerdict(informed, committed)}
	m.expect("RequireNoMore", topic.RequireNoMore, allowed...)
	m.expect("InOrder()", func(tb testing.TB) { topic.RequireRecords(tb, fk.InOrder()) }, allowed...)
	m.expect("AwaitCount(0)", func(tb testing.TB) { topic.AwaitCount(tb, 0) }, allowed...)
}

func (m *recordModel) noMoreVerdict(limits []modelLimit, committed bool) recordVerdict {
	var verdicts []recordVerdict
	for _, l := range limits {
		verdicts = append(verdicts, m.verdict(l))
	}
	for _, r := range m.where(func(r *modelRecord) bool { return !r.matched }) {
		if r.isUndecided(committed) {
			verdicts = append(verdicts, cannotCheck)
		} else if r.counts(committed) && m.isUnexpected(r) {
			verdicts = append(verdicts, failsTheTest)
		}
	}
	want := passesSilently
	for _, worse := range []recordVerdict{cannotCheck, failsTheTest} {
		if slices.Contains(verdicts, worse) {
			want = worse
		}
	}
	return want
}

func (m *recordModel) checkPerKey() {
	topic, committed := m.anyHandle()
	key, namesPartitions := string(m.anyRecord().Key), m.rng.IntN(4) == 0
	next := slices.DeleteFunc(m.unmatched(committed), func(r *modelRecord) bool { return string(r.Key) != key })
	if len(next) == 0 {
		return
	}
	next = next[:len(next)-m.rng.IntN(len(next))/2]
	var records []fk.Record
	for _, r := range next {
		want := fk.KV(key, string(r.Value))
		if namesPartitions {
			want = want.On(r.Partition)
		}
		records = append(records, want)
	}
	want := failsTheTest
	switch {
	case namesPartitions || next[0].Partition == next[len(next)-1].Partition:
		want = passesSilently
	case m.grown:
		want = cannotCheck
	}
	m.note("per key %s, with On %t:", records, namesPartitions)
	m.expect("PerKey", func(tb testing.TB) { m.mark(topic.AwaitMatches(tb, fk.PerKey(records...))) }, want)
}

// checkOffset expects an unmatched record, as it was read or with an offset that the test has set.
func (m *recordModel) checkOffset() {
	topic, committed := m.anyHandle()
	all, unmatched := topic.Records(), m.unmatched(committed)
	if len(all) == 0 {
		return
	}
	read := all[m.rng.IntN(len(all))]
	record := read
	record.Offset = max(0, read.Offset+m.rng.Int64N(3)-1)
	isSet := record.Offset != 0 && record.Offset != read.Offset
	want := failsTheTest
	if slices.ContainsFunc(unmatched, func(r *modelRecord) bool { return r.is(record) && (!isSet || r.Offset == record.Offset) }) {
		want = passesSilently
	}
	m.note("%s, read at %d, with the offset %d:", record, read.Offset, record.Offset)
	m.expect("Offset", func(tb testing.TB) { m.mark(topic.AwaitMatches(tb, fk.AnyOrder(record))) }, want)
}
