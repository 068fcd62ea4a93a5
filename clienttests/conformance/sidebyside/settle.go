package main

import (
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// busy matches the error codes of work in progress: a coordinator is loading, or a transaction is
// ending.
var busy = regexp.MustCompile(`ErrorCode": (14|15|16|51)\b`)

func isBusy(a result) bool { return busy.MatchString(a.String()) }

// onlyOneIsBusy reports whether two results differ while exactly one broker is busy. Such a
// difference is temporary.
func onlyOneIsBusy(k, o result) bool {
	where, _, _ := firstDifference(k, o)
	return where != "" && isBusy(k) != isBusy(o)
}

// laggingReads are the APIs whose responses can lag behind earlier responses on Kafka. A broker
// serves them from the part of the controller's log that it has read, or from the committed part of
// a coordinator's log. For example, JoinGroup returns a member ID before the group's record is
// committed. These APIs change nothing, so their requests can be repeated.
var laggingReads = map[int16]bool{
	3:  true, // Metadata
	15: true, // DescribeGroups
	16: true, // ListGroups
	32: true, // DescribeConfigs
	35: true, // DescribeLogDirs
	46: true, // ListPartitionReassignments
	48: true, // DescribeClientQuotas
	50: true, // DescribeUserScramCredentials
	69: true, // ConsumerGroupDescribe
	74: true, // ListConfigResources
	75: true, // DescribeTopicPartitions
}

// readsGroups reports whether a write of another area can change the response, on either broker.
// Some empty groups stay visible until the next write to their partition of __consumer_offsets.
func readsGroups(key int16) bool {
	return slices.Contains([]kmsg.Key{kmsg.DescribeGroups, kmsg.ListGroups, kmsg.ConsumerGroupDescribe}, kmsg.Key(key))
}

// mayBeStale reports whether two results differ, and Kafka's may be out of date.
func mayBeStale(key int16, k, o result) bool {
	where, _, _ := firstDifference(k, o)
	return where != "" && laggingReads[key]
}

// settle waits for the work that a broker finishes after its response, so that the next request
// sees the result.
func (s *session) settle(q kmsg.Request, a result) {
	switch q := q.(type) {
	case *kmsg.EndTxnRequest:
		s.settleTransaction(q.TransactionalID)
	case *kmsg.InitProducerIDRequest:
		if q.TransactionalID != nil {
			s.settleTransaction(*q.TransactionalID)
		}
	case *kmsg.ConsumerGroupHeartbeatRequest:
		if q.SubscribedTopicRegex != nil && a.status == responded { // a separate thread matches the topics
			time.Sleep(50 * time.Millisecond)
			describe := kmsg.NewPtrConsumerGroupDescribeRequest()
			describe.Groups = []string{q.Group}
			s.awaitAgreement(describe)
		}
	case *kmsg.LeaveGroupRequest:
		// If only pending members are left, Kafka ends the rebalance with a timer of 0 ms.
		describe := kmsg.NewPtrDescribeGroupsRequest()
		describe.Groups = []string{q.Group}
		s.awaitAgreement(describe)
	case *kmsg.CreateTopicsRequest, *kmsg.DeleteTopicsRequest, *kmsg.CreatePartitionsRequest, *kmsg.AlterPartitionAssignmentsRequest:
		s.settleTopics(slices.Sorted(maps.Keys(s.kafka.state.created)))
	case *kmsg.MetadataRequest:
		if q.Version < 4 || q.AllowAutoTopicCreation { // it may have created the topics
			var names []string
			for _, t := range q.Topics {
				if t.Topic != nil {
					names = append(names, *t.Topic)
				}
			}
			s.settleTopics(names)
		}
	case *kmsg.IncrementalAlterConfigsRequest, *kmsg.AlterConfigsRequest,
		*kmsg.AlterClientQuotasRequest, *kmsg.AlterUserSCRAMCredentialsRequest:
		// The controller responds before the broker has read its log.
		time.Sleep(80 * time.Millisecond)
	case *kmsg.WriteTxnMarkersRequest:
		time.Sleep(30 * time.Millisecond)
	}
}

// settleTransaction waits until the transaction's markers are written.
func (s *session) settleTransaction(id string) {
	q := kmsg.NewPtrDescribeTransactionsRequest()
	q.TransactionalIDs = []string{id}
	for _, broker := range []*side{s.kafka, s.ours} {
		c, err := dial(broker.addr)
		if err != nil {
			return // the next request reports the failure
		}
		for range 80 {
			r, err := c.call(q)
			if err != nil {
				break
			}
			states := r.(*kmsg.DescribeTransactionsResponse).TransactionStates
			if len(states) == 0 || !strings.HasPrefix(states[0].State, "Prepare") {
				break
			}
			time.Sleep(10 * time.Millisecond)
		}
		c.close()
	}
}

// settleTopics waits until both brokers return the same metadata for the topics. Kafka's broker has
// then read its controller's changes.
func (s *session) settleTopics(names []string) {
	q := kmsg.NewPtrMetadataRequest()
	q.Version = 4 // the first version that can disable the creation of topics
	for _, name := range names {
		q.Topics = append(q.Topics, kmsg.MetadataRequestTopic{Topic: &name})
	}
	if len(names) > 0 {
		s.awaitAgreement(q)
	}
}

// awaitAgreement repeats a request until both brokers return the same response, for at most a
// second. If they still differ, the next request reports it.
func (s *session) awaitAgreement(q kmsg.Request) {
	k, err := dial(s.kafka.addr)
	if err != nil {
		return
	}
	defer k.close()
	o, err := dial(s.ours.addr)
	if err != nil {
		return
	}
	defer o.close()
	kafkaNames, ourNames := s.kafka.names, s.ours.names
	defer func() { s.kafka.names, s.ours.names = kafkaNames, ourNames }()
	for range 50 {
		s.kafka.names, s.ours.names = kafkaNames.clone(), ourNames.clone()
		k.send(frameOf(q))
		o.send(frameOf(q))
		kafkaResult, ourResult := s.kafka.read(k.await(responseTimeout), q), s.ours.read(o.await(responseTimeout), q)
		if where, _, _ := firstDifference(kafkaResult, ourResult); where == "" {
			return
		}
		time.Sleep(20 * time.Millisecond)
	}
}
