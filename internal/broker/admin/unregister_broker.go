package admin

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves UnregisterBroker, which removes a stopped broker from the metadata until it
// starts again. Unlike on Kafka, a running broker stays registered.

func (h *Handler) unregisterBroker(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.UnregisterBrokerRequest)
	return eventloop.Call(h.Loop, func() protocol.Response {
		n := h.Meta.Load().Broker(req.BrokerID)
		if n == nil {
			return protocol.ErrorWithText(req, wire.BrokerIDNotRegistered, fmt.Sprintf("Broker ID %d is not currently registered", req.BrokerID))
		}
		if !n.Alive {
			h.Meta.Change(func(m *metadata.Snapshot) {
				m.Brokers = slices.DeleteFunc(slices.Clone(m.Brokers), func(o *metadata.Broker) bool { return o.ID == n.ID })
			})
		}
		resp := req.ResponseKind().(*kmsg.UnregisterBrokerResponse)
		resp.ErrorMessage = new(string) // empty, not null
		return resp
	})
}
