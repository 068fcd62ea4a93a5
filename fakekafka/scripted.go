package fakekafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/scripted"
	"github.com/fakekafka/fakekafka/internal/check/wait"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Protocol is the group protocol of a scripted member.
type Protocol int

const (
	// Classic is the protocol in which members assign the partitions: JoinGroup, SyncGroup,
	// Heartbeat.
	Classic Protocol = iota
	// Consumer is KIP-848: the broker assigns, members only send ConsumerGroupHeartbeat.
	Consumer
)

// Member describes a scripted member: see [Cluster.Join].
type Member struct {
	// ClientID defaults to "member-1", "member-2" and so on, in order of joining.
	ClientID string
	// InstanceID is group.instance.id and makes it a static member. Default: none.
	InstanceID string
	// Topics is the subscription.
	Topics []string
	// Regex subscribes to the topics that match instead (Consumer only), in the syntax of RE2/J.
	// In a scope it is matched against the short names of the scope's topics.
	Regex string
	// Protocol is Classic by default.
	Protocol Protocol
	// Assignors lists range (the default), roundrobin, sticky or cooperative-sticky in order of
	// preference. With Consumer it names at most one server-side assignor.
	Assignors []string
	// SessionTimeout defaults to 45 s, as in the Java client. With Consumer the broker sets it
	// instead.
	SessionTimeout time.Duration
	// RebalanceTimeout limits the time to rejoin or revoke. It defaults to 5 minutes, the Java
	// client's max.poll.interval.ms.
	RebalanceTimeout time.Duration
	// Rack is client.rack.
	Rack string
	// ByHand makes the test send every request, with Ask and the other methods. Otherwise the member
	// joins, assigns, syncs, revokes and rejoins by itself.
	ByHand bool
	// RefuseRevoke makes the member keep revoked partitions until RefuseRevoke(false) is called.
	RefuseRevoke bool
}

// ScriptedMember is a group member without a client, goroutine or connection. It follows the
// protocol unless the test directs otherwise. Rules, holds and pauses apply to its requests, and
// [Group.Member] finds it by client ID.
//
// It sends no periodic heartbeats. Unless it is silent or paused, its session stays alive and it
// learns of changes at once.
type ScriptedMember struct {
	k     *Cluster
	group string
	name  string
	s     *scripted.Member
}

// Join adds a scripted member to a group, which need not exist. It returns when the member has
// sent all that it can; the join may still wait for other members or the initial rebalance delay.
// An invalid Member fails the test. A rejection by the coordinator does not, and is returned by
// [ScriptedMember.Err].
func (k *Cluster) Join(group string, m Member) *ScriptedMember {
	k.helper.Helper()
	list := k.JoinAll(group, m)
	if len(list) == 0 {
		return &ScriptedMember{k: k, group: group, name: m.ClientID}
	}
	return list[0]
}

// JoinAll makes several scripted members join at the same instant, in their order.
func (k *Cluster) JoinAll(group string, members ...Member) []*ScriptedMember {
	k.helper.Helper()
	if err := k.Group(group).checkID(); err != nil {
		_ = k.reportError("Join", err)
		return nil
	}
	group = k.Name(group)
	specs := make([]scripted.Spec, len(members))
	for i, m := range members {
		s, err := m.spec()
		if err != nil {
			_ = k.reportError(fmt.Sprintf("Join of group %s", group), err)
			return nil
		}
		s.Topics, s.Regex = k.scopedNames(s.Topics), k.scopedRegex(s.Regex)
		specs[i] = s
	}
	for i := range specs { // each member of a valid call takes a number, even if it has a name
		specs[i].Client = cmp.Or(specs[i].Client, k.Name(fmt.Sprintf("member-%d", k.joined.Add(1))))
	}
	scripts, err := k.embedded().Scripts.Add(group, specs)
	if err != nil {
		_ = k.reportError(fmt.Sprintf("Join of group %s", group), err)
		return nil
	}
	list := make([]*ScriptedMember, len(scripts))
	for i, s := range scripts {
		list[i] = &ScriptedMember{k, group, specs[i].Client, s}
		if k.scope != nil {
			concurrent.Append(&k.members, list[i])
		}
	}
	return list
}

