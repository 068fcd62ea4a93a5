package broker

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// errorForm answers a request with one error for everything it asks, at the places where its API and version have errors: at the
// top, or in every entry that was asked for. Where there is no such place the answer just looks empty, as Kafka's does.
func (in *injector) errorForm(r *transport.Request, code wire.Code) protocol.Response {
	if req, ok := r.Body.(*kmsg.DescribeLogDirsRequest); ok && code == wire.KafkaStorageError {
		return protocol.OfflineLogDir(req, in.Meta.LogDir(r.NodeID))
	}
	return protocol.ErrorResponse(r.Body, code)
}
