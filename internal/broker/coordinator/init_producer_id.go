package coordinator

import (
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// initProducerID handles InitProducerId. It gives an idempotent producer a new ID, and passes a
// transactional producer to its coordinator.

func (tc *Transactions) initProducerID(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.InitProducerIDRequest)
	resp := req.ResponseKind().(*kmsg.InitProducerIDResponse)
	resp.ProducerID, resp.ProducerEpoch = -1, -1
	switch {
	case (req.ProducerID == -1) != (req.ProducerEpoch == -1):
		resp.ErrorCode = int16(wire.InvalidRequest) // the ID and the epoch must both be set, or neither
	case req.TransactionalID == nil:
		resp.ProducerID, resp.ProducerEpoch = tc.nextProducerID.Add(1), 0
	case *req.TransactionalID == "":
		resp.ErrorCode = int16(wire.InvalidRequest)
	case !tc.config().ValidTimeout(req.TransactionTimeoutMillis): // Kafka checks this before it finds the coordinator
		resp.ErrorCode = int16(wire.InvalidTransactionTimeout)
		r.Explain(wire.InvalidTransactionTimeout, fmt.Sprintf("it asks for %d ms; transaction.max.timeout.ms is %d",
			req.TransactionTimeoutMillis, tc.Meta.ClusterValues().Int("transaction.max.timeout.ms")))
	default:
		var p transactions.Producer
		code, err := tc.txnStep(r, *req.TransactionalID, func(tc *Transactions, sh *txnShard) (code int16, fx transactions.Effects) {
			p, code, fx = sh.InitProducerID(tc.Clock.Now(), *req.TransactionalID, req.TransactionTimeoutMillis, transactions.Producer{ID: req.ProducerID, Epoch: req.ProducerEpoch})
			sh.hasIDs = sh.hasIDs || sh.Has(*req.TransactionalID) // even a rejected request can add its ID
			return code, fx
		})
		if err != nil {
			return nil, err
		}
		resp.ErrorCode = int16(fencedBefore(code, r.Version, 4))
		if code == wire.None {
			resp.ProducerID, resp.ProducerEpoch = p.ID, p.Epoch
		}
	}
	return resp, nil
}