// spec checks the description and fills in the defaults, except that of the client ID.
func (m Member) spec() (scripted.Spec, error) {
	s := scripted.Spec{
		Client:     m.ClientID,
		Instance:   m.InstanceID,
		Topics:     m.Topics,
		Regex:      m.Regex,
		Consumer:   m.Protocol == Consumer,
		Assignors:  m.Assignors,
		Rack:       m.Rack,
		Session:    cmp.Or(m.SessionTimeout, 45*time.Second),
		Rebalance:  cmp.Or(m.RebalanceTimeout, 5*time.Minute),
		ByHand:     m.ByHand,
		KeepOnLoss: m.RefuseRevoke,
	}
	if m.Protocol != Classic && m.Protocol != Consumer {
		return s, fmt.Errorf("there is no protocol %d; there are Classic and Consumer", m.Protocol)
	}
	if err := wire.CheckEncodable(m); err != nil {
		return s, err
	}
	if s.Consumer {
		switch {
		case len(s.Assignors) > 1:
			return s, errors.New("with Consumer, Assignors may name at most one server-side assignor")
		case m.SessionTimeout != 0:
			return s, errors.New("SessionTimeout applies only to Classic; with Consumer set group.consumer.session.timeout.ms")
		case len(s.Topics) > 0 && s.Regex != "":
			return s, errors.New("set Topics or Regex, not both")
		}
		return s, nil
	}
	if s.Regex != "" {
		return s, errors.New("a Regex needs Protocol: Consumer; classic clients look the topics up themselves")
	}
	if len(s.Assignors) == 0 {
		s.Assignors = []string{"range"}
	}
	for _, a := range s.Assignors {
		if known := scripted.ClientAssignors(); !slices.Contains(known, a) {
			return s, fmt.Errorf("there is no assignor %q; there are %q", a, known)
		}
	}
	return s, nil
}

// ID returns the member ID, or "" if there is none yet.
func (m *ScriptedMember) ID() string { return m.s.State().ID }

// Epoch returns the generation or member epoch.
func (m *ScriptedMember) Epoch() int32 { return m.s.State().Epoch }

// Owned returns the member's own view of its partitions. After an eviction that it has not
// noticed, this differs from the group's State.
func (m *ScriptedMember) Owned() map[string][]int32 { return m.s.State().Owned }

// Err returns the fatal error that stopped the member, such as FENCED_INSTANCE_ID, or nil.
func (m *ScriptedMember) Err() error { return m.s.State().Err }

// Has waits until Owned returns exactly these partitions or ctx ends.
func (m *ScriptedMember) Has(ctx context.Context, owned map[string][]int32) error {
	owned = m.k.scopedPartitions(owned)
	want := partitionsText(owned)
	g := m.k.Group(m.group)
	hasPartitions := func(explain bool) (wait.Result, string) {
		st, have := m.s.StateNow(), ""
		if explain {
			have = partitionsText(st.Owned)
		}
		if st.Err != nil {
			have += "; it has stopped: " + st.Err.Error()
		}
		return wait.ResultOf(samePartitions(st.Owned, owned) || g.settledAfterGuests(m.name), have)
	}
	err := m.k.waits.Until(ctx, wait.Spec{Wanted: m.name + " with " + want, Group: g.id, AwaitsSearch: true, Check: hasPartitions})
	if err != nil {
		err = fmt.Errorf("%w%s", err, g.missingPartitionsText(Assignment{m.name: owned}))
	}
	return g.explainMembers(err, 0, m.name)
}

// AwaitOwned waits until Owned returns exactly these partitions.
func (m *ScriptedMember) AwaitOwned(tb testing.TB, owned map[string][]int32) {
	tb.Helper()
	m.k.Group(m.group).await(tb, func(ctx context.Context) error { return m.Has(ctx, owned) })
}

func (m *ScriptedMember) do(what string, change func(*scripted.Member)) error {
	m.k.helper.Helper()
	return m.k.reportError(fmt.Sprintf("%s of scripted member %s", what, m.name), m.s.Do(change))
}

// FallSilent stops the member from sending and receiving, like a hung process. FastForward past
// the session timeout then removes it.
func (m *ScriptedMember) FallSilent() error {
	m.k.helper.Helper()
	return m.do("FallSilent", (*scripted.Member).Silence)
}

// Speak ends FallSilent. The member continues from its old state, like a zombie.
func (m *ScriptedMember) Speak() error {
	m.k.helper.Helper()
	return m.do("Speak", (*scripted.Member).Unsilence)
}

// RefuseRevoke sets whether the member keeps partitions that it should revoke.
func (m *ScriptedMember) RefuseRevoke(on bool) error {
	m.k.helper.Helper()
	return m.do("RefuseRevoke", func(s *scripted.Member) { s.KeepRevoked(on) })
}

