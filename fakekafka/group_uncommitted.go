package fakekafka

import (
	"fmt"

	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// uncommitted explains why a commit may be missing: it may wait behind a blocked request, or no
// member has sent one.
func (g *Group) uncommitted() []string {
	if blocked := g.backlog(); len(blocked) > 0 {
		return blocked
	}
	if s := g.State(); g.commits() > 0 || len(s.Members) == 0 || s.Protocol == "share" {
		return nil
	}
	return []string{"its clients have sent no commit yet: is there a record to read, and do they commit what they have read? Auto-commit does after its interval, 5 s by default"}
}

// backlog describes the group's connections that a hold or pause blocks.
func (g *Group) backlog() []string {
	return g.k.backlog(journal.RequestQuery{Group: g.id})
}

// commits is how many commits clients have sent for the group.
func (g *Group) commits() (sent int) {
	for _, key := range []wire.Key{wire.OffsetCommit, wire.TxnOffsetCommit} {
		n, _ := g.k.embedded().Journal.Requests(journal.RequestQuery{Key: key, Group: g.id})
		sent += n
	}
	return sent
}

// unmetCommit is unmet of what commits would have met.
func (g *Group) unmetCommit(err error) error {
	if err != nil && !g.k.IsReal() {
		err = fmt.Errorf("%w%s", err, lines(append(g.uncommitted(), g.unwritten()...)))
	}
	return g.unmet(err, 1)
}
