package admin

import (
	"strconv"
	"unicode/utf16"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves AlterReplicaLogDirs (KIP-113). A broker has a single, nominal log directory, so
// a valid move never has anything to do.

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
			return wire.ReplicaNotAvailable // this API's equivalent of NOT_LEADER_OR_FOLLOWER
		}
		return wire.None
	}), nil
}

// tooLongToMove reports whether the directory name of a future replica exceeds the limit for file
// names. That name is "topic-partition.id-future", with an ID of 32 digits.
func tooLongToMove(topic string, index int32) bool {
	const maxFileName = 255
	length := len(utf16.Encode([]rune(topic))) + len("-") + len(strconv.Itoa(int(index)))
	return length+len(".")+32+len("-future") > maxFileName
}
