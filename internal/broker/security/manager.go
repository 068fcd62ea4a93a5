package security

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/security/authn"
)

// Manager holds a cluster's credentials.
type Manager struct {
	eventloop.Env
	Realm   *authn.Realm // changed only on the control loop
	scram   scramCredentials
	servers *transport.Servers

	// OnChange, if set, stores a change that did not come from a request. It runs on the loop.
	OnChange func() error
}

// New returns the manager of the servers' realm.
func New(e eventloop.Env, servers *transport.Servers) *Manager {
	sm := &Manager{Env: e, Realm: servers.Realm, scram: scramCredentials{&servers.Realm.Users}, servers: servers}
	sm.scheduleTokenRemoval()
	return sm
}

// Routes lists the APIs that this package serves.
var Routes = transport.Routes[*Manager]{
	wire.SASLHandshake:                (*Manager).saslHandshake,
	wire.SASLAuthenticate:             (*Manager).saslAuthenticate,
	wire.CreateDelegationToken:        (*Manager).createToken,
	wire.RenewDelegationToken:         (*Manager).renewToken,
	wire.ExpireDelegationToken:        (*Manager).expireToken,
	wire.DescribeDelegationToken:      (*Manager).describeTokens,
	wire.DescribeUserSCRAMCredentials: (*Manager).describeUserScramCredentials,
	wire.AlterUserSCRAMCredentials:    (*Manager).alterUserScramCredentials,
}
