package broker

import (
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// quotaManager holds a cluster's client quotas and the observed rates.
type quotaManager struct {
	eventloop.Env
	Meta *metadata.Store

	quotas     quotas                     // owned by the control loop
	quotaTable atomic.Pointer[quotaTable] // an immutable copy of quotas; nil if there are none
	throttles  throttles
}

// newQuotas returns a manager without quotas.
func newQuotas(e eventloop.Env, st *metadata.Store) *quotaManager {
	return &quotaManager{Env: e, Meta: st}
}

// Enforce is the stage that applies byte-rate quotas to Produce and Fetch.
func (qm *quotaManager) Enforce(r *transport.Request, next transport.Handler) (protocol.Response, error) {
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
func (qm *quotaManager) Active() bool { return qm.quotaTable.Load() != nil }

// fetchSizer measures the Fetch responses of one connection.
type fetchSizer struct{ wire.FetchEncoder }

// quotaRoutes lists the APIs that this package serves.
var quotaRoutes = transport.Routes[*quotaManager]{
	wire.DescribeClientQuotas: (*quotaManager).describeClientQuotas,
	wire.AlterClientQuotas:    (*quotaManager).alterClientQuotas,
}
