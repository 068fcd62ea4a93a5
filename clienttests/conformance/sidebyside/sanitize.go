package main

import (
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// maxPartitions limits the partitions that a request may create, so that Kafka stays responsive.
const maxPartitions = 100

// sanitize removes the parts of a request that would affect the whole broker, or that Kafka never
// responds to (DIFFERENCES.md). Waiting for one such response would take as long as a hundred requests.
func sanitize(request kmsg.Request) {
	switch q := request.(type) {
	case *kmsg.UpdateFeaturesRequest:
		q.ValidateOnly = true
		if q.Version == 0 { // v0 has no ValidateOnly
			q.FeatureUpdates = nil
		}
	case *kmsg.UnregisterBrokerRequest:
		if q.BrokerID == 1 { // the only broker
			q.BrokerID = 7
		}
	case *kmsg.CreateTopicsRequest:
		sanitizeCreateTopics(q)
	case *kmsg.DeleteTopicsRequest:
		sanitizeDeleteTopics(q)
	case *kmsg.CreatePartitionsRequest:
		sanitizeCreatePartitions(q)
	case *kmsg.DescribeConfigsRequest:
		sanitizeDescribeConfigs(q)
	case *kmsg.IncrementalAlterConfigsRequest:
		sanitizeIncrementalAlterConfigs(q)
	case *kmsg.AlterConfigsRequest:
		sanitizeAlterConfigs(q)
	case *kmsg.AlterClientQuotasRequest:
		sanitizeAlterClientQuotas(q)
	case *kmsg.WriteTxnMarkersRequest:
		sanitizeWriteTxnMarkers(q)
	case *kmsg.AddPartitionsToTxnRequest:
		if q.Version >= 4 && len(q.Transactions) == 0 { // Kafka would not respond
			q.Transactions = []kmsg.AddPartitionsToTxnRequestTransaction{{TransactionalID: "none"}}
		}
	case *kmsg.JoinGroupRequest:
		sanitizeJoinGroup(q)
	case *kmsg.ProduceRequest:
		sanitizeProduce(q)
	case *kmsg.DescribeTopicPartitionsRequest:
		if len(q.Topics) == 0 { // this means all topics, and those of other sequences would fill the pages
			q.Topics = append(q.Topics, kmsg.DescribeTopicPartitionsRequestTopic{Topic: "none"})
		}
	case *kmsg.FetchRequest:
		q.MaxWaitMillis, q.ReplicaID = 0, min(q.ReplicaID, 0)
	}
}

func sanitizeCreateTopics(q *kmsg.CreateTopicsRequest) {
	for i := range q.Topics {
		if q.Topics[i].NumPartitions > maxPartitions {
			q.Topics[i].NumPartitions = 0
		}
	}
}

// sanitizeDeleteTopics spares the coordinators' topics, which every sequence needs.
func sanitizeDeleteTopics(q *kmsg.DeleteTopicsRequest) {
	q.TopicNames = slices.DeleteFunc(q.TopicNames, isCoordinatorTopic)
	q.Topics = slices.DeleteFunc(q.Topics, func(t kmsg.DeleteTopicsRequestTopic) bool {
		return t.Topic != nil && isCoordinatorTopic(*t.Topic)
	})
}

// sanitizeCreatePartitions keeps a large count only if the request just validates it, and it is
// more than Kafka accepts. Kafka rejects a count that does not fit, but still creates up to 10,000
// partitions.
func sanitizeCreatePartitions(q *kmsg.CreatePartitionsRequest) {
	const rejectedCount = 20000
	for i := range q.Topics {
		t := &q.Topics[i]
		createsNothing := q.ValidateOnly && t.Count >= rejectedCount
		switch {
		case t.Count > maxPartitions && !createsNothing:
			t.Count = 1
		case t.Count > 1<<20: // the controller's heap size would decide whether the whole request fails
			t.Count = rejectedCount
		}
	}
}

// sanitizeDescribeConfigs avoids the broker's loggers, because fakekafka has only one (DIFFERENCES.md).
func sanitizeDescribeConfigs(q *kmsg.DescribeConfigsRequest) {
	for i, r := range q.Resources {
		if r.ResourceType == kmsg.ConfigResourceTypeBrokerLogger && r.ResourceName == "1" {
			q.Resources[i].ResourceName = "2"
		}
	}
}

func sanitizeIncrementalAlterConfigs(q *kmsg.IncrementalAlterConfigsRequest) {
	for _, r := range q.Resources {
		if affectsAllSequences(r.ResourceType) {
			q.ValidateOnly = true
		}
	}
}

// sanitizeAlterConfigs also removes duplicate resources, to which Kafka does not respond.
func sanitizeAlterConfigs(q *kmsg.AlterConfigsRequest) {
	for _, r := range q.Resources {
		if affectsAllSequences(r.ResourceType) {
			q.ValidateOnly = true
		}
	}
	q.Resources = withoutDuplicates(q.Resources, func(r kmsg.AlterConfigsRequestResource) string {
		return fmt.Sprint(int8(r.ResourceType), " ", asDecoded(r.ResourceName))
	})
}

// sanitizeAlterClientQuotas only validates a default quota, which would apply to every sequence.
func sanitizeAlterClientQuotas(q *kmsg.AlterClientQuotasRequest) {
	for _, entry := range q.Entries {
		for _, entity := range entry.Entity {
			if entity.Name == nil {
				q.ValidateOnly = true
			}
		}
	}
}

// sanitizeWriteTxnMarkers keeps one marker, and each of its partitions once. Kafka does not respond
// to duplicates.
func sanitizeWriteTxnMarkers(q *kmsg.WriteTxnMarkersRequest) {
	if len(q.Markers) == 0 {
		return
	}
	q.Markers = q.Markers[:1]
	marker := &q.Markers[0]
	marker.Topics = withoutDuplicates(marker.Topics, func(t kmsg.WriteTxnMarkersRequestMarkerTopic) string {
		return asDecoded(t.Topic)
	})
	for i := range marker.Topics {
		t := &marker.Topics[i]
		t.Partitions = withoutDuplicates(t.Partitions, func(p int32) int32 { return p })
	}
}

// sanitizeJoinGroup removes duplicate protocols, and replaces truncated subscriptions.
func sanitizeJoinGroup(q *kmsg.JoinGroupRequest) {
	q.Protocols = withoutDuplicates(q.Protocols, func(p kmsg.JoinGroupRequestProtocol) string {
		return asDecoded(p.Name)
	})
	for i, p := range q.Protocols {
		if hasTruncatedSubscription(p) {
			q.Protocols[i].Metadata = []byte{0}
		}
	}
}

// sanitizeProduce replaces acks=0 and null records, because neither gets a response from Kafka.
func sanitizeProduce(q *kmsg.ProduceRequest) {
	if q.Acks == 0 {
		q.Acks = 1
	}
	for _, t := range q.Topics {
		for i := range t.Partitions {
			if t.Partitions[i].Records == nil {
				t.Partitions[i].Records = []byte{}
			}
		}
	}
}

// isUnsafe reports whether Kafka would never respond to a mutated request, or would be busy with it
// for minutes. A mutation can undo the work of sanitize.
func isUnsafe(request kmsg.Request) bool {
	switch q := request.(type) {
	case *kmsg.JoinGroupRequest:
		return slices.ContainsFunc(q.Protocols, hasTruncatedSubscription)
	case *kmsg.CreateTopicsRequest:
		return slices.ContainsFunc(q.Topics, func(t kmsg.CreateTopicsRequestTopic) bool {
			return t.NumPartitions > maxPartitions
		})
	case *kmsg.CreatePartitionsRequest:
		return slices.ContainsFunc(q.Topics, func(t kmsg.CreatePartitionsRequestTopic) bool {
			return t.Count > maxPartitions
		})
	}
	return false
}

// neverMutated has the APIs in which one flipped bit could stop the broker, or change it for all
// sequences.
var neverMutated = map[int16]bool{
	57: true, // UpdateFeatures
	64: true, // UnregisterBroker
	80: true, // AddRaftVoter
	81: true, // RemoveRaftVoter
}

// isCoordinatorTopic reports whether a coordinator stores its state in the topic.
func isCoordinatorTopic(topic string) bool {
	return topic == "__consumer_offsets" || topic == "__transaction_state"
}

// affectsAllSequences reports whether configs of this type apply to the clients of every sequence.
func affectsAllSequences(t kmsg.ConfigResourceType) bool {
	return t == kmsg.ConfigResourceTypeBroker || t == kmsg.ConfigResourceTypeClientMetrics
}

// hasTruncatedSubscription reports whether a subscription declares more data than it has. On Kafka,
// a group with such a member gets stuck.
func hasTruncatedSubscription(p kmsg.JoinGroupRequestProtocol) bool {
	return len(p.Metadata) > 6 && new(kmsg.ConsumerMemberMetadata).ReadFrom(p.Metadata) != nil
}

// asDecoded replaces each byte of invalid UTF-8 with U+FFFD. Names that differ only in such bytes can
// be duplicates for a broker.
func asDecoded(name string) string { return string([]rune(name)) }

// withoutDuplicates returns the first entry for each key. A nil list, which encodes as null, stays
// nil.
func withoutDuplicates[T any, K comparable](list []T, key func(T) K) []T {
	if list == nil {
		return nil
	}
	seen := map[K]bool{}
	unique := []T{}
	for _, entry := range list {
		if k := key(entry); !seen[k] {
			seen[k] = true
			unique = append(unique, entry)
		}
	}
	return unique
}
