package broker

import (
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// coordinatorDeps lists what the coordinators need from lower layers.
type coordinatorDeps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Fetches *transport.FetchTracker
}

// coordinatorOptions configures the group coordinator.
type coordinatorOptions struct {
	KafkaTimings bool
	Config       map[string]string // the broker configs that the user has set
	Assignors    []assignors.ServerAssignor
}

// Pauser reports which clients a test has paused.
type Pauser interface {
	// Paused reports whether a client's requests of one API are blocked at a broker.
	Paused(client string, broker int32, key wire.Key) bool
	// PauseOf returns a function that waits out the request's pause, or nil if it has none.
	PauseOf(*transport.Request) (wait func() error)
}

// Observer follows the group coordinator on behalf of members that run inside the broker. All
// methods but AwaitIdle run on the loop.
type Observer interface {
	GroupEvent(groups.Event)
	TopicsChanged()
	// BeforeTimers is called before a shard's due timers fire.
	BeforeTimers(now time.Time, s *groups.Shard)
	// AwaitIdle waits until the members have reacted to a control call.
	AwaitIdle()
}

// newCoordinators returns both coordinators, subscribed to the store. Call Groups.Attach before the
// store changes.
func newCoordinators(d coordinatorDeps, o coordinatorOptions) (*coordinator, *txnCoordinator) {
	co := newCoordinator(d, o)
	tc := &txnCoordinator{coordinatorDeps: d, groups: co, shards: map[int32]*txnShard{}, producers: map[string]string{}}
	tc.nextProducerID.Store(-1)
	co.txns = tc
	// Groups come first, because a transaction's markers complete their pending offsets.
	d.Meta.Subscribe(co.metadataChanged)
	d.Meta.Subscribe(tc.metadataChanged)
	d.Meta.SubscribeConfigs(co.configChanged)
	tc.schedule()
	return co, tc
}

// Attach connects the layers above the group coordinator.
func (co *coordinator) Attach(p Pauser, o Observer) { co.pauser, co.observer = p, o }

// groupRoutes lists the APIs of the group coordinator.
var groupRoutes = transport.Routes[*coordinator]{
	wire.OffsetCommit:           (*coordinator).offsetCommit,
	wire.OffsetFetch:            (*coordinator).offsetFetch,
	wire.FindCoordinator:        (*coordinator).findCoordinator,
	wire.JoinGroup:              (*coordinator).joinGroup,
	wire.Heartbeat:              (*coordinator).heartbeat,
	wire.LeaveGroup:             (*coordinator).leaveGroup,
	wire.SyncGroup:              (*coordinator).syncGroup,
	wire.DescribeGroups:         (*coordinator).describeGroups,
	wire.ListGroups:             (*coordinator).listGroups,
	wire.TxnOffsetCommit:        (*coordinator).txnOffsetCommit,
	wire.DeleteGroups:           (*coordinator).deleteGroups,
	wire.OffsetDelete:           (*coordinator).offsetDelete,
	wire.ConsumerGroupHeartbeat: withConsumerProtocol((*coordinator).consumerGroupHeartbeat),
	wire.ConsumerGroupDescribe:  withConsumerProtocol((*coordinator).consumerGroupDescribe),
}

// transactionRoutes lists the APIs of the transaction coordinator.
var transactionRoutes = transport.Routes[*txnCoordinator]{
	wire.InitProducerID:       (*txnCoordinator).initProducerID,
	wire.AddPartitionsToTxn:   (*txnCoordinator).addPartitionsToTxn,
	wire.AddOffsetsToTxn:      (*txnCoordinator).addOffsetsToTxn,
	wire.EndTxn:               (*txnCoordinator).endTxn,
	wire.WriteTxnMarkers:      (*txnCoordinator).writeTxnMarkers,
	wire.DescribeTransactions: (*txnCoordinator).describeTransactions,
	wire.ListTransactions:     (*txnCoordinator).listTransactions,
}
