package coordinator

import (
	"fmt"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/groupcontrol"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
)

// Controls has the test's calls that change a group or wait for one. Each enters the control loop and
// waits for it, so none may be called on the loop. A control survives a move of the coordinator.
type Controls struct{ co *Groups }

// NewControls returns the controls of a coordinator's groups.
func NewControls(co *Groups) *Controls { return &Controls{co} }

// onPartition calls do on the loop with a group's partition of __consumer_offsets. It creates that
// topic if needed.
func (c *Controls) onPartition(group string, do func(now time.Time, p *metadata.Partition) error) (err error) {
	ok := c.co.Loop.Do(func() {
		if _, err = c.co.Meta.EnsureOffsetsTopic(); err == nil {
			err = do(c.co.Clock.Now(), c.co.logOf(protocol.OffsetsTopic, group))
		}
	})
	if !ok {
		return eventloop.ErrClosed
	}
	return err
}

// onShard calls do on the loop with a group's shard, and waits until the scripted members have reacted.
func (c *Controls) onShard(group string, do func(now time.Time, sh *shard) error) error {
	defer c.co.observer.AwaitIdle(group)
	return c.onPartition(group, func(now time.Time, p *metadata.Partition) error {
		sh := c.co.shards[p.Index]
		if sh == nil {
			return fmt.Errorf("group %q has no coordinator: broker %v of %s-%d is stopped",
				group, p.State.Load().Replicas, protocol.OffsetsTopic, p.Index)
		}
		c.co.dirty[p.Index] = struct{}{}
		sh.revisingSteps++
		return do(now, sh)
	})
}

// Run runs one step of a group's shard and applies its effects.
func (c *Controls) Run(group string, step func(now time.Time, s *groups.Shard) (groups.Effects, error)) error {
	return c.onShard(group, func(now time.Time, sh *shard) error {
		fx, err := step(now, sh.Shard)
		c.co.apply(now, sh, fx)
		return err
	})
}

// MoveCoordinator makes a broker the leader of a group's partition of __consumer_offsets.
func (c *Controls) MoveCoordinator(group string, to int32) error {
	return c.onPartition(group, func(_ time.Time, p *metadata.Partition) error { return c.co.Meta.SetLeader(p, to) })
}

// ReloadCoordinator makes the group's coordinator discard its in-memory state and replay its log,
// as after a broker restart.
func (c *Controls) ReloadCoordinator(group string) error {
	return c.onPartition(group, func(now time.Time, p *metadata.Partition) error {
		if sh := c.co.shards[p.Index]; sh != nil {
			c.co.unload(now, sh, false)
		}
		c.co.follow(now, p)
		return nil
	})
}

// Evict removes members as a session timeout would, in the given order. The group computes one
// assignment for all of them. It returns how many it removed, or an error if it removed none.
func (c *Controls) Evict(group, cause string, members ...string) (evicted int, err error) {
	return c.onMembers(group, members, func(now time.Time, s *groups.Shard, member string) (groups.Effects, error) {
		return s.Evict(now, group, member, cause)
	})
}

// Fence makes the next request of each member fail. It returns an error only if it fenced none.
func (c *Controls) Fence(group string, members ...string) error {
	_, err := c.onMembers(group, members, func(now time.Time, s *groups.Shard, member string) (groups.Effects, error) {
		return s.Fence(now, group, member)
	})
	return err
}

// onMembers runs a step for each member, in the given order and in one turn of the loop. It returns
// how many steps succeeded. Some members may have left since the caller looked them up, so it returns
// an error only if all steps failed.
func (c *Controls) onMembers(group string, members []string, step func(time.Time, *groups.Shard, string) (groups.Effects, error)) (done int, err error) {
	err = c.onShard(group, func(now time.Time, sh *shard) (last error) {
		for _, member := range members {
			fx, err := step(now, sh.Shard, member)
			c.co.apply(now, sh, fx)
			if last = err; err == nil {
				done++
			}
		}
		if done > 0 {
			return nil
		}
		return last
	})
	return done, err
}

// Hold blocks a group at a step inside its coordinator. Unlike Shard.Hold, it counts the holds of a step.
func (c *Controls) Hold(group string, step groups.Step) error {
	return c.onShard(group, func(time.Time, *shard) error {
		groupcontrol.Update(&c.co.controls, group, func(of *groupcontrol.Controls) { of.Holds = append(of.Holds, string(step)) })
		return nil
	})
}

// Release undoes one call of Hold. Unlike other controls, it needs no coordinator.
func (c *Controls) Release(group string, step groups.Step) error {
	defer c.co.observer.AwaitIdle(group)
	return c.onPartition(group, func(now time.Time, p *metadata.Partition) error {
		if sh := c.co.shards[p.Index]; sh != nil {
			c.co.dirty[p.Index] = struct{}{}
			c.co.apply(now, sh, sh.Release(now, group, step))
		} else if groupcontrol.Release(&c.co.controls, group, string(step)) {
			c.co.Journal.Add(groups.Event{At: now, Group: group, Kind: groups.EventReleased, Cause: fmt.Sprintf("step %s was released", step)})
		}
		return nil
	})
}
