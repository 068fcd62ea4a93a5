package dataplane

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/kafka/clientprofile"
)

// An early empty response is harmless only if the client fetches again. A low-level call sends one
// fetch and reports an empty response as a timeout. This file decides which fetches are capped.

const (
	// readerListings is the number of ListOffsets requests with which kafka-go's Reader begins.
	readerListings = 4
	// lastConnVersion is the newest Fetch version that kafka-go's Conn sends.
	lastConnVersion = 10
	// lastUnnamedSarama is the newest Fetch version of a sarama client that sends no software name.
	lastUnnamedSarama = 11
)

// fetchPattern is what a connection's requests have revealed about how its client fetches.
type fetchPattern struct {
	loops    bool // it has used a fetch session, or its library has no call for a single fetch
	member   bool // it has fetched for the owner of a partition
	likeConn bool // the current request may come from kafka-go's Conn
	listings int  // ListOffsets requests before the first fetch
	fetched  bool
	empties  fetchcap.EmptyResponses
}

func (p *fetchPattern) listedOffsets() {
	if !p.fetched {
		p.listings = min(p.listings+1, readerListings)
	}
}

func (p *fetchPattern) observe(r *transport.Request, req *kmsg.FetchRequest) {
	p.fetched = true
	if p.loops {
		return
	}
	software := clientprofile.Name(r.Session.Software, r.Session.SoftwareVersion)
	p.likeConn = software == "" && r.Version <= lastConnVersion && len(req.Topics) == 1 && len(req.Topics[0].Partitions) == 1
	switch library := clientprofile.Of(software); {
	case library == clientprofile.Java, library == clientprofile.Librdkafka:
		p.loops = true
	case r.Version >= 7 && req.SessionEpoch > 0:
		p.loops = true
	case r.Version > lastUnnamedSarama && req.SessionEpoch == 0:
		// In sarama, the zero value of a request asks for a session.
		p.loops = !clientprofile.IsSarama(software)
	}
}

// fetchesAgain reports whether the client follows an empty response with another fetch. A group
// member does, unless it is an application that reads its partitions through kafka-go's Conn.
func (p *fetchPattern) fetchesAgain() bool {
	return p.loops || p.member && (!p.likeConn || p.listings == readerListings)
}

// waitCap returns the cap on this fetch's wait, or 0 for none. It is called after the first read.
func (f *fetchOp) waitCap() time.Duration {
	// Only the default cap has an idle value. It spares clients that may not fetch again.
	if isDefault := f.h.FetchCap.Idle > 0; f.follower || isDefault && !f.pattern.fetchesAgain() {
		return 0
	}
	return f.h.FetchCap.For(f.minBytes, f.pattern.empties)
}
