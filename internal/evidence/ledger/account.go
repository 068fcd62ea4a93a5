package ledger

import (
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/groups/model"
	"github.com/fakekafka/fakekafka/internal/evidence/ownership"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// account is the state of one group on one partition. The partition's lock guards it.
type account struct {
	p      *Partition
	group  string
	tp     TopicPartition
	closed bool

	audience textfmt.Audience // of its findings

	owner  *period  // nil while no member owns the partition
	last   *period  // the current or the latest period
	former []Client // the clients that this account has put in Partition.former

	predecessors []predecessor // the latest maxRecent
	// ownerStart is the lowest offset that the owner has fetched from, or noStart. A period shares it
	// with the previous one if that had no fetch.
	ownerStart *int64

	readers    []*reader
	sweepAt    int   // the number of readers at which closed ones are retired
	deliveries       // to retired readers that were the group's
	maybe      spans // may have reached the group
	listed     int64 // the latest result of an owner's ListOffsets
	listedOn   Conn  // the connection of that request
	redirected int64 // the offset of a later fetch on it that was sent to a follower, or -1
	// reach and maybeReach are the highest reach of retired own and ambiguous readers.
	reach, maybeReach int64

	isolation   isolation   // of the latest owner that fetched
	groupLevels *seenLevels // shared by the group's accounts

	offsetsFetched *atomic.Uint64 // the group's

	committed int64 // -1 if there is no committed offset
	withinLog int64 // the latest committed offset that was not beyond the log end
	floor     int64 // records below it were committed once; only an admin reset lowers it
	// endAtCommit is the log end offset when a consumer last changed the committed offset, or 0.
	endAtCommit int64
	reset       reset
	causes      causes

	passed  int64           // where the next commit starts to pass over records; -1 for the start position
	starts  starts          // of retired readers
	pending []pendingOffset // offsets that wait for their transaction to end

	lost        spans // offsets that the group had reached when a truncation removed them
	staleCommit int64 // the coordinator's offset if it refers to lost records, otherwise 0
	staleEpoch  int32 // the leader epoch of that commit if only the epoch makes it stale, otherwise -1

	restoredEnd int64  // the group may have been sent records below it before a restart
	resuming    string // the owner at the restart, until it fetches

	skips       []*skip
	standalone  []*standaloneSkip
	skipNotes   findings // final findings for Skipped
	watched     bool     // a skip was evaluated as pending, so a caller may be waiting for evidence
	overflowed  bool     // a set has exceeded maxSpans
	unsafe      findings
	undecided   []*commit // commits whose result depends on attribution, or on a later fetch or commit
	transaction []*commit // commits that wait for their transaction to end
}

// period is a time in which one member owns the partition and its client keeps its position.
type period struct {
	origin  *Origin
	holding *ownership.Holding
	member  string
	client  Client
	conn    Conn // the connection that the member joined on
	since   Stamp
	at      time.Time
	fetched bool // this client ID has fetched, in this period or in those just before it
	removed bool // the coordinator ended the period; the client may not know yet
	// leftAlone means that the member has left, and that there was no unattributed fetch until then.
	leftAlone bool
}

func (a *account) label() string { return fmt.Sprintf("%s-%d", a.tp.Topic, a.tp.Partition) }

// withAccount calls fn with the partition locked, unless the partition does not exist. It first
// updates the account's owner; cause is the kind of event that changed the owner, if one did.
func (g *Group) withAccount(tp TopicPartition, cause model.EventKind, fn func(*account, Log)) {
	exists := false
	g.l.env.WithPartition(tp, func(p *Partition, log Log) {
		exists = true
		if a := g.accounts[tp]; a != nil && a.p != p { // the topic was deleted and created again
			g.closeAccount(tp)
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		a := g.accounts[tp]
		if a == nil {
			a = g.openAccount(tp, p, cause, log)
		}
		a.setOwner(g.Ownership.Owner(tp), cause, log)
		fn(a, log)
	})
	if !exists {
		g.closeAccount(tp)
	}
}

func (g *Group) openAccount(tp TopicPartition, p *Partition, cause model.EventKind, log Log) *account {
	a := &account{p: p, group: g.id, tp: tp, audience: g.l.Audience, committed: -1, passed: -1, redirected: -1, staleEpoch: -1, starts: noStarts()}
	a.groupLevels, a.offsetsFetched = g.levels, g.offsetsFetched
	g.accounts[tp] = a
	if g.l.accounts[tp.Topic] == nil {
		g.l.accounts[tp.Topic] = map[*account]*Group{}
	}
	g.l.accounts[tp.Topic][a] = g
	if p.accounts == nil {
		p.accounts = map[*account]struct{}{}
	}
	p.accounts[a] = struct{}{}
	if g.restored {
		a.restoredEnd = p.restoredEnd
	}
	// During a commit the coordinator already has the new offset, which has yet to be checked.
	if offset, ok := g.l.env.Committed(g.id, tp); ok && cause != model.EventCommitted {
		if a.setCommitted(offset, log); !a.reset.due {
			a.floor, a.withinLog, a.passed = offset, offset, offset
		}
	}
	if cause != model.EventAssigned && g.Ownership.Owner(tp) != nil {
		// The member owned the partition before it was created, so its fetches counted as unattributed.
		a.maybe.add(Span{0, p.unattributed.reach})
		a.maybeReach = p.unattributed.reach
	}
	return a
}

// closeAccount keeps an account's findings and releases the rest.
func (g *Group) closeAccount(tp TopicPartition) {
	a := g.accounts[tp]
	if a == nil {
		return
	}
	delete(g.accounts, tp)
	if delete(g.l.accounts[tp.Topic], a); len(g.l.accounts[tp.Topic]) == 0 {
		delete(g.l.accounts, tp.Topic)
	}
	a.p.mu.Lock()
	defer a.p.mu.Unlock()
	g.skips.add(ofTopic(tp.Topic, a.skipFindings())...)
	g.commits.add(ofTopic(tp.Topic, a.commitFindings())...)
	if !slices.ContainsFunc(g.unreported.kept, func(f Finding) bool { return f.Topic == tp.Topic }) {
		g.unreported.add(ofTopic(tp.Topic, a.unreported())...)
	}
	a.endPeriod(model.EventGroupDeleted)
	for _, client := range a.former {
		a.forgetFormer(client)
	}
	delete(a.p.accounts, a)
	// A connection can have readers in this account and in others, which keep this one in memory. It
	// must not keep further connections, whose readers would keep further accounts.
	*a = account{p: a.p, group: a.group, tp: tp, closed: true}
}

// setOwner starts a period for h, which may be nil, unless the current period is for h.
func (a *account) setOwner(h *ownership.Holding, cause model.EventKind, log Log) {
	if a.owner != nil && a.owner.holding == h {
		return
	}
	if a.owner != nil {
		a.notePredecessor(log)
	}
	a.endPeriod(cause)
	if h == nil {
		return
	}
	if isReinstated := a.last != nil && a.last.holding == h && a.last.removed; isReinstated {
		a.last.removed = false
		a.begin(a.last, log)
		return
	}
	if a.ownerStart == nil || *a.ownerStart != noStart {
		start := int64(noStart)
		a.ownerStart = &start
	}
	origin, ok := h.Origin.(*Origin)
	if !ok {
		origin = &Origin{}
	}
	client := Client{h.ClientID, origin.Within}
	next := &period{holding: h, origin: origin, member: h.Member, client: client, conn: origin.Conn, since: h.Since, at: log.Now()}
	if last := a.last; last != nil && last.client == client {
		next.fetched = last.fetched
	}
	if cause == model.EventLoaded && a.p.unattributed.client == client {
		// The client of a restored member fetched before the ledger knew its name.
		a.accept(&a.deliveries, Span{0, a.p.unattributed.reach})
		a.reach = max(a.reach, a.p.unattributed.reach)
	}
	a.begin(next, log)
}

func (a *account) begin(o *period, log Log) {
	a.dropLateReportsFor(o)
	a.owner, a.last = o, o
	if a.p.owned == nil {
		a.p.owned = map[Client][]*account{}
	}
	a.p.owned[o.client] = append(a.p.owned[o.client], a)
	log.Wake()
}

func (a *account) endPeriod(cause model.EventKind) {
	o, p := a.owner, a.p
	if o == nil {
		return
	}
	a.owner, a.causes.lastEnd = nil, periodEnd{cause, o.client.Name}
	p.owned[o.client] = slices.DeleteFunc(p.owned[o.client], func(b *account) bool { return b == a })
	if len(p.owned[o.client]) == 0 {
		delete(p.owned, o.client)
	}
	switch cause {
	case model.EventExpired, model.EventEvicted, model.EventFenced, model.EventReplaced:
		o.removed = true
	case model.EventLeft:
		o.leftAlone = p.unattributed.at.Before(o.since)
		a.forgetFormer(o.client)
		return
	case model.EventGroupDeleted:
		return
	}
	if !slices.Contains(a.former, o.client) {
		if len(a.former) == maxRecent {
			a.forgetFormer(a.former[0])
		}
		a.former = appendRecent(a.former, o.client)
	}
	if p.former == nil {
		p.former = map[Client]formerOwner{}
	}
	p.former[o.client] = formerOwner{a, o}
}

func (a *account) forgetFormer(client Client) {
	if a.p.former[client].account == a {
		delete(a.p.former, client)
	}
}

// record adds to one of the account's sets. If the set exceeds maxSpans, the account reports that it
// can no longer decide.
func (a *account) record(set *spans, all ...Span) {
	if set.addCoarsely(all...) {
		a.overflowed = true
	}
}

// onlyUnattributed reports whether the latest owner's client ID has not fetched the partition,
// while a connection that belongs to no group has. A fetch after the owner has left shows nothing.
func (a *account) onlyUnattributed() bool {
	o := a.last
	return o != nil && !o.fetched && !o.leftAlone && o.conn != Conn{} && !a.p.unattributed.at.Before(o.since)
}
