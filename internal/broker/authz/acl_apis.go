package authz

import (
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/acl"
)

// Routes lists the APIs that this package serves. They accept a nil Authorizer.
var Routes = transport.Routes[*Authorizer]{
	wire.DescribeACLs: (*Authorizer).describeACLs,
	wire.CreateACLs:   (*Authorizer).createACLs,
	wire.DeleteACLs:   (*Authorizer).deleteACLs,
}

// maxPerRequest is Kafka's limit on the ACLs that one request creates or deletes. Here it also limits
// the filters of a request.
const maxPerRequest = 10_000

const noAuthorizer = "No Authorizer is configured"

func (a *Authorizer) describeACLs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DescribeACLsRequest)
	if a == nil {
		return protocol.ErrorWithText(req, wire.SecurityDisabled, noAuthorizer+" on the broker"), nil
	}
	f := filter{
		ResourceType: req.ResourceType, ResourceName: req.ResourceName, ResourcePatternType: req.ResourcePatternType,
		Principal: req.Principal, Host: req.Host, Operation: req.Operation, PermissionType: req.PermissionType,
	}
	resp := req.ResponseKind().(*kmsg.DescribeACLsResponse)
	resp.ErrorMessage = kmsg.StringPtr("")
	var current acl.Resource
	for _, one := range matching(&f, a.Policy.Export()) {
		w := toWire(one)
		if one.Resource != current {
			current = one.Resource
			resp.Resources = append(resp.Resources, kmsg.DescribeACLsResponseResource{
				ResourceType: w.ResourceType, ResourceName: w.ResourceName, ResourcePatternType: w.ResourcePatternType,
			})
		}
		last := &resp.Resources[len(resp.Resources)-1]
		last.ACLs = append(last.ACLs, kmsg.DescribeACLsResponseResourceACL{
			Principal: w.Principal, Host: w.Host, Operation: w.Operation, PermissionType: w.PermissionType,
		})
	}
	return resp, nil
}

func (a *Authorizer) createACLs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.CreateACLsRequest)
	switch {
	case a == nil:
		return protocol.ErrorWithText(req, wire.SecurityDisabled, noAuthorizer+"."), nil
	case slices.ContainsFunc(req.Creations, hasFilterCode):
		return protocol.ErrorWithText(req, wire.UnknownServerError, "ANY and MATCH are valid only in filters."), nil
	case len(req.Creations) > maxPerRequest:
		return protocol.ErrorWithText(req, wire.PolicyViolation, "A request can create at most 10000 ACLs."), nil
	}
	resp := req.ResponseKind().(*kmsg.CreateACLsResponse)
	var valid []acl.ACL
	for _, c := range req.Creations {
		result := kmsg.CreateACLsResponseResult{ErrorMessage: kmsg.StringPtr("")}
		if one, err := fromWire(c); err != nil {
			result.ErrorCode, *result.ErrorMessage = int16(wire.InvalidRequest), err.Error()
		} else {
			valid = append(valid, one)
		}
		resp.Results = append(resp.Results, result)
	}
	return resp, a.Create(valid)
}

// deleteACLs matches every filter against the ACLs that existed before the request.
func (a *Authorizer) deleteACLs(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.DeleteACLsRequest)
	if a == nil {
		return protocol.ErrorWithText(req, wire.SecurityDisabled, noAuthorizer+"."), nil
	}
	resp := req.ResponseKind().(*kmsg.DeleteACLsResponse)
	all := a.Policy.Export()
	var deleted []acl.ACL
	for i := range req.Filters {
		var result kmsg.DeleteACLsResponseResult
		if hasUnknownCode(&req.Filters[i]) {
			result.ErrorCode, result.ErrorMessage = int16(wire.InvalidRequest), kmsg.StringPtr("The filter has an unknown code.")
		}
		for _, one := range matching(&req.Filters[i], all) {
			deleted, result.MatchingACLs = append(deleted, one), append(result.MatchingACLs, toWire(one))
		}
		if max(len(deleted), len(req.Filters)) > maxPerRequest {
			return protocol.ErrorWithText(req, wire.InvalidRequest, "A request can delete at most 10000 ACLs."), nil
		}
		resp.Results = append(resp.Results, result)
	}
	return eventloop.Call(a.Loop, func() protocol.Response {
		a.Policy.Remove(deleted...)
		return resp
	})
}
