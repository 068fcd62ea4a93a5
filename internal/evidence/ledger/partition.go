package ledger

import (
	"maps"
	"slices"
	"sync"
)

// Partition routes one partition's fetches to the groups that they may belong to. The zero value
// is ready for use. A fetch on a known connection costs one map lookup, however many groups exist.
type Partition struct {
	mu sync.Mutex

	// An account is the state of one group on this partition.
	accounts map[*account]struct{}  // all that are open
	owned    map[Client][]*account  // by the client that owns the partition in the account's group
	former   map[Client]formerOwner // by a client that has lost the partition

	sources map[sourceKey]*source
	sweepAt int // the number of sources at which closed ones are dropped

	restoredEnd int64 // records below it came from a data directory

	reportsByGroup map[string]*handlerReports
	sweepReportsAt int // the size of reportsByGroup at which forgotten entries are dropped

	lateReports map[string]*lateReports // by group; empty unless the log was truncated

	// These fields describe the fetches that were attributed to no group.
	unattributed        unattributedFetches
	unattributedSources []unattributedSource
	histories           readHistories // of standalone consumers
}

// formerOwner is a client that lost the partition and may still be fetching it.
type formerOwner struct {
	account *account
	period  *period
}

type sourceKey struct {
	conn   Conn
	client Client
}

// source is a connection that fetches the partition. It has a reader in each candidate group.
type source struct {
	sourceKey
	readers []*reader

	activity     *Activity
	request      uint64 // the latest request that read the partition
	firstRequest uint64 // every request since this one has included the partition
	sentUpTo     int64  // the offset after the records of that read; 0 if it had none
	forgotten    bool   // the client has since removed the partition from its session
	rejected     bool   // a later read has failed, because the partition has another leader or epoch
}

// unattributedSource is a connection that fetched while its client ID owned nothing here.
type unattributedSource struct {
	sourceKey
	since Stamp // the arrival of its first fetch
}

// unattributedFetches summarizes the fetches that were attributed to no group.
type unattributedFetches struct {
	client Client // the sender of the latest fetch
	at     Stamp  // the arrival of the latest fetch
	reach  int64  // the highest offset that any of them has fetched from or been sent up to
}

// Fetch is one successful read of a partition for a consumer.
type Fetch struct {
	Conn          Conn
	Client        Client
	Process       string    // the full name of its supervised process, or ""
	Activity      *Activity // of the connection
	ReadCommitted bool
	Arrived       Stamp // no later than the arrival of the request
	First         bool  // this is the request's first read; a request that waits reads again
	RepeatsSoon   bool  // the request waits only briefly, so waiting for the next one costs little
	Offset        int64 // the fetch offset
	Next          int64 // the offset after the last record that the client can take, or Offset
}

// Outcome tells the broker what to do after a fetch.
type Outcome struct {
	// Again asks a fetch session to read the partition in its next request, even if it is idle.
	Again bool
	// Positioned means that the result of [Group.Fetching] or [Group.Skipped] may have changed.
	Positioned bool
	// Member means that the connection is taken to belong to a group's owner of the partition.
	Member bool
	// Skips describes the records that this fetch skipped, by group.
	Skips map[string]string
}

