package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

func UnknownTopic(name *string, id [16]byte, code wire.Code) kmsg.MetadataResponseTopic {
	t := kmsg.NewMetadataResponseTopic()
	t.ErrorCode, t.Topic, t.TopicID = int16(code), name, id
	t.AuthorizedOperations = NoOperations
	return t
}

// ApiVersionsUnsupported returns the response to an ApiVersions request of an unknown version. It
// uses the v0 format, so that the client can retry with a version up to maxVersion.
func ApiVersionsUnsupported(maxVersion int16) Response {
	resp := kmsg.NewPtrApiVersionsResponse()
	resp.ErrorCode = int16(wire.UnsupportedVersion)
	a := kmsg.NewApiVersionsResponseApiKey()
	a.ApiKey, a.MaxVersion = int16(wire.ApiVersions), maxVersion
	resp.ApiKeys = append(resp.ApiKeys, a)
	return resp
}

func CreateTopicError(name string, err *APIError) kmsg.CreateTopicsResponseTopic {
	t := kmsg.NewCreateTopicsResponseTopic()
	t.Topic, t.ErrorCode, t.ErrorMessage = name, int16(err.Code), Message(err.Text)
	t.NumPartitions, t.ReplicationFactor, t.Configs = -1, -1, []kmsg.CreateTopicsResponseTopicConfig{}
	return t
}

// AlterLogDirsResponse returns a response with one code for each distinct partition. For a
// duplicated partition, the last directory wins.
func AlterLogDirsResponse(req *kmsg.AlterReplicaLogDirsRequest, code func(dir, topic string, index int32) wire.Code) *kmsg.AlterReplicaLogDirsResponse {
	resp := req.ResponseKind().(*kmsg.AlterReplicaLogDirsResponse)
	var named PartitionIndex
	for _, d := range req.Dirs {
		for _, w := range d.Topics {
			for _, index := range w.Partitions {
				at, i, _ := named.Place(w.Topic, index)
				if at == len(resp.Topics) {
					t := kmsg.NewAlterReplicaLogDirsResponseTopic()
					t.Topic = w.Topic
					resp.Topics = append(resp.Topics, t)
				}
				t := &resp.Topics[at]
				if i == len(t.Partitions) {
					p := kmsg.NewAlterReplicaLogDirsResponseTopicPartition()
					p.Partition = index
					t.Partitions = append(t.Partitions, p)
				}
				t.Partitions[i].ErrorCode = int16(code(d.Dir, w.Topic, index))
			}
		}
	}
	return resp
}

// OfflineLogDir returns the response for an unreadable log directory. This error belongs to the
// directory's entry. Errors of the whole request are at the top level, from v3 on.
func OfflineLogDir(req *kmsg.DescribeLogDirsRequest, name string) *kmsg.DescribeLogDirsResponse {
	resp := req.ResponseKind().(*kmsg.DescribeLogDirsResponse)
	dir := kmsg.NewDescribeLogDirsResponseDir()
	dir.Dir, dir.ErrorCode = name, int16(wire.KafkaStorageError)
	resp.Dirs = append(resp.Dirs, dir)
	return resp
}

func CreateTokenError(req *kmsg.CreateDelegationTokenRequest, code wire.Code) *kmsg.CreateDelegationTokenResponse {
	resp := req.ResponseKind().(*kmsg.CreateDelegationTokenResponse)
	resp.ErrorCode = int16(code)
	resp.PrincipalType, resp.PrincipalName = "User", "ANONYMOUS"
	resp.TokenRequesterPrincipalType, resp.TokenRequesterPrincipalName = "User", "ANONYMOUS"
	resp.IssueTimestamp, resp.ExpiryTimestamp, resp.MaxTimestamp = -1, -1, -1
	return resp
}

func QuotaResult(entity []kmsg.AlterClientQuotasRequestEntryEntity, err *APIError) kmsg.AlterClientQuotasResponseEntry {
	out := kmsg.NewAlterClientQuotasResponseEntry()
	if err != nil {
		out.ErrorCode, out.ErrorMessage = int16(err.Code), Message(err.Text)
	}
	for _, p := range entity {
		o := kmsg.NewAlterClientQuotasResponseEntryEntity()
		o.Type, o.Name = p.Type, p.Name
		out.Entity = append(out.Entity, o)
	}
	return out
}

// AlteredUsers returns the distinct users that a request names, sorted.
func AlteredUsers(req *kmsg.AlterUserSCRAMCredentialsRequest) []string {
	users := map[string]bool{}
	for _, d := range req.Deletions {
		users[d.Name] = true
	}
	for _, u := range req.Upsertions {
		users[u.Name] = true
	}
	return sorted.Keys(users)
}

func ScramResult(user string, err *APIError) kmsg.AlterUserSCRAMCredentialsResponseResult {
	out := kmsg.NewAlterUserSCRAMCredentialsResponseResult()
	out.User = user
	if err != nil {
		out.ErrorCode, out.ErrorMessage = int16(err.Code), Message(err.Text)
	}
	return out
}

// The endpoint types of DescribeCluster (KIP-919).

const (
	EndpointBrokers     = 1
	EndpointControllers = 2
)

func DescribeTopicError(name string, code wire.Code, operations int32) kmsg.DescribeTopicPartitionsResponseTopic {
	t := kmsg.NewDescribeTopicPartitionsResponseTopic()
	t.Topic, t.ErrorCode, t.IsInternal, t.AuthorizedOperations = &name, int16(code), IsInternal(name), operations
	return t
}
