package quota

import (
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// bucket is the token bucket for creating and deleting partitions (KIP-599). It refills at the
// quota's rate, up to one full window's worth. A single operation may take it below zero.
type bucket struct {
	tokens float64
	at     time.Time
}

func (b *bucket) refill(now time.Time, limit, burst float64) {
	if b.at.IsZero() {
		b.tokens = burst
	} else {
		b.tokens = min(burst, b.tokens+limit*now.Sub(b.at).Seconds())
	}
	b.at = now
}

// Mutations counts the changes that one request makes against controller_mutation_rate. Its zero
// value counts nothing.
type Mutations struct {
	r      *transport.Request
	limit  float64
	burst  float64
	bucket *bucket
	// strict rejects operations while the bucket is overdrawn, and throttles only then. Otherwise
	// operations always succeed, and any overdraft is throttled.
	strict   bool
	rejected bool
}

// Mutations starts to count a request's changes. strictFrom is the first version of its API that
// has THROTTLING_QUOTA_EXCEEDED. It runs on the loop.
func (qm *Manager) Mutations(r *transport.Request, strictFrom int16) *Mutations {
	t := concurrent.Load(&qm.quotaTable)
	if t == nil {
		return &Mutations{}
	}
	limit, key, ok := t.limit(0, "controller_mutation_rate", r.User(), r.SentClientID)
	if !ok {
		return &Mutations{}
	}
	v := qm.Meta.Values(r.NodeID)
	th := &qm.throttles
	th.mu.Lock()
	defer th.mu.Unlock()
	b := th.buckets[key]
	if b == nil {
		th.evictIdle(time.Now())
		b = &bucket{}
		th.buckets[key] = b
	}
	window := v.Duration("controller.quota.window.size.seconds").Seconds() * float64(v.Int("controller.quota.window.num"))
	return &Mutations{r: r, limit: limit, burst: limit * window, bucket: b, strict: r.Version >= strictFrom}
}

// Take counts n changes, or returns the error that rejects them.
func (m *Mutations) Take(n int) *protocol.APIError {
	if m.bucket == nil {
		return nil
	}
	m.bucket.refill(time.Now(), m.limit, m.burst)
	if m.strict && m.bucket.tokens < 0 {
		m.rejected = true
		return &protocol.APIError{Code: wire.ThrottlingQuotaExceeded} // Kafka sends no message
	}
	m.bucket.tokens -= float64(n)
	return nil
}

// End sets the response's throttle time and makes the connection pause after it.
func (m *Mutations) End(resp kmsg.Response) {
	if m.bucket == nil || m.strict && !m.rejected {
		return
	}
	m.bucket.refill(time.Now(), m.limit, m.burst)
	if m.bucket.tokens >= 0 {
		return
	}
	wait := time.Duration(math.Ceil(-m.bucket.tokens/m.limit*1000)) * time.Millisecond
	if s, ok := resp.(kmsg.SetThrottleResponse); ok {
		s.SetThrottle(int32(min(wait.Milliseconds(), math.MaxInt32)))
	}
	m.r.Throttle = wait
}
