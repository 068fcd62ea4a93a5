package coordinator

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/members"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Ledger returns the delivery ledger. It may be used only on the control loop, except for the
// methods that say otherwise.
func (co *Groups) Ledger() *ledger.Ledger { return co.ledger }

// recordEvent passes a coordinator event to the ledger, which adds it to the history. req is the
// request that caused the event, or nil.
func recordEvent(l *ledger.Ledger, e *groups.Event, req *members.Request) {
	l.Apply(e, eventSender(e, req))
	isNewClient := req != nil && (e.Kind == groups.EventJoined || e.Kind == groups.EventReplaced)
	if g := l.Ownership(e.Group); g != nil && isNewClient {
		recordSubscription(g, e.Member, req.Body)
	}
}

// eventSender returns the client whose request has caused a join or a group's deletion, or nil.
func eventSender(e *groups.Event, req *members.Request) *ownership.Sender {
	isJoin := e.Kind == groups.EventJoined || e.Kind == groups.EventRejoined || e.Kind == groups.EventReplaced
	if req != nil && e.Kind == groups.EventGroupDeleted { // otherwise the cleanup has deleted it
		return &ownership.Sender{}
	}
	if req == nil || !isJoin {
		return nil
	}
	from := &ownership.Sender{}
	_, from.Classic = req.Body.(*kmsg.JoinGroupRequest)
	if c := connected(req.Sender); c != nil {
		origin := c.origin()
		origin.Traits, origin.MalformedSubscription = req.Traits, hasMalformedSubscription(req.Body)
		from.Origin = origin
	}
	return from
}

// hasMalformedSubscription reports whether a consumer's JoinGroup request has a subscription that Kafka
// cannot decode.
func hasMalformedSubscription(req kmsg.Request) bool {
	join, ok := req.(*kmsg.JoinGroupRequest)
	if !ok || join.ProtocolType != "consumer" || len(join.Protocols) == 0 {
		return false
	}
	_, err := assignors.DecodeSubscription(join.Protocols[0].Metadata)
	return err != nil
}

func (c *connClient) origin() *ledger.Origin {
	return &ledger.Origin{Conn: ledger.Conn{Broker: c.conn.NodeID(), Done: c.conn.Done()}, Within: c.Within}
}

// recordRequest passes to the ledger what a member's request says about its client.
func recordRequest(l *ledger.Ledger, req *members.Request, now time.Time) {
	group, member, _ := wire.MemberOf(req.Body)
	g := l.Ownership(group)
	if g == nil || member == "" {
		return
	}
	if c := connected(req.Sender); c != nil && g.Unidentified(member) {
		origin, key := c.origin(), kmsg.Key(req.Body.Key())
		origin.Incidental = key != kmsg.JoinGroup && key != kmsg.ConsumerGroupHeartbeat
		g.Identify(member, c.ID, origin)
	}
	if _, isHeartbeat := req.Body.(*kmsg.HeartbeatRequest); isHeartbeat {
		g.Reinstate(member, now) // a client that has lost its partitions sends none before it joins again
	}
	recordSubscription(g, member, req.Body)
	if join, ok := req.Body.(*kmsg.JoinGroupRequest); ok {
		g.JoinRequested(join, now)
	}
	if commit, ok := req.Body.(*kmsg.OffsetCommitRequest); ok {
		deliveries, _ := l.Group(group)
		deliveries.CommitRequested(commit)
	}
}

// NoteRejectedCommit passes to the ledger a commit that its client will send again by itself. It
// needs the response that the client gets, because a fault rule can have caused the error. Any
// goroutine may call it.
func (co *Groups) NoteRejectedCommit(r *transport.Request, response protocol.Response) {
	resp, ok := response.(*kmsg.OffsetCommitResponse)
	if !ok || !hasOnlyCoordinatorErrors(resp) || !r.Traits().Has(clientprofile.RepeatsRejectedCommits) {
		return
	}
	req := r.Body.(*kmsg.OffsetCommitRequest)
	group, id := req.Group, ledger.IdentifyCommit(req)
	co.Loop.Post(func() { // this precedes the response, and therefore the repeated request
		if g, exists := co.ledger.Group(group); exists {
			g.CommitRejected(id)
		}
	})
}

// hasOnlyCoordinatorErrors reports whether all partitions have failed because the coordinator has
// moved or is not ready.
func hasOnlyCoordinatorErrors(resp *kmsg.OffsetCommitResponse) (found bool) {
	for _, t := range resp.Topics {
		for _, p := range t.Partitions {
			if !protocol.IsCoordinatorError(wire.Code(p.ErrorCode)) {
				return false
			}
			found = true
		}
	}
	return found
}

