package fakekafka

import (
	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/match"
)

// brokerSource lets record assertions read the embedded broker's logs.
type brokerSource struct{ b *broker.Cluster }

func (s brokerSource) Extent(topic string) (match.Extent, error) {
	id, n, err := s.b.TopicID(topic)
	extent := match.Extent{ID: id, Partitions: make([]match.Offsets, n)}
	for p := range n {
		o := &extent.Partitions[p]
		o.Start, o.End, _ = s.b.LogEnds(topic, p)
		o.Stable, _ = s.b.LastStable(topic, p)
		// Below min.insync.replicas the log grows past the high watermark.
		if tail, _, _ := s.b.ReadLog(topic, p, o.End); len(tail) > 0 {
			o.End = tail[len(tail)-1].Offset + 1
		}
	}
	return extent, err
}

func (s brokerSource) Read(topic string, partition int32, from int64) ([]match.Record, error) {
	records, hidden, err := s.b.ReadLog(topic, partition, from)
	out := make([]match.Record, len(records))
	for i, r := range records {
		out[i] = match.Record{Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp, Partition: partition, Offset: r.Offset, Hidden: hidden(r)}
	}
	return out, err
}
