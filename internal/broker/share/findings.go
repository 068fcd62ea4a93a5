package share

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
)

// The assertions on a group cover all that it has done. This file therefore keeps the findings of a
// share-partition whose topic is deleted, until the group is deleted too.

// maxKeptFindings limits the findings of one kind that a group keeps.
const maxKeptFindings = 100

// pastFindings are the findings of a group in deleted topics.
type pastFindings struct{ skipped, archived keptFindings }

type keptFindings struct {
	topics, texts []string
	omitted       map[string]int // by topic
}

// keepFindings must be called before the share-partition of a deleted topic is dropped.
func (m *Manager) keepFindings(p *partition) {
	past := m.past[p.group.id]
	p.locked(func(l metadata.Locked) {
		past.skipped.add(p.source.Topic, p.skippedTexts(l))
		past.archived.add(p.source.Topic, p.archivedTexts(l))
	})
	if len(past.skipped.texts)+len(past.archived.texts) > 0 {
		m.past[p.group.id] = past
	}
}

func (k *keptFindings) add(topic string, texts []string) {
	n := min(len(texts), maxKeptFindings-len(k.texts))
	k.topics, k.texts = append(k.topics, slices.Repeat([]string{topic}, n)...), append(k.texts, texts[:n]...)
	if n < len(texts) {
		if k.omitted == nil {
			k.omitted = map[string]int{}
		}
		k.omitted[topic] += len(texts) - n
	}
}

// list returns the findings in some topics.
func (k keptFindings) list(only ledger.Topics) (texts []string) {
	for i, text := range k.texts {
		if only.Covers(k.topics[i]) {
			texts = append(texts, text)
		}
	}
	for _, topic := range sorted.Keys(k.omitted) {
		if only.Covers(topic) {
			texts = append(texts, fmt.Sprintf("%d more in the deleted topic %s", k.omitted[topic], topic))
		}
	}
	return texts
}
