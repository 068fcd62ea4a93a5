package diagnose

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// memoryFindings reports a full broker, and the topics that have lost records for that reason. A
// loss is still reported when there is room again, because its producer never received an error.
func (c Cluster) memoryFindings() (all []Finding) {
	for _, text := range c.fullMemory() {
		all = append(all, Finding{Kind: MemoryFull, Message: text})
	}
	discarded := c.latestByTopic(journal.RecordsNotStored)
	for _, topic := range sorted.Keys(discarded) {
		all = append(all, Finding{Kind: MemoryFull, Topic: topic, Message: discardedText(topic, discarded[topic].Count)})
	}
	return all
}

// fullMemory returns a hint while the broker rejects writes.
func (c Cluster) fullMemory() []string {
	if err := c.Broker.Meta.Guard.CheckWrite(); err != nil {
		return []string{err.Error()}
	}
	return nil
}

func discardedText(topic string, records int) string {
	return fmt.Sprintf("topic %q has discarded %s so far because the memory was full; a producer with acks=0 receives no error",
		topic, textfmt.Count(records, "record"))
}
