//go:build long

package kfake

// difference names the observations of a scenario that differ, and the row that describes them.
type difference struct{ fields, row string }

// known holds the intended differences, by the name of the test.
var known = map[string]difference{
	"TestFirstRequest/Produce":       {"Topics.Partitions.BaseOffset Topics.Partitions.ErrorCode", "Invalid requests"},
	"TestFirstRequest/FetchNewerTag": {"closed", "Invalid requests"},

	"TestFirstRequest/ListOffsetsV0": {"closed", "Old request versions"},
	"TestMaxVersions/0.10":           {"SASLHandshake", "Old request versions"},
	"TestMaxVersions/0.11":           {"OffsetForLeaderEpoch SASLHandshake", "Old request versions"},
	"TestMaxVersions/1.0":            {"OffsetForLeaderEpoch", "Old request versions"},
	"TestMaxVersions/2.0":            {"OffsetForLeaderEpoch", "Old request versions"},

	"TestFirstRequest/Heartbeat":         {"ErrorCode", "A group that does not exist"},
	"TestFirstRequest/SyncGroup":         {"ErrorCode", "A group that does not exist"},
	"TestFirstRequest/LeaveGroup":        {"ErrorCode Members", "A group that does not exist"},
	"TestFirstRequest/OffsetFetch":       {"ErrorCode Topics", "A group that does not exist"},
	"TestFirstRequest/OffsetFetchGroups": {"Groups.ErrorCode Groups.Topics", "A group that does not exist"},

	"TestFirstRequest/ConsumerGroupHeartbeat": {"MemberEpoch", "First member epoch"},

	"TestFirstRequest/ShareGroupHeartbeat": {"Assignment.TopicPartitions HeartbeatIntervalMillis MemberEpoch", "First share assignment"},
	"TestIdleRequests/Share":               {"GetTelemetrySubscriptions ShareGroupHeartbeat", "First share assignment"},

	"TestFirstRequest/CreateTopicsNoTimeout": {"Topics.ErrorCode Topics.NumPartitions Topics.ReplicationFactor", "CreateTopics with a timeout of 0"},

	"TestFirstRequest/ElectLeaders": {"Topics.Partitions.ErrorCode", "ElectLeaders for a preferred leader"},

	"TestFirstRequest/DescribeLogDirs": {"Dirs.Dir", "Log directory"},

	"TestFirstRequest/GetTelemetrySubscriptions": {"AcceptedCompressionTypes PushIntervalMillis", "Client telemetry"},
	"TestIdleRequests/Classic":                   {"GetTelemetrySubscriptions", "Client telemetry"},

	"TestFirstRequest/SASLHandshake": {"SupportedMechanisms", "SASL responses"},
	"TestLogins/Rejection":           {"error", "SASL responses"},

	"TestLogins/DefaultUserACLs": {"admin", "The default user `admin`"},
}
