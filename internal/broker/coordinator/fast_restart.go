package coordinator

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/eventloop"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// restartCheckInterval is how often FastRestart looks for members that a group waits for.
const restartCheckInterval = 100 * time.Millisecond

// maxJoinWaits is how often one join waits. A wait can reveal a close that the broker had not read, or
// another member can disconnect meanwhile.
const maxJoinWaits = 3

// sessionSkipped marks the shortcut in the timeline.
const sessionSkipped = "its client has no connection left; -fast-restart skipped its session timeout"

// FastRestart implements the flag -fast-restart. It ends the session and the open transactions of a
// killed member as soon as another client waits for it. Its state belongs to the loop.
type FastRestart struct {
	co        *Groups
	producers map[string][]*transport.Conn // the connections of each transactional ID
	delayed   map[string]int               // the number of joins that beforeJoin delays, by group
}

// NewFastRestart returns the shortcut. The caller adds Stage to the request chain and starts Run.
func NewFastRestart(co *Groups) *FastRestart {
	co.fastRestart = true
	return &FastRestart{co: co, producers: map[string][]*transport.Conn{}, delayed: map[string]int{}}
}

// HasFastRestart reports whether NewFastRestart was called.
func (co *Groups) HasFastRestart() bool { return co.fastRestart }

// Run ends the sessions that groups wait for, until the cluster closes.
func (f *FastRestart) Run() {
	for eventloop.SleepUnless(restartCheckInterval, f.co.Runner.Done()) {
		f.co.Loop.Do(func() {
			for _, group := range f.co.clients.Occupied() {
				f.endAwaited(group)
			}
			f.forgetProducers()
		})
	}
}

func (f *FastRestart) endAwaited(group string) {
	if f.delayed[group] > 0 {
		return // that join removes the members itself, so that no other takes their partitions first
	}
	isClosed := func(c *members.Client) bool { return !c.Link().Open }
	if slices.ContainsFunc(f.co.clients.Group(group).Clients(), isClosed) {
		s, _ := f.co.State(group)
		f.endGone(group, f.co.Awaited(s))
	}
}

// endGone ends the transactions and sessions of the members that are gone. Transactions come first,
// so that the next owner of a partition finds no pending offsets.
func (f *FastRestart) endGone(group string, disconnected []Disconnected) {
	for _, d := range disconnected {
		if d.IsGone() {
			f.abortTransactions(group, d)
			f.co.detectAbsence(membership{group, d.ID}, true)
			f.evict(group, d.ID)
		}
	}
}

func (f *FastRestart) evict(group, member string) {
	now, sh := f.co.Clock.Now(), f.co.shardNow(group)
	effects, _ := sh.Evict(now, group, member, sessionSkipped) // if the log is read-only, the session continues
	f.co.dirty[sh.partition] = struct{}{}
	f.co.apply(now, sh, effects)
}

// Stage is the request stage that removes killed members before a join, and records which
// connections have member IDs and transactions.
func (f *FastRestart) Stage(r *transport.Request, next transport.Handler) (protocol.Response, error) {
	if joiner, isJoin := wire.JoinOf(r.Body); isJoin {
		if err := f.beforeJoin(r, joiner); err != nil {
			return nil, err
		}
	}
	f.noteProducer(r)
	f.noteShareMember(r)
	resp, err := next(r)
	if join, ok := resp.(*kmsg.JoinGroupResponse); ok && wire.Code(join.ErrorCode) == wire.MemberIDRequired {
		f.notePending(r, join.MemberID)
	}
	return resp, err
}

// beforeJoin delays a new member's join until the disconnected members have had time to reconnect,
// and removes those that have not. If the join came first, the group could reject it for the old
// member's instance ID or assignor, and librdkafka would ask for its partitions only 5 s later.
func (f *FastRestart) beforeJoin(r *transport.Request, joiner wire.Member) error {
	if r.Key == wire.JoinGroup && joiner.ID != "" {
		return nil
	}
	group := wire.GroupOf(r.Body)
	wait, err := eventloop.Call(f.co.Loop, func() time.Duration {
		wait := f.makeWay(r, joiner)
		if wait > 0 {
			f.delayed[group]++
		}
		return wait
	})
	if err != nil || wait <= 0 {
		return err
	}
	defer f.co.Loop.Post(func() {
		f.delayed[group]--
		if f.delayed[group] == 0 {
			delete(f.delayed, group)
		}
	})
	for i := 0; i < maxJoinWaits && wait > 0 && err == nil; i++ {
		wait, err = f.delayJoin(r, joiner, wait)
	}
	return err
}

