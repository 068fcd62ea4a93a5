package fakekafka

import "github.com/fakekafka/fakekafka/internal/core"

// StableIDs lets running clients continue when a cluster without a [DataDir] is replaced by a new
// one at the same address. The cluster ID is fixed, unless [Seed] or [ClusterID] sets it, and a
// topic's ID follows from the cluster ID and the topic's name. A topic that is deleted and created
// again still gets a new ID, and producer IDs are not reused. With a DataDir the option
// has no effect, because IDs are stored.
func StableIDs() Option {
	return core.Set(func(o *core.Options) { o.Broker.StableIDs = true })
}

// DualStack makes each listener on 127.0.0.1 also accept connections on ::1, if the machine has
// IPv6. Some clients try only one of the addresses of "localhost".
func DualStack() Option {
	return core.Set(func(o *core.Options) { o.Broker.DualStack = true })
}
