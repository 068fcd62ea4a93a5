package fakekafka

import "github.com/fakekafka/fakekafka/internal/check/match"

// Expectation is a list of expected records with a rule for order and duplicates. Create one with
// [InOrder], [PerKey], [AnyOrder], [AtLeastOnce] or [AtMostOnce].
//
// An empty list is the same as [TopicHandle.RequireNoMore].
type Expectation struct {
	kind match.Kind
	want []Record
}

// InOrder expects exactly these records next, in this order. A topic with several partitions is
// read one partition after another.
func InOrder(records ...Record) Expectation { return Expectation{match.InOrder, records} }

// PerKey expects these records in this order for each key. Different keys may interleave.
//
// Kafka orders records only within a partition. PerKey therefore fails if the records that it accepts
// for one non-null key lie in several partitions, unless they are expected there with [Record.On].
// That includes a key that added partitions have moved.
func PerKey(records ...Record) Expectation { return Expectation{match.PerKey, records} }

// AnyOrder expects one record for each of these, in any order.
func AnyOrder(records ...Record) Expectation { return Expectation{match.AnyOrder, records} }

// AtLeastOnce expects each of these records one or more times, in any order. RequireNoMore accepts
// all duplicates, including those that arrive after the assertion has passed, unless an
// [AtMostOnce] forbids them.
func AtLeastOnce(records ...Record) Expectation { return Expectation{match.AtLeastOnce, records} }

// AtMostOnce expects that none of these records appears more often than it is listed. It counts
// the whole topic, including records that earlier assertions have matched. An empty topic
// satisfies it, so wait first, for example with [Cluster.AwaitIdle]. RequireNoMore accepts a first
// copy that arrives later, but not a second, even if another assertion has matched it.
//
// It counts removed records, and waits for an open transaction that has a copy, as
// [TopicHandle.RequireNoMore] does. It fails with "cannot check" if a duplicate may be hidden from it,
// as when no expected record matches while two unmatched records are equal.
// docs/reference/edge-cases.md lists the cases.
//
// An assertion that passes marks the records that it has found, so a later assertion cannot match
// them. To combine AtMostOnce with [AtLeastOnce], assert AtLeastOnce first.
func AtMostOnce(records ...Record) Expectation { return Expectation{match.AtMostOnce, records} }

func (e Expectation) internal() match.Expectation {
	patterns := make([]match.Pattern, len(e.want))
	for i, r := range e.want {
		patterns[i] = r.pattern()
	}
	return match.Expectation{Kind: e.kind, Patterns: patterns}
}
