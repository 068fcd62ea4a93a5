package judge

import (
	"errors"
	"fmt"
	"slices"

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

// NamesDeadLetters reports whether any of the promises has a dead-letter topic.
func NamesDeadLetters(promises []Promise) bool {
	return slices.ContainsFunc(promises, func(p Promise) bool { return p.DeadLetter != "" })
}

// deadLetters returns the dead-letter topics.
func (p Promise) deadLetters() []string {
	topics, _ := promise.DeadLetterTopics(p.DeadLetter) // Validate returns the error
	slices.Sort(topics)
	return topics
}

// Validate returns an error if the promise cannot be checked.
func (p Promise) Validate() error {
	deadLetters, err := promise.DeadLetterTopics(p.DeadLetter)
	switch {
	case p.Topic == "":
		return errors.New("the topic is empty")
	case !slices.Contains([]Guarantee{AtLeastOnce, ExactlyOnce, OrderPerKey, LastPerKey}, p.Guarantee):
		return fmt.Errorf("the guarantee %.50q is not %s, %s, %s or %s", p.Guarantee, AtLeastOnce, ExactlyOnce, OrderPerKey, LastPerKey)
	case (p.Guarantee == OrderPerKey || p.Guarantee == LastPerKey) && p.ID == "key":
		return fmt.Errorf("the key cannot identify a record for %s, because one key has several records", p.Guarantee)
	case err != nil:
		return err
	case slices.Contains(deadLetters, p.Topic):
		return errors.New("the topic cannot be its own dead-letter topic")
	}
	_, err = promise.ParseIdentity(p.ID)
	return err
}
