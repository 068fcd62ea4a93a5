package ownership

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/groups/model"
)

// world is a group and its cluster. Every topic has 100 partitions.
type world struct {
	*Group
	topics  map[string]TopicID
	known   map[string]bool // the members that the coordinator has after a reload or a static leave
	plan    map[string]map[string][]int32
	absent  string
	history []model.Event
	doubles []string
	seq     uint64
}

func newWorld() *world {
	w := &world{topics: map[string]TopicID{"orders": {1}}}
	w.Group = NewGroup("", w, w)
	return w
}

func (w *world) Topic(name string) (TopicID, int32) {
	if id, ok := w.topics[name]; ok {
		return id, 100
	}
	return TopicID{}, 0
}

func (w *world) HasMember(_, member string) bool            { return w.known[member] }
func (w *world) HasClient(_, member string) bool            { return w.known[member] && member != w.absent }
func (w *world) Plan(string) map[string]map[string][]int32  { return w.plan }
func (w *world) IsAbsent(_, member, _ string) bool          { return member == w.absent }
func (w *world) Record(e *model.Event)                      { w.history = append(w.history, *e) }
func (w *world) DoubleOwner(_ time.Time, _, text string)    { w.doubles = append(w.doubles, text) }
func (*world) MetadataVersion() int64                       { return 0 }
func (*world) AwaitsRevocation(string) bool                 { return false }
func (*world) Show(name string) string                      { return name }
func (*world) OwnerChanged(TopicPartition, model.EventKind) {}

func (w *world) Stamp() Stamp {
	w.seq++
	return Stamp{Seq: w.seq}
}

func (w *world) minMoves() int {
	return w.Problem(func(string, string) bool { return true }).MinMoves()
}

func replay(events []model.Event) *world { return newWorld().play(events) }

// play applies events. It adds what the broker would supply: the JoinGroup request of a classic
// rejoin, and the event that starts a rebalance.
func (w *world) play(events []model.Event) *world {
	classic := true
	for _, e := range events {
		classic = classic && e.Kind != model.EventTarget && e.Kind != model.EventToldToRevoke
	}
	w.consumer = !classic
	for _, e := range events {
		switch e.Kind {
		case model.EventRejoined:
			w.JoinRequested(joinRequest(e.Member, offer("cooperative-sticky", e.Partitions)), e.At)
		case model.EventGeneration:
			w.Apply(&model.Event{Kind: model.EventRebalance, At: e.At}, nil)
		case model.EventTarget:
			w.Apply(&model.Event{Kind: model.EventEpoch, At: e.At}, nil)
		}
		w.Apply(&e, &Sender{Classic: classic})
	}
	return w
}

func joinRequest(member string, protocols ...kmsg.JoinGroupRequestProtocol) *kmsg.JoinGroupRequest {
	return &kmsg.JoinGroupRequest{MemberID: member, ProtocolType: "consumer", Protocols: protocols}
}

func offer(assignor string, owned map[string][]int32) kmsg.JoinGroupRequestProtocol {
	meta := kmsg.ConsumerMemberMetadata{Version: 1, Topics: []string{"orders"}}
	for topic, partitions := range owned {
		meta.OwnedPartitions = append(meta.OwnedPartitions, kmsg.ConsumerMemberMetadataOwnedPartition{Topic: topic, Partitions: partitions})
	}
	return kmsg.JoinGroupRequestProtocol{Name: assignor, Metadata: meta.AppendTo(nil)}
}
