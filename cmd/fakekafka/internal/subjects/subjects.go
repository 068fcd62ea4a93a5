// Package subjects finds the subjects of a schema registry that were probably meant for a topic, but
// do not have its name. The topic's records are then stored as text, which deserializers reject.
package subjects

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Mismatch is a subject whose name nearly matches that of a topic.
type Mismatch struct {
	Subject, Topic string
	Part           schemas.Part
}

// String returns the warning.
func (m Mismatch) String() string {
	return fmt.Sprintf("subject %q does not apply to topic %q, so its %ss are not encoded; if it should, start the broker with -schema %s=FILE",
		display.Bounded(m.Subject), m.Topic, m.Part, m.Part.Subject(m.Topic))
}

// Mismatches returns the subjects that belong to no topic, each with a similar topic that lacks one.
func Mismatches(subjects, topics []string) (all []Mismatch) {
	isSubject, hasTopic := map[string]bool{}, map[string]bool{}
	for _, subject := range subjects {
		isSubject[subject] = true
	}
	lacking := map[schemas.Part]*candidates{schemas.Key: {}, schemas.Value: {}}
	for _, topic := range topics {
		for part, c := range lacking {
			hasTopic[part.Subject(topic)] = true
			if !isSubject[part.Subject(topic)] && topic != schemas.Topic {
				c.add(topic)
			}
		}
	}
	for _, subject := range subjects {
		if hasTopic[subject] {
			continue
		}
		stem, part := split(subject)
		// Other subjects are mostly the names of types and imports, which often resemble a topic.
		allowTypos := schemas.IsTopicSubject(subject)
		if topic := lacking[part].nearest(stem, allowTypos); topic != "" {
			all = append(all, Mismatch{subject, topic, part})
		}
	}
	return all
}

// split returns the topic and the part that a subject seems to name. It also removes the suffixes of
// files such as orders_key.avsc and orders.schema.json, whose subjects end in -value.
func split(subject string) (stem string, part schemas.Part) {
	stem, part = strings.ToLower(subject), schemas.Value
	for _, word := range []string{"value", "schema", "key", "value"} {
		for _, separator := range separators {
			rest, found := strings.CutSuffix(stem, string(separator)+word)
			if found && word == "key" {
				part = schemas.Key
			}
			stem = rest
		}
	}
	return stem, part
}

const separators = "-_."

// fold removes the differences between spellings such as refund-request and RefundRequest.
func fold(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(separators, r) {
			return -1
		}
		return r
	}, strings.ToLower(name))
}

// candidates are topics with their folded names.
type candidates struct {
	folded []string
	topics map[string]string // by folded name
}

func (c *candidates) add(topic string) {
	if c.topics == nil {
		c.topics = map[string]string{}
	}
	name := fold(topic)
	c.folded, c.topics[name] = append(c.folded, name), cmp.Or(c.topics[name], topic)
}

// nearest returns the topic that a name probably stands for, or "".
func (c *candidates) nearest(name string, allowTypos bool) string {
	name = fold(name)
	if topic := c.topics[name]; topic != "" || !allowTypos {
		return topic
	}
	near := display.NearName(name, c.folded)
	if near == "" || display.SameSeries(near, name) {
		return ""
	}
	return c.topics[near]
}
