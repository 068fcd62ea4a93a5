//go:build long || e2e

package storage

import (
	"fmt"
	"strconv"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
)

func newSubjects() []*subject {
	return []*subject{
		topicLife("life-a"), topicLife("life-b"), topicLife("life-c"),
		transactions("txn"), groupOffset("group"), shareOffset("share"), aclBinding(),
		dynamicConfig(kmsg.ConfigResourceTypeTopic, "fixed", "flush.ms"),
		dynamicConfig(kmsg.ConfigResourceTypeGroupConfig, "group", "consumer.heartbeat.interval.ms"),
	}
}

// topicLife creates a topic, writes a record, commits an offset with or without a transaction, and
// deletes the topic again. Its group and transactional ID have the topic's name.
func topicLife(name string) *subject {
	const absent, empty = -1, 0
	state := func(end, offset int64, pending bool) string {
		return fmt.Sprintf("end offset %d, committed %d, pending %v", end, offset, pending)
	}
	var by producer
	var next int64
	return &subject{
		name: name, allowed: []string{state(absent, -1, false)},
		read: func(s *session) string {
			offset, pending := s.committed(name, name)
			return state(s.end(name, 0, 0), offset, pending)
		},
		step: func(s *session) {
			offset, pending := s.committed(name, name)
			switch end := s.end(name, 0, 0); {
			case end == absent && s.rng.IntN(2) == 0:
				s.attempt(state(empty, -1, false), func() bool { return s.createTopic(name) })
			case end == absent:
				s.attempt(state(empty, -1, false), func() bool { s.autoCreateTopic(name); return false })
			case end == empty:
				s.attempt(state(1, -1, false), func() bool { return s.produce(name, 0, nil, 0) })
			case pending && s.rng.IntN(2) == 0:
				s.attempt(state(1, next, false), func() bool { return s.endTxn(by, true) })
			case pending || offset >= 0:
				s.attempt(state(absent, -1, false), func() bool { return s.deleteTopic(name) })
			case s.rng.IntN(2) == 0:
				next++
				s.attempt(state(1, next, false), func() bool { return s.commit(name, name, next) })
			default:
				next++
				s.attempt(state(1, -1, true), func() bool { return s.initProducer(&by, name) && s.commitInTxn(by, name, next) })
			}
		},
	}
}

// transactions writes the number of each transaction to two partitions and to a group's offset. The
// state lists the committed ones.
func transactions(id string) *subject {
	var by producer
	var committed []int64
	var next int64
	state := func(a, b []int64, offset int64) string { return fmt.Sprint(a, b, offset) }
	return &subject{
		name: id, allowed: []string{state(nil, nil, -1)},
		read: func(s *session) string {
			require.True(s.t, s.initProducer(&by, id)) // aborts an open transaction
			offset, pending := s.committed(id, "fixed")
			require.False(s.t, pending, "the offset of an ended transaction is pending")
			for p := range int32(2) {
				require.Equal(s.t, s.end("fixed", p, 0), s.end("fixed", p, 1), "a transaction hangs")
			}
			committed = s.readCommitted("fixed", 0)
			return state(committed, s.readCommitted("fixed", 1), offset)
		},
		step: func(s *session) {
			if !s.initProducer(&by, id) {
				return
			}
			committed = s.readCommitted("fixed", 0) // the last EndTxn may have had no response
			if next++; !s.produce("fixed", 0, &by, next) || !s.produce("fixed", 1, &by, next) || !s.commitInTxn(by, "fixed", next) {
				return
			}
			if all := append(committed, next); s.rng.IntN(4) > 0 {
				s.attempt(state(all, all, next), func() bool { return s.endTxn(by, true) })
			} else {
				s.endTxn(by, false)
			}
		},
	}
}

// register sets a value, or removes it with one of the given requests. -1 means that it is not set.
func register(name string, get func(*session) int64, set func(*session, int64) bool, removals ...func() kmsg.Request) *subject {
	return &subject{
		name: name, allowed: []string{"-1"},
		read: func(s *session) string { return fmt.Sprint(get(s)) },
		step: func(s *session) {
			if value := 5000 + s.rng.Int64N(10_000); get(s) == -1 || s.rng.IntN(2) == 0 {
				s.attempt(fmt.Sprint(value), func() bool { return set(s, value) })
			} else {
				s.attempt("-1", func() bool { return s.succeeds(removals[s.rng.IntN(len(removals))]()) })
			}
		},
	}
}

