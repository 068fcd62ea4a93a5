package admin

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves ListConfigResources (KIP-714, KIP-1142). v0 lists only client metrics
// subscriptions. v1 lists the given resource types, or all if none is given.

func (h *Handler) listConfigResources(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.ListConfigResourcesRequest)
	types := []config.ResourceType{config.ClientMetricsResource}
	if r.Version >= 1 {
		supported := []config.ResourceType{config.TopicResource, config.BrokerResource, config.BrokerLoggerResource, config.ClientMetricsResource, config.GroupResource}
		types = supported
		if len(req.ResourceTypes) > 0 {
			types = nil
		}
		for _, t := range req.ResourceTypes {
			if !slices.Contains(supported, config.ResourceType(t)) {
				return protocol.ErrorResponse(req, wire.UnsupportedVersion), nil
			}
			if !slices.Contains(types, config.ResourceType(t)) {
				types = append(types, config.ResourceType(t))
			}
		}
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.ListConfigResourcesResponse)
		for _, t := range types {
			for _, name := range h.configResources(t) {
				res := kmsg.NewListConfigResourcesResponseConfigResource()
				res.Name, res.Type = name, int8(t)
				resp.ConfigResources = append(resp.ConfigResources, res)
			}
		}
		return resp
	})
}

func (h *Handler) configResources(t config.ResourceType) []string {
	m := h.Meta.Load()
	switch t {
	case config.TopicResource:
		return m.TopicNames()
	case config.BrokerResource, config.BrokerLoggerResource:
		var ids []string
		for _, n := range m.Brokers { // stopped brokers are still registered
			ids = append(ids, strconv.Itoa(int(n.ID)))
		}
		return ids
	case config.ClientMetricsResource:
		return h.Meta.Configs.ClientMetricsSubscriptions()
	case config.GroupResource:
		return h.Meta.Configs.GroupsWithConfigs()
	}
	return nil
}
