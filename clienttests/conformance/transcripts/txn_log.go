package main

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// txnLog implements @TxnLog. It reads every partition of __transaction_state, and returns the
// decoded records of one transactional ID, oldest first.
func (r *runner) txnLog(o *tree.Object) (any, error) {
	id := tree.Text(o.Values["TransactionalID"])
	states := []any{}
	for partition := 0; ; partition++ {
		request := tree.NewObject()
		request.Set("Topic", "__transaction_state")
		request.Set("Partition", num(partition))
		request.Set("MaxWaitMs", num(10))
		fetched, err := r.fetchPartition(request)
		if err != nil {
			return nil, err
		}
		if fetched.ErrorCode != 0 { // the topic has no more partitions
			return states, nil
		}
		found, err := txnStates(fetched.RecordBatches, id)
		if err != nil {
			return nil, err
		}
		states = append(states, found...)
	}
}

// txnStates decodes the records of one transactional ID in the batches.
func txnStates(raw []byte, id string) (states []any, err error) {
	for _, b := range wholeBatches(raw) {
		records, err := recordsOf(b)
		if err != nil {
			return nil, err
		}
		for _, record := range records {
			if !isTxnKey(record.Key, id) {
				continue
			}
			state, err := decodeTxnValue(record.Value)
			if err != nil {
				return nil, err
			}
			states = append(states, state)
		}
	}
	return states, nil
}

// isTxnKey reports whether key consists of version 0, a length and the transactional ID.
func isTxnKey(key []byte, id string) bool {
	return len(key) >= 4 && binary.BigEndian.Uint16(key) == 0 && string(key[4:]) == id
}

// txnTags names the tagged fields of a record in __transaction_state.
var txnTags = map[uint32]string{
	0: "PreviousProducerID",
	1: "NextProducerID",
	2: "ClientTransactionVersion",
	3: "NextProducerEpoch",
}

func decodeTxnValue(value []byte) (*tree.Object, error) {
	o := tree.NewObject()
	if len(value) == 0 {
		o.Set("Tombstone", true)
		return o, nil
	}
	r := newStateReader(value)
	version := r.Int16()
	r.flexible = version >= 1
	o.Set("ValueVersion", num(version))
	o.Set("ProducerID", num(r.Int64()))
	o.Set("ProducerEpoch", num(r.Int16()))
	o.Set("TimeoutMs", num(r.Int32()))
	o.Set("Status", num(r.Int8()))
	o.Set("Partitions", readTxnTopics(r))
	r.Int64() // the time of the last update
	o.Set("HasStartTime", r.Int64() > 0)
	r.eachTag(func(tag uint32, field []byte) {
		o.Set(cmp.Or(txnTags[tag], fmt.Sprint("Tag", tag)), num(taggedNumber(field)))
	})
	if !r.Ok() {
		return nil, errors.New("undecodable transaction record")
	}
	return o, nil
}

// readTxnTopics returns the topics of a transaction with their partitions, sorted by name, or nil
// for null.
func readTxnTopics(r *stateReader) any {
	count := r.length()
	if count < 0 {
		return nil
	}
	topics := []any{}
	for ; count > 0 && r.Ok(); count-- {
		t, partitions := tree.NewObject(), []any{}
		t.Set("Topic", r.text())
		for n := r.length(); n > 0 && r.Ok(); n-- {
			partitions = append(partitions, num(r.Int32()))
		}
		r.skipTagCount()
		t.Set("Partitions", partitions)
		topics = append(topics, t)
	}
	name := func(t any) string { return tree.Text(t.(*tree.Object).Values["Topic"]) }
	slices.SortFunc(topics, func(a, b any) int { return cmp.Compare(name(a), name(b)) })
	return topics
}

// taggedNumber returns the int64 or int16 in a tagged field, or 0 if the field has another size.
func taggedNumber(field []byte) int64 {
	r := kbin.Reader{Src: field}
	switch len(field) {
	case 8:
		return r.Int64()
	case 2:
		return int64(r.Int16())
	}
	return 0
}
