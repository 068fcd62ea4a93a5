package clientprofile

import (
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// A client without a software name is recognized by the versions and the shapes of its requests.
const (
	// kafka-go's Reader joins with these versions. Old releases of other clients do the same.
	firstReaderJoin, lastReaderJoin = 1, 2
	// readerListings is the number of ListOffsets requests with which kafka-go's Reader begins.
	readerListings = 4
	// lastConnFetch is the newest Fetch version that kafka-go's Conn sends.
	lastConnFetch = 10
	// lastUnnamedSaramaFetch is the newest Fetch version of a sarama client without a software name.
	lastUnnamedSaramaFetch = 11
)

var unnamed = Of("")

// Profile is what a connection's requests have revealed about its client. The zero value describes
// a client that has sent nothing.
type Profile struct {
	SoftwareName, SoftwareVersion string // from ApiVersions; "" if the client sent none
	// Software is the name that identifies the client's library. It is usually SoftwareName.
	Software string

	named    Traits // Of(Software), after Identify
	loops    bool   // it has used a fetch session, or its library has no call for a single fetch
	likeConn bool   // the latest fetch may come from kafka-go's Conn
	fetched  bool
	asksV0   bool  // it has sent ApiVersions v0
	listings uint8 // ListOffsets requests before the first fetch
	pooling  pooling
}

// Identify records the software name and version of an ApiVersions request.
func (p *Profile) Identify(name, version string) {
	p.SoftwareName, p.SoftwareVersion, p.Software = name, version, name
	// Some bindings send their own name, and mention librdkafka only in their version.
	if Of(name) == AnyNamed.traits() && strings.Contains(version, librdkafka) {
		p.Software = librdkafka
	}
	p.named = Of(p.Software)
}

// Traits returns the traits of the client that sent req. Only a JoinGroup request can have
// RetriesMemberIDRequired, CommitsMovedPartitions and IgnoresNewTopics.
func (p *Profile) Traits(req kmsg.Request) Traits {
	t := p.named
	if p.Software == "" {
		t = unnamed
	}
	joinVersion := int16(-1)
	if join, ok := req.(*kmsg.JoinGroupRequest); ok {
		joinVersion = join.Version
	}
	if joinVersion < 4 { // older versions lack the error
		t &^= RetriesMemberIDRequired
	}
	if joinVersion < firstReaderJoin || joinVersion > lastReaderJoin {
		t &^= CommitsMovedPartitions | IgnoresNewTopics | EndsFetchesToRejoin | OmitsOwnedPartitions
	}
	return t
}

// ObserveListOffsets records a ListOffsets request.
func (p *Profile) ObserveListOffsets() {
	if !p.fetched {
		p.listings = min(p.listings+1, readerListings)
	}
}

// ObserveFetch records a Fetch request.
func (p *Profile) ObserveFetch(req *kmsg.FetchRequest) {
	p.fetched = true
	if p.loops {
		return
	}
	onePartition := len(req.Topics) == 1 && len(req.Topics[0].Partitions) == 1
	p.likeConn = p.Software == "" && req.Version <= lastConnFetch && onePartition
	switch {
	case p.named.Has(alwaysFetchesAgain), req.Version >= 7 && req.SessionEpoch > 0:
		p.loops = true
	case req.Version > lastUnnamedSaramaFetch && req.SessionEpoch == 0:
		p.loops = !p.named.Has(asksForSessionByDefault)
	}
}

// IsConnFetch reports whether the latest fetch comes from kafka-go's Conn. sarama can send the same fetch
// without a software name, but it then sends no ApiVersions request.
func (p *Profile) IsConnFetch(fetchVersion int16) bool {
	return p.likeConn && p.asksV0 && fetchVersion == lastConnFetch
}

// WaitInRealTime returns the wait that the latest fetch would have asked for if computing took time.
// kafka-go's Conn subtracts one second from the time until its deadline, or a quarter if that time is
// shorter. On a virtual clock, a deadline in one second is never shorter, and leaves no wait.
func (p *Profile) WaitInRealTime(asked time.Duration) time.Duration {
	beganLikeConn := p.listings > 0 || p.pooling == maybePooled // unlike most hand-written requests
	if asked == 0 && p.likeConn && beganLikeConn {
		return 750 * time.Millisecond
	}
	return asked
}

// MayBeConn reports whether a request may come from kafka-go's Conn, which goroutines can share.
func (p *Profile) MayBeConn(key wire.Key, version int16, clientID string) bool {
	return p.Software == "" && connMaySend(key, version, clientID)
}

// FetchesAgain reports whether the client follows an empty response with another fetch. A group
// member does, unless it is an application that reads its partitions through kafka-go's Conn.
func (p *Profile) FetchesAgain(member bool) bool {
	usesConn := p.likeConn && p.listings < readerListings
	return p.loops || (member && !usesConn)
}
