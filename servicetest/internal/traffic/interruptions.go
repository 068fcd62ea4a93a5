package traffic

import (
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/search/decode"
)

// interruptions notes the moments after which a correct client can send commits out of order. librdkafka
// and Java queue asynchronous commits while they have no coordinator, and librdkafka retries them.
// A newer commit can overtake those.
type interruptions struct {
	mu          sync.Mutex
	connections map[uint64]bool // that have carried the group's offsets
	hasOccurred bool
}

// retriedErrors are those after which a client may send a commit again by itself.
var retriedErrors = []fakekafka.ErrorCode{
	fakekafka.CoordinatorLoadInProgress, fakekafka.CoordinatorNotAvailable, fakekafka.NotCoordinator, fakekafka.RequestTimedOut,
	fakekafka.StaleMemberEpoch, fakekafka.UnknownTopicOrPartition, fakekafka.UnknownTopicID,
}

func watchInterruptions(k *fakekafka.Cluster, group string) *interruptions {
	in := &interruptions{connections: map[uint64]bool{}}
	core.Of(k).WatchConnections(wire.OffsetFetch, group, in.used)
	core.Of(k).WatchConnections(wire.OffsetCommit, group, in.used)
	k.On(fakekafka.OffsetCommit).Group(group).Optional().Observe(in.committed)
	return in
}

// used notes each connection to the coordinator after the first.
func (in *interruptions) used(connection uint64) {
	in.mu.Lock()
	defer in.mu.Unlock()
	in.hasOccurred = in.hasOccurred || (len(in.connections) > 0 && !in.connections[connection])
	in.connections[connection] = true
}

func (in *interruptions) committed(c *fakekafka.Call) {
	isRetried := func(r decode.Result) bool { return slices.Contains(retriedErrors, fakekafka.ErrorCode(r.Code)) }
	in.mu.Lock()
	defer in.mu.Unlock()
	in.hasOccurred = in.hasOccurred || slices.ContainsFunc(decode.CommitResults(c.Response), isRetried)
}

// take reports whether there was one since its last call.
func (in *interruptions) take() bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	hasOccurred := in.hasOccurred
	in.hasOccurred = false
	return hasOccurred
}
