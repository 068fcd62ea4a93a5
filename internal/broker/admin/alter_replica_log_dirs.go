package admin

import (
	"strconv"
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// AlterReplicaLogDirs, key 34, versions 1-2 (KIP-113). v2: flexible. A broker has one log directory, in name only, so every replica is
// where it could be moved to.

func (h *Handler) alterReplicaLogDirs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AlterReplicaLogDirsRequest)
	m := h.Meta.Load()
	return protocol.AlterLogDirsResponse(req, func(dir, topic string, index int32) wire.Code {
		p := m.Partition(topic, index)
		switch {
		case tooLongToMove(topic, index):
			return wire.InvalidTopicException
		case dir != h.Meta.LogDir(r.NodeID):
			return wire.LogDirNotFound
		case p == nil:
			return wire.UnknownTopicOrPartition
		case !p.State.Load().Hosted(r.NodeID):
			return wire.ReplicaNotAvailable // Kafka's word for NOT_LEADER_OR_FOLLOWER here
		}
		return wire.None
	}), nil
}

// tooLongToMove: the directory of a replica to come is "topic-partition.id-future", with an id of 32 digits, and must be a file's name.
func tooLongToMove(topic string, index int32) bool {
	const maxFileName = 255
	length := len(utf16.Encode([]rune(topic))) + len("-") + len(strconv.Itoa(int(index)))
	return length+len(".")+32+len("-future") > maxFileName
}
