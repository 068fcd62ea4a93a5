package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// AddedToTransaction returns the result for one transaction of an AddPartitionsToTxn batch. If each
// is set, the partitions were checked individually and each is listed once. Otherwise the
// transaction has one code, and its topics are listed as in the request.
func AddedToTransaction(txn kmsg.AddPartitionsToTxnRequestTransaction, each bool, code func(topic string, p int32) wire.Code) kmsg.AddPartitionsToTxnResponseTransaction {
	rt := kmsg.NewAddPartitionsToTxnResponseTransaction()
	rt.TransactionalID = txn.TransactionalID
	var named PartitionIndex
	for i, t := range txn.Topics {
		if !each {
			rt.Topics = append(rt.Topics, kmsg.NewAddPartitionsToTxnResponseTransactionTopic())
			rt.Topics[i].Topic = t.Topic
		}
		for _, p := range t.Partitions {
			at := i
			if each {
				place, _, first := named.Place(t.Topic, p)
				if !first {
					continue
				}
				if at = place; at == len(rt.Topics) {
					rt.Topics = append(rt.Topics, kmsg.NewAddPartitionsToTxnResponseTransactionTopic())
					rt.Topics[at].Topic = t.Topic
				}
			}
			po := kmsg.NewAddPartitionsToTxnResponseTransactionTopicPartition()
			po.Partition, po.ErrorCode = p, int16(code(t.Topic, p))
			rt.Topics[at].Partitions = append(rt.Topics[at].Partitions, po)
		}
	}
	return rt
}

// writtenMarkers builds a WriteTxnMarkers response. It has one entry for each producer ID with
// partitions. An entry lists each partition once, with the code of its last marker.
type writtenMarkers struct {
	Resp  *kmsg.WriteTxnMarkersResponse
	at    map[int64]int
	named map[int64]*PartitionIndex
}

func NewWrittenMarkers(req *kmsg.WriteTxnMarkersRequest) writtenMarkers {
	return writtenMarkers{Resp: req.ResponseKind().(*kmsg.WriteTxnMarkersResponse), at: map[int64]int{}, named: map[int64]*PartitionIndex{}}
}

// of returns the entry of a producer ID, and adds it if needed.
func (w *writtenMarkers) of(producerID int64) *kmsg.WriteTxnMarkersResponseMarker {
	i, known := w.at[producerID]
	if !known {
		i = len(w.Resp.Markers)
		w.at[producerID], w.named[producerID] = i, &PartitionIndex{}
		rm := kmsg.NewWriteTxnMarkersResponseMarker()
		rm.ProducerID = producerID
		w.Resp.Markers = append(w.Resp.Markers, rm)
	}
	return &w.Resp.Markers[i]
}

func (w *writtenMarkers) Set(producerID int64, topic string, partition int32, code wire.Code) {
	rm := w.of(producerID)
	ti, pi, first := w.named[producerID].Place(topic, partition)
	if ti == len(rm.Topics) {
		rt := kmsg.NewWriteTxnMarkersResponseMarkerTopic()
		rt.Topic = topic
		rm.Topics = append(rm.Topics, rt)
	}
	rt := &rm.Topics[ti]
	if first {
		rp := kmsg.NewWriteTxnMarkersResponseMarkerTopicPartition()
		rp.Partition = partition
		rt.Partitions = append(rt.Partitions, rp)
	}
	rt.Partitions[pi].ErrorCode = int16(code)
}
