package security

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// CreateDelegationToken, key 38, versions 1-3, RenewDelegationToken, 39, ExpireDelegationToken, 40, versions 1-2, and DescribeDelegationToken,
// 41, versions 1-3 (KIP-48). A connection that nobody authenticated, as all on a PLAINTEXT listener, may not ask for tokens.

func (sm *Manager) tokenWithoutAuthentication(r *transport.Request) (protocol.Response, error) {
	// Since v3 (KIP-373) a token may be wanted for another owner, whom the rejection names.
	if req, ok := r.Body.(*kmsg.CreateDelegationTokenRequest); ok && r.Version >= 3 && req.OwnerPrincipalName != nil && *req.OwnerPrincipalName != "" {
		if req.OwnerPrincipalType == nil {
			return protocol.CreateTokenError(req, wire.UnknownServerError), nil // no principal is without a type
		}
		resp := protocol.CreateTokenError(req, wire.DelegationTokenRequestNotAllowed)
		resp.PrincipalType, resp.PrincipalName = *req.OwnerPrincipalType, *req.OwnerPrincipalName
		return resp, nil
	}
	return protocol.ErrorResponse(r.Body, wire.DelegationTokenRequestNotAllowed), nil
}
