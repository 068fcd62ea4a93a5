// Package effects is the environment of one step of a shard: the time, the timers, and the
// records, responses and events that the step produces. It implements no protocol.
//
// Invariants:
//   - Time never goes back.
//   - Durable state changes only by applying a record. A write and a replay use the same function,
//     so replaying the log restores the state.
//   - A record is applied before it appears in the effects. A [Tx] that rolls back leaves neither
//     records nor changes.
//   - A shard that is loading emits no events.
package effects

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/collections/timerheap"
)

// Phase is the stage of a shard's life cycle.
type Phase uint8

const (
	Loading  Phase = iota // the shard replays its log
	Active                // the shard serves requests
	Unloaded              // the coordinator has moved, and the shard may only be inspected
)

// Context is shared by all protocols of a shard. Protocols read its fields. Only the shard sets
// them.
type Context struct {
	Now      time.Time
	Phase    Phase
	Config   model.Config
	Metadata model.Metadata
	Rand     *rand.Rand
	// MayDescribe and MaxBatchBytes are those of model.Deps, and may be nil.
	MayDescribe   func(principal, topic string) bool
	MaxBatchBytes func() int
	// ReadOnly means that the log rejects the writes of requests.
	ReadOnly bool

	// Timers holds the running timers. Protocols use Start and Stop.
	Timers timerheap.Heap // of *Timer
	// Apply applies a record to the durable state. producerID is -1 outside a transaction.
	Apply func(offset int64, r model.Record, producerID int64)
	// NextOffset orders records. It is the offset that the next record would have if only the
	// shard wrote to the log.
	NextOffset int64

	current model.Effects
	spare   model.Effects // slices from Recycle
}

// BeginStep starts a step at the given time, or at the previous step's time if that is later.
func (c *Context) BeginStep(now time.Time) {
	if now.After(c.Now) {
		c.Now = now
	}
	if c.current.Batches == nil && c.current.Replies == nil && c.current.Events == nil {
		c.current, c.spare = c.spare, model.Effects{}
	}
}

// HasBatches reports whether the current step has written a batch.
func (c *Context) HasBatches() bool { return len(c.current.Batches) > 0 }

// EndStep returns the effects of the current step.
func (c *Context) EndStep() model.Effects {
	fx := c.current
	c.current = model.Effects{}
	return fx
}

// maxRecycled limits the capacity of the slices that a shard keeps for its next step.
const maxRecycled = 4096

// Recycle keeps the reply and event slices for a later step. Batches are too rare to be worth it.
func (c *Context) Recycle(fx model.Effects) {
	if cap(fx.Events) > maxRecycled || cap(fx.Replies) > maxRecycled {
		return
	}
	clear(fx.Replies)
	clear(fx.Events)
	c.spare = model.Effects{Replies: fx.Replies[:0], Events: fx.Events[:0]}
}

// Reply responds to a ticket. Ticket 0 gets no response.
func (c *Context) Reply(t model.Ticket, r kmsg.Response) {
	if t != 0 {
		c.current.Replies = append(c.current.Replies, model.Reply{Ticket: t, Response: r})
	}
}

// Emit adds an event to the group's history, unless the shard is replaying its log.
func (c *Context) Emit(e model.Event) {
	if c.Phase == Loading {
		return
	}
	e.At = c.Now
	c.current.Events = append(c.current.Events, e)
}

// Emitf is Emit with a formatted cause.
func (c *Context) Emitf(e model.Event, format string, args ...any) {
	e.Cause = fmt.Sprintf(format, args...)
	c.Emit(e)
}

// GroupDuration returns a group's own config in milliseconds, such as
// "consumer.session.timeout.ms". ok is false if the group has not set it.
func (c *Context) GroupDuration(group, name string) (d time.Duration, ok bool) {
	if c.Config.GroupConfig == nil {
		return 0, false
	}
	value, ok := c.Config.GroupConfig(group, name)
	if !ok {
		return 0, false
	}
	ms, err := strconv.ParseInt(value, 10, 64)
	return time.Duration(ms) * time.Millisecond, err == nil
}