// ComeBack joins again like a restarted process, with the same instance ID and no member ID. It
// does not leave first.
func (m *ScriptedMember) ComeBack() error {
	m.k.helper.Helper()
	return m.do("ComeBack", (*scripted.Member).Return)
}

// requestTimeout returns a channel that closes after WaitLimit. It bounds a request that the test
// sends.
func (m *ScriptedMember) requestTimeout() (done <-chan struct{}, cancel func()) {
	ctx, cancel := context.WithTimeout(context.Background(), m.k.core.Options.WaitLimit)
	return ctx.Done(), cancel
}

func (m *ScriptedMember) sendRequest(what string, send func(done <-chan struct{}) (wire.Code, error)) ErrorCode {
	m.k.helper.Helper()
	done, cancel := m.requestTimeout()
	defer cancel()
	code, err := send(done)
	if err != nil {
		_ = m.k.reportError(fmt.Sprintf("%s of scripted member %s", what, m.name), err)
		return UnknownServerError
	}
	return ErrorCode(code)
}

// Leave leaves the group until ComeBack, and returns the response's error code.
func (m *ScriptedMember) Leave() ErrorCode {
	m.k.helper.Helper()
	return m.sendRequest("Leave", func(done <-chan struct{}) (wire.Code, error) { return m.s.Leave(done, false) })
}

// LeaveForAWhile sends epoch -2, which a static KIP-848 member uses before a restart. Its
// partitions stay reserved for ComeBack.
func (m *ScriptedMember) LeaveForAWhile() ErrorCode {
	m.k.helper.Helper()
	return m.sendRequest("LeaveForAWhile", func(done <-chan struct{}) (wire.Code, error) { return m.s.Leave(done, true) })
}

// Heartbeat sends a heartbeat and returns the response's error code. A KIP-848 member with ByHand
// joins with its first heartbeat, and acknowledges a revocation in the one after it learns of it.
func (m *ScriptedMember) Heartbeat() ErrorCode {
	m.k.helper.Helper()
	return m.sendRequest("Heartbeat", m.s.Heartbeat)
}

// JoinGroup sends JoinGroup for a classic member with ByHand, and returns the response's error
// code. The first call returns MemberIDRequired. The next returns when the join phase ends.
func (m *ScriptedMember) JoinGroup() ErrorCode {
	m.k.helper.Helper()
	return m.sendByHand("JoinGroup", m.s.JoinGroup)
}

// SyncGroup sends SyncGroup for a classic member with ByHand, and returns the response's error
// code. A leader includes the assignment.
func (m *ScriptedMember) SyncGroup() ErrorCode {
	m.k.helper.Helper()
	return m.sendByHand("SyncGroup", m.s.SyncGroup)
}

func (m *ScriptedMember) sendByHand(what string, send func(done <-chan struct{}) (wire.Code, error)) ErrorCode {
	m.k.helper.Helper()
	if !m.s.ByHand() {
		err := errors.New("it joins and syncs by itself; set ByHand: true and Protocol: Classic")
		_ = m.k.reportError(what+" of scripted member "+m.name, err)
		return UnknownServerError
	}
	return m.sendRequest(what, send)
}

// Commit commits an offset, even for a partition that the member does not own, and returns the
// response's error code. It fails the test after [WaitLimit]. If a hold will block it, call it on
// another goroutine.
func (m *ScriptedMember) Commit(topic string, partition int32, offset int64) ErrorCode {
	m.k.helper.Helper()
	topic = m.k.Name(topic)
	return m.sendRequest("Commit", func(done <-chan struct{}) (wire.Code, error) { return m.s.Commit(done, topic, partition, offset) })
}

// Ask sends a request as this member and returns the response. The caller sets Version. Ask fills
// in an empty group, member ID, instance ID and generation, but not the epoch of
// ConsumerGroupHeartbeat, where 0 means join. A member with ByHand adopts the response's member
// ID, epoch and assignment.
func (m *ScriptedMember) Ask(req kmsg.Request) (kmsg.Response, error) {
	m.k.helper.Helper()
	done, cancel := m.requestTimeout()
	defer cancel()
	if req == nil {
		err := errors.New("the request is nil")
		return nil, m.k.reportError(fmt.Sprintf("Ask of scripted member %s", m.name), err)
	}
	resp, err := m.s.Ask(done, req)
	return resp, m.k.reportError(fmt.Sprintf("Ask of scripted member %s", m.name), err)
}
