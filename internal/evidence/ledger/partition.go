package ledger

import (
	"maps"
	"slices"
	"sync"
)

// Partition routes one partition's fetches to the groups that they may belong to. The zero value
// is ready for use. A fetch on a known connection costs one map lookup, however many groups exist.
type Partition struct {
	mu      sync.Mutex
	owned   map[Client][]*account // by owner
	former  map[Client]formerOwner
	sources map[sourceKey]*source
	sweepAt int // the number of sources at which closed ones are dropped

	accounts    map[*account]struct{} // all that are open
	restoredEnd int64                 // records below it came from a data directory

	handlings        map[string]*handling // by group
	sweepHandlingsAt int                  // the number of handlings at which forgotten ones are dropped

	// outsiders are connections that fetched while their client ID owned nothing here.
	outsiders []outsider
	trails    trails // of standalone consumers
	// stray describes the fetches that were attributed to no group.
	stray struct {
		client Client
		at     Stamp
		reach  int64
	}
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

type outsider struct {
	sourceKey
	since Stamp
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
	p.follow(f, src == nil)
	if src == nil {
		p.stray.client, p.stray.at, p.stray.reach = f.Client, f.Arrived, max(p.stray.reach, f.Next)
		return out
	}
	if src.activity != f.Activity || src.isDropped() {
		src.firstRequest, out.Positioned = f.Activity.Request(), true
	}
	src.activity, src.request, src.sentUpTo, src.forgotten = f.Activity, f.Activity.request.Load(), 0, false
	if src.rejected {
		src.rejected, out.Positioned = false, true
	}
	if f.Next > f.Offset {
		src.sentUpTo = f.Next
	}
	for _, r := range src.readers {
		if !r.a.closed {
			r.fetch(f, log, &out)
			// A second connection with the owner's client ID needs a second group to explain it.
			out.Member = out.Member || r.current() && (len(src.readers) > 1 || !r.overlap.holds())
		}
	}
	return out
}

// obsolete reports whether the source must be attributed again: its groups are deleted, or it
// never fetched for an owner and its client ID now owns the partition in other groups only.
func (s *source) obsolete() bool {
	for _, r := range s.readers {
		if r.a.closed {
			continue
		}
		if r.started {
			return false
		}
		if owned := r.a.p.owned[s.client]; len(owned) == 0 || slices.Contains(owned, r.a) {
			return false
		}
	}
	return true
}

// superseded reports whether the client has closed a new connection and already fetches on another.
// Nobody receives the response to such a request.
func (p *Partition) superseded(key sourceKey) bool {
	fetching := func(a *account) bool { return slices.ContainsFunc(a.readers, (*reader).current) }
	return key.conn.Socket != nil && slices.ContainsFunc(p.owned[key.client], fetching) && key.conn.Socket.Abandoned()
}

// attribute finds the groups that a new connection may belong to. It returns nil if there is none.
func (p *Partition) attribute(key sourceKey, arrived Stamp, log Log) *source {
	known := slices.IndexFunc(p.outsiders, func(o outsider) bool { return o.sourceKey == key })
	var readers []*reader
	for _, a := range p.owned[key.client] {
		if known < 0 || p.outsiders[known].since.Seq >= a.owner.since.Seq {
			readers = append(readers, &reader{a: a, period: a.owner, start: noStart})
		}
	}
	if f, ok := p.former[key.client]; ok && known < 0 && len(readers) == 0 {
		readers = append(readers, &reader{a: f.account, period: f.period, start: noStart})
	}
	if len(readers) == 0 {
		if known < 0 {
			p.outsiders = slices.DeleteFunc(p.outsiders, func(o outsider) bool { return !o.conn.open() })
			if len(p.outsiders) < maxRecent {
				p.outsiders = append(p.outsiders, outsider{key, arrived})
			}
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
	if p.sources == nil {
		p.sources = map[sourceKey]*source{}
	}
	if len(p.sources) >= p.sweepAt {
		maps.DeleteFunc(p.sources, func(k sourceKey, _ *source) bool { return !k.conn.open() })
		p.sweepAt = 2 * len(p.sources)
	}
	p.sources[key] = src
	return src
}
