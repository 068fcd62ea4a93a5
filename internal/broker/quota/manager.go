package quota

import (
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Manager holds a cluster's client quotas and the observed rates.
type Manager struct {
	eventloop.Env
	Meta *metadata.Store

	quotas     quotas                         // owned by the control loop
	quotaTable concurrent.Pointer[quotaTable] // an immutable copy of quotas; nil if there are none
	throttles  throttles
}

// New returns a manager without quotas.
func New(e eventloop.Env, st *metadata.Store) *Manager { return &Manager{Env: e, Meta: st} }

// Enforce is the stage that applies byte-rate quotas to Produce and Fetch.
func (qm *Manager) Enforce(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if qm.Active() {
		qm.clampFetch(r)
	}
	resp, err := next(r)
	if err != nil {
		return nil, err
	}
	resp, wait := qm.throttled(r, resp)
	r.Throttle = max(r.Throttle, wait)
	return resp, nil
}

// Active reports whether any quota is set.
func (qm *Manager) Active() bool { return concurrent.Load(&qm.quotaTable) != nil }

// fetchSizer measures the Fetch responses of one connection.
type fetchSizer struct{ wire.FetchEncoder }

// Routes lists the APIs that this package serves.
var Routes = transport.Routes[*Manager]{
	wire.DescribeClientQuotas: (*Manager).describeClientQuotas,
	wire.AlterClientQuotas:    (*Manager).alterClientQuotas,
}
