package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/concurrent"
	"github.com/fakekafka/fakekafka/internal/match"
)

// topicState is the state that all handles of a cluster's topics share.
type topicState struct {
	mu      sync.Mutex
	next    map[string]int32 // the partition for the next record without a key
	matched match.Tracker

	retentionHinted concurrent.Map // the topics for which Produce has logged a retention hint
}

// Decode returns a handle on which [JSON] and [JSONSubset] compare decoded values, for formats such
// as Protobuf and Avro. decode returns JSON text as a []byte, or any value that encoding/json can
// marshal. It is not called for null values. A record that it rejects does not match, and the diff
// shows the error. Predicates and returned records keep the original bytes.
//
// Records that were written through [github.com/fakekafka/fakekafka/schemaregistry] need no
// decoder.
func (t *TopicHandle) Decode(decode func(value []byte) (any, error)) *TopicHandle {
	decoded := *t
	decoded.decode = (*match.Decoder)(&decode)
	return &decoded
}

func (t *TopicHandle) view() match.Topic {
	view := match.Topic{
		Source:        t.k.core.Backend,
		Tracker:       &t.k.topics.matched,
		Name:          t.name,
		ReadCommitted: t.committed,
		Memory:        t.k.core.MemoryGuard(),
	}
	view.Schemas = t.registry()
	view.Audience = t.k.audience()
	if t.decode != nil {
		view.Decode = *t.decode
	}
	return view
}

// text names the topic in messages.
func (t *TopicHandle) text() string {
	if t.committed {
		return "topic " + t.name + ", read committed,"
	}
	return "topic " + t.name
}

// Records returns the topic's records, partition by partition in offset order, without marking them
// as matched. It omits transaction markers. It includes records of aborted and open transactions
// unless the handle is [TopicHandle.ReadCommitted].
//
// Unlike [TopicHandle.RequireRecords], it does not wait for writes that clients have already sent.
func (t *TopicHandle) Records() []Record {
	t.k.helper.Helper()
	records, err := t.view().Records()
	if err != nil {
		_ = t.k.reportError(t.k.pick("Records of topic ", "cannot read topic ")+t.name, err)
	}
	return publicRecords(records)
}

// AwaitRecords waits until the records that no earlier call has matched satisfy the expectation.
// It fails at once if no further record could help.
func (t *TopicHandle) AwaitRecords(tb testing.TB, e Expectation) {
	tb.Helper()
	logHint(tb, ignoredPartitionHint(e.want))
	t.await(tb, e.internal())
}

// AwaitMatches is like AwaitRecords and returns the matched records in the order of the expectation.
// The duplicates that [AtLeastOnce] accepted follow at the end.
func (t *TopicHandle) AwaitMatches(tb testing.TB, e Expectation) []Record {
	tb.Helper()
	logHint(tb, ignoredPartitionHint(e.want))
	return publicRecords(t.await(tb, e.internal()))
}

// AwaitCount waits for n records that no earlier call has matched, marks them as matched and
// returns them, partition by partition in offset order. A count of 0 checks nothing; use
// [TopicHandle.RequireNoMore] to expect no records.
func (t *TopicHandle) AwaitCount(tb testing.TB, n int) []Record {
	tb.Helper()
	return publicRecords(t.await(tb, match.Expectation{Kind: match.Count, N: n}))
}

// Has is AwaitRecords with a context and an error.
func (t *TopicHandle) Has(ctx context.Context, e Expectation) error {
	t.k.hint(ignoredPartitionHint(e.want))
	_, unchecked, err := t.until(ctx, e.internal())
	t.k.hint(unchecked)
	return err
}

// Take is AwaitCount with a context and an error.
func (t *TopicHandle) Take(ctx context.Context, n int) ([]Record, error) {
	records, unchecked, err := t.until(ctx, match.Expectation{Kind: match.Count, N: n})
	t.k.hint(unchecked)
	return publicRecords(records), err
}

// RequireRecords fails the test with a diff unless the records that no earlier call has matched
// satisfy the expectation now.
func (t *TopicHandle) RequireRecords(tb testing.TB, e Expectation) {
	tb.Helper()
	logHint(tb, ignoredPartitionHint(e.want))
	t.k.drain(tb)
	want := e.internal()
	search := t.view().Search(want)
	if _, ok := search.Step(); !ok {
		err := fmt.Errorf("wanted %s; got:\n%s", t.wanted(want), t.mismatch(search.Diff()))
		w := diagnose.Wait{For: diagnose.Records}
		if search.Final() {
			w = diagnose.Wait{For: diagnose.ProcessesOnly, Mismatch: search.Valid()}
		}
		tb.Fatal(t.mismatchError(want, t.explain(err, w)))
	}
	logHint(tb, search.Unchecked())
	logHint(tb, t.view().AbortedWarning())
}

