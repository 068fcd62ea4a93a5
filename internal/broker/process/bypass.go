package process

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file finds the processes whose clients use the cluster's address instead of the process's.
// A crash does not cut such clients off, so the test checks a clean shutdown by mistake.

// Bypass is a crashed process that has had no connection so far, and the client that probably belongs
// to it. A producer connects only at its first write, so a later incarnation can still refute a Bypass.
type Bypass struct {
	Scope, ClientID, Message string
	Group                    string // "" for a consumer without a group
	FailsTest                bool   // if it remains until the test's end

	name, fullName string // of the process
	crashes        int
}

// newcomer is whether a connection has sent a JoinGroup without a member ID, and has yet to join.
type newcomer bool

// becomesMember reports whether a response makes a new member. It is false for an old member that
// has merely reconnected.
func becomesMember(r *transport.Request, resp protocol.Response) bool {
	switch resp := resp.(type) {
	case *kmsg.JoinGroupResponse:
		isNew := transport.Slot[newcomer](r.Session)
		*isNew = *isNew || r.Body.(*kmsg.JoinGroupRequest).MemberID == ""
		if resp.ErrorCode == 0 && *isNew {
			*isNew = false
			return true
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && r.Body.(*kmsg.ConsumerGroupHeartbeatRequest).MemberEpoch == 0
	case *kmsg.ShareGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && r.Body.(*kmsg.ShareGroupHeartbeatRequest).MemberEpoch == 0
	case *kmsg.StreamsGroupHeartbeatResponse:
		return resp.ErrorCode == 0 && r.Body.(*kmsg.StreamsGroupHeartbeatRequest).MemberEpoch == 0
	}
	return false
}

// hasFetched is whether a connection has sent a Fetch or a ShareFetch.
type hasFetched bool

// noteOutsideMember is noteOutsider for a new member of a group.
func (reg *Registry) noteOutsideMember(r *transport.Request, resp protocol.Response) {
	if r.Session.Owner == nil && becomesMember(r, resp) {
		group := wire.GroupOf(r.Body)
		reg.noteOutsider(r, journal.ScopeOf(group), group)
	}
}

// noteOutsideFetch is noteOutsider for the first Fetch of a connection. Later ones take no lock.
func (reg *Registry) noteOutsideFetch(r *transport.Request) {
	if isFetch := r.Key == wire.Fetch || r.Key == wire.ShareFetch; !isFetch || r.Session.Owner != nil {
		return
	}
	if fetched := transport.Slot[hasFetched](r.Session); !*fetched {
		*fetched = true
		reg.noteOutsider(r, r.Session.Scope(), "")
	}
}

// noteOutsider records a consumer outside every process as the suspect of the processes of its scope
// that started before it connected.
func (reg *Registry) noteOutsider(r *transport.Request, scope, group string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	for owner, l := range reg.latest {
		if l.suspect == nil && r.Session.ID > owner.LastEarlierConn && l.Scope == scope {
			l.suspect = &Bypass{Scope: scope, Group: display.Bounded(group), ClientID: display.Bounded(r.ClientID)}
		}
	}
}

// Crashed must be called once when a crash ends the incarnation. It records the Bypass, if there is one.
func (l *Link) Crashed(failsTest bool) {
	reg := l.reg
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l.suspect == nil || reg.hasConnected(l.owner.FullName) {
		return
	}
	b := reg.bypassOf(l.owner.FullName)
	if b == nil {
		b = new(*l.suspect)
		b.name, b.fullName = l.owner.Name, l.owner.FullName
		reg.bypasses = append(reg.bypasses, b)
	}
	b.FailsTest = b.FailsTest || failsTest
	b.crashes++
	b.Message = b.describe(reg.Audience)
}

// describe counts the crashes, because the helpers of the HTTP API skip a line that an earlier test had.
func (b *Bypass) describe(audience textfmt.Audience) string {
	crashes, consumed := "crash", "fetched records"
	if b.crashes > 1 {
		crashes = fmt.Sprint(b.crashes, " crashes")
	}
	if b.Group != "" {
		consumed = fmt.Sprintf("joined group %q", b.Group)
	}
	return fmt.Sprintf("the %s of process %q cut nothing off, because it never had a connection; "+
		"client %q, which connected after its start and %s, probably belongs to it and uses %s; "+
		"if that client is the test's own, wait until the process has connected, before or after the crash",
		crashes, display.Bounded(b.name), b.ClientID, consumed, audience.Pick(
			"k.Bootstrap(): give it the process's addresses, Process.Addrs or KAFKA_BOOTSTRAP_SERVERS",
			"the cluster's address: give it the instance's own bootstrap address"))
}

// hasConnected reports whether any incarnation with a name has had a connection. The name decides, because
// a test may start a process again in place of a restart. The caller holds Registry.mu.
func (reg *Registry) hasConnected(fullName string) bool {
	for owner, l := range reg.latest {
		if owner.FullName == fullName {
			l.noteConnection()
		}
	}
	_, ok := reg.connected[fullName]
	return ok
}

// noteConnection remembers the name of an application that has had a connection. The caller holds Registry.mu.
func (l *Link) noteConnection() {
	if l.connectedBefore || l.HasConnected() {
		l.reg.connected[l.owner.FullName] = l.Scope
	}
}

// ForgetNames frees what hasConnected knows of a scope that has ended.
func (reg *Registry) ForgetNames(scope string) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	maps.DeleteFunc(reg.connected, func(_, of string) bool { return of == scope })
}

// bypassOf returns the Bypass of a process, or nil. The caller holds Registry.mu.
func (reg *Registry) bypassOf(fullName string) *Bypass {
	for _, b := range reg.bypasses {
		if b.fullName == fullName {
			return b
		}
	}
	return nil
}

// Bypasses returns the bypasses that no incarnation has refuted, oldest first.
func (reg *Registry) Bypasses() (all []Bypass) {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	reg.bypasses = slices.DeleteFunc(reg.bypasses, func(b *Bypass) bool { return reg.hasConnected(b.fullName) })
	for _, b := range reg.bypasses {
		all = append(all, *b)
	}
	return all
}
