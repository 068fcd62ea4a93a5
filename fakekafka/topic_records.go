package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/fakekafka/fakekafka/internal/check/diagnose"
	"github.com/fakekafka/fakekafka/internal/check/match"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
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
	if decoded.decode = nil; decode != nil {
		decoded.decode = (*match.Decoder)(&decode)
	}
	return &decoded
}

func (t *TopicHandle) view() match.Topic {
	view := match.Topic{
		Source:        t.k.core.Backend,
		Tracker:       &t.k.topics.matched,
		Name:          t.name,
		ReadCommitted: !t.uncommitted,
		Memory:        t.k.core.MemoryGuard(),
	}
	view.Schemas = t.registry()
	view.Audience = t.k.audience()
	view.Decode = t.decode
	return view
}

// text names the topic in messages.
func (t *TopicHandle) text() string {
	if t.uncommitted {
		return "topic " + t.name + ", read uncommitted,"
	}
	return "topic " + t.name
}

// Records returns the topic's committed records, partition by partition in offset order, without
// marking them as matched. It omits transaction markers. See also [TopicHandle.ReadUncommitted].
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
	t.await(tb, e.internal())
}

// AwaitMatches is like AwaitRecords and returns the matched records in the order of the expectation.
// The duplicates that [AtLeastOnce] accepted follow at the end.
func (t *TopicHandle) AwaitMatches(tb testing.TB, e Expectation) []Record {
	tb.Helper()
	return publicRecords(t.await(tb, e.internal()))
}

// AwaitCount waits for n records that no earlier call has matched, marks them as matched and
// returns them, partition by partition in offset order. A count of 0 is the same as
// [TopicHandle.RequireNoMore].
func (t *TopicHandle) AwaitCount(tb testing.TB, n int) []Record {
	tb.Helper()
	return publicRecords(t.await(tb, match.Expectation{Kind: match.Count, N: n}))
}

// Has is AwaitRecords with a context and an error.
func (t *TopicHandle) Has(ctx context.Context, e Expectation) error {
	_, err := t.until(ctx, e.internal())
	return err
}

// Take is AwaitCount with a context and an error.
func (t *TopicHandle) Take(ctx context.Context, n int) ([]Record, error) {
	records, err := t.until(ctx, match.Expectation{Kind: match.Count, N: n})
	return publicRecords(records), err
}

// RequireRecords fails the test with a diff unless the records that no earlier call has matched
// satisfy the expectation now. With [AtMostOnce] it first waits for an open transaction that has a
// copy.
func (t *TopicHandle) RequireRecords(tb testing.TB, e Expectation) {
	tb.Helper()
	t.require(tb, e.internal())
}

func (t *TopicHandle) require(tb testing.TB, e match.Expectation) {
	tb.Helper()
	t.k.drain(tb)
	search := t.view().Search(e)
	switch _, ok := search.Step(); {
	case ok:
	case search.Withheld() != nil:
		t.await(tb, e)
	case e.IsEmpty() && search.Err() != nil:
		tb.Fatal(t.k.explain(fmt.Errorf("wanted %s: %w", t.wanted(e), search.Err())))
	default:
		got := t.got(e, search, search.Diff())
		if strings.HasPrefix(got, "\n") { // there is no summary
			got = ":" + got
		} else {
			got = " " + got
		}
		w := diagnose.Wait{For: diagnose.Records}
		if search.Final() {
			w = diagnose.Wait{For: diagnose.ProcessesOnly, Mismatch: isMismatch(search)}
		}
		tb.Fatal(t.mismatchError(e, search, t.explain(fmt.Errorf("wanted %s; got%s", t.wanted(e), got), w)))
	}
}

func (t *TopicHandle) await(tb testing.TB, e match.Expectation) (records []*match.Record) {
	tb.Helper()
	t.k.await(tb, "", func(ctx context.Context) (err error) {
		records, err = t.until(ctx, e)
		return err
	})
	return records
}

