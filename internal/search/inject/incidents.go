package inject

import (
	"encoding/binary"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// isReplicated reports whether a topic exists and has followers.
func (in *Injector) isReplicated(name string) bool {
	topic := in.k.Topic(name)
	return in.Brokers > 1 && topic.Partitions() > 0 && len(topic.Followers(0)) > 0
}

// temporary registers the undoing of a fault. It runs once: when the caller calls the result, before
// the next fault, or at the end of the run. A stall that overlapped a failover would destroy data.
func (in *Injector) temporary(undo func()) func() {
	undo = sync.OnceFunc(undo)
	in.t.Cleanup(undo)
	in.mu.Lock()
	defer in.mu.Unlock()
	in.undos = append(in.undos, undo)
	return undo
}

func (in *Injector) endTemporaryFaults() {
	in.mu.Lock()
	undos := in.undos
	in.mu.Unlock()
	for _, undo := range undos {
		undo()
	}
}

// lagFollower ends the stall with the response at the latest, so that the test's assertions never
// meet a held high watermark.
func (in *Injector) lagFollower(r *request) bool {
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
	timer := time.AfterFunc(2*in.Limits.Delay, end)
	in.t.Cleanup(func() { timer.Stop() })
	in.mu.Lock()
	defer in.mu.Unlock()
	r.responded = end
	return len(stalled) > 0
}

// firstBatches returns, by partition, the offset of the first batch that a call wrote to or read
// from a topic.
func (in *Injector) firstBatches(c *fakekafka.Call, topic string) map[int32]int64 {
	in.mu.Lock()
	defer in.mu.Unlock()
	is := func(name string, id [16]byte) bool {
		return name == topic || name == "" && in.namer.topics[id] == topic
	}
	offsets := map[int32]int64{}
	switch resp := c.Response.(type) {
	case *kmsg.ProduceResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if is(t.Topic, t.TopicID) && p.ErrorCode == 0 {
					offsets[p.Partition] = p.BaseOffset
				}
			}
		}
	case *kmsg.FetchResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				if is(t.Topic, t.TopicID) && len(p.RecordBatches) >= 8 {
					offsets[p.Partition] = int64(binary.BigEndian.Uint64(p.RecordBatches))
				}
			}
		}
	}
	return offsets
}

func (in *Injector) electUnclean(r *request) (elected bool) {
	topic := in.k.Topic(r.Topic)
	for p, offset := range in.firstBatches(r.call, r.Topic) {
		if followers := topic.Followers(p); len(followers) > 0 {
			elected = in.succeeded(topic.Replica(p, followers[0]).ElectUncleanAt(offset)) || elected
		}
	}
	return elected
}

// corruptBatch discards the intact response, so that the client fetches again. It repairs each batch
// once it has been served, because no application could finish otherwise.
func (in *Injector) corruptBatch(r *request) (corrupted bool) {
	intact := r.call.ID
	for p, offset := range in.firstBatches(r.call, r.Topic) {
		replica := in.k.Topic(r.Topic).Replica(p, r.call.Broker)
		if !in.succeeded(replica.Corrupt(offset)) {
			continue
		}
		corrupted = true
		repair := in.temporary(func() { in.restored(replica.Repair()) })
		in.k.On(fakekafka.Fetch).Optional().Observe(func(c *fakekafka.Call) {
			if _, served := in.firstBatches(c, r.Topic)[p]; served && c.ID != intact {
				repair()
			}
		})
	}
	return corrupted && in.disconnect(r)
}

// retireAddress applies a change to the request's broker. It spares the first broker and takes the
// last instead, because a client that knows only the bootstrap address could never recover.
func (in *Injector) retireAddress(r *request, change func(*fakekafka.BrokerHandle) bool) bool {
	switch ids := in.k.NodeIDs()[1:]; {
	case len(ids) == 0:
		return false
	case slices.Contains(ids, r.call.Broker):
		return change(in.k.Broker(r.call.Broker)) && in.disconnect(r)
	default:
		return change(in.k.Broker(ids[len(ids)-1]))
	}
}

func (in *Injector) changeAddress(r *request) bool {
	return in.retireAddress(r, func(b *fakekafka.BrokerHandle) bool { return in.restored(b.RestartAtNewAddress()) })
}

// removeBroker adds a replacement first, so that topics can keep their replication factor.
func (in *Injector) removeBroker(r *request) bool {
	return in.retireAddress(r, func(b *fakekafka.BrokerHandle) bool {
		_, err := in.k.AddBroker()
		return in.succeeded(err) && in.restored(b.Remove())
	})
}

func (in *Injector) addBroker(r *request) bool {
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
func (in *Injector) nextBroker(id int) int {
	ids := in.k.NodeIDs()
	return ids[(slices.Index(ids, id)+1)%len(ids)]
}
