package scripted

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Deps lists what a Driver needs from lower layers.
type Deps struct {
	eventloop.Env
	Meta    *metadata.Store
	Journal *journal.Journal
	Groups  *coordinator.Groups
	Release *release.Release // nil for the default release
	// Served reports whether an API has a handler.
	Served func(wire.Key) bool
}

// Faults is the part of fault injection that scripted members consult on the loop.
type Faults interface {
	MayApply(*transport.Request) bool
	Paused(client, member string, broker int32, key wire.Key) bool
}

// NewDriver returns a driver without members. Call Attach before adding one.
func NewDriver(d Deps) *Driver {
	return &Driver{Deps: d, byGroup: map[string][]*Member{}, queues: map[string]*requestQueue{}, readers: map[string]map[string]int{}}
}

// Attach sets the faults, and the handler for requests that cannot run on the loop.
func (dr *Driver) Attach(f Faults, h transport.Handler) {
	dr.faults, dr.handle, dr.topics = f, h, dr.Meta.Load()
}

// InFlight describes the requests that have no response yet. It runs on the loop.
func (dr *Driver) InFlight() (busy []string) {
	for _, group := range sorted.Keys(dr.byGroup) {
		for _, s := range dr.byGroup[group] {
			if s.inFlight && s.Link().Reachable() && !dr.Groups.Clients(group).KeepsOut(&s.client) {
				busy = append(busy, fmt.Sprintf("a request of scripted member %q is in flight", s.spec.Client))
			}
		}
	}
	return busy
}

// These bound AwaitIdle. A rule's callback may block one scripted request, or keep causing new ones.
const (
	requestTimeout = 2 * time.Second
	idleTimeout    = 30 * time.Second
)

// AwaitIdle waits until the scripted members have done everything that needs no time to pass. It
// does not wait for the hooks of other scopes than that of name, which is a group or a scope's prefix.
// It must not be called on the loop.
func (dr *Driver) AwaitIdle(name string) {
	scope, began := journal.ScopeOf(name), time.Now()
	blocksRequests := eventloop.HasTurn() // its own request and all others wait for the caller
	isIdle := func() bool {
		isBusy := !blocksRequests && dr.hasBusyQueue(scope)
		return len(dr.ready) == 0 && dr.Groups.Flushed() && !isBusy && !dr.Loop.Due(dr.Clock.Now())
	}
	// Many requests can take long on a busy machine, so each one restarts the time.
	for left := requestTimeout; left > 0; {
		ctx, cancel := context.WithTimeout(context.Background(), left)
		err := dr.Loop.Await(ctx, isIdle)
		cancel()
		if !errors.Is(err, context.DeadlineExceeded) {
			return
		}
		left = min(requestTimeout-time.Since(dr.latestTurn(scope)), idleTimeout-time.Since(began))
	}
	dr.Journal.NoteTimeLimitIn(scope, "a call continues", time.Since(began).Truncate(time.Second), "scripted members are still reacting")
}

// Driver runs the scripted members of a cluster on the control loop.
type Driver struct {
	Deps
	faults Faults
	handle transport.Handler

	added   int
	byGroup map[string][]*Member // the members that have not left, in the order of Add
	ready   []*Member
	waiting []*Member                 // the members that wait for their retryAt
	queues  map[string]*requestQueue  // by scope
	readers map[string]map[string]int // the number of members that watch a topic, by topic and group
	topics  *metadata.Snapshot        // at the latest TopicsChanged
}

// Stopped describes the group's scripted members that have stopped, and why.
func (dr *Driver) Stopped(group string) (stopped []string) {
	dr.Loop.Inspect(func() {
		for _, s := range dr.byGroup[group] {
			if s.err != nil {
				stopped = append(stopped, fmt.Sprintf("%s has stopped: %v", s.spec.Client, s.err))
			}
		}
	})
	return stopped
}

// Add makes members join a group, in order and within one turn of the loop.
func (dr *Driver) Add(group string, specs []Spec) ([]*Member, error) {
	list := make([]*Member, len(specs))
	for i, spec := range specs {
		list[i] = &Member{driver: dr, group: group, spec: spec, keepsRevoked: spec.KeepOnLoss, owned: map[string][]int32{}}
		list[i].client = members.Client{Peer: list[i], ID: spec.Client, Scripted: true, Manual: spec.ByHand}
	}
	var err error
	ok := dr.Loop.Do(func() {
		if _, err = dr.Meta.EnsureOffsetsTopic(); err != nil {
			return
		}
		for _, s := range list {
			dr.added++
			s.order = dr.added
			dr.track(s)
			dr.wake(s)
		}
		dr.Loop.FinishTurn(dr.Clock.Now())
	})
	if !ok {
		return nil, eventloop.ErrClosed
	}
	if err != nil {
		return nil, err
	}
	dr.AwaitIdle(group)
	return list, nil
}

// track adds a member to its group's list, or removes it if it has left.
func (dr *Driver) track(s *Member) {
	list := dr.byGroup[s.group]
	i, listed := slices.BinarySearchFunc(list, s, func(a, b *Member) int { return cmp.Compare(a.order, b.order) })
	switch left := s.phase == phaseLeft; {
	case !left && !listed:
		dr.byGroup[s.group] = slices.Insert(list, i, s)
		if s.spec.Regex != "" {
			dr.setTopics(s, []string{anyTopic})
		} else {
			dr.setTopics(s, s.spec.Topics)
		}
	case left && listed:
		dr.setTopics(s, nil)
		if dr.byGroup[s.group] = slices.Delete(list, i, i+1); len(list) == 1 {
			delete(dr.byGroup, s.group)
		}
	}
}

// wake queues a member, so that Settle lets it act.
func (dr *Driver) wake(s *Member) {
	if !s.queued {
		s.queued = true
		dr.ready = append(dr.ready, s)
	}
}

