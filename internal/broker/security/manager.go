package security

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// Manager holds a cluster's credentials.
type Manager struct {
	eventloop.Env
	scram scramCredentials // owned by the control loop
}

// New returns a manager without credentials.
func New(e eventloop.Env) *Manager { return &Manager{Env: e, scram: scramCredentials{}} }

// Authenticate is the stage that sets the request's principal. All listeners are plaintext, so
// every client is anonymous.
func (sm *Manager) Authenticate(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	r.Principal = transport.Anonymous
	return next(r)
}

// Authorize is the stage that checks the principal's access. Without an authorizer, Kafka allows
// every request.
func (sm *Manager) Authorize(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	return next(r)
}

// Routes lists the APIs that this package serves.
var Routes = transport.Routes[*Manager]{
	wire.SASLHandshake:                (*Manager).saslHandshake,
	wire.DescribeACLs:                 (*Manager).withoutAuthorizer,
	wire.CreateACLs:                   (*Manager).withoutAuthorizer,
	wire.DeleteACLs:                   (*Manager).withoutAuthorizer,
	wire.SASLAuthenticate:             (*Manager).saslAuthenticate,
	wire.CreateDelegationToken:        (*Manager).tokenWithoutAuthentication,
	wire.RenewDelegationToken:         (*Manager).tokenWithoutAuthentication,
	wire.ExpireDelegationToken:        (*Manager).tokenWithoutAuthentication,
	wire.DescribeDelegationToken:      (*Manager).tokenWithoutAuthentication,
	wire.DescribeUserSCRAMCredentials: (*Manager).describeUserScramCredentials,
	wire.AlterUserSCRAMCredentials:    (*Manager).alterUserScramCredentials,
}
