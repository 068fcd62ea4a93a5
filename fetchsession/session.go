package fetchsession

import (
	"cmp"
	"slices"
	"time"
)

// Session is one client's list of partitions. The caller must hold the session's lock to call its
// methods, unless they say otherwise.
type Session struct {
	// Holder is the caller's data, such as the session's lock. The setup function of [Shard.Open]
	// sets it.
	Holder any

	id         int32
	clientID   string
	privileged bool
	byID       bool
	created    int64 // Unix milliseconds

	epoch     int32 // the epoch that the next request must have
	reading   Reading
	members   partitionMap[*Member]
	count     int
	nextOrder uint64 // the order of the next member that is added or moved to the end

	due    []*Member // members with inDueList set; Due drops those that are no longer due
	sorted bool      // due is sorted by Member.order

	// The shard's lock guards these fields. Eviction depends on the first two.
	lastUsed int64 // Unix milliseconds of Open or of the last accepted incremental request
	size     int   // the number of members at lastUsed
	closed   bool
}

// Closed reports whether the session has been closed, emptied or evicted. The caller must hold the
// shard's lock.
func (s *Session) Closed() bool { return s.closed }

// Member is one partition of a session. The session's lock guards its fields.
type Member struct {
	// Partition holds the values from the last request that listed the partition. Once the topic's
	// name is known it does not change, even if the topic is deleted and recreated with another ID.
	Partition

	// Watch is the caller's data for this member.
	Watch any

	highWatermark int64  // the last result's value; -1 if there was none or it had an error
	logStart      int64  // the last result's log start offset
	order         uint64 // sort key for the session order
	due           bool   // the next request must read it
	inDueList     bool   // it is listed in Session.due
	forgotten     bool   // the client removed it from the session
}

// Gone reports whether the client has removed the member from the session by listing it as a
// forgotten partition.
func (m *Member) Gone() bool { return m.forgotten }

// Reading holds the request parameters that affect which members have data. Clients rarely change
// them.
type Reading struct {
	Version   int16
	Isolation int8
	Rack      string
	Replica   int32 // the follower's broker ID; negative for a consumer
}

// ID returns the session's ID, which is positive and in the range of its shard.
func (s *Session) ID() int32 { return s.id }

// ClientID returns the client.id of the request that opened the session.
func (s *Session) ClientID() string { return s.clientID }

// ByTopicID reports whether the request that opened the session identified topics by ID (version 13
// and later).
func (s *Session) ByTopicID() bool { return s.byID }

// Epoch returns the epoch that the next request must have.
func (s *Session) Epoch() int32 { return s.epoch }

// Len returns the number of members.
func (s *Session) Len() int { return s.count }

// Overtaken reports whether the session has accepted a later request than the one with this epoch.
// The caller then responds to the earlier request with INVALID_FETCH_SESSION_EPOCH and the
// session's ID.
func (s *Session) Overtaken(epoch int32) bool { return s.epoch != NextEpoch(epoch) }

// StartReading records the current request's parameters. If they have changed, all members become
// due.
func (s *Session) StartReading(r Reading) {
	if r != s.reading {
		s.reading = r
		s.TouchAll()
	}
}

// Touch makes a member due. Call it when the member's partition changes.
func (s *Session) Touch(m *Member) {
	if m.forgotten {
		return
	}
	m.due = true
	if m.inDueList {
		return
	}
	m.inDueList = true
	if n := len(s.due); n > 0 && s.due[n-1].order > m.order {
		s.sorted = false
	}
	s.due = append(s.due, m)
}

// TouchAll makes every member due. Its cost grows with the number of members.
func (s *Session) TouchAll() {
	for _, m := range s.Members() {
		s.Touch(m)
	}
}

// Due returns the members to read, in session order. The slice is valid until the next call of a
// method other than [Session.Answer].
func (s *Session) Due() []*Member {
	s.due = slices.DeleteFunc(s.due, func(m *Member) bool {
		if !m.due {
			m.inDueList = false
		}
		return !m.due
	})
	if !s.sorted {
		slices.SortFunc(s.due, byOrder)
		s.sorted = true
	}
	return s.due
}