// Fetch records a read.
func (p *Partition) Fetch(f Fetch, log Log) (out Outcome) {
	// A client cancels a waiting fetch by closing its connection.
	if !f.First && f.Next > f.Offset && !f.Conn.inUse() {
		f.Next = f.Offset
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	key := sourceKey{f.Conn, f.Client}
	src := p.sources[key]
	if src == nil || src.obsolete() {
		if p.superseded(key) {
			return out
		}
		src = p.attribute(key, f.Arrived, log)
	}
	p.addToHistory(f, src == nil)
	if src == nil {
		p.unattributed.client = f.Client
		p.unattributed.at = f.Arrived
		p.unattributed.reach = max(p.unattributed.reach, f.Next)
		return out
	}
	out.Positioned = src.recordRead(&f)
	for _, r := range src.readers {
		if r.a.closed {
			continue
		}
		r.fetch(f, log, &out)
		out.Member = out.Member || r.fetchesForOwner()
	}
	return out
}

// recordRead records a successful read. It reports whether the source has begun or resumed to fetch
// the partition.
func (s *source) recordRead(f *Fetch) (resumed bool) {
	if s.activity != f.Activity || s.isDropped() {
		s.firstRequest = f.Activity.Request()
		resumed = true
	}
	if s.rejected {
		s.rejected = false
		resumed = true
	}
	s.activity = f.Activity
	s.request = f.Activity.Request()
	s.forgotten = false
	s.sentUpTo = 0
	if f.Next > f.Offset {
		s.sentUpTo = f.Next
	}
	return resumed
}

// fetchesForOwner reports whether the reader's connection is taken to belong to the partition's owner.
func (r *reader) fetchesForOwner() bool {
	if !r.current() {
		return false
	}
	// A second connection with the owner's client ID needs a second group to explain it.
	hasOtherGroup := len(r.src.readers) > 1
	return hasOtherGroup || !r.overlap.holds()
}

// obsolete reports whether the source must be attributed again: its groups are deleted, or it
// never fetched for an owner and its client ID now owns the partition in other groups only.
func (s *source) obsolete() bool {
	for _, r := range s.readers {
		if r.a.closed {
			continue
		}
		if r.started || !r.a.ownsOnlyInOtherGroups(s.client) {
			return false
		}
	}
	return true
}

// ownsOnlyInOtherGroups reports whether a client owns the partition, but not in the account's group.
func (a *account) ownsOnlyInOtherGroups(client Client) bool {
	owned := a.p.owned[client]
	return len(owned) > 0 && !slices.Contains(owned, a)
}

// superseded reports whether the client has closed a new connection and already fetches on another.
// Nobody receives the response to such a request.
func (p *Partition) superseded(key sourceKey) bool {
	fetching := func(a *account) bool { return slices.ContainsFunc(a.readers, (*reader).current) }
	socket := key.conn.Socket
	return socket != nil && slices.ContainsFunc(p.owned[key.client], fetching) && socket.Abandoned()
}

// attribute finds the groups that a new connection may belong to. It returns nil if there is none.
func (p *Partition) attribute(key sourceKey, arrived Stamp, log Log) *source {
	i := slices.IndexFunc(p.unattributedSources, func(u unattributedSource) bool { return u.sourceKey == key })
	wasUnattributed := i >= 0
	var readers []*reader
	for _, a := range p.owned[key.client] {
		// A connection that already fetched before the member got the partition is not that member's.
		predatesOwner := wasUnattributed && p.unattributedSources[i].since.Seq < a.owner.since.Seq
		if !predatesOwner {
			readers = append(readers, &reader{a: a, period: a.owner, start: noStart})
		}
	}
	if f, ok := p.former[key.client]; ok && !wasUnattributed && len(readers) == 0 {
		readers = append(readers, &reader{a: f.account, period: f.period, start: noStart})
	}
	if len(readers) == 0 {
		if !wasUnattributed {
			p.addUnattributedSource(key, arrived)
		}
		return nil
	}
	src := &source{sourceKey: key, readers: readers}
	for _, r := range readers {
		r.src = src
	}
	for _, r := range readers {
		r.a.addReader(r, log)
	}
	p.addSource(src)
	return src
}

// addUnattributedSource remembers a connection, unless maxRecent others are still open.
func (p *Partition) addUnattributedSource(key sourceKey, since Stamp) {
	isClosed := func(u unattributedSource) bool { return !u.conn.open() }
	p.unattributedSources = slices.DeleteFunc(p.unattributedSources, isClosed)
	if len(p.unattributedSources) < maxRecent {
		p.unattributedSources = append(p.unattributedSources, unattributedSource{sourceKey: key, since: since})
	}
}

// addSource stores a source. It drops the closed ones whenever the number of sources has doubled.
func (p *Partition) addSource(src *source) {
	if p.sources == nil {
		p.sources = map[sourceKey]*source{}
	}
	if len(p.sources) >= p.sweepAt {
		maps.DeleteFunc(p.sources, func(k sourceKey, _ *source) bool { return !k.conn.open() })
		p.sweepAt = 2 * len(p.sources)
	}
	p.sources[src.sourceKey] = src
}
