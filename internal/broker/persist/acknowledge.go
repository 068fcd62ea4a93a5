package persist

import (
	"cmp"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// write describes how a request changes stored state.
type write struct {
	code   wire.Code            // the error while the disk fails
	commit func(*Manager) error // returns nil once the change is stored
	always bool                 // the request is handled even while the disk fails
}

// writeOf classifies a request. Produce is not listed, because its log rejects it. Group membership
// is not listed, so that consumers can read from a full disk; members rejoin if a change is lost.
// Acknowledgements of share consumers fail by partition, so their handler checks Err.
func writeOf(r *transport.Request) (w write, ok bool) {
	if req, ok := r.Body.(*kmsg.InitProducerIDRequest); ok && req.TransactionalID == nil {
		return write{wire.CoordinatorNotAvailable, (*Manager).commitCatalog, true}, true
	}
	switch r.Key {
	case wire.OffsetCommit, wire.OffsetDelete, wire.DeleteGroups, wire.TxnOffsetCommit,
		wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets,
		wire.InitProducerID, wire.AddPartitionsToTxn, wire.AddOffsetsToTxn, wire.EndTxn:
		// Clients treat KAFKA_STORAGE_ERROR from a coordinator as fatal.
		return write{wire.CoordinatorNotAvailable, (*Manager).commitLogs, false}, true
	case wire.CreateTopics, wire.CreatePartitions, wire.AlterPartitionReassignments, wire.ElectLeaders,
		wire.CreateACLs, wire.DeleteACLs:
		return write{wire.KafkaStorageError, (*Manager).commitCatalog, false}, true
	case wire.AlterClientQuotas, wire.AlterUserSCRAMCredentials, wire.UpdateFeatures,
		wire.CreateDelegationToken, wire.RenewDelegationToken, wire.ExpireDelegationToken:
		return write{wire.KafkaStorageError, (*Manager).CommitSettings, false}, true

	// These can free space.
	case wire.DeleteTopics:
		return write{wire.KafkaStorageError, (*Manager).commitCatalog, true}, true
	case wire.DeleteRecords:
		return write{wire.KafkaStorageError, (*Manager).commitLogs, true}, true
	case wire.AlterConfigs, wire.IncrementalAlterConfigs:
		return write{wire.KafkaStorageError, (*Manager).CommitSettings, true}, true
	}
	return w, false
}

// Acknowledge is the stage that releases a response only if the request's changes are stored. A
// change that fails here stays in memory and is stored later, as after a timeout in Kafka.
func (m *Manager) Acknowledge(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	w, ok := writeOf(r)
	if !ok {
		return next(r)
	}
	failure := m.dir.Err()
	if failure == nil || w.always {
		resp, err := next(r)
		if failure = w.commit(m); failure == nil || err != nil {
			return resp, err
		}
	}
	if err := m.Runner.CheckOpen(); err != nil {
		return nil, err
	}
	return protocol.ErrorWithText(r.Body, w.code, "Cannot write to the data directory: "+failure.Error()), nil
}

// Err returns an error while writes to the data directory fail.
func (m *Manager) Err() error { return m.dir.Err() }

func (m *Manager) commitCatalog() error { return m.dir.Flush() }

// CommitSettings stores the changes to configs, quotas and credentials.
func (m *Manager) CommitSettings() error { return cmp.Or(eventloop.Call(m.Loop, m.saveSettings)) }

func (m *Manager) commitLogs() error {
	if m.dir.Err() == nil {
		return nil
	}
	return cmp.Or(eventloop.Call(m.Loop, m.retry))
}
