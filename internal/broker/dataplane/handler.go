package dataplane

import (
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/kafka/transactions"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// TxnVerifier is the part of the transaction coordinator that Produce needs.
type TxnVerifier interface {
	// VerifyPartitions checks that the partitions belong to the producer's transaction, or adds
	// them. It returns a code for each partition and runs on the loop.
	VerifyPartitions(id string, p transactions.Producer, tps []transactions.TopicPartition, add bool) []wire.Code
}

// Deps lists what a Handler needs.
type Deps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Ledger  *ledger.Ledger
	Txns    TxnVerifier

	Seed     uint64 // for fetch session IDs
	Start    uint64 // also for those IDs: it differs between the clusters that a client can outlive
	FetchCap fetchcap.Limits
	Dormancy *fetchcap.Dormancy
}

// Handler serves the APIs that read and write partition logs.
type Handler struct {
	Deps
	produces    atomic.Int64
	sessionUses atomic.Uint64 // orders the requests of all fetch sessions; clocks may stand still

	mu     sync.Mutex                                   // serializes replacements of caches
	caches concurrent.Pointer[map[int32]*fetchSessions] // by broker; the map is immutable
}

// New returns a handler. Call ResetSessions for each broker before it serves requests.
func New(d Deps) *Handler {
	h := &Handler{Deps: d}
	concurrent.Store(&h.caches, &map[int32]*fetchSessions{})
	return h
}

// Routes lists the APIs that this package serves.
var Routes = transport.Routes[*Handler]{
	wire.Produce:              (*Handler).produce,
	wire.Fetch:                (*Handler).fetch,
	wire.ListOffsets:          (*Handler).listOffsets,
	wire.DeleteRecords:        (*Handler).deleteRecords,
	wire.OffsetForLeaderEpoch: (*Handler).offsetForLeaderEpoch,
	wire.DescribeProducers:    (*Handler).describeProducers,
}

// ProduceCount returns the number of Produce requests that have been handled.
func (h *Handler) ProduceCount() int64 { return h.produces.Load() }