// recordUse notes a request that uses a group's offsets. The test's own commits do not pass through here.
func recordUse(l *ledger.Ledger, group string, req kmsg.Request) {
	switch req.(type) {
	case *kmsg.OffsetCommitRequest, *kmsg.TxnOffsetCommitRequest, *kmsg.OffsetFetchRequest:
		if g, exists := l.Group(group); exists {
			g.NoteUse()
			if req.Key() == int16(wire.OffsetFetch) {
				g.NoteOffsetFetch()
			}
		}
	}
}

func recordSubscription(g *ownership.Group, member string, body kmsg.Request) {
	switch req := body.(type) {
	case *kmsg.ConsumerGroupHeartbeatRequest:
		g.Subscribe(member, req.SubscribedTopicNames, req.SubscribedTopicRegex)
	case *kmsg.JoinGroupRequest:
		if len(req.Protocols) > 0 {
			sub, _ := assignors.DecodeSubscription(req.Protocols[0].Metadata) // only consumers have one
			g.Subscribe(member, sub.Topics, nil)
		}
	}
}

// recordResponse passes to the ledger what a successful response tells a member.
func recordResponse(l *ledger.Ledger, body kmsg.Request, response kmsg.Response, now time.Time) {
	group, member, _ := wire.MemberOf(body)
	g := l.Ownership(group)
	if g == nil {
		return
	}
	switch resp := response.(type) {
	case *kmsg.JoinGroupResponse:
		if resp.ErrorCode == 0 && resp.Protocol != nil {
			g.JoinAccepted(resp.MemberID, *resp.Protocol, now)
		}
	case *kmsg.ConsumerGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			g.HeartbeatAccepted(member)
		}
	case *kmsg.ShareGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			g.HeartbeatAccepted(member)
			if body.(*kmsg.ShareGroupHeartbeatRequest).MemberEpoch == 0 {
				g.ShareJoinAccepted(member)
			}
		}
	case *kmsg.StreamsGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			g.HeartbeatAccepted(member)
		}
	}
}

// ledgerEnv implements ledger.Env.
type ledgerEnv struct{ co *Groups }

func (e ledgerEnv) WithPartition(tp ledger.TopicPartition, fn func(*ledger.Partition, ledger.Log)) {
	if p := e.co.Meta.Load().Partition(tp.Topic, tp.Partition); p != nil {
		p.WithLock(func(l metadata.Locked) { fn(&p.Deliveries, l.LedgerView()) })
	}
}

func (e ledgerEnv) Committed(group string, tp ledger.TopicPartition) (int64, bool) {
	return e.co.Committed(group, tp.Topic, tp.Partition)
}

// CommittedEpoch takes one snapshot for all events of a step, because a commit can have many partitions.
func (e ledgerEnv) CommittedEpoch(group string, tp ledger.TopicPartition) int32 {
	if e.co.epochs[group] == nil {
		s, _ := e.co.State(group)
		epochs := make(map[ledger.TopicPartition]int32, len(s.Offsets))
		for _, o := range s.Offsets {
			epochs[ledger.TopicPartition{Topic: o.Topic, Partition: o.Partition}] = o.LeaderEpoch
		}
		e.co.epochs = map[string]map[ledger.TopicPartition]int32{group: epochs}
	}
	if epoch, ok := e.co.epochs[group][tp]; ok {
		return epoch
	}
	return -1
}

func (e ledgerEnv) HasClient(group, member string) bool {
	return e.co.clients.Group(group).Client(member) != nil
}

func (e ledgerEnv) HasMember(group, member string) bool {
	sh := e.co.shardNow(group)
	return sh != nil && sh.HasMember(group, member)
}

func (e ledgerEnv) Topic(name string) (id ownership.TopicID, partitions int32) {
	if t := e.co.Meta.Load().Topic(name); t != nil {
		return t.ID, int32(len(t.Partitions))
	}
	return id, 0
}

func (e ledgerEnv) AwaitsRevocation(group string) bool {
	s, _ := e.co.State(group)
	return slices.ContainsFunc(s.Members, func(m groups.MemberState) bool { return len(m.Revoking) > 0 })
}

func (e ledgerEnv) Plan(group string) map[string]map[string][]int32 {
	s, _ := e.co.State(group)
	plan := make(map[string]map[string][]int32, len(s.Members))
	for _, m := range s.Members {
		plan[m.ID] = m.Target
	}
	return plan
}

func (e ledgerEnv) IsAbsent(group, member, instance string) bool {
	return !e.co.clients.Group(group).Presence(groups.MemberState{ID: member, InstanceID: instance}).MayBeWorking()
}

func (e ledgerEnv) MetadataVersion() int64  { return e.co.Meta.Load().Version }
func (e ledgerEnv) Record(ev *groups.Event) { e.co.Journal.Add(*ev) }
func (ledgerEnv) Wall() int64               { return time.Now().UnixNano() }
func (ledgerEnv) Show(name string) string   { return display.Name(name) }