// GroupEvent notifies a group's scripted members of an event that their next heartbeat would
// reveal.
func (dr *Driver) GroupEvent(ev groups.Event) {
	list := dr.byGroup[ev.Group]
	if len(list) == 0 {
		return
	}
	if ev.Kind == groups.EventLoaded { // the coordinator is back, so retry now
		for _, s := range list {
			s.retryAt = time.Time{}
		}
	}
	switch ev.Kind {
	case groups.EventRebalance, groups.EventTarget, groups.EventEpoch, groups.EventRevoked, groups.EventLoaded, groups.EventConverted:
		for _, s := range list {
			dr.notify(s)
		}
	case groups.EventExpired, groups.EventEvicted, groups.EventLeft:
		for _, s := range list {
			if s.spec.Consumer || s.id == ev.Member { // the removed member's partitions may be free now
				dr.notify(s)
			}
		}
	}
}

// Prompt makes a member send a heartbeat.
func (dr *Driver) Prompt(c *members.Client) { dr.notify(c.Peer.(*Member)) }

func (dr *Driver) notify(s *Member) {
	s.notified = true
	dr.wake(s)
}

// TopicsChanged notifies the members of a new metadata snapshot. If only some topics have changed, it omits
// the groups that cannot read them. It also omits those of a scope if only the topics of other scopes have
// changed, because their rules would count the heartbeats.
func (dr *Driver) TopicsChanged() {
	before, now := dr.topics, dr.Meta.Load()
	dr.topics = now
	for _, group := range dr.concernedGroups(before, now) {
		if scope := journal.ScopeOf(group); scope != "" && now.LooksSameTo(scope, before) {
			continue
		}
		for _, s := range dr.byGroup[group] {
			if s.spec.Consumer {
				dr.notify(s)
			} else {
				s.checkTopics()
			}
		}
	}
}

// concernedGroups returns the sorted groups that a change of the metadata may concern.
func (dr *Driver) concernedGroups(before, now *metadata.Snapshot) []string {
	changed, isKnown := now.ChangedSince(before.Version)
	if !isKnown || len(changed) == 0 || slices.Contains(changed, protocol.OffsetsTopic) || !slices.Equal(before.Brokers, now.Brokers) {
		return sorted.Keys(dr.byGroup)
	}
	var ids []string
	for _, topic := range append(changed, anyTopic) {
		ids = slices.AppendSeq(ids, maps.Keys(dr.readers[topic]))
	}
	sorted.Sort(ids)
	return slices.Compact(ids)
}

// anyTopic stands for the topics of a member that may depend on any of them.
const anyTopic = ""

// countReader adds n to the number of a group's members that watch some topics.
func (dr *Driver) countReader(s *Member, topics []string, n int) {
	for _, topic := range topics {
		if dr.readers[topic] == nil {
			dr.readers[topic] = map[string]int{}
		}
		if dr.readers[topic][s.group] += n; dr.readers[topic][s.group] == 0 {
			delete(dr.readers[topic], s.group)
		}
		if len(dr.readers[topic]) == 0 {
			delete(dr.readers, topic)
		}
	}
}

// setTopics records the topics whose changes a member must notice. A classic leader has those of all members.
func (dr *Driver) setTopics(s *Member, topics []string) {
	dr.countReader(s, s.watched, -1)
	dr.countReader(s, topics, 1)
	s.watched = topics
}

// Resumed wakes the members that a scope may have paused, because a pause has ended.
func (dr *Driver) Resumed(scope string) {
	for _, group := range sorted.Keys(dr.byGroup) {
		if !journal.Visible(scope, group) {
			continue
		}
		for _, s := range dr.byGroup[group] {
			dr.notify(s)
		}
	}
}

// BeforeTimers renews the expiring sessions of live scripted members, which send no periodic
// heartbeats.
func (dr *Driver) BeforeTimers(now time.Time, sh *groups.Shard) {
	if len(dr.byGroup) == 0 {
		return
	}
	for {
		t, ok := sh.NextTimer(func(t groups.Timer) bool {
			if t.Kind != "session" || t.Deadline.After(now) {
				return false
			}
			c := dr.Groups.Clients(t.Group).Client(t.Member)
			return c != nil && c.Scripted && c.Link().Reachable()
		})
		if !ok {
			return
		}
		sh.Touch(now, t.Group, t.Member)
	}
}

// Deadline returns when the next retry is due.
func (dr *Driver) Deadline() (at time.Time, ok bool) {
	for _, s := range dr.waiting {
		if !ok || s.retryAt.Before(at) {
			at, ok = s.retryAt, true
		}
	}
	return at, ok
}

// Tick wakes the members whose retry is due.
func (dr *Driver) Tick(now time.Time) {
	kept := dr.waiting[:0]
	for _, s := range dr.waiting {
		if s.retryAt.After(now) {
			kept = append(kept, s)
			continue
		}
		s.retryAt = time.Time{}
		dr.notify(s)
	}
	clear(dr.waiting[len(kept):])
	dr.waiting = kept
}

// maxScriptSteps limits the members' actions within one instant. Only an endless loop reaches it.
const maxScriptSteps = 1 << 20

// Settle lets the members act, and the shards flush the results, until no member has anything to
// do.
func (dr *Driver) Settle(now time.Time) {
	for n := 0; len(dr.ready) > 0; {
		for len(dr.ready) > 0 {
			list := dr.ready
			dr.ready = nil
			for _, s := range list {
				s.queued = false
				s.act()
			}
			if n += len(list); n > maxScriptSteps {
				dr.Runner.Bug("the scripted members of %q never become idle", list[0].group)
				dr.ready = nil
				return
			}
		}
		dr.Groups.Flush(now)
	}
}
