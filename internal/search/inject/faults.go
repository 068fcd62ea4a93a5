package inject

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// succeeded reports whether a call to the cluster worked, and keeps its error from failing the run.
func (in *Injector) succeeded(err error) bool {
	if err != nil {
		in.t.retract(err)
	}
	return err == nil
}

// restored is like succeeded for a call that undoes a fault. If it fails, the run is discarded.
func (in *Injector) restored(err error) bool {
	if in.succeeded(err) {
		return true
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	in.spoiled = true
	return false
}

func (in *Injector) crash(r *request) bool {
	alive := !r.client.ended()
	r.client.process.Crash()
	r.client.process.Expire()
	return alive
}

func (in *Injector) disconnect(r *request) bool {
	in.mu.Lock()
	r.failed = true
	in.mu.Unlock()
	if r.call == nil {
		return true
	}
	if in.onDisconnect != nil {
		in.onDisconnect(r.call)
	}
	r.call.Disconnect()
	return true
}

// reject marks the request for the rule that attach installed.
func (in *Injector) reject(r *request) bool {
	in.mu.Lock()
	defer in.mu.Unlock()
	r.failed, in.rejected[r.call.ID] = true, r.fault.ErrorCode()
	return true
}

// rejection returns the error with which a request is to fail, or 0.
func (in *Injector) rejection(c *fakekafka.Call) fakekafka.ErrorCode {
	in.mu.Lock()
	defer in.mu.Unlock()
	return in.rejected[c.ID]
}

func (in *Injector) rejectFetch(c *fakekafka.Call) {
	resp, ok := c.Response.(*kmsg.FetchResponse)
	if !ok || in.rejection(c) == 0 {
		return
	}
	for _, t := range resp.Topics {
		for i, p := range t.Partitions {
			failed := kmsg.NewFetchResponseTopicPartition()
			failed.Partition, failed.ErrorCode = p.Partition, int16(schedule.RetriableErrors[fakekafka.Fetch])
			failed.HighWatermark, failed.RecordBatches = -1, []byte{}
			t.Partitions[i] = failed
		}
	}
}

func (in *Injector) delay(r *request) bool {
	d := in.Limits.Delay
	if r.API != fakekafka.Produce {
		d /= 3
	}
	in.sleep(r.client, d, nil)
	return true
}

func (in *Injector) evict(r *request) bool { return r.client.process.Evict() > 0 }

// zombie resumes the process when another one is about to commit. By then the other has repeated
// the zombie's work, but the test has not yet seen a lag of zero and stopped both.
func (in *Injector) zombie(r *request) bool {
	defer in.pause(r.client)()
	in.mu.Lock()
	alone := len(in.latest) == 1
	if in.takeover == nil && !alone {
		in.takeover = make(chan struct{})
	}
	takeover := in.takeover
	in.mu.Unlock()
	r.client.process.Expire()
	if !alone {
		in.sleep(r.client, in.Limits.Takeover, takeover)
	}
	in.mu.Lock()
	defer in.mu.Unlock()
	if in.takeover == takeover {
		in.takeover = nil
	}
	in.trace.add(r.Process, "resumed", false)
	return true
}

// resumeZombies ends the pauses if the request commits a partition that has changed hands, and
// gives the zombies a head start.
func (in *Injector) resumeZombies(c *fakekafka.Call, cl *client) {
	in.mu.Lock()
	takeover := in.takeover
	// A consumer asks for the offsets of its new partitions. A share consumer needs none.
	if c.API == fakekafka.OffsetFetch || c.API == fakekafka.ShareAcknowledge {
		cl.tookOver = takeover
	}
	resume := takeover != nil && cl.tookOver == takeover && schedule.IsCommit(c.API)
	if resume {
		close(takeover)
		in.takeover = nil
	}
	in.mu.Unlock()
	if resume {
		in.sleep(cl, in.Limits.Delay/3, nil)
	}
}

func (in *Injector) rebalance(r *request) bool { return in.succeeded(in.k.Group(r.Group).Rebalance()) }

func (in *Injector) moveLeader(r *request) bool { return in.moveLeaders(r.Topic) }

func (in *Injector) moveLeaders(name string) (moved bool) {
	topic := in.k.Topic(name)
	for p := range int32(topic.Partitions()) {
		moved = in.succeeded(topic.MoveLeader(p, in.nextBroker(topic.Leader(p)))) || moved
	}
	return moved
}

func (in *Injector) moveCoordinator(r *request) bool {
	if in.Brokers == 1 {
		return in.succeeded(in.k.Group(r.Group).ReloadCoordinator())
	}
	groups := r.Group != "" && in.moveLeaders("__consumer_offsets")
	transactions := r.Transactional && in.moveLeaders("__transaction_state")
	return groups || transactions
}

func (in *Injector) restartBroker(r *request) bool {
	b := in.k.Broker(r.call.Broker)
	if !in.succeeded(b.Stop()) {
		return false
	}
	in.disconnect(r)
	return in.restored(b.Start())
}

func (in *Injector) evictFetchSessions(*request) bool { return in.k.FetchSessions().EvictAll() > 0 }
