package security

import (
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// DescribeAcls, key 29, CreateAcls, key 30, and DeleteAcls, key 31, each versions 1-3. There is no authorizer, so nothing to keep
// them: everybody may do everything, and these say so.

func (sm *Manager) withoutAuthorizer(r *transport.Request) (protocol.Response, error) {
	text := "No Authorizer is configured."
	if r.Key == wire.DescribeACLs { // this one is the broker's, the others are the controller's
		text = "No Authorizer is configured on the broker"
	}
	return protocol.ErrorWithText(r.Body, wire.SecurityDisabled, text), nil
}
