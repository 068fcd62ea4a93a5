package groups

import (
	"math/rand/v2"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/internal/classic"
	"github.com/fakekafka/fakekafka/groups/internal/consumer"
	"github.com/fakekafka/fakekafka/groups/internal/control"
	"github.com/fakekafka/fakekafka/groups/internal/directory"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/migration"
	"github.com/fakekafka/fakekafka/groups/internal/offsets"
	"github.com/fakekafka/fakekafka/groups/internal/roster"
	"github.com/fakekafka/fakekafka/groups/internal/share"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
	"github.com/fakekafka/fakekafka/groups/internal/streams"
	"github.com/fakekafka/fakekafka/internal/kafka/errcode"
)

// Shard holds the groups, members and offsets of one partition of __consumer_offsets. It is not
// safe for concurrent use.
//
// Requests get COORDINATOR_LOAD_IN_PROGRESS until Loaded is called, and NOT_COORDINATOR after
// Unload.
type Shard struct {
	ctx       *effects.Context
	groups    *directory.Directory
	controls  *control.Enforcer
	shortcuts *shortcut.Switches
	topics    map[string]bool // caches those that matter to the groups; nil after each record

	router   *migration.Router
	classic  *classic.Coordinator
	consumer *consumer.Coordinator
	share    *share.Coordinator
	streams  *streams.Coordinator
	offsets  *offsets.Manager
}

// NewShard returns a shard in the loading state.
func NewShard(cfg Config, d Deps) *Shard {
	if d.Metadata == nil {
		d.Metadata = noTopics{}
	}
	if d.Rand == nil {
		d.Rand = rand.New(rand.NewPCG(uint64(d.Partition), 0))
	}
	ctx := &effects.Context{
		Config: cfg, Metadata: d.Metadata, Rand: d.Rand, MayDescribe: d.MayDescribe, MaxBatchBytes: d.MaxBatchBytes,
	}
	s := &Shard{ctx: ctx, groups: directory.New(), shortcuts: new(shortcut.SwitchesFor(&cfg))}
	ctx.Apply = s.apply
	s.controls = control.NewEnforcer(ctx, s.groups, d.Controls)
	env := &roster.Env{Ctx: ctx, Groups: s.groups, Controls: s.controls, Shortcuts: s.shortcuts}
	s.share, s.streams = share.NewCoordinator(env), streams.NewCoordinator(env)
	s.router = migration.NewRouter(ctx, s.groups, s.controls, s.shortcuts, s.streams)
	s.classic, s.consumer = s.router.Classic, s.router.Consumer
	s.offsets = offsets.NewManager(ctx, s.groups, s.classic.NewSimpleGroup)
	return s
}

// Handle processes one request. If the effects have no reply for its ticket, the request is
// waiting: a join for other members, a sync for the leader, or a heartbeat for the turn's end.
func (s *Shard) Handle(now time.Time, c Command) Effects {
	s.ctx.BeginStep(now)
	switch s.ctx.Phase {
	case effects.Loading:
		s.ctx.Reply(c.Ticket, Refuse(c.Request, errcode.CoordinatorLoadInProgress))
	case effects.Unloaded:
		s.ctx.Reply(c.Ticket, Refuse(c.Request, errcode.NotCoordinator))
	default:
		s.dispatch(c)
	}
	return s.endStep()
}

func (s *Shard) dispatch(c Command) {
	switch req := c.Request.(type) {
	case *kmsg.JoinGroupRequest:
		s.router.Join(c, req)
	case *kmsg.SyncGroupRequest:
		s.router.Sync(c, req)
	case *kmsg.HeartbeatRequest:
		s.router.Heartbeat(c, req)
	case *kmsg.LeaveGroupRequest:
		s.router.Leave(c, req)
	case *kmsg.DescribeGroupsRequest:
		s.classic.Describe(c, req)
	case *kmsg.ListGroupsRequest:
		s.listGroups(c, req)
	case *kmsg.DeleteGroupsRequest:
		s.deleteGroups(c, req)
	case *kmsg.OffsetCommitRequest:
		s.offsets.Commit(c, req)
	case *kmsg.TxnOffsetCommitRequest:
		s.offsets.CommitInTransaction(c, req)
	case *kmsg.OffsetFetchRequest:
		s.offsets.Fetch(c, req)
	case *kmsg.OffsetDeleteRequest:
		s.offsets.Delete(c, req)
	case *kmsg.ConsumerGroupHeartbeatRequest:
		s.consumer.Heartbeat(c, req)
	case *kmsg.ConsumerGroupDescribeRequest:
		s.consumer.Describe(c, req)
	case *kmsg.ShareGroupHeartbeatRequest:
		s.share.Heartbeat(c, req)
	case *kmsg.ShareGroupDescribeRequest:
		s.share.Describe(c, req)
	case *kmsg.AlterShareGroupOffsetsRequest:
		s.share.AlterOffsets(c, req)
	case *kmsg.DeleteShareGroupOffsetsRequest:
		s.share.DeleteOffsets(c, req)
	case *kmsg.StreamsGroupHeartbeatRequest:
		s.streams.Heartbeat(c, req)
	case *kmsg.StreamsGroupDescribeRequest:
		s.streams.Describe(c, req)
	default:
		s.ctx.Reply(c.Ticket, Refuse(c.Request, errcode.UnsupportedVersion))
	}
}

// Flush does the work that several requests can share. Call it once after each turn of requests.
func (s *Shard) Flush(now time.Time) Effects {
	s.ctx.BeginStep(now)
	if s.ctx.Phase == effects.Active {
		s.consumer.Flush()
	}
	return s.endStep()
}

// Recycle lets the shard reuse the reply and event slices of processed effects. Their elements
// still belong to the driver. Calling it is optional.
func (s *Shard) Recycle(fx Effects) { s.ctx.Recycle(fx) }

func (s *Shard) endStep() Effects {
	if s.ctx.HasBatches() {
		s.groups.BatchWritten()
		s.topics = nil
	}
	fx := s.ctx.EndStep()
	s.controls.DropStaleFences(fx.Events)
	return fx
}
