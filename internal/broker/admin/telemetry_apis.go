package admin

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves GetTelemetrySubscriptions and PushTelemetry (KIP-714). ApiVersions does not
// advertise them, because Kafka does so only on a broker with a metrics receiver.

func (h *Handler) getTelemetrySubscriptions(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.GetTelemetrySubscriptionsRequest)
	return eventloop.Call(h.Loop, func() protocol.Response {
		id := req.ClientInstanceID
		if id == ([16]byte{}) {
			id = h.Meta.NewUUID()
		}
		i := h.instance(r, id)
		if code := i.get(h.Clock.Now()); code != wire.None {
			return protocol.ErrorResponse(req, code)
		}
		resp := req.ResponseKind().(*kmsg.GetTelemetrySubscriptionsResponse)
		resp.ClientInstanceID = id
		resp.SubscriptionID = i.subscription.id
		resp.AcceptedCompressionTypes = telemetryCompressions
		resp.PushIntervalMillis = int32(i.subscription.interval.Milliseconds())
		resp.TelemetryMaxBytes = h.Meta.Values(r.NodeID).Int32("telemetry.max.bytes")
		resp.DeltaTemporality = true
		resp.RequestedMetrics = i.subscription.metrics
		return resp
	})
}

func (h *Handler) pushTelemetry(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.PushTelemetryRequest)
	// The IDs 0 and 1 are reserved. 1 was the ID of the metadata log.
	if id := req.ClientInstanceID; id == ([16]byte{}) || id == [16]byte{15: 1} {
		return protocol.ErrorResponse(r.Body, wire.InvalidRequest), nil
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		limit := h.Meta.Values(r.NodeID).Int("telemetry.max.bytes")
		i := h.instance(r, req.ClientInstanceID)
		return protocol.ErrorResponse(req, i.push(h.Clock.Now(), req.Terminating, req.SubscriptionID, req.CompressionType, len(req.Metrics), limit))
	})
}
