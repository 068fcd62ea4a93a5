package process

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// This file finds the processes whose clients use the cluster's address instead of the process's.
// A crash does not cut such clients off, so the test checks a clean shutdown by mistake.

// Bypass is a crashed process that never had a connection, and the client that probably belongs to it.
type Bypass struct {
	Scope, ClientID, Message string
	Group                    string // "" for a consumer without a group
}

// maxBypasses limits the bypasses that the registry remembers.
const maxBypasses = 100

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

// Crashed must be called when a crash ends the incarnation. It returns the message of its Bypass,
// or "".
func (l *Link) Crashed() string {
	reg := l.reg
	reg.mu.Lock()
	defer reg.mu.Unlock()
	if l.suspect == nil || l.connectedBefore || l.HasConnected() {
		return ""
	}
	b := *l.suspect
	consumed := "fetched records"
	if b.Group != "" {
		consumed = fmt.Sprintf("joined group %q", b.Group)
	}
	b.Message = fmt.Sprintf("the crash of process %q cut nothing off, because it never had a connection; client %q, which connected after its start and %s, %s",
		display.Bounded(l.owner.Name), b.ClientID, consumed, reg.Audience.Pick(
			"probably belongs to it and uses k.Bootstrap(): give it the process's addresses, Process.Addrs or KAFKA_BOOTSTRAP_SERVERS",
			"probably belongs to it and uses the cluster's address: give it the instance's own bootstrap address"))
	if !slices.Contains(reg.bypasses, b) {
		reg.bypasses = append(reg.bypasses[max(0, len(reg.bypasses)+1-maxBypasses):], b)
	}
	return b.Message
}

// Bypasses returns the latest bypasses, oldest first.
func (reg *Registry) Bypasses() []Bypass {
	reg.mu.Lock()
	defer reg.mu.Unlock()
	return slices.Clone(reg.bypasses)
}
