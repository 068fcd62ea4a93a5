package inject

import (
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

func (in *injector) moveLeader(r *request) bool { return in.moveLeaders(r.Topic) }

func (in *injector) moveLeaders(name string) (moved bool) {
	topic := in.k.Topic(name)
	for p := range int32(topic.Partitions()) {
		moved = in.succeeded(topic.MoveLeader(p, in.nextBroker(topic.Leader(p)))) || moved
	}
	return moved
}

func (in *injector) moveCoordinator(r *request) bool {
	if in.brokers == 1 {
		return in.succeeded(in.k.Group(r.Group).ReloadCoordinator())
	}
	groups := r.Group != "" && in.moveLeaders("__consumer_offsets")
	transactions := r.Transactional && in.moveLeaders("__transaction_state")
	return groups || transactions
}

func (in *injector) restartBroker(r *request) bool {
	defer core.Of(in.k).Embedded().Servers.LockMembership()() // its Start must not end the test's RestartAfter
	b := in.k.Broker(r.call.Broker)
	if !in.succeeded(b.Stop()) {
		return false
	}
	in.disconnect(r)
	return in.restored(b.Start())
}

func (in *injector) evictFetchSessions(*request) bool { return in.k.FetchSessions().EvictAll() > 0 }

// lagFollower ends the stall with the response at the latest, so that the test's assertions never
// meet a held high watermark.
func (in *injector) lagFollower(r *request) bool {
	topic := in.k.Topic(r.Topic)
	var stalled []*fakekafka.ReplicaHandle
	for p := range int32(topic.Partitions()) {
		if followers := topic.Followers(p); len(followers) > 0 {
			if replica := topic.Replica(p, followers[len(followers)-1]); in.succeeded(replica.Stall()) {
				stalled = append(stalled, replica)
			}
		}
	}
	resume := in.clock.stop()
	end := in.temporary(func() {
		defer resume()
		for _, replica := range stalled {
			in.restored(replica.DropFromISR())
			in.restored(replica.Resume())
		}
	})
	timer := time.AfterFunc(2*in.limits.Delay, end)
	in.t.Cleanup(func() { timer.Stop() })
	in.mu.Lock()
	defer in.mu.Unlock()
	r.responded = end
	return len(stalled) > 0
}

func (in *injector) electUnclean(r *request) (elected bool) {
	topic := in.k.Topic(r.Topic)
	for p, offset := range in.rec.firstBatches(r.call, r.Topic) {
		if followers := topic.Followers(p); len(followers) > 0 {
			elected = in.succeeded(topic.Replica(p, followers[0]).ElectUncleanAt(offset)) || elected
		}
	}
	return elected
}

// corruptBatch discards the intact response, so that the client fetches again. It repairs each batch
// once it has been served, because no application could finish otherwise.
func (in *injector) corruptBatch(r *request) (corrupted bool) {
	intact := r.call.ID
	for p, offset := range in.rec.firstBatches(r.call, r.Topic) {
		replica := in.k.Topic(r.Topic).Replica(p, r.call.Broker)
		if !in.succeeded(replica.Corrupt(offset)) {
			continue
		}
		corrupted = true
		repair := in.temporary(func() { in.restored(replica.Repair()) })
		in.k.On(fakekafka.Fetch).Optional().Observe(func(c *fakekafka.Call) {
			if _, served := in.rec.firstBatches(c, r.Topic)[p]; served && c.ID != intact {
				repair()
			}
		})
	}
	return corrupted && in.disconnect(r)
}

// retireAddress applies a change to the request's broker. It spares the first broker and takes the
// last instead, because a client that knows only the bootstrap address could never recover.
func (in *injector) retireAddress(r *request, change func(*fakekafka.BrokerHandle) bool) bool {
	switch ids := in.k.NodeIDs()[1:]; {
	case len(ids) == 0:
		return false
	case slices.Contains(ids, r.call.Broker):
		return change(in.k.Broker(r.call.Broker)) && in.disconnect(r)
	default:
		return change(in.k.Broker(ids[len(ids)-1]))
	}
}

func (in *injector) changeAddress(r *request) bool {
	return in.retireAddress(r, func(b *fakekafka.BrokerHandle) bool { return in.restored(b.RestartAtNewAddress()) })
}

// removeBroker adds a replacement first, so that topics can keep their replication factor.
func (in *injector) removeBroker(r *request) bool {
	return in.retireAddress(r, func(b *fakekafka.BrokerHandle) bool {
		_, err := in.k.AddBroker()
		return in.succeeded(err) && in.restored(b.Remove())
	})
}

func (in *injector) addBroker(r *request) bool {
	b, err := in.k.AddBroker()
	if !in.succeeded(err) {
		return false
	}
	topic := in.k.Topic(r.Topic)
	for p := range int32(topic.Partitions()) {
		in.succeeded(topic.MoveLeader(p, b.ID()))
	}
	return true
}

// nextBroker returns the node ID that follows id, or the first one.
func (in *injector) nextBroker(id int) int {
	ids := in.k.NodeIDs()
	return ids[(slices.Index(ids, id)+1)%len(ids)]
}
