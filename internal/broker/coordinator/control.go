package coordinator

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// MoveCoordinator makes a broker the coordinator of a group, by making it the leader of the group's
// partition of __consumer_offsets.
func (co *Groups) MoveCoordinator(group string, to int32) error {
	var err error
	ok := co.Loop.Do(func() {
		var t *metadata.Topic
		if t, err = co.Meta.EnsureOffsetsTopic(); err == nil {
			err = co.Meta.SetLeader(t.Partitions[GroupPartition(group, len(t.Partitions))], to)
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// ReloadCoordinator makes the group's coordinator discard its in-memory state and replay its log,
// as after a broker restart.
func (co *Groups) ReloadCoordinator(group string) error {
	var err error
	ok := co.Loop.Do(func() {
		var t *metadata.Topic
		if t, err = co.Meta.EnsureOffsetsTopic(); err != nil {
			return
		}
		p := t.Partitions[GroupPartition(group, len(t.Partitions))]
		now := co.Clock.Now()
		if sh := co.shards[p.Index]; sh != nil {
			co.unload(now, sh)
		}
		co.follow(now, p)
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// groupShard returns a group's shard, on whichever broker it is. It creates __consumer_offsets if
// that does not exist yet. It runs on the loop.
func (co *Groups) groupShard(group string) (*shard, error) {
	t, err := co.Meta.EnsureOffsetsTopic()
	if err != nil {
		return nil, err
	}
	p := GroupPartition(group, len(t.Partitions))
	sh := co.shards[p]
	if sh == nil {
		return nil, fmt.Errorf("group %q has no coordinator: broker %v of %s-%d is stopped", group, t.Partitions[p].State.Load().Replicas, protocol.OffsetsTopic, p)
	}
	return sh, nil
}

// Control runs a test control on the group's shard, on the loop, and applies its effects. It then
// waits until the scripted members have reacted.
func (co *Groups) Control(group string, do func(now time.Time, s *groups.Shard) (groups.Effects, error)) error {
	return co.control(group, func(now time.Time, sh *shard) error {
		fx, err := do(now, sh.Shard)
		co.apply(now, sh, fx)
		return err
	})
}

// control is Control for a function that applies its own effects.
func (co *Groups) control(group string, do func(now time.Time, sh *shard) error) error {
	var err error
	ok := co.Loop.Do(func() {
		var sh *shard
		if sh, err = co.groupShard(group); err != nil {
			return
		}
		err = do(co.Clock.Now(), sh)
		co.dirty[sh.partition] = struct{}{}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	co.observer.AwaitIdle()
	return err
}
