package judge

import (
	"errors"
	"fmt"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/promise"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Guarantee is what an application promises about an output topic.
type Guarantee string

// The guarantees. Package explore documents them.
const (
	AtLeastOnce Guarantee = "at-least-once"
	ExactlyOnce Guarantee = "exactly-once"
	OrderPerKey Guarantee = "order-per-key"
)

// Promise is an explore.Promise.
type Promise struct {
	Topic     string
	Guarantee Guarantee
	ID        string
}

// Validate returns an error if the promise cannot be checked.
func (p Promise) Validate() error {
	switch {
	case p.Topic == "":
		return errors.New("the topic is empty")
	case p.Guarantee != AtLeastOnce && p.Guarantee != ExactlyOnce && p.Guarantee != OrderPerKey:
		return fmt.Errorf("the guarantee %.50q is not %s, %s or %s", p.Guarantee, AtLeastOnce, ExactlyOnce, OrderPerKey)
	case p.Guarantee == OrderPerKey && p.ID == "key":
		return errors.New("the key cannot identify a record for order-per-key, because one key has several records")
	}
	_, err := promise.ParseIdentity(p.ID)
	return err
}

// reference returns the reference for the output of a run without faults.
func (p Promise) reference(records []fakekafka.Record) (*promise.Reference, error) {
	identify, _ := promise.ParseIdentity(p.ID) // Validate has accepted it
	ref, err := promise.NewReference(records, identify)
	if err != nil || p.Guarantee != OrderPerKey {
		return ref, err
	}
	if key, split := promise.SplitKey(records); split {
		return nil, fmt.Errorf("the records of key %s are in several partitions, so they have no order", key)
	}
	return ref, ref.CheckOrdered()
}

// violation describes how the records break the promise, or returns "". Its first line has no
// details, because failures are grouped by it.
func (p Promise) violation(ref *promise.Reference, records []fakekafka.Record) string {
	broken := func(how, details string) string {
		return fmt.Sprintf("topic %s breaks the promise %s: %s:%s", textfmt.Printable(p.Topic), p.Guarantee, how, details)
	}
	if p.Guarantee == OrderPerKey {
		if details := ref.Reordered(records); details != "" {
			return broken("records are out of order", details)
		}
		if key, split := promise.SplitKey(records); split {
			return broken("a key is in several partitions", "\n  - "+key)
		}
		return ""
	}
	if details := ref.Missing(records); details != "" {
		return broken("records are missing", details)
	}
	if p.Guarantee == ExactlyOnce {
		if details := ref.Surplus(records); details != "" {
			return broken("there are too many records", details)
		}
	}
	return ""
}
