package coordinator

import (
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Deps lists what the coordinators need from lower layers.
type Deps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal

	// MayDescribe limits regex subscriptions by transport.Request.Subject. Nil allows all topics.
	MayDescribe func(subject, topic string) bool
}

// Options configures the group coordinator.
type Options struct {
	Release      *release.Release // nil for the default release
	KafkaTimings bool
	ColdStart    bool              // see coldStart
	Config       map[string]string // the broker configs that the user has set
	Assignors    []assignors.ServerAssignor
}

// Pauser reports which clients a test has paused or disturbed.
type Pauser interface {
	// Paused reports whether a client's requests of one API are blocked at a broker.
	Paused(client, member string, broker int32, key wire.Key) bool
	// PauseOf returns a function that waits out the request's pause, or nil if it has none.
	PauseOf(*transport.Request) (wait func() error)
	// LastFault returns the wall-clock time at which a rule or a pause last acted on a scope's client.
	LastFault(scope, client string) time.Time
}

// Observer follows the group coordinator on behalf of members that run inside the broker. All
// methods but AwaitIdle run on the loop.
type Observer interface {
	GroupEvent(groups.Event)
	TopicsChanged()
	// BeforeTimers is called before a shard's due timers fire.
	BeforeTimers(now time.Time, s *groups.Shard)
	// Prompt makes a scripted member send a heartbeat.
	Prompt(*members.Client)
	// AwaitIdle waits until the members have reacted to a control of a group.
	AwaitIdle(group string)
}

// New returns both coordinators, subscribed to the store. Call Groups.Attach before the
// store changes.
func New(d Deps, o Options) (*Groups, *Transactions) {
	co := newCoordinator(d, o)
	tc := &Transactions{
		Deps: d, groups: co, shards: map[int32]*txnShard{},
		producers: map[string]producer{}, aged: map[string]aging{}, deferred: map[string][]txnControl{},
	}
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
func (co *Groups) Attach(p Pauser, o Observer) { co.pauser, co.observer = p, o }

// GroupRoutes lists the APIs of the group coordinator.
var GroupRoutes = transport.Routes[*Groups]{
	wire.OffsetCommit:           (*Groups).offsetCommit,
	wire.OffsetFetch:            (*Groups).offsetFetch,
	wire.FindCoordinator:        (*Groups).findCoordinator,
	wire.JoinGroup:              (*Groups).toGroup,
	wire.Heartbeat:              (*Groups).toGroup,
	wire.LeaveGroup:             (*Groups).toGroup,
	wire.SyncGroup:              (*Groups).toGroup,
	wire.DescribeGroups:         (*Groups).describeGroups,
	wire.ListGroups:             (*Groups).listGroups,
	wire.TxnOffsetCommit:        (*Groups).toGroup,
	wire.DeleteGroups:           (*Groups).deleteGroups,
	wire.OffsetDelete:           (*Groups).toGroup,
	wire.ConsumerGroupHeartbeat: heartbeatIf((*Groups).consumerEnabled, (*Groups).toGroup),
	wire.ConsumerGroupDescribe:  transport.OnlyIf((*Groups).consumerEnabled, (*Groups).consumerGroupDescribe),
	wire.ShareGroupHeartbeat:    heartbeatIf((*Groups).ShareEnabled, (*Groups).toGroup),
	wire.ShareGroupDescribe:     transport.OnlyIf((*Groups).ShareEnabled, (*Groups).shareGroupDescribe),
	wire.StreamsGroupHeartbeat:  heartbeatIf((*Groups).streamsEnabled, (*Groups).streamsGroupHeartbeat),
	wire.StreamsGroupDescribe:   transport.OnlyIf((*Groups).streamsEnabled, (*Groups).streamsGroupDescribe),
}

// TransactionRoutes lists the APIs of the transaction coordinator.
var TransactionRoutes = transport.Routes[*Transactions]{
	wire.InitProducerID:       (*Transactions).initProducerID,
	wire.AddPartitionsToTxn:   (*Transactions).addPartitionsToTxn,
	wire.AddOffsetsToTxn:      (*Transactions).addOffsetsToTxn,
	wire.EndTxn:               (*Transactions).endTxn,
	wire.WriteTxnMarkers:      (*Transactions).writeTxnMarkers,
	wire.DescribeTransactions: (*Transactions).describeTransactions,
	wire.ListTransactions:     (*Transactions).listTransactions,
}
