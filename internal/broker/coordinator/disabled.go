package coordinator

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// disabledAdvice explains the rejected heartbeats of each protocol. The text continues "The client".
var disabledAdvice = map[wire.Key]string{
	wire.ConsumerGroupHeartbeat: "uses the consumer group protocol (KIP-848), which is disabled; it needs \"consumer\" in the broker config " +
		"group.coordinator.rebalance.protocols and, from Kafka 4.0, the feature group.version",
	wire.ShareGroupHeartbeat: "uses a share group, but these are disabled; they need the feature share.version or, in Kafka 4.1, " +
		"the broker config group.share.enable=true",
	wire.StreamsGroupHeartbeat: "uses the streams group protocol, which is disabled; it needs the feature streams.version and \"streams\" in " +
		"the broker config group.coordinator.rebalance.protocols",
}

type groupRoute = func(*Groups, *transport.Request) (protocol.Response, error)

// heartbeatIf is like [transport.OnlyIf], but also explains the rejection in the log and in failed
// waits. Other APIs need no explanation, because admin clients use them to detect a protocol.
func heartbeatIf(enabled func(*Groups) bool, route groupRoute) groupRoute {
	guarded := transport.OnlyIf(enabled, route)
	return func(co *Groups, r *transport.Request) (protocol.Response, error) {
		if conn := r.Conn(); conn != nil && !enabled(co) {
			conn.Diagnose(disabledAdvice[r.Key])
		}
		return guarded(co, r)
	}
}
