package backend

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ErrGroupNotEmpty is Kafka's rejection of an admin commit for an active group.
var ErrGroupNotEmpty = errors.New("the group has members; set offsets before its consumers start or after they have left")

// CommitRequest returns the request that an admin client sends to set offsets.
func CommitRequest(group, topic string, offsets map[int32]int64) *kmsg.OffsetCommitRequest {
	t := kmsg.OffsetCommitRequestTopic{Topic: topic}
	for _, partition := range sorted.Keys(offsets) {
		p := kmsg.NewOffsetCommitRequestTopicPartition()
		p.Partition, p.Offset = partition, offsets[partition]
		t.Partitions = append(t.Partitions, p)
	}
	req := kmsg.NewPtrOffsetCommitRequest()
	req.Version, req.Group, req.Topics = 9, group, []kmsg.OffsetCommitRequestTopic{t}
	return req
}

// SetCommitted implements Backend. The commit bypasses fault rules and the request log.
func (e Embedded) SetCommitted(group, topic string, offsets map[int32]int64) error {
	switch code, isShare := e.Shares.SetStartOffsets(group, topic, offsets); {
	case code == wire.NonEmptyGroup:
		return ErrGroupNotEmpty
	case code != wire.None:
		return fmt.Errorf("the coordinator rejected the offsets with %s", code)
	case isShare:
		return nil
	}
	return e.administer(group, CommitRequest(group, topic, offsets), commitError)
}

// administer passes a request that never waits to a group's coordinator, and checks its response.
func (e Embedded) administer(group string, req kmsg.Request, check func(kmsg.Response) error) error {
	e.CatchUp()
	const ticket = groups.Ticket(math.MaxUint64) // the coordinator counts up from 1
	return e.Controls.Run(group, func(now time.Time, shard *groups.Shard) (groups.Effects, error) {
		effects := shard.Handle(now, groups.Command{Ticket: ticket, Request: req})
		i := slices.IndexFunc(effects.Replies, func(r groups.Reply) bool { return r.Ticket == ticket })
		resp := effects.Replies[i].Response
		effects.Replies = slices.Delete(effects.Replies, i, i+1)
		return effects, check(resp)
	})
}

func commitError(resp kmsg.Response) error {
	for _, t := range resp.(*kmsg.OffsetCommitResponse).Topics {
		for _, p := range t.Partitions {
			switch code := wire.Code(p.ErrorCode); code {
			case wire.None:
			case wire.UnknownMemberID:
				return ErrGroupNotEmpty
			default:
				return fmt.Errorf("the coordinator rejected partition %d with %s", p.Partition, code)
			}
		}
	}
	return nil
}
