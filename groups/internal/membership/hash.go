package membership

import (
	"encoding/binary"
	"hash"
	"hash/fnv"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// HashTopics returns a number that changes when one of the topics is created, deleted or expanded,
// or moves to other racks. exists reports whether any of them exists. Kafka uses XXH3, but only
// equality matters.
func HashTopics(meta model.Metadata, topics []string) (sum int64, exists bool) {
	h := fnv.New64a()
	for _, name := range topics {
		if t, ok := meta.Topic(name); ok {
			exists = true
			hashTopic(h, t)
		}
	}
	return int64(h.Sum64()), exists
}

func hashTopic(h hash.Hash64, t model.Topic) {
	number := func(n int) { h.Write(binary.BigEndian.AppendUint32(nil, uint32(n))) }
	text := func(s string) {
		number(len(s))
		h.Write([]byte(s))
	}
	h.Write(t.ID[:])
	text(t.Name)
	number(int(t.Partitions))
	for _, racks := range t.Racks {
		racks = sorted.Copy(racks)
		number(len(racks))
		for _, r := range racks {
			text(r)
		}
	}
}
