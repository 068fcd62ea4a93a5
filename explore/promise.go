package explore

import "github.com/fakekafka/fakekafka/internal/search/judge"

// Guarantee is what an application promises about an output topic.
type Guarantee string

// The guarantees of a [Promise]. They apply to committed records.
const (
	// AtLeastOnce means that no record is missing. Duplicates and other records are allowed.
	AtLeastOnce Guarantee = "at-least-once"
	// ExactlyOnce means that no record is missing, duplicated or added.
	ExactlyOnce Guarantee = "exactly-once"
	// OrderPerKey means that the records of each key first appear in the same order. It allows
	// missing and repeated records, so it is usually combined with another guarantee.
	OrderPerKey Guarantee = "order-per-key"
	// LastPerKey means that each key ends with the same value or tombstone. Earlier values may differ,
	// as those of an aggregation or a table do.
	LastPerKey Guarantee = "last-per-key"
)

// Promise compares an output topic in each run with the same topic in a run without faults.
//
// When the scenario's Test has returned, the search waits for the output of the processes that are
// still running, stops them, and compares. Two runs without faults must have the same output, or
// for [LastPerKey] the same last values. The search fails if no process writes to the topic.
type Promise struct {
	Topic     string
	Guarantee Guarantee
	// ID says what identifies a record:
	//
	//	content      its key and value; the default
	//	key          its key
	//	header:NAME  the value of a header
	//	json:PATH    a field of its JSON value, such as json:order.id or json:items.0.sku
	//
	// If the test starts a schema registry, encoded keys and values count in their JSON form.
	ID string
	// DeadLetter is the topic in which the application parks records, or several topics separated by
	// commas. A record that is parked there is not missing. The parked record may be the output record,
	// the input record that it is made from, or an envelope around one of them. An envelope is JSON, or is
	// encoded with the test's schema registry. An input that is a JSON object may have added fields, if it
	// keeps its key.
	//
	// The records that a run without faults parks must be parked in every run. [ExactlyOnce] allows a
	// record to be written or parked, but not both and not twice.
	DeadLetter string
}

func (p Promise) internal() judge.Promise {
	return judge.Promise{Topic: p.Topic, Guarantee: judge.Guarantee(p.Guarantee), ID: p.ID, DeadLetter: p.DeadLetter}
}
