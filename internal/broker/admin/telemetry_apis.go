package admin

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// GetTelemetrySubscriptions, key 71, version 0, and PushTelemetry, key 72, version 0 (KIP-714). Answered, but not advertised: clients
// send them only where a broker has a receiver for metrics, and this one has none.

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
	// No client can push as 0, nor as 1, which was the metadata log's id.
	if id := req.ClientInstanceID; id == ([16]byte{}) || id == [16]byte{15: 1} {
		return protocol.ErrorResponse(r.Body, wire.InvalidRequest), nil
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		limit := h.Meta.Values(r.NodeID).Int("telemetry.max.bytes")
		i := h.instance(r, req.ClientInstanceID)
		return protocol.ErrorResponse(req, i.push(h.Clock.Now(), req.Terminating, req.SubscriptionID, req.CompressionType, len(req.Metrics), limit))
	})
}