func (t *TopicHandle) await(tb testing.TB, e match.Expectation) (records []*match.Record) {
	tb.Helper()
	var unchecked string
	t.k.await(tb, "", func(ctx context.Context) (err error) {
		records, unchecked, err = t.until(ctx, e)
		return err
	})
	logHint(tb, unchecked)
	logHint(tb, t.view().AbortedWarning())
	return records
}

// until matches on the caller's goroutine, because predicates and decoders are user code. Only the
// check for new records runs on the control loop. The caller logs unchecked.
func (t *TopicHandle) until(ctx context.Context, e match.Expectation) (records []*match.Record, unchecked string, _ error) {
	search, differs := t.view().Search(e), false
	check := func(last bool) (wait.Result, string) {
		if last {
			search.Restart()
		}
		var ok bool
		switch records, ok = search.Step(); {
		case ok:
			return wait.Met, ""
		case search.Final():
			differs = true
			return wait.Never, "\n" + t.mismatch(search.EarlyDiff())
		case last:
			differs = errors.Is(ctx.Err(), context.DeadlineExceeded)
			return wait.NotYet, "\n" + t.mismatch(search.Diff())
		}
		return wait.NotYet, ""
	}
	err := t.k.waits.Until(ctx, wait.Spec{
		Wanted: t.wanted(e), Check: check, Changed: search.Changed,
		Drain: e.Kind == match.AtMostOnce, // a duplicate may still be in a socket
	})
	w := diagnose.Wait{For: diagnose.Records}
	switch {
	case err == nil:
		return records, search.Unchecked(), nil
	case !differs:
		return nil, "", t.explain(err, w)
	case !search.Valid():
		w.For = diagnose.ProcessesOnly
	default:
		w.Mismatch = search.Final()
	}
	return nil, "", t.mismatchError(e, t.explain(err, w))
}

// explain completes the error of a call about the topic's records with its causes.
func (t *TopicHandle) explain(err error, w diagnose.Wait) error {
	w.Topic = t.name
	return t.k.explainWait(err, w)
}

// mismatchError returns the error for records that do not satisfy an expectation.
func (t *TopicHandle) mismatchError(e match.Expectation, err error) error {
	return symptom.Attach(err, symptom.Symptom{
		Topic:     t.name,
		Missing:   e.Kind != match.AtMostOnce,
		Repeated:  e.Kind != match.AtLeastOnce,
		Reordered: e.Kind == match.InOrder || e.Kind == match.PerKey,
	})
}

func (t *TopicHandle) wanted(e match.Expectation) string {
	return fmt.Sprintf("%s to hold, %s, %s",
		t.text(), cmp.Or(e.Kind, "in an unspecified order"), count(len(e.Patterns)+e.N, "record"))
}

func (t *TopicHandle) mismatch(diff string) string {
	return diff + lines(t.view().Unencoded(match.AllRecords))
}

func (t *TopicHandle) requireAllMatched(tb testing.TB) {
	tb.Helper()
	topic := strings.TrimSuffix(t.text(), ",")
	switch unmatched, unchecked, err := t.view().Unmatched(); {
	case err != nil:
		tb.Fatal(t.k.explain(fmt.Errorf("wanted no more records in %s: %w", topic, err)))
	case unmatched != "":
		err := fmt.Errorf("wanted no more records in %s; got %s%s", topic, unmatched, lines(t.view().Unencoded(match.AllRecords)))
		err = t.explain(err, diagnose.Wait{For: diagnose.ProcessesOnly, Mismatch: true})
		tb.Fatal(symptom.Attach(err, symptom.Symptom{Topic: t.name, Repeated: true}))
	default:
		logHint(tb, unchecked)
	}
}

// reportUncommitted logs, after a failed test, matches of uncommitted records that no message has
// mentioned yet.
func (k *Cluster) reportUncommitted() {
	k.tb.Helper()
	for _, topic := range k.topics.matched.Unwarned() {
		for _, hint := range k.Topic(topic).view().Uncommitted() {
			k.tb.Logf("fakekafka: topic %s: %s", topic, hint)
		}
	}
}

func logHint(tb testing.TB, hint string) {
	if hint != "" {
		tb.Helper()
		tb.Log("fakekafka: " + hint)
	}
}

// hint logs a hint from a call that has no testing.TB of its own.
func (k *Cluster) hint(text string) {
	k.helper.Helper()
	switch {
	case text == "" || k.ended.Load():
	case k.tb != nil:
		logHint(k.tb, text)
	case k.core.Options.Broker.Logger != nil:
		k.core.Options.Broker.Logger.Warn(text)
	}
}
