package fetchsession

import "math"

// Session IDs and epochs with a special meaning.
const (
	// NoSession is the ID in requests and responses without a session.
	NoSession int32 = 0
	// InitialEpoch requests a full response and a new session.
	InitialEpoch int32 = 0
	// FinalEpoch closes a session, or requests a full response without one.
	FinalEpoch int32 = -1
)

// Kind is the type of a fetch request, which its session epoch determines.
type Kind uint8

const (
	// Sessionless reads all requested partitions, and closes the request's session if it has one.
	Sessionless Kind = iota
	// Full is like Sessionless, but also tries to open a new session.
	Full
	// Incremental updates and reads an existing session.
	Incremental
)

func (k Kind) String() string {
	switch k {
	case Sessionless:
		return "sessionless"
	case Full:
		return "full"
	default:
		return "incremental"
	}
}

// KindOf returns the kind of a request with the given session epoch. Requests below version 7 have
// no epoch; pass FinalEpoch for them.
func KindOf(epoch int32) Kind {
	switch epoch {
	case FinalEpoch:
		return Sessionless
	case InitialEpoch:
		return Full
	default:
		return Incremental
	}
}

// NextEpoch returns the session epoch that follows e. It wraps from the largest epoch to 1, because
// 0 is InitialEpoch. For a negative e, it returns FinalEpoch.
func NextEpoch(e int32) int32 {
	switch {
	case e < 0:
		return FinalEpoch
	case e == math.MaxInt32:
		return 1
	default:
		return e + 1
	}
}

// Partition is one partition of a fetch request, with the position to read from.
type Partition struct {
	Topic     string   // empty if the request has a topic ID that is not known yet
	TopicID   [16]byte // zero in requests below version 13
	Partition int32

	FetchOffset        int64
	LogStartOffset     int64 // the follower's log start offset; -1 from consumers
	MaxBytes           int32
	CurrentLeaderEpoch int32 // -1 skips the check
	LastFetchedEpoch   int32 // -1 skips the check
}

// topicKey identifies a topic within a session: by ID from version 13, and by name before that.
type topicKey struct {
	id   [16]byte
	name string
}

func (p *Partition) topicKey(byID bool) topicKey {
	if byID {
		return topicKey{id: p.TopicID}
	}
	return topicKey{name: p.Topic}
}

func (p *Partition) sameTopic(o *Partition, byID bool) bool {
	if byID {
		return p.TopicID == o.TopicID
	}
	return p.Topic == o.Topic
}

// Merge removes duplicate partitions from a request's list, in place. A duplicated partition keeps
// the position of its first entry and the values of its last. byID must be true if the request
// identifies topics by ID (version 13 and later).
func Merge(list []Partition, byID bool) []Partition {
	if len(list) < 2 {
		return list
	}
	seen := partitionMap[int]{expected: len(list)} // 1 + the partition's position in the result
	n := 0
	for i := range list {
		pos := putIfAbsent(&seen, &list[i], byID, n+1)
		if pos == 0 {
			n++
			pos = n
		}
		list[pos-1] = list[i]
	}
	return list[:n]
}
