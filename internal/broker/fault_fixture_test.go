package broker_test

import (
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/broker/coordinator"
	"github.com/fakekafka/fakekafka/internal/broker/fault"
	"github.com/fakekafka/fakekafka/internal/broker/metadata"
	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// faultFixture is a cluster of two brokers and a client. Broker 1 initially leads every partition.
type faultFixture struct {
	t        *testing.T
	c        *broker.Cluster
	raw      *brokertest.Client
	producer *kmsg.InitProducerIDResponse
}

func newFaultFixture(t *testing.T, p *partialCase) *faultFixture { return newFaultFixtureOf(t, p, nil) }

// releaseFor returns a release that serves the request version.
func releaseFor(t *testing.T, key wire.Key, version int16) *release.Release {
	var defaultRelease *release.Release
	if !defaultRelease.Has(key, version) {
		return release.Newest()
	}
	if !wire.Legacy(key, version) {
		return nil
	}
	r, err := release.Find("3.9")
	require.NoError(t, err)
	return r
}

func newFaultFixtureOf(t *testing.T, p *partialCase, r *release.Release) *faultFixture {
	c := brokertest.Start(t, broker.Options{Release: r, Brokers: 2, Seed: 1, Topics: []metadata.TopicSpec{
		{Name: "orders", Partitions: 2, ReplicationFactor: 2}, {Name: "refunds", Partitions: 2, ReplicationFactor: 2},
	}})
	fx := &faultFixture{t: t, c: c, raw: brokertest.Dial(t, c)}
	for _, name := range topicNames {
		for i := range int32(2) {
			fx.setLeader(name, i, 1)
		}
	}
	if p.prepare != nil {
		p.prepare(fx)
	}
	return fx
}

func (fx *faultFixture) setLeader(topicName string, index, node int32) {
	if leader, err := fx.c.Meta.Leader(topicName, index); err != nil || leader != node {
		require.NoError(fx.t, fx.c.Meta.MoveLeader(topicName, index, node))
	}
}

func (fx *faultFixture) id(topicName string) [16]byte {
	topic, err := fx.c.Meta.FindTopic(topicName)
	require.NoError(fx.t, err)
	return topic.ID
}

// request returns a request with two entries in each list of topics, partitions or groups.
func (fx *faultFixture) request(p *partialCase, version int16) kmsg.Request {
	req := kmsg.RequestForKey(int16(p.key))
	v := reflect.ValueOf(req).Elem()
	v.Addr().Interface().(interface{ Default() }).Default()
	req.SetVersion(version)
	brokertest.SetRequiredFields(req)
	fx.fillLists(v)
	setFields(v, 0)
	if p.fill != nil {
		p.fill(fx, req)
	}
	return req
}

// fillLists gives each list in protocol.RequestLists two entries, recursively.
func (fx *faultFixture) fillLists(v reflect.Value) {
	for _, field := range protocol.RequestLists {
		list := v.FieldByName(field)
		if !list.IsValid() {
			continue
		}
		list.Set(reflect.MakeSlice(list.Type(), 2, 2))
		for i := range 2 {
			switch o := list.Index(i); {
			case o.Kind() == reflect.Int32:
				o.SetInt(int64(i))
			case field == "TopicNames":
				o.SetString(topicNames[i])
			case o.Kind() == reflect.String:
				o.SetString(groupNames[i])
			default:
				o.Addr().Interface().(interface{ Default() }).Default()
				setFields(o, i)
				if id := o.FieldByName("TopicID"); id.IsValid() && o.FieldByName("Partitions").IsValid() {
					id.Set(reflect.ValueOf(fx.id(topicNames[i])))
				}
				fx.fillLists(o)
			}
		}
	}
}

// setFields sets the names and indexes that identify entry i of a list.
func setFields(o reflect.Value, i int) {
	for name, text := range map[string]string{"Topic": topicNames[i], "ResourceName": topicNames[i], "Group": groupNames[i], "TransactionalID": groupNames[i]} {
		switch f := o.FieldByName(name); {
		case !f.IsValid():
		case f.Kind() == reflect.Pointer:
			f.Set(reflect.ValueOf(&text))
		default:
			f.SetString(text)
		}
	}
	for name, n := range map[string]int{"Partition": i, "ResourceType": 2} {
		if f := o.FieldByName(name); f.IsValid() {
			f.SetInt(int64(n))
		}
	}
}

// splitResponse separates the entries that are expected to fail from the rest of a response.
type splitResponse struct {
	rest   any                  // the response without those entries
	failed map[string]wire.Code // their error codes, by path
	order  []string             // the paths of all entries
}

func (fx *faultFixture) split(resp kmsg.Response, fails map[string]wire.Code) *splitResponse {
	raw, err := json.Marshal(resp)
	require.NoError(fx.t, err)
	a := &splitResponse{failed: map[string]wire.Code{}}
	require.NoError(fx.t, json.Unmarshal(raw, &a.rest))
	names := map[string]string{}
	m := fx.c.Meta.Load()
	for _, name := range m.TopicNames() {
		id, err := json.Marshal(m.Topic(name).ID)
		require.NoError(fx.t, err)
		names[string(id)] = name
	}
	var walk func(v any, at string) any
	walk = func(v any, at string) any {
		switch v := v.(type) {
		case map[string]any:
			for _, name := range sorted.Keys(v) {
				switch name {
				case "ClusterID", "Host", "Port", "TopicID": // these differ between clusters
					delete(v, name)
				default:
					v[name] = walk(v[name], at)
				}
			}
		case []any:
			left := []any{}
			for _, o := range v {
				m, ok := o.(map[string]any)
				if !ok {
					return v
				}
				at := at
				id, err := json.Marshal(m["TopicID"])
				require.NoError(fx.t, err)
				if m["Topic"] == nil || m["Topic"] == "" {
					m["Topic"] = names[string(id)]
				}
				for _, f := range []any{m["Topic"], m["Group"], m["Key"], m["TransactionalID"], m["ResourceName"], m["ProducerID"], m["Partition"]} {
					if f != nil && f != "" {
						at = strings.TrimPrefix(fmt.Sprint(at, "/", f), "/")
					}
				}
				a.order = append(a.order, at)
				if _, fails := fails[at]; fails {
					a.failed[at] = wire.Code(m["ErrorCode"].(float64))
					continue
				}
				left = append(left, walk(o, at))
			}
			return left
		}
		return v
	}
	walk(a.rest, "")
	return a
}

// perPartition returns an effect that has one value for each of the four partitions.
func perPartition(of func(fx *faultFixture, name string, p *metadata.Partition) any) func(*faultFixture) map[string]any {
	return func(fx *faultFixture) map[string]any {
		all := map[string]any{}
		for _, name := range topicNames {
			for _, p := range fx.c.Meta.Load().Topic(name).Partitions {
				all[fmt.Sprintf("%s/%d", name, p.Index)] = of(fx, name, p)
			}
		}
		return all
	}
}

var (
	starts = perPartition(func(_ *faultFixture, _ string, p *metadata.Partition) any { return p.LogStart() })
	ends   = perPartition(func(_ *faultFixture, _ string, p *metadata.Partition) (end any) {
		p.WithLock(func(l metadata.Locked) { end = l.Log().End() })
		return end
	})
	leaders  = perPartition(func(_ *faultFixture, _ string, p *metadata.Partition) any { return p.State.Load().Leader })
	replicas = perPartition(func(_ *faultFixture, _ string, p *metadata.Partition) any { return p.State.Load().Replicas })
)

// committed returns the offsets of the first group.
var committed = perPartition(func(fx *faultFixture, name string, p *metadata.Partition) any {
	s, _ := fx.c.Groups.State(groupNames[0])
	for _, o := range s.Offsets {
		if o.Topic == name && o.Partition == p.Index {
			return o.Offset
		}
	}
	return nil
})

func topicsExist(names ...string) func(fx *faultFixture) map[string]any {
	return func(fx *faultFixture) map[string]any {
		exists := map[string]any{}
		for _, name := range names {
			exists[name] = fx.c.Meta.HasTopic(name)
		}
		return exists
	}
}

func partitionCounts(fx *faultFixture) map[string]any {
	counts := map[string]any{}
	for _, name := range topicNames {
		n, err := fx.c.Meta.Partitions(name)
		require.NoError(fx.t, err)
		counts[name] = n
	}
	return counts
}

func retentions(fx *faultFixture) map[string]any {
	all := map[string]any{}
	for _, name := range topicNames {
		req := kmsg.NewPtrDescribeConfigsRequest()
		req.SetVersion(4)
		o := kmsg.NewDescribeConfigsRequestResource()
		o.ResourceType, o.ResourceName, o.ConfigNames = kmsg.ConfigResourceTypeTopic, name, []string{"retention.ms"}
		req.Resources = append(req.Resources, o)
		all[name] = *fx.raw.Do(req).(*kmsg.DescribeConfigsResponse).Resources[0].Configs[0].Value
	}
	return all
}

// createCoordinators creates the internal topics, and makes broker 1 the coordinator of the groups
// and transactional IDs.
func createCoordinators(fx *faultFixture) {
	for kind := range int8(2) {
		req := kmsg.NewPtrFindCoordinatorRequest()
		req.SetVersion(4)
		req.CoordinatorType, req.CoordinatorKeys = kind, groupNames
		fx.raw.Do(req)
	}
	for _, name := range []string{protocol.OffsetsTopic, protocol.TransactionsTopic} {
		for _, id := range groupNames {
			fx.setLeader(name, coordinator.GroupPartition(id, len(fx.c.Meta.Load().Topic(name).Partitions)), 1)
		}
	}
}

// commitAll commits an offset for each group and partition.
func commitAll(fx *faultFixture) {
	createCoordinators(fx)
	for _, group := range groupNames {
		req := fx.request(&partialCase{key: wire.OffsetCommit, fill: commitOffsets}, 9).(*kmsg.OffsetCommitRequest)
		req.Group = group
		require.Empty(fx.t, brokertest.ErrorCodes(fx.raw.Do(req)))
	}
}

func commitOffsets(_ *faultFixture, req kmsg.Request) {
	r := req.(*kmsg.OffsetCommitRequest)
	r.Generation = -1
	for i := range r.Topics {
		for j := range r.Topics[i].Partitions {
			r.Topics[i].Partitions[j].Offset = 5
		}
	}
}

func groupsExist(fx *faultFixture) map[string]any {
	exists := map[string]any{}
	for _, id := range groupNames {
		_, exists[id] = fx.c.Groups.State(id)
	}
	return exists
}

// initProducer gets a producer ID for the first transactional ID.
func initProducer(fx *faultFixture) {
	createCoordinators(fx)
	req := kmsg.NewPtrInitProducerIDRequest()
	req.SetVersion(4)
	req.TransactionalID, req.TransactionTimeoutMillis = &groupNames[0], 60_000
	fx.producer = fx.raw.Do(req).(*kmsg.InitProducerIDResponse)
	require.Zero(fx.t, fx.producer.ErrorCode)
}

func beginOffsets(fx *faultFixture) {
	initProducer(fx)
	req := kmsg.NewPtrAddOffsetsToTxnRequest()
	req.SetVersion(3)
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Group = groupNames[0], fx.producer.ProducerID, fx.producer.ProducerEpoch, groupNames[0]
	require.Zero(fx.t, fx.raw.Do(req).(*kmsg.AddOffsetsToTxnResponse).ErrorCode)
}

func endTransaction(fx *faultFixture) {
	req := kmsg.NewPtrEndTxnRequest()
	req.SetVersion(3)
	req.TransactionalID, req.ProducerID, req.ProducerEpoch, req.Commit = groupNames[0], fx.producer.ProducerID, fx.producer.ProducerEpoch, true
	fx.raw.Do(req) // fails with INVALID_TXN_STATE if no transaction is open
}

func addToTransactions(fx *faultFixture, req kmsg.Request) {
	r := req.(*kmsg.AddPartitionsToTxnRequest)
	r.ProducerID, r.ProducerEpoch = fx.producer.ProducerID, fx.producer.ProducerEpoch
	for i := range r.Transactions {
		r.Transactions[i].ProducerID, r.Transactions[i].ProducerEpoch = fx.producer.ProducerID, fx.producer.ProducerEpoch
	}
}

// inTransaction reports whether each partition is in the first transaction.
var inTransaction = perPartition(func(fx *faultFixture, name string, p *metadata.Partition) any {
	req := kmsg.NewPtrDescribeTransactionsRequest()
	req.TransactionalIDs = groupNames[:1]
	for _, t := range fx.raw.Do(req).(*kmsg.DescribeTransactionsResponse).TransactionStates[0].Topics {
		if t.Topic == name && slices.Contains(t.Partitions, p.Index) {
			return true
		}
	}
	return false
})

// withPrefix prefixes the paths of an effect with a group, transactional ID or producer ID.
func withPrefix(group string, of func(*faultFixture) map[string]any) func(*faultFixture) map[string]any {
	return func(fx *faultFixture) map[string]any {
		all := map[string]any{}
		for path, value := range of(fx) {
			all[group+"/"+path] = value
		}
		return all
	}
}

// fail adds a rule that fails the target.
func (fx *faultFixture) fail(key wire.Key, n faultTarget, code wire.Code) *fault.Rule {
	rule := &fault.Rule{Key: key, Topic: n.Topic, Partition: n.Partition, Group: n.Group, Name: "the rule", Action: fault.Action{Fail: &code}}
	fx.c.Faults.AddRule(rule)
	return rule
}