func deleteGroup(group string) func() kmsg.Request {
	return func() kmsg.Request { return &kmsg.DeleteGroupsRequest{Groups: []string{group}} }
}

func groupOffset(group string) *subject {
	return register(group,
		func(s *session) int64 { offset, _ := s.committed(group, "fixed"); return offset },
		func(s *session, offset int64) bool { return s.commit(group, "fixed", offset) },
		deleteGroup(group),
		func() kmsg.Request {
			return &kmsg.OffsetDeleteRequest{Group: group, Topics: []kmsg.OffsetDeleteRequestTopic{{
				Topic: "fixed", Partitions: []kmsg.OffsetDeleteRequestTopicPartition{{}},
			}}}
		})
}

// shareOffset changes a start offset, which is in both __consumer_offsets and __share_group_state.
func shareOffset(group string) *subject {
	return register(group,
		func(s *session) int64 {
			req := &kmsg.DescribeShareGroupOffsetsRequest{Groups: []kmsg.DescribeShareGroupOffsetsRequestGroup{{
				GroupID: group, Topics: []kmsg.DescribeShareGroupOffsetsRequestGroupTopic{{Topic: "fixed", Partitions: []int32{0}}},
			}}}
			return s.Do(req).(*kmsg.DescribeShareGroupOffsetsResponse).Groups[0].Topics[0].Partitions[0].StartOffset
		},
		func(s *session, offset int64) bool {
			return s.succeeds(&kmsg.AlterShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.AlterShareGroupOffsetsRequestTopic{{
				Topic: "fixed", Partitions: []kmsg.AlterShareGroupOffsetsRequestTopicPartition{{StartOffset: offset}},
			}}})
		},
		deleteGroup(group),
		func() kmsg.Request {
			return &kmsg.DeleteShareGroupOffsetsRequest{GroupID: group, Topics: []kmsg.DeleteShareGroupOffsetsRequestTopic{{Topic: "fixed"}}}
		})
}

func dynamicConfig(kind kmsg.ConfigResourceType, resource, name string) *subject {
	alter := func(op kmsg.IncrementalAlterConfigOp, value *string) kmsg.Request {
		return &kmsg.IncrementalAlterConfigsRequest{Resources: []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: kind, ResourceName: resource,
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{{Name: name, Op: op, Value: value}},
		}}}
	}
	return register(name,
		func(s *session) int64 {
			req := &kmsg.DescribeConfigsRequest{Version: 1, Resources: []kmsg.DescribeConfigsRequestResource{{
				ResourceType: kind, ResourceName: resource, ConfigNames: []string{name},
			}}}
			if c := s.Do(req).(*kmsg.DescribeConfigsResponse).Resources[0].Configs[0]; c.Source != kmsg.ConfigSourceDefaultConfig {
				return must(strconv.ParseInt(*c.Value, 10, 64))
			}
			return -1
		},
		func(s *session, value int64) bool {
			return s.succeeds(alter(kmsg.IncrementalAlterConfigOpSet, kmsg.StringPtr(fmt.Sprint(value))))
		},
		func() kmsg.Request { return alter(kmsg.IncrementalAlterConfigOpDelete, nil) })
}

// aclBinding creates and deletes one ACL. The state is the number of resources that have ACLs.
func aclBinding() *subject {
	read := func(s *session) string {
		req := &kmsg.DescribeACLsRequest{Version: 1}
		brokertest.SetRequiredFields(req)
		return fmt.Sprint(len(s.Do(req).(*kmsg.DescribeACLsResponse).Resources))
	}
	return &subject{name: "ACL", allowed: []string{"0"}, read: read, step: func(s *session) {
		state, req := "1", kmsg.Request(&kmsg.CreateACLsRequest{Version: s.version(1, 3), Creations: []kmsg.CreateACLsRequestCreation{{
			ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "t", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
			Principal: "User:a", Host: "*", Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeAllow,
		}}})
		if read(s) == "1" {
			state, req = "0", &kmsg.DeleteACLsRequest{Version: s.version(1, 3), Filters: []kmsg.DeleteACLsRequestFilter{{
				ResourceType: kmsg.ACLResourceTypeAny, ResourcePatternType: kmsg.ACLResourcePatternTypeAny,
				Operation: kmsg.ACLOperationAny, PermissionType: kmsg.ACLPermissionTypeAny,
			}}}
		}
		s.attempt(state, func() bool { return s.succeeds(req) })
	}}
}
