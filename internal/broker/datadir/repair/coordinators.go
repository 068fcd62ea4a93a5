package repair

import (
	"encoding/hex"
	"fmt"
	"path"
	"slices"

	"github.com/fakekafka/fakekafka/internal/broker/datadir"
	"github.com/fakekafka/fakekafka/internal/kafka/records"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// Kafka's internal topics.
const (
	offsetsTopic      = "__consumer_offsets"
	transactionsTopic = "__transaction_state"
	shareStateTopic   = "__share_group_state"
)

// internalLosses says what the loss of an internal topic's records means to clients.
var internalLosses = map[string]string{
	offsetsTopic:      "groups may return to earlier offsets or have none",
	transactionsTopic: "restart the transactional producers",
	shareStateTopic:   "share groups may receive records again or lose their position",
}

func isInternal(topic string) bool { return internalLosses[topic] != "" }

// coordinators holds what the internal topics say about other partitions.
type coordinators struct {
	// positions holds the next offset of each group by partition. Share groups identify a partition
	// by its log's key, and other groups by "TOPIC/PARTITION".
	positions map[string]map[string]int64

	transactionsLost bool // the transaction coordinator may have lost records
	shard            *transactions.Shard
	producers        map[int64]transactions.Description // by producer ID; filled on first use
	codecs           partitionlog.Codecs
}

func newCoordinators(transactionsLost bool) coordinators {
	return coordinators{
		positions: map[string]map[string]int64{}, transactionsLost: transactionsLost,
		shard: transactions.NewShard(transactions.DefaultConfig(), nil),
	}
}

// read applies a batch of an internal topic. It skips records of other types.
func (c *coordinators) read(topic string, b partitionlog.Batch) {
	if b.Control() {
		return
	}
	all, _ := partitionlog.DecodeBatch(nil, b, &c.codecs)
	for _, r := range all {
		switch topic {
		case transactionsTopic:
			_ = c.shard.Replay(transactions.Record{Key: r.Key, Value: r.Value})
		case offsetsTopic:
			if k, err := records.DecodeOffsetKey(r.Key); err == nil {
				v, _ := records.DecodeOffsetValue(r.Value) // zero for a deletion
				c.setPosition(fmt.Sprintf("%s/%d", k.Topic, k.Partition), k.Group, v.Offset, !b.Transactional())
			}
		case shareStateTopic:
			if typ, k, err := records.DecodeShareStateKey(r.Key); err == nil {
				v, _ := records.DecodeShareState(typ, r.Value)
				for _, delivered := range v.Batches {
					v.Start = max(v.Start, delivered.Last+1)
				}
				c.setPosition(datadir.Subkey(hex.EncodeToString(k.TopicID[:]), int64(k.Partition)), k.Group, v.Start, typ == records.TypeShareSnapshot)
			}
		}
	}
}

// setPosition records a group's position. It lowers the position only if replace is set.
func (c *coordinators) setPosition(partition, group string, offset int64, replace bool) {
	if c.positions[partition] == nil {
		c.positions[partition] = map[string]int64{}
	}
	if replace || offset > c.positions[partition][group] {
		c.positions[partition][group] = offset
	}
}

// highestPosition returns the highest offset up to limit at which a group continues in a log.
func (c *coordinators) highestPosition(key, topic string, limit int64) (highest int64) {
	for _, partition := range []string{key, topic + "/" + path.Base(key)} {
		for _, offset := range c.positions[partition] {
			if offset <= limit {
				highest = max(highest, offset)
			}
		}
	}
	return highest
}

// producer returns the transaction coordinator's state of a producer.
func (c *coordinators) producer(id int64) (d transactions.Description, ok bool) {
	if c.producers == nil {
		c.producers = map[int64]transactions.Description{}
		for _, name := range c.shard.IDs() {
			d, _ := c.shard.Describe(name)
			c.producers[d.Producer.ID] = d
		}
	}
	d, ok = c.producers[id]
	return d, ok
}

// willEnd reports whether the coordinator will write the marker of an open transaction.
func (c *coordinators) willEnd(t openTxn, partition transactions.TopicPartition) bool {
	d, ok := c.producer(t.ProducerID)
	switch {
	case !ok || !slices.Contains(d.Partitions, partition):
		return false
	case d.State == transactions.Ongoing:
		return d.Producer.Epoch >= t.ProducerEpoch
	}
	// At the same epoch, the decision may be that of the producer's previous transaction.
	return (d.State == transactions.PrepareCommit || d.State == transactions.PrepareAbort) && d.Producer.Epoch > t.ProducerEpoch
}
