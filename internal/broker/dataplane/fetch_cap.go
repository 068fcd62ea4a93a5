package dataplane

import (
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/fetchcap"
)

// waitCap returns the cap on this fetch's wait, or 0 for none. It is called after the first read. The wait
// also ends when the channel is closed, which may be nil.
//
// An early empty response is harmless only if the client fetches again. A low-level call sends one
// fetch and reports an empty response as a timeout.
func (f *fetchOp) waitCap() (time.Duration, <-chan struct{}) {
	// Only the default cap has an idle value. It spares clients that may not fetch again.
	isDefault := f.h.FetchCap.Idle > 0
	if f.follower || (isDefault && !f.r.Session.FetchesAgain(f.member)) {
		return 0, nil
	}
	limit := f.h.FetchCap.For(f.minBytes, f.empties)
	if ended := f.h.Dormancy.Of(&f.empties); ended != nil && limit > 0 {
		return fetchcap.Dormant, ended
	}
	return limit, nil
}

// hideWithheld makes a capped response look to kafka-go's Reader like one after its full wait. If the high
// watermark of an empty response is beyond the fetch offset, as during an open transaction, the Reader
// expects records. Before its deadline it then reports an error and reconnects, and afterwards it only
// fetches again.
func (f *fetchOp) hideWithheld() {
	isReader := f.r.Session.IsConnFetch(f.r.Version) && f.r.Session.FetchesAgain(f.member)
	if !isReader || !f.committed || f.bytes > 0 || f.mustRespond {
		return
	}
	if limit, _ := f.waitCap(); limit == 0 || limit >= f.maxWait {
		return
	}
	for i, t := range f.targets {
		f.parts[i].HighWatermark = min(f.parts[i].HighWatermark, t.part.FetchOffset)
	}
}
