package coordinator

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Ledger returns the delivery ledger. It may be used only on the control loop, except for the
// methods that say otherwise.
func (co *Groups) Ledger() *ledger.Ledger { return co.ledger }

// recordEvent passes a coordinator event to the ledger, which adds it to the history.
func (co *Groups) recordEvent(e *groups.Event) {
	w := co.handling
	if w == nil || e.Kind != groups.EventJoined && e.Kind != groups.EventRejoined && e.Kind != groups.EventReplaced {
		co.ledger.Apply(e, nil)
		return
	}
	from := &ownership.Sender{}
	_, from.Classic = w.body.(*kmsg.JoinGroupRequest)
	if s, ok := w.sender.(*connClient); ok {
		origin := s.origin()
		origin.LikeKafkaGo = from.Classic && clientprofile.JoinsLikeKafkaGo(w.client.Software, w.body.GetVersion())
		from.Origin = origin
	}
	co.ledger.Apply(e, from)
	if g := co.ledger.Ownership(e.Group); g != nil && e.Kind != groups.EventRejoined {
		recordSubscription(g, e.Member, w.body)
	}
}

func (s *connClient) origin() *ledger.Origin {
	return &ledger.Origin{Conn: ledger.Conn{Broker: s.conn.NodeID(), Done: s.conn.Done()}, Within: s.within}
}

// recordRequest passes to the ledger what a member's request says about its client.
func (co *Groups) recordRequest(w *waitingRequest, now time.Time) {
	k, ok := memberOf(w.body)
	if g := co.ledger.Ownership(k.group); ok && g != nil {
		if s, ok := w.sender.(*connClient); ok && g.Unidentified(k.member) {
			origin, key := s.origin(), kmsg.Key(w.body.Key())
			origin.Incidental = key != kmsg.JoinGroup && key != kmsg.ConsumerGroupHeartbeat
			g.Identify(k.member, s.client, origin)
		}
		recordSubscription(g, k.member, w.body)
		if req, ok := w.body.(*kmsg.JoinGroupRequest); ok {
			g.JoinRequested(req, now)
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
func (co *Groups) recordResponse(body kmsg.Request, response kmsg.Response, now time.Time) {
	k, _ := memberOf(body)
	g := co.ledger.Ownership(k.group)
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
			g.HeartbeatAccepted(k.member)
		}
	case *kmsg.StreamsGroupHeartbeatResponse:
		if resp.ErrorCode == 0 {
			g.HeartbeatAccepted(k.member)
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
	if sh := e.co.shardNow(group); sh != nil {
		return sh.Committed(group, tp.Topic, tp.Partition)
	}
	return 0, false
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

func (e ledgerEnv) Planned(group string) (all []ledger.TopicPartition) {
	s, _ := e.co.State(group)
	for _, m := range s.Members {
		for topic, partitions := range m.Target {
			for _, p := range partitions {
				all = append(all, ledger.TopicPartition{Topic: topic, Partition: p})
			}
		}
	}
	return all
}

func (e ledgerEnv) MetadataVersion() int64  { return e.co.Meta.Load().Version }
func (e ledgerEnv) Record(ev *groups.Event) { e.co.Journal.Add(*ev) }
func (ledgerEnv) Wall() int64               { return time.Now().UnixNano() }
func (ledgerEnv) Show(name string) string   { return display.Name(name) }