// delayJoin waits, and then returns the result of makeWay.
func (f *FastRestart) delayJoin(r *transport.Request, joiner wire.Member, wait time.Duration) (time.Duration, error) {
	ctx, cancel := context.WithTimeout(context.Background(), wait)
	defer cancel()
	if err := r.WaitFor(transport.ForTimer, ctx.Done(), transport.DropRequest); err != nil {
		return 0, err
	}
	return eventloop.Call(f.co.Loop, func() time.Duration { return f.makeWay(r, joiner) })
}

// makeWay removes the members that are gone, and returns how long the join should wait for others.
func (f *FastRestart) makeWay(r *transport.Request, joiner wire.Member) (wait time.Duration) {
	group, isJoinGroup := wire.GroupOf(r.Body), r.Key == wire.JoinGroup
	s, _ := f.co.State(group)
	// The broker may read a close at any moment. If this check came second, both could miss it.
	hasUnreadClose := slices.ContainsFunc(s.Members, func(m groups.MemberState) bool {
		return isCloseUnread(f.co.clients.Group(group).Connections(m.ID))
	})
	candidates := slices.DeleteFunc(f.co.disconnected(s, r.ClientID), func(d Disconnected) bool {
		return d.Why != ClosedAll || d.ID == joiner.ID
	})
	for _, d := range candidates {
		if takesOver := isJoinGroup && joiner.Instance != nil && *joiner.Instance == d.InstanceID; takesOver {
			f.abortTransactions(group, d) // Kafka itself replaces the member, without a rebalance
			return 0
		}
		wait = max(wait, d.graceLeft())
	}
	f.endGone(group, candidates)

	switch {
	case hasUnreadClose: // that member still counts as heartbeating
		return reconnectGrace + restartCheckInterval
	case isJoinGroup && f.co.anyHeartbeats(s):
		return 0 // the others need a heartbeat interval to rejoin, and Run acts meanwhile
	}
	return wait
}

// isCloseUnread reports whether a client has closed all of a member's connections, and the broker has
// yet to notice that for one of them.
func isCloseUnread(clients []*members.Client) bool {
	open := slices.DeleteFunc(clients, func(c *members.Client) bool { return !c.Link().Open })
	return len(open) > 0 && !slices.ContainsFunc(open, func(c *members.Client) bool { return !c.Abandoned() })
}

// shareMember is the member that a connection has last named in a request to a partition's leader.
type shareMember membership

// noteShareMember records the connections on which a member of a share group fetches and acknowledges.
// Only the first of a series of such requests enters the loop.
func (f *FastRestart) noteShareMember(r *transport.Request) {
	var group, member *string
	switch req := r.Body.(type) {
	case *kmsg.ShareFetchRequest:
		group, member = req.GroupID, req.MemberID
	case *kmsg.ShareAcknowledgeRequest:
		group, member = req.GroupID, req.MemberID
	}
	if group == nil || member == nil {
		return
	}
	last := transport.Slot[shareMember](r.Session)
	if *last == (shareMember{*group, *member}) {
		return
	}
	m := shareMember{strings.Clone(*group), strings.Clone(*member)} // they may refer to the request's frame
	*last = m
	client := f.co.senderOf(r)
	f.co.Loop.Post(func() { f.co.clients.Group(m.group).NoteSender(m.member, client) })
}

// pendingMember is the latest member ID that a connection has received with MEMBER_ID_REQUIRED.
type pendingMember membership

// notePending covers a client that is killed between its two JoinGroup requests. It is no member
// yet, but a rebalance waits for it until its session timeout.
func (f *FastRestart) notePending(r *transport.Request, member string) {
	conn, pending := r.Conn(), transport.Slot[pendingMember](r.Session)
	if pending.member == "" {
		r.Session.OnClose(func() {
			if !conn.WasCutOff() {
				f.co.Runner.Go(func() { f.endPending(*pending) })
			}
		})
	}
	*pending = pendingMember{wire.GroupOf(r.Body), member}
}

func (f *FastRestart) endPending(p pendingMember) {
	if !eventloop.SleepUnless(reconnectGrace, f.co.Runner.Done()) {
		return
	}
	f.co.Loop.Do(func() {
		if s, _ := f.co.State(p.group); slices.Contains(s.PendingMembers, p.member) {
			f.evict(p.group, p.member)
		}
	})
}
