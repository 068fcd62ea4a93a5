package journal

import (
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// RejectedRequest is the event of a rejection, with the data that its text describes.
type RejectedRequest struct {
	model.Event
	Key  wire.Key
	Code wire.Code
	// MayHaveJoined means that a client has joined since with the same client ID.
	MayHaveJoined bool

	Traits clientprofile.Traits // of its sender
	// MalformedSubscription means that it is a JoinGroup request whose subscription Kafka cannot decode.
	MalformedSubscription bool
}

// Rejection returns the event for a member's request that the coordinator has rejected. In a
// timeline it explains why a member is missing or a commit had no effect. Errors that are a normal
// step of the protocol, or of a coordinator's move, give no event.
func Rejection(body kmsg.Request, response kmsg.Response) (RejectedRequest, bool) {
	var code int16
	var failed rejectedOffsets
	var message *string
	switch resp := response.(type) {
	case *kmsg.JoinGroupResponse:
		code = resp.ErrorCode
		if wire.Code(code) == wire.MemberIDRequired {
			return RejectedRequest{}, false
		}
	case *kmsg.SyncGroupResponse:
		code = resp.ErrorCode
	case *kmsg.HeartbeatResponse:
		code = resp.ErrorCode
	case *kmsg.ConsumerGroupHeartbeatResponse:
		code, message = resp.ErrorCode, resp.ErrorMessage
	case *kmsg.ShareGroupHeartbeatResponse:
		code, message = resp.ErrorCode, resp.ErrorMessage
	case *kmsg.StreamsGroupHeartbeatResponse:
		code, message = resp.ErrorCode, resp.ErrorMessage
	case *kmsg.OffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				failed.add(t.Topic, p.Partition, p.ErrorCode)
			}
		}
		code = failed.code
	case *kmsg.TxnOffsetCommitResponse:
		for _, t := range resp.Topics {
			for _, p := range t.Partitions {
				failed.add(t.Topic, p.Partition, p.ErrorCode)
			}
		}
		code = failed.code
	default:
		return RejectedRequest{}, false
	}
	switch wire.Code(code) {
	case wire.None, wire.NotCoordinator, wire.CoordinatorLoadInProgress, wire.CoordinatorNotAvailable:
		return RejectedRequest{}, false
	case wire.RebalanceInProgress:
		if failed.code == 0 { // a normal rebalance, unless it failed a commit
			return RejectedRequest{}, false
		}
	}
	cause := wire.Key(body.Key()).String() + " failed with " + wire.Code(code).String()
	if req, ok := body.(*kmsg.JoinGroupRequest); ok && wire.Code(code) == wire.InconsistentGroupProtocol {
		var names []string
		for _, p := range req.Protocols[:min(len(req.Protocols), maxProtocols)] {
			names = append(names, display.Prefix(p.Name))
		}
		cause += fmt.Sprintf(": it offers %q for a group of type %q", names, display.Prefix(req.ProtocolType))
	}
	if message != nil {
		cause += ": " + strings.ToValidUTF8((*message)[:min(len(*message), maxMessageBytes)], "")
	}
	if failed.n > maxPartitions {
		cause += fmt.Sprintf(" for %d partitions; the first ones are listed", failed.n)
	}
	e := model.Event{Group: wire.GroupOf(body), Kind: EventRejected, Partitions: failed.partitions, Cause: cause}
	return RejectedRequest{Event: e, Key: wire.Key(body.Key()), Code: wire.Code(code)}, true
}

// Limits on what the history keeps of a rejected request, whose size the client controls.
const (
	maxProtocols    = 10
	maxPartitions   = 1000
	maxMessageBytes = 400 // of the error message, which may quote the request
)

// rejectedOffsets collects the partitions of a commit that failed. If there are several error
// codes, it keeps only the partitions with the first one.
type rejectedOffsets struct {
	code       int16
	n          int
	partitions map[string][]int32
}

func (r *rejectedOffsets) add(topic string, partition int32, code int16) {
	if code == 0 || r.code != 0 && r.code != code {
		return
	}
	r.code = code
	if r.n++; r.n > maxPartitions {
		return
	}
	if topic == "" { // newer versions identify the topic only by ID
		return
	}
	if r.partitions == nil {
		r.partitions = map[string][]int32{}
	}
	r.partitions[topic] = append(r.partitions[topic], partition)
}
