package metadata

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Ack is a write with acks=all that waits for a stalled follower.
type Ack struct {
	Done chan struct{}
	Code wire.Code // valid once Done is closed

	partition *Partition
	leader    int32
	offset    int64
	expired   bool
}

// AwaitAck returns an Ack for the batch with the given last offset, which leader has appended.
func (p *Partition) AwaitAck(leader int32, offset int64) *Ack {
	a := &Ack{Done: make(chan struct{}), partition: p, leader: leader, offset: offset}
	p.mu.Lock()
	defer p.mu.Unlock()
	r := p.replication()
	r.acks = append(r.acks, a)
	p.completeAcks()
	return a
}

// Expire ends the wait with REQUEST_TIMED_OUT, unless it has ended.
func (a *Ack) Expire() {
	a.partition.mu.Lock()
	defer a.partition.mu.Unlock()
	a.expired = true
	a.partition.completeAcks()
}

func (p *Partition) completeAcks() {
	if p.replicas == nil {
		return
	}
	p.replicas.acks = slices.DeleteFunc(p.replicas.acks, func(a *Ack) bool {
		switch {
		case p.Deleted.Load():
			a.Code = wire.UnknownTopicOrPartition
		case p.State.Load().Leader != a.leader:
			a.Code = wire.NotLeaderOrFollower
		case p.log.HighWatermark() > a.offset:
		case a.expired:
			a.Code = wire.RequestTimedOut
		default:
			return false
		}
		close(a.Done)
		return true
	})
}