// Members returns a new slice of all members in session order.
func (s *Session) Members() []*Member {
	all := make([]*Member, 0, s.count)
	for _, topic := range s.members.topics {
		eachNumber(topic, func(m *Member) { all = append(all, m) })
	}
	slices.SortFunc(all, byOrder)
	return all
}

func byOrder(a, b *Member) int { return cmp.Compare(a.order, b.order) }

// Result is the outcome of reading a member.
type Result struct {
	HighWatermark int64 // -1 if there is an error
	LogStart      int64 // -1 if there is an error
	Bytes         int   // bytes of records, including an incomplete last batch

	Error bool // the partition has an error code
	Hint  bool // there is a preferred read replica or a diverging epoch

	// Readable is true if the client may read records at the fetch offset, whether or not they fit
	// within the request's size limits.
	Readable bool
}

// needsReread reports whether the member stays due even without a Touch. That is so if the client
// has not yet fetched past its records. It is also so after an error or a hint, which can end
// without a notification, for example when a missing topic is created.
func (r *Result) needsReread() bool { return r.Bytes > 0 || r.Readable || r.Error || r.Hint }

// Answer records a member's result and reports whether the response must include the member. It
// must if the result has records, an error, a hint, or a changed high watermark or log start
// offset. Call Answer in the order of [Session.Due]. A member with records moves to the end of the
// session, so that a small max_bytes does not starve the others.
func (s *Session) Answer(m *Member, r Result) (included bool) {
	included = r.Bytes > 0 || r.HighWatermark != m.highWatermark || r.LogStart != m.logStart || r.Error || r.Hint
	m.highWatermark, m.logStart = r.HighWatermark, r.LogStart
	if r.Error {
		m.highWatermark = -1 // so that a response includes it once the error clears
	}
	if r.Bytes > 0 {
		m.order = s.nextOrder
		s.nextOrder++
		s.sorted = false
	}
	m.due = r.needsReread()
	return included
}

// apply applies an incremental request and returns the members that it removed. It first appends
// new partitions and updates existing ones in place. It then removes the forgotten ones.
func (s *Session) apply(requested, forgotten []Partition) (removed []*Member) {
	for i := range requested {
		p := &requested[i]
		m := getPartition(&s.members, p, s.byID)
		if m == nil {
			m = &Member{highWatermark: -1, logStart: -1, Partition: *p}
			s.add(m)
		} else {
			topic := m.Topic
			m.Partition = *p
			if topic != "" {
				m.Topic = topic
			}
		}
		s.Touch(m)
	}
	for i := range forgotten {
		if m := getPartition(&s.members, &forgotten[i], s.byID); m != nil {
			removePartition(&s.members, &forgotten[i], s.byID)
			s.count--
			m.forgotten, m.due = true, false
			removed = append(removed, m)
		}
	}
	return removed
}

func (s *Session) add(m *Member) {
	m.order = s.nextOrder
	s.nextOrder++
	s.count++
	s.members.expected = max(s.members.expected, s.count)
	putIfAbsent(&s.members, &m.Partition, s.byID, m)
}

// Info is a snapshot of a session.
type Info struct {
	ID         int32
	ClientID   string
	Epoch      int32 // the epoch that the next request must have
	Privileged bool  // opened by a follower
	ByTopicID  bool  // opened by a request of version 13 or later
	Created    time.Time
	LastUsed   time.Time
	Partitions []MemberInfo // in session order
}

// MemberInfo is a snapshot of a member.
type MemberInfo struct {
	Partition
	HighWatermark int64 // the last response's value; -1 if there was none or it had an error
	LastLogStart  int64 // the log start offset in the last response
}

// Info returns a snapshot of the session. The caller must hold the locks of the shard and of the
// session.
func (s *Session) Info() Info {
	info := Info{
		ID: s.id, ClientID: s.clientID, Epoch: s.epoch, Privileged: s.privileged, ByTopicID: s.byID,
		Created: time.UnixMilli(s.created), LastUsed: time.UnixMilli(s.lastUsed),
		Partitions: make([]MemberInfo, 0, s.count),
	}
	for _, m := range s.Members() {
		info.Partitions = append(info.Partitions, MemberInfo{m.Partition, m.highWatermark, m.logStart})
	}
	return info
}
