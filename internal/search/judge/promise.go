package judge

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// Guarantee is what an application promises about an output topic.
type Guarantee string

// The guarantees. Package explore documents them.
const (
	AtLeastOnce Guarantee = "at-least-once"
	ExactlyOnce Guarantee = "exactly-once"
	OrderPerKey Guarantee = "order-per-key"
	LastPerKey  Guarantee = "last-per-key"
)

// Promise is an explore.Promise.
type Promise struct {
	Topic      string
	Guarantee  Guarantee
	ID         string
	DeadLetter string
}

// deadLetters returns the dead-letter topics.
func (p Promise) deadLetters() (topics []string) {
	if p.DeadLetter == "" {
		return nil
	}
	for topic := range strings.SplitSeq(p.DeadLetter, ",") {
		topics = append(topics, strings.TrimSpace(topic))
	}
	slices.Sort(topics)
	return slices.Compact(topics)
}

// Validate returns an error if the promise cannot be checked.
func (p Promise) Validate() error {
	switch {
	case p.Topic == "":
		return errors.New("the topic is empty")
	case !slices.Contains([]Guarantee{AtLeastOnce, ExactlyOnce, OrderPerKey, LastPerKey}, p.Guarantee):
		return fmt.Errorf("the guarantee %.50q is not %s, %s, %s or %s", p.Guarantee, AtLeastOnce, ExactlyOnce, OrderPerKey, LastPerKey)
	case (p.Guarantee == OrderPerKey || p.Guarantee == LastPerKey) && p.ID == "key":
		return fmt.Errorf("the key cannot identify a record for %s, because one key has several records", p.Guarantee)
	case slices.Contains(p.deadLetters(), ""):
		return errors.New("the name of a dead-letter topic is empty")
	case slices.Contains(p.deadLetters(), p.Topic):
		return errors.New("the topic cannot be its own dead-letter topic")
	}
	_, err := promise.ParseIdentity(p.ID)
	return err
}