// until matches on the caller's goroutine, because predicates and decoders are user code. Only the
// check for new records runs on the control loop.
func (t *TopicHandle) until(ctx context.Context, e match.Expectation) (records []*match.Record, _ error) {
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
			return wait.Never, t.got(e, search, search.EarlyDiff())
		case last:
			differs = errors.Is(ctx.Err(), context.DeadlineExceeded)
			return wait.NotYet, t.got(e, search, search.Diff())
		}
		return wait.NotYet, ""
	}
	err := t.k.waits.Until(ctx, wait.Spec{
		Wanted: t.wanted(e), Check: check,
		Changed: func() bool { return search.Changed() || t.k.isAbandoned(search.Withheld()) },
		Drain:   e.ProvesAbsence(), // a record may still be in a socket
	})
	w := diagnose.Wait{For: diagnose.Records}
	switch {
	case err == nil:
		return records, nil
	case !differs:
		return nil, t.explain(err, w)
	case !search.Valid(), search.Final() && (e.IsEmpty() || search.CannotCheck()):
		w.For = diagnose.ProcessesOnly
	}
	w.Mismatch = isMismatch(search)
	return nil, t.mismatchError(e, search, t.explain(err, w))
}

// isAbandoned reports whether the producer of a record in an open transaction has ended. The record
// may be nil. It runs on the loop.
func (k *Cluster) isAbandoned(r *match.Record) bool {
	return r != nil && !k.IsReal() && slices.Contains(k.embedded().Txns.AbandonedProducers(), r.Producer)
}

// isMismatch reports whether a search has failed for a record that is wrong.
func isMismatch(search *match.Search) bool {
	return search.Final() && search.Valid() && !search.CannotCheck()
}

// explain completes the error of a call about the topic's records with its causes.
func (t *TopicHandle) explain(err error, w diagnose.Wait) error {
	w.Topic = t.name
	return t.k.explainWait(err, w)
}

// mismatchError returns the error for records that do not satisfy an expectation.
func (t *TopicHandle) mismatchError(e match.Expectation, search *match.Search, err error) error {
	switch {
	case search.CannotCheck(), e.IsEmpty() && !isMismatch(search):
		return err
	case e.IsEmpty():
		return symptom.Attach(err, symptom.Symptom{Topic: t.name, Repeated: true})
	}
	return symptom.Attach(err, symptom.Symptom{
		Topic:     t.name,
		Missing:   e.Kind != match.AtMostOnce,
		Repeated:  e.Kind != match.AtLeastOnce,
		Reordered: e.Kind == match.InOrder || e.Kind == match.PerKey,
	})
}

func (t *TopicHandle) wanted(e match.Expectation) string {
	if e.IsEmpty() {
		return "no more records in " + strings.TrimSuffix(t.text(), ",")
	}
	return fmt.Sprintf("%s to hold, %s, %s",
		t.text(), cmp.Or(e.Kind, "in an unspecified order"), count(len(e.Patterns)+e.N, "record"))
}

// got describes what a failed search has seen: a summary or nothing, and then the lines of its diff.
func (t *TopicHandle) got(e match.Expectation, search *match.Search, diff string) string {
	var summary string
	if e.IsEmpty() && isMismatch(search) {
		summary = "a duplicate:"
		if n := search.Unmatched(); n > 0 {
			summary = count(n, "record") + ":"
		}
	}
	hints := t.view().Unencoded(match.AllRecords)
	if e.IsEmpty() && e.Kind != match.NoMore {
		hints = append(hints, "expecting 0 records is the same as RequireNoMore; to check nothing, skip the call")
	}
	return summary + "\n" + diff + lines(hints)
}

// hint logs a hint from a call that has no testing.TB of its own.
func (k *Cluster) hint(text string) {
	k.helper.Helper()
	switch {
	case text == "" || k.ended.Load():
	case k.tb != nil:
		k.tb.Log("fakekafka: " + text)
	case k.core.Options.Broker.Logger != nil:
		k.core.Options.Broker.Logger.Warn(text)
	}
}
