package admin

import (
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/config"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// ListConfigResources, key 74, versions 0-1 (KIP-714, KIP-1142).
//   v0 lists client metrics subscriptions only; v1 by types, none given: all.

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
		for _, n := range m.Brokers { // the stopped ones are registered still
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
