package coordinator

import (
	"fmt"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// rejectZooKeeperOffsets responds to OffsetCommit v0 and OffsetFetch v0, which keep offsets in
// ZooKeeper. Kafka 3 in KRaft mode advertises them, and every broker returns UNSUPPORTED_VERSION.
// The advice names no setting, because none changes the version of a hand-written request.
func (co *Groups) rejectZooKeeperOffsets(r *transport.Request) (protocol.Response, error) {
	if c := r.Conn(); c != nil {
		c.Diagnose(fmt.Sprintf("sent %s v0, which keeps offsets in ZooKeeper and fails with %s, as on Kafka in KRaft mode; "+
			"set the request's version to 1 or later, or update the client", r.Key, wire.UnsupportedVersion))
	}
	return eventloop.Call(co.Loop, func() protocol.Response {
		return co.respondWithoutShard(groups.Command{Request: r.Body}, wire.UnsupportedVersion)
	})
}
