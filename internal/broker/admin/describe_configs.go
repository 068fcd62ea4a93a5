package admin

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves DescribeConfigs. v1 adds synonyms (KIP-226), and v3 types and documentation
// (KIP-569). The documentation is our own text, because we do not redistribute Kafka's.

func (h *Handler) describeConfigs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeConfigsRequest)
	for _, res := range req.Resources {
		switch config.ResourceType(res.ResourceType) {
		case config.TopicResource, config.BrokerResource, config.BrokerLoggerResource, config.ClientMetricsResource, config.GroupResource:
		default: // the whole request fails, not just this resource
			return protocol.ErrorWithText(req, wire.InvalidRequest, "Unexpected resource type "+res.ResourceType.String()), nil
		}
	}
	return eventloop.Call(h.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeConfigsResponse)
		for _, res := range req.Resources {
			resp.Resources = append(resp.Resources, h.describeResource(r.NodeID, req, res))
		}
		return resp
	})
}

func (h *Handler) describeResource(node int32, req *kmsg.DescribeConfigsRequest, res kmsg.DescribeConfigsRequestResource) kmsg.DescribeConfigsResponseResource {
	out := kmsg.NewDescribeConfigsResponseResource()
	out.ResourceType, out.ResourceName = res.ResourceType, res.ResourceName
	entries, err := h.Meta.Configs.Describe(node, config.ResourceType(res.ResourceType), res.ResourceName, res.ConfigNames, h.Meta.HasTopic)
	if err != nil {
		out.ErrorCode, out.ErrorMessage = int16(err.Code), &err.Message
		return out
	}
	out.ErrorMessage = kmsg.StringPtr("")
	out.Configs = make([]kmsg.DescribeConfigsResponseResourceConfig, len(entries))
	for i, e := range entries {
		o := kmsg.NewDescribeConfigsResponseResourceConfig()
		o.Name, o.Value, o.ReadOnly, o.IsSensitive = e.Name, e.Value, e.ReadOnly, e.Sensitive
		o.Source, o.ConfigType = kmsg.ConfigSource(e.Source), kmsg.ConfigType(e.Type)
		if res.ResourceType == kmsg.ConfigResourceTypeBrokerLogger {
			o.Documentation = kmsg.StringPtr("") // the field's default, even if not requested
		} else if req.IncludeDocumentation {
			o.Documentation = e.Documentation()
		}
		if req.IncludeSynonyms {
			for _, s := range e.Synonyms {
				syn := kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym()
				syn.Name, syn.Value, syn.Source = s.Name, s.Value, kmsg.ConfigSource(s.Source)
				o.ConfigSynonyms = append(o.ConfigSynonyms, syn)
			}
		}
		out.Configs[i] = o
	}
	return out
}
