package ledger

import (
	"slices"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// This file finds the transactional commits of former owners that name no member, which the
// coordinator cannot fence. A producer sends them, so only its name links it to a consumer: that of
// its supervised process, or else its client ID.

// predecessor is a client that has owned the partition.
type predecessor struct {
	name string
	end  int64 // the log end offset when its latest period ended
}

// notePredecessor records the end of the current period.
func (a *account) notePredecessor(log Log) {
	name := a.owner.client.Name
	others := slices.DeleteFunc(a.predecessors, func(p predecessor) bool { return p.name == name })
	a.predecessors = appendRecent(others, predecessor{name, log.Bounds().To})
}

// isZombie reports whether a commit without a member comes from a former owner of the partition,
// while another client owns it.
func (g *Group) isZombie(a *account, e *model.Event, log Log) bool {
	i := slices.IndexFunc(a.predecessors, func(p predecessor) bool { return p.name == e.ClientID })
	if e.Member != "" || a.owner == nil || i < 0 || clientprofile.IsDefaultClientID(e.ClientID) {
		return false
	}
	maySend := func(h *ownership.Holding) bool { return h.ClientID == e.ClientID || g.Ownership.Unidentified(h.Member) }
	if slices.ContainsFunc(g.Ownership.Holdings(a.tp), maySend) {
		return false
	}
	// If the former owner cannot have had the records, the owner's producer merely shares its name.
	reach := a.predecessors[i].end
	for _, r := range a.readers {
		if r.src.client.Name == e.ClientID {
			reach = max(reach, r.reach)
		}
	}
	_, unseen := firstRecord(log, Span{reach, e.Offset})
	return !unseen
}

// addPending keeps a transactional commit until its transaction ends. c is nil if it is safe.
// contested means that another client's open transaction has the same offset.
func (a *account) addPending(c *commit, offset int64, contested bool) {
	earlier := a.takePending(offset) // an earlier attempt no longer counts
	if c == nil && contested && earlier != nil && earlier.zombie {
		c = earlier
	}
	if c != nil {
		c.contested = contested && c.zombie
		a.transaction = appendRecent(a.transaction, c)
	}
}

// commitPending applies the commit of a transaction. Its event names no producer, so a contested
// commit counts only when the second transaction commits too.
func (a *account) commitPending(offset int64) {
	c := a.takePending(offset)
	if c != nil && c.contested {
		c.contested = false
		a.transaction = append(a.transaction, c)
		return
	}
	a.addCommit(c)
}
