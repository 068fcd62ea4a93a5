package main

import (
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// This file lists what differs between two correct brokers, and what differs by design
// (clienttests/DIFFERENCES.md). Nothing else belongs here. Each row names a field of one API, or a
// field that means the same in all APIs, and says why it is not compared.

// apiField is a field in an API's responses: its path, or its name for anyAPI.
type apiField struct {
	key  int16
	path string
}

const anyAPI = -1

// ignoredFields maps each field whose value is not compared to the reason.
var ignoredFields = map[apiField]string{
	{anyAPI, "ThrottleMillis"}:                              "a request_percentage quota counts the time of the broker's threads",
	{anyAPI, "ClusterID"}:                                   "each cluster has its own",
	{anyAPI, "ControllerID"}:                                "a live cluster names any of its brokers",
	{anyAPI, "Port"}:                                        "each broker has its own address",
	{anyAPI, "Host"}:                                        "each broker has its own address",
	{anyAPI, "ClientHost"}:                                  "it depends on the address that Apache Kafka is bound to",
	{anyAPI, "ClientInstanceID"}:                            "it is random",
	{18, "FinalizedFeaturesEpoch"}:                          "an offset in the controller's log",
	{35, "Dirs.Dir"}:                                        "a path on the broker's machine",
	{35, "Dirs.TotalBytes"}:                                 "it describes the machine's disk",
	{35, "Dirs.UsableBytes"}:                                "it describes the machine's disk",
	{35, "Dirs.Topics.Partitions.Size"}:                     "markers and internal topics are written at arbitrary times",
	{32, "Resources.Configs.Documentation"}:                 "DIFFERENCES.md: the texts are Apache Kafka's own",
	{61, "Topics.Partitions.ActiveProducers.LastTimestamp"}: "a marker has the time of the broker's clock",
	{65, "TransactionStates.StartTimestamp"}:                "the broker's clock",
	{71, "SubscriptionID"}:                                  "a checksum of random values",
	{71, "AcceptedCompressionTypes"}:                        "in the order of a hash table",
	{55, "Topics.Partitions.LeaderEpoch"}:                   "how often a controller was elected",
	{55, "Topics.Partitions.HighWatermark"}:                 "each cluster has its own controller log",
	{55, "Topics.Partitions.CurrentVoters.LogEndOffset"}:    "each cluster has its own controller log",
	{55, "Nodes"}:                                           "DIFFERENCES.md: there is no controller to connect to",
}

// messageFields are compared only as null, empty or non-empty, because each broker has its own
// wording.
var messageFields = map[string]bool{"ErrorMessage": true, "StatusMessage": true}

// ordered has the lists whose order the protocol defines. Apache Kafka sends most others in the
// order of a hash table.
var ordered = map[apiField]bool{
	{1, "Topics"}:                                true,
	{1, "Topics.Partitions"}:                     true,
	{1, "Topics.Partitions.RecordBatches"}:       true,
	{1, "Topics.Partitions.AbortedTransactions"}: true,
	{3, "Topics.Partitions.Replicas"}:            true,
	{3, "Topics.Partitions.ISR"}:                 true,
	{8, "Topics"}:                                true,
	{8, "Topics.Partitions"}:                     true,
	{13, "Members"}:                              true,
	{19, "Topics"}:                               true,
	{75, "Topics"}:                               true,
	{75, "Topics.Partitions"}:                    true,
}

// listings maps each list of a broker's resources to the field that names an entry. The entries of
// other sequences are omitted.
var listings = map[apiField]string{
	{3, "Topics"}:             "Topic",
	{16, "Groups"}:            "Group",
	{35, "Dirs.Topics"}:       "Topic",
	{43, "Topics"}:            "Topic",
	{46, "Topics"}:            "Topic",
	{48, "Entries"}:           "Name",
	{50, "Results"}:           "User",
	{66, "TransactionStates"}: "TransactionalID",
	{74, "ConfigResources"}:   "Name",
	{75, "Topics"}:            "Topic",
}

// logListings are the lists that describe the contents of logs. The broker's internal topics are
// omitted, because all sequences write to them.
var logListings = map[apiField]bool{
	{1, "Topics"}:  true,
	{2, "Topics"}:  true,
	{21, "Topics"}: true,
	{23, "Topics"}: true,
	{61, "Topics"}: true,
}

// omitIgnored removes what is not compared from a response.
func omitIgnored(key int16, response any, state *brokerState) {
	tree.Walk(response, func(path string, v any) {
		if o, ok := v.(*tree.Object); ok {
			for _, name := range o.Keys {
				o.Set(name, compared(apiField{key, tree.Join(path, name)}, name, o.Values[name], state))
			}
		}
	})
}

// compared returns the part of a field's value that is compared.
func compared(field apiField, name string, value any, state *brokerState) any {
	if ignoredFields[apiField{anyAPI, name}] != "" || ignoredFields[field] != "" {
		return &scalar{text: "*"}
	}
	if s, ok := value.(*scalar); ok && messageFields[name] && s.text != `""` {
		return &scalar{`"..."`, s.id} // whether it ends with a member ID is still compared
	}
	list, ok := value.([]any)
	if !ok {
		return value
	}
	list = slices.DeleteFunc(list, func(entry any) bool {
		if logListings[field] {
			return strings.HasPrefix(nameOf(entry, "Topic"), "__")
		}
		if listings[field] == "" {
			return false
		}
		name := nameOf(entry, listings[field])
		foreign := name != "" && !strings.HasPrefix(name, state.prefix)
		// Apache Kafka removes the files of a deleted topic late.
		return foreign || (field.key == int16(kmsg.DescribeLogDirs) && state.deleted[name])
	})
	if len(list) == 0 { // kmsg has nil for an empty list
		return nil
	}
	return list
}

// nameOf returns the first string with that field name in an entry, or "" if there is none.
func nameOf(entry any, field string) string {
	var first any
	tree.Walk(entry, func(path string, v any) {
		if first == nil && strings.HasSuffix("."+path, "."+field) {
			first = v
		}
	})
	name, _ := strconv.Unquote(tree.Text(first))
	return name
}

// intendedDifference returns the row of DIFFERENCES.md that covers two different results, or "" if
// none does.
func intendedDifference(q kmsg.Request, kafka, ours result) string {
	switch q := q.(type) {
	case *kmsg.ProduceRequest:
		if kafka.status == noResponse && ours.status == responded && strings.Contains(ours.String(), `ErrorCode": 87,`) {
			return "Produce with null record data is answered"
		}
	case *kmsg.AlterConfigsRequest:
		if kafka.status == noResponse && ours.status == responded && strings.Contains(ours.String(), `ErrorCode": 42,`) {
			return "AlterConfigs that names a resource twice is answered"
		}
	case *kmsg.WriteTxnMarkersRequest, *kmsg.AddPartitionsToTxnRequest:
		if kafka.status == noResponse && ours.status == responded {
			return "what stands there twice, or not at all, is answered"
		}
	case *kmsg.JoinGroupRequest:
		undecodable := func(p kmsg.JoinGroupRequestProtocol) bool {
			return new(kmsg.ConsumerMemberMetadata).ReadFrom(p.Metadata) != nil
		}
		if kafka.status == noResponse && ours.status == responded && slices.ContainsFunc(q.Protocols, undecodable) {
			return "the first JoinGroup of a consumer whose subscription can't be read is answered"
		}
	}
	return ""
}
