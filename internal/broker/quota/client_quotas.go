package quota

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file serves DescribeClientQuotas and AlterClientQuotas (KIP-546).

func (qm *Manager) describeClientQuotas(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeClientQuotasRequest)
	filter := make([]quotaMatch, len(req.Components))
	for i, m := range req.Components {
		filter[i] = quotaMatch{m.EntityType, int8(m.MatchType), m.Match}
	}
	if err := checkQuotaFilter(filter); err != nil {
		return protocol.ErrorWithText(req, err.Code, err.Text), nil
	}
	return eventloop.Call(qm.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.DescribeClientQuotasResponse)
		resp.ErrorMessage = kmsg.StringPtr("")
		resp.Entries = []kmsg.DescribeClientQuotasResponseEntry{} // null is reserved for errors
		for _, e := range qm.quotas.find(filter, req.Strict) {
			out := kmsg.NewDescribeClientQuotasResponseEntry()
			for _, p := range e.parts {
				o := kmsg.NewDescribeClientQuotasResponseEntryEntity()
				o.Type, o.Name = p.kind, p.name
				out.Entity = append(out.Entity, o)
			}
			for _, k := range e.order.keys {
				o := kmsg.NewDescribeClientQuotasResponseEntryValue()
				o.Key, o.Value = k, e.values[k]
				out.Values = append(out.Values, o)
			}
			resp.Entries = append(resp.Entries, out)
		}
		return resp
	})
}

func (qm *Manager) alterClientQuotas(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.AlterClientQuotasRequest)
	return eventloop.Call(qm.Loop, func() protocol.Response {
		resp := req.ResponseKind().(*kmsg.AlterClientQuotasResponse)
		seen := map[string]int{} // each entity's index in the response
		for _, w := range req.Entries {
			parts := make([]quotaPart, len(w.Entity))
			for i, p := range w.Entity {
				parts[i] = quotaPart{p.Type, p.Name}
			}
			ops := make([]quotaOp, len(w.Ops))
			for i, o := range w.Ops {
				ops[i] = quotaOp{o.Key, o.Value, o.Remove}
			}
			e, err := newQuotaEntity(parts)
			if first, duplicate := seen[e.key()]; duplicate { // the first entry, if valid, has already taken effect
				resp.Entries[first] = protocol.QuotaResult(e.wire(), protocol.Reject(wire.InvalidRequest, "Attempting to alter a client quota entity more than once in the same request."))
				continue
			}
			seen[e.key()] = len(resp.Entries)
			if err == nil {
				err = e.check(ops)
			}
			if err == nil && !req.ValidateOnly {
				qm.quotas.alter(e, ops)
			}
			resp.Entries = append(resp.Entries, protocol.QuotaResult(e.wire(), err))
		}
		qm.quotas.commit()
		qm.publish()
		return resp
	})
}

// wire returns the entity in its wire format.
func (e *quotaEntity) wire() []kmsg.AlterClientQuotasRequestEntryEntity {
	var parts []kmsg.AlterClientQuotasRequestEntryEntity
	for _, p := range e.parts {
		o := kmsg.NewAlterClientQuotasRequestEntryEntity()
		o.Type, o.Name = p.kind, p.name
		parts = append(parts, o)
	}
	return parts
}
