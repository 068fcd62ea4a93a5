package coordinator

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/display"
	"github.com/fakekafka/fakekafka/internal/ledger"
)

// Ledger returns the delivery ledger. It may be used only on the control loop.
func (co *Groups) Ledger() *ledger.Ledger { return co.ledger }

// recordEvent passes a coordinator event to the ledger.
func (co *Groups) recordEvent(e *groups.Event) {
	var from ledger.Conn
	if w := co.handling; w != nil {
		if s, ok := w.sender.(*connClient); ok {
			from = ledger.Conn{Broker: s.conn.NodeID(), Done: s.conn.Done()}
		}
	}
	co.ledger.Apply(e, from)
}

// recordJoin notifies the ledger of a JoinGroup request that offers one of Kafka's eager assignors.
// A client rebalances cooperatively only if all of its assignors can.
func (co *Groups) recordJoin(body kmsg.Request) {
	eager := func(p kmsg.JoinGroupRequestProtocol) bool {
		return p.Name == "range" || p.Name == "roundrobin" || p.Name == "sticky"
	}
	if req, ok := body.(*kmsg.JoinGroupRequest); ok && slices.ContainsFunc(req.Protocols, eager) {
		co.ledger.EagerJoin(req.Group, req.MemberID)
	}
}

// ledgerEnv implements ledger.Env.
type ledgerEnv struct{ co *Groups }

func (e ledgerEnv) WithPartition(tp ledger.TopicPartition, fn func(*ledger.Partition, ledger.Log)) {
	if p := e.co.Meta.Load().Partition(tp.Topic, tp.Partition); p != nil {
		p.Mu.Lock()
		defer p.Mu.Unlock()
		fn(&p.Deliveries, p.LedgerView())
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

func (ledgerEnv) Wall() int64             { return time.Now().UnixNano() }
func (ledgerEnv) Show(name string) string { return display.Name(name) }
