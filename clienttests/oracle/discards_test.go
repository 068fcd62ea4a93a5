package oracle

import (
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// watchDiscards adds the callbacks that an eager client omits when it discards an assignment. No
// broker can tell that from a client that took the partitions and revoked them at once.
func (w *world) watchDiscards() {
	// A rule that never acts fails the test, so each one matches at least the admin client's requests.
	w.k.On(fakekafka.AnyAPI).When(func(c *fakekafka.Call) bool {
		if c.API == fakekafka.JoinGroup {
			w.noteDiscard(c.Client)
		}
		return c.API == fakekafka.SyncGroup || c.Client == "admin"
	}).Observe(func(c *fakekafka.Call) {
		resp, ok := c.Response.(*kmsg.SyncGroupResponse)
		var assignment kmsg.ConsumerMemberAssignment
		if !ok || resp.ErrorCode != 0 || assignment.ReadFrom(resp.MemberAssignment) != nil {
			return
		}
		byTopic := map[string][]int32{}
		for _, t := range assignment.Topics {
			byTopic[t.Topic] = t.Partitions
		}
		w.rec.locked(func() { w.rec.clients[c.Client].offered = flatten(byTopic) })
	})
}

func (w *world) noteDiscard(clientID string) {
	var in *incarnation
	var discarded []partition
	w.rec.locked(func() {
		in = w.rec.clients[clientID]
		discarded, in.offered = in.offered, nil
	})
	if len(discarded) > 0 {
		w.rec.note(nil, "    %s: discarded an assignment", clientID)
		in.assigned(discarded)
		in.revoked(discarded)
	}
}
