package protocol

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// aboutSharePartition reports whether an error of a share API belongs to a topic or partition,
// rather than to the session or group.
func aboutSharePartition(code wire.Code) bool {
	switch code {
	case wire.UnknownTopicOrPartition, wire.UnknownTopicID, wire.TopicAuthorizationFailed, wire.NotLeaderOrFollower,
		wire.FencedLeaderEpoch, wire.KafkaStorageError, wire.CorruptMessage, wire.InvalidRecordState, wire.OffsetNotAvailable:
		return true
	}
	return false
}

// shareErrorResponse returns the error response of a share or streams API, or nil for other APIs.
func shareErrorResponse(body kmsg.Request, code wire.Code, text string) kmsg.Response {
	switch req := body.(type) {
	case *kmsg.StreamsGroupHeartbeatRequest:
		resp := topError(req, code, text).(*kmsg.StreamsGroupHeartbeatResponse)
		resp.Status = []kmsg.StreamsGroupHeartbeatResponseStatus{}
		return resp
	case *kmsg.ShareGroupHeartbeatRequest:
		return topError(req, code, text)
	case *kmsg.DescribeShareGroupOffsetsRequest:
		return describeShareOffsetsError(req, code, text)
	case *kmsg.ShareFetchRequest, *kmsg.ShareAcknowledgeRequest, *kmsg.AlterShareGroupOffsetsRequest, *kmsg.DeleteShareGroupOffsetsRequest:
		if aboutSharePartition(code) {
			return sharePartitionErrors(req, int16(code), Message(text))
		}
		return topError(req, code, text)
	}
	return nil
}

func sharePartitionErrors(body kmsg.Request, code int16, message *string) kmsg.Response {
	response := body.ResponseKind()
	switch resp := response.(type) {
	case *kmsg.ShareFetchResponse:
		for _, t := range body.(*kmsg.ShareFetchRequest).Topics {
			out := kmsg.ShareFetchResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				failed := kmsg.ShareFetchResponseTopicPartition{Partition: p.Partition, ErrorCode: code, Records: []byte{}}
				if len(p.AcknowledgementBatches) > 0 {
					failed.AcknowledgeErrorCode = code
				}
				failed.CurrentLeader.LeaderID, failed.CurrentLeader.LeaderEpoch = -1, -1
				out.Partitions = append(out.Partitions, failed)
			}
			resp.Topics = append(resp.Topics, out)
		}
	case *kmsg.ShareAcknowledgeResponse:
		for _, t := range body.(*kmsg.ShareAcknowledgeRequest).Topics {
			out := kmsg.ShareAcknowledgeResponseTopic{TopicID: t.TopicID}
			for _, p := range t.Partitions {
				failed := kmsg.ShareAcknowledgeResponseTopicPartition{Partition: p.Partition, ErrorCode: code}
				failed.CurrentLeader.LeaderID, failed.CurrentLeader.LeaderEpoch = -1, -1
				out.Partitions = append(out.Partitions, failed)
			}
			resp.Topics = append(resp.Topics, out)
		}
	case *kmsg.AlterShareGroupOffsetsResponse:
		for _, t := range body.(*kmsg.AlterShareGroupOffsetsRequest).Topics {
			out := kmsg.AlterShareGroupOffsetsResponseTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				out.Partitions = append(out.Partitions,
					kmsg.AlterShareGroupOffsetsResponseTopicPartition{Partition: p.Partition, ErrorCode: code, ErrorMessage: message})
			}
			resp.Topics = append(resp.Topics, out)
		}
	case *kmsg.DeleteShareGroupOffsetsResponse:
		for _, t := range body.(*kmsg.DeleteShareGroupOffsetsRequest).Topics {
			resp.Topics = append(resp.Topics, kmsg.DeleteShareGroupOffsetsResponseTopic{Topic: t.Topic, ErrorCode: code, ErrorMessage: message})
		}
	}
	return response
}

func describeShareOffsetsError(req *kmsg.DescribeShareGroupOffsetsRequest, code wire.Code, text string) kmsg.Response {
	resp := req.ResponseKind().(*kmsg.DescribeShareGroupOffsetsResponse)
	for _, g := range req.Groups {
		out := kmsg.DescribeShareGroupOffsetsResponseGroup{GroupID: g.GroupID}
		if !aboutSharePartition(code) || len(g.Topics) == 0 {
			out.ErrorCode, out.ErrorMessage, g.Topics = int16(code), Message(text), nil
		}
		for _, t := range g.Topics {
			topic := kmsg.DescribeShareGroupOffsetsResponseGroupTopic{Topic: t.Topic}
			for _, p := range t.Partitions {
				topic.Partitions = append(topic.Partitions, kmsg.DescribeShareGroupOffsetsResponseGroupTopicPartition{
					Partition: p, StartOffset: -1, Lag: -1, ErrorCode: int16(code), ErrorMessage: Message(text),
				})
			}
			out.Topics = append(out.Topics, topic)
		}
		resp.Groups = append(resp.Groups, out)
	}
	return resp
}
