package fakekafka

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/sorted"
)

// SetCommitted sets the group's committed offsets for partitions of a topic, without a client. An
// offset is that of the next record to read, and may lie outside the log. The group is created if
// necessary. As in Kafka, it must have no members. For an existing share group it sets the start
// offsets, which discards the state of its records.
func (g *Group) SetCommitted(topic string, offsets map[int32]int64) error {
	g.k.mark.Helper()
	return g.k.steered(g.k.pick("SetCommitted of group ", "cannot set the offsets of group ")+g.id, g.setCommitted(g.k.Name(topic), offsets))
}

func (g *Group) setCommitted(topic string, offsets map[int32]int64) error {
	if err := g.nameless(); err != nil || len(offsets) == 0 {
		return err
	}
	for _, p := range sorted.Keys(offsets) {
		if err := g.k.core.Backend.CheckPartition(topic, p); err != nil {
			return err
		}
		if offsets[p] < 0 {
			return fmt.Errorf("the offset %d of partition %d is negative", offsets[p], p)
		}
	}
	return g.k.core.Backend.SetCommitted(g.id, topic, offsets)
}
