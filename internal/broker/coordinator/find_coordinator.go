package coordinator

import (
	"encoding/base64"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// location is the result of FindCoordinator for one key.
type location struct {
	code wire.Code
	text string
	node int32
	host string
	port int32
}

func (co *Groups) findCoordinator(r *transport.Request) (protocol.Response, error) {
	req := r.Body.(*kmsg.FindCoordinatorRequest)
	resp := req.ResponseKind().(*kmsg.FindCoordinatorResponse)
	keys := req.CoordinatorKeys
	if r.Version < 4 {
		keys = []string{req.CoordinatorKey}
	}
	for _, key := range keys {
		f, err := co.coordinatorOf(r, req.CoordinatorType, key)
		if err != nil {
			return nil, err
		}
		// A client that is about to join asks for one group. A client that asks for several only
		// inspects them, so the shards are not notified. That saves a step of the loop per group.
		if len(keys) == 1 && req.CoordinatorType == protocol.CoordinatorGroup && f.code == wire.None && !co.options.KafkaTimings {
			co.Loop.Post(func() { co.lookedUp(f.node, key) })
		}
		if r.Version < 4 {
			resp.ErrorCode, resp.NodeID, resp.Host, resp.Port = int16(f.code), f.node, f.host, f.port
			if f.code == wire.None {
				f.text = "NONE"
			}
			resp.ErrorMessage = &f.text
			continue
		}
		c := kmsg.NewFindCoordinatorResponseCoordinator()
		c.Key, c.ErrorCode, c.NodeID, c.Host, c.Port = key, int16(f.code), f.node, f.host, f.port
		c.ErrorMessage = kmsg.StringPtr("")
		if f.code == wire.InvalidRequest && req.CoordinatorType != protocol.CoordinatorShare {
			c.ErrorMessage = &f.text // only an unknown key type has a message here
		}
		resp.Coordinators = append(resp.Coordinators, c)
	}
	return resp, nil
}

func notFound(code wire.Code, text string) location {
	return location{code: code, text: text, node: -1, port: -1}
}

func (co *Groups) coordinatorOf(r *transport.Request, kind int8, key string) (location, error) {
	var topicName string
	switch {
	case kind == protocol.CoordinatorGroup:
		topicName = protocol.OffsetsTopic
	case kind == protocol.CoordinatorTransaction:
		topicName = protocol.TransactionsTopic
	case kind == protocol.CoordinatorShare && r.Version >= 6:
		if !shareKey(key) {
			return notFound(wire.InvalidRequest, "Invalid share coordinator key: "+key), nil
		}
		topicName = protocol.ShareStateTopic
	default:
		return notFound(wire.InvalidRequest, "Invalid coordinator type "+strconv.Itoa(int(kind))), nil
	}
	return co.leaderOf(r, topicName, key)
}

// leaderOf returns the broker that leads key's partition of an internal topic. It creates the topic
// if needed. With KafkaTimings the client gets COORDINATOR_NOT_AVAILABLE meanwhile, as on Kafka.
// Otherwise the response waits for the topic. With ColdStart it waits, and may fail all the same.
func (co *Groups) leaderOf(r *transport.Request, topicName, key string) (location, error) {
	exists := co.Meta.Load().Topic(topicName) != nil
	cold := co.options.ColdStart && topicName == protocol.OffsetsTopic && co.coldStart.rejects(key, exists)
	if !exists && !cold && co.options.KafkaTimings {
		co.Loop.Post(func() { co.Meta.CreateInternal(topicName) })
		return notFound(wire.CoordinatorNotAvailable, "The coordinator is not available."), nil
	}
	leader, err := co.Locate(topicName, key)
	if err != nil {
		return location{}, err
	}
	n := co.Meta.Load().Broker(leader)
	if cold || n == nil || !n.Alive {
		return notFound(wire.CoordinatorNotAvailable, "The coordinator is not available."), nil
	}
	host, port := r.BrokerAddr(n)
	return location{node: n.ID, host: host, port: port}, nil
}

// CreateTopicFor creates the internal topics of the coordinators that a request needs, if any.
func (co *Groups) CreateTopicFor(r *transport.Request) (err error) {
	group, transaction := GroupRoutes[r.Key] != nil, TransactionRoutes[r.Key] != nil
	switch r.Key {
	case wire.FindCoordinator, wire.ListGroups, wire.ListTransactions, wire.WriteTxnMarkers:
		return nil
	case wire.InitProducerID:
		transaction = r.Body.(*kmsg.InitProducerIDRequest).TransactionalID != nil
	case wire.AddOffsetsToTxn, wire.TxnOffsetCommit:
		group, transaction = true, true
	case wire.DescribeShareGroupOffsets, wire.AlterShareGroupOffsets, wire.DeleteShareGroupOffsets:
		group = true
	}
	if transaction {
		_, err = co.Locate(protocol.TransactionsTopic, "")
	}
	if group && err == nil {
		_, err = co.Locate(protocol.OffsetsTopic, "")
	}
	return err
}

// shareKey reports whether a key has the form group:topicId:partition. The group ID may contain
// colons.
func shareKey(key string) bool {
	rest, partition, ok := cutLast(key, ":")
	if !ok {
		return false
	}
	group, topicID, ok := cutLast(rest, ":")
	if !ok || strings.TrimSpace(group) == "" {
		return false
	}
	id, err := base64.RawURLEncoding.DecodeString(topicID)
	if err != nil || len(id) != 16 {
		return false
	}
	_, err = strconv.ParseInt(partition, 10, 32)
	return err == nil
}

// cutLast is strings.Cut at the last separator.
func cutLast(s, sep string) (before, after string, found bool) {
	if i := strings.LastIndex(s, sep); i >= 0 {
		return s[:i], s[i+len(sep):], true
	}
	return s, "", false
}
