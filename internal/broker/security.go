package broker

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// securityManager holds a cluster's credentials.
type securityManager struct {
	eventloop.Env
	scram scramCredentials // owned by the control loop
}

// newSecurity returns a manager without credentials.
func newSecurity(e eventloop.Env) *securityManager {
	return &securityManager{Env: e, scram: scramCredentials{}}
}

// Authenticate is the stage that sets the request's principal. All listeners are plaintext, so
// every client is anonymous.
func (sm *securityManager) Authenticate(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	r.Principal = transport.Anonymous
	return next(r)
}

// Authorize is the stage that checks the principal's access. Without an authorizer, Kafka allows
// every request.
func (sm *securityManager) Authorize(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	return next(r)
}

// securityRoutes lists the APIs that this package serves.
var securityRoutes = transport.Routes[*securityManager]{
	wire.SASLHandshake:                (*securityManager).saslHandshake,
	wire.DescribeACLs:                 (*securityManager).withoutAuthorizer,
	wire.CreateACLs:                   (*securityManager).withoutAuthorizer,
	wire.DeleteACLs:                   (*securityManager).withoutAuthorizer,
	wire.SASLAuthenticate:             (*securityManager).saslAuthenticate,
	wire.CreateDelegationToken:        (*securityManager).tokenWithoutAuthentication,
	wire.RenewDelegationToken:         (*securityManager).tokenWithoutAuthentication,
	wire.ExpireDelegationToken:        (*securityManager).tokenWithoutAuthentication,
	wire.DescribeDelegationToken:      (*securityManager).tokenWithoutAuthentication,
	wire.DescribeUserSCRAMCredentials: (*securityManager).describeUserScramCredentials,
	wire.AlterUserSCRAMCredentials:    (*securityManager).alterUserScramCredentials,
}
