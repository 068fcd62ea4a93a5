//go:build long

package oracle

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// watchDiscards adds the callbacks that a classic client omits when it decides to rejoin just as an
// assignment arrives. No broker can tell that from a client that took the partitions and revoked
// them at once.
func (w *world) watchDiscards() {
	// A rule that never acts fails the test, so each one matches at least the admin client's requests.
	w.k.On(fakekafka.AnyAPI).When(func(c *fakekafka.Call) bool {
		if c.API == fakekafka.JoinGroup {
			w.noteDiscard(c.Client, claimedIn(c.Request.(*kmsg.JoinGroupRequest)))
		}
		return c.API == fakekafka.SyncGroup || c.Client == "admin"
	}).Observe(func(c *fakekafka.Call) {
		resp, ok := c.Response.(*kmsg.SyncGroupResponse)
		if !ok || resp.ErrorCode != 0 {
			return
		}
		var assignment kmsg.ConsumerMemberAssignment
		_ = assignment.ReadFrom(resp.MemberAssignment) // an empty one may have no bytes
		byTopic := map[string][]int32{}
		for _, t := range assignment.Topics {
			byTopic[t.Topic] = append(byTopic[t.Topic], t.Partitions...)
		}
		w.rec.locked(func() {
			in := w.rec.clients[c.Client]
			in.offered, in.rejoining = flatten(byTopic), false
		})
	})
}

// claimedIn returns the partitions that a client says it owns. Their callback may still be queued.
func claimedIn(req *kmsg.JoinGroupRequest) []partition {
	var subscription kmsg.ConsumerMemberMetadata
	_ = subscription.ReadFrom(req.Protocols[0].Metadata) // what does not decode claims nothing
	byTopic := map[string][]int32{}
	for _, t := range subscription.OwnedPartitions {
		byTopic[t.Topic] = append(byTopic[t.Topic], t.Partitions...)
	}
	return flatten(byTopic)
}

func (w *world) noteDiscard(clientID string, claimed []partition) {
	var in *incarnation
	var discarded []partition
	w.rec.locked(func() {
		in = w.rec.clients[clientID]
		if discarded, in.offered = in.offered, nil; w.protocol == cooperative {
			discarded = without(discarded, append(claimed, sorted(in.holds)...)...)
		}
	})
	if len(discarded) > 0 {
		w.rec.note(nil, "    %s: discarded an assignment", clientID)
		in.assigned(discarded)
	}
	if w.protocol == cooperative {
		in.revoked(discarded)
		return
	}
	w.rec.locked(func() { in.rejoining = true })
	in.revoked(in.heldExcept(nil))
}
