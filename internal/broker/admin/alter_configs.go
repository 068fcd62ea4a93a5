package admin

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// This file serves AlterConfigs and IncrementalAlterConfigs (KIP-339). The rules are in package
// config.

func (h *Handler) alterConfigs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AlterConfigsRequest)
	wanted := make([]config.Alteration, len(req.Resources))
	for i, res := range req.Resources {
		wanted[i] = config.Alteration{Type: config.ResourceType(res.ResourceType), Name: res.ResourceName}
		for _, s := range res.Configs {
			wanted[i].Settings = append(wanted[i].Settings, config.AlterSetting{Name: s.Name, Value: s.Value})
		}
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.AlterConfigsResponse)
		results := h.Meta.Configs.Alter(r.NodeID, wanted, h.Meta.HasTopic, req.ValidateOnly)
		for _, res := range results {
			out := kmsg.NewAlterConfigsResponseResource()
			out.ResourceType, out.ResourceName = kmsg.ConfigResourceType(res.Type), res.Name
			if res.Err != nil {
				out.ErrorCode, out.ErrorMessage = int16(res.Err.Code), protocol.Message(res.Err.Message)
			}
			resp.Resources = append(resp.Resources, out)
		}
		if !req.ValidateOnly {
			h.configsAltered(r.NodeID, results)
		}
		return resp
	})
}

func (h *Handler) incrementalAlterConfigs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.IncrementalAlterConfigsRequest)
	wanted := make([]config.Alteration, len(req.Resources))
	for i, res := range req.Resources {
		wanted[i] = config.Alteration{Type: config.ResourceType(res.ResourceType), Name: res.ResourceName}
		for _, s := range res.Configs {
			wanted[i].Settings = append(wanted[i].Settings, config.AlterSetting{Name: s.Name, Op: config.Op(s.Op), Value: s.Value})
		}
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.IncrementalAlterConfigsResponse)
		results := h.Meta.Configs.IncrementalAlter(r.NodeID, wanted, h.Meta.HasTopic, req.ValidateOnly)
		for _, res := range results {
			out := kmsg.NewIncrementalAlterConfigsResponseResource()
			out.ResourceType, out.ResourceName = kmsg.ConfigResourceType(res.Type), res.Name
			if res.Err != nil {
				out.ErrorCode, out.ErrorMessage = int16(res.Err.Code), protocol.Message(res.Err.Message)
			}
			resp.Resources = append(resp.Resources, out)
		}
		if !req.ValidateOnly {
			h.configsAltered(r.NodeID, results)
		}
		return resp
	})
}

// configsAltered applies altered configs. They take effect at once, whereas Kafka's brokers learn
// of them some milliseconds later. It runs on the loop.
func (h *Handler) configsAltered(node int32, results []config.Result) {
	var topics []string
	brokers, groups := false, false
	for _, res := range results {
		if res.Err != nil {
			continue
		}
		switch res.Type {
		case config.TopicResource:
			topics = append(topics, res.Name)
		case config.BrokerResource:
			brokers = true
		case config.GroupResource:
			groups = true
		case config.ClientMetricsResource:
			h.subscriptionsAltered(node)
		}
	}
	switch {
	case brokers: // broker configs include the defaults of topics
		h.Meta.RefreshConfigs()
		topics = h.Meta.Load().TopicNames()
	case groups:
		h.Meta.RefreshConfigs()
	}
	if len(topics) > 0 {
		h.Meta.TopicConfigsChanged(topics)
	}
}
