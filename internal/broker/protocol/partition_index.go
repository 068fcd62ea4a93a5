package protocol

// PartitionIndex finds the places of a response that has every topic and every partition once, however often a request names them.
type PartitionIndex struct {
	topics     map[string]int
	partitions map[TopicPartition]int
	counts     []int // of partitions, by topic
}

// Place gives where the topic stands in the response, and where the partition in the topic; first is whether it wasn't named before.
func (m *PartitionIndex) Place(topic string, partition int32) (at, i int, first bool) {
	if m.topics == nil {
		m.topics, m.partitions = map[string]int{}, map[TopicPartition]int{}
	}
	at, known := m.topics[topic]
	if !known {
		at = len(m.counts)
		m.topics[topic] = at
		m.counts = append(m.counts, 0)
	}
	key := TopicPartition{Topic: topic, Partition: partition}
	i, known = m.partitions[key]
	if !known {
		i = m.counts[at]
		m.partitions[key] = i
		m.counts[at]++
	}
	return at, i, !known
}
