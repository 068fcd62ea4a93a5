package quota

import (
	"math"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/wire"
)

// bucket holds tokens for changes of the cluster: partitions that are created and deleted (KIP-599). It fills at the quota's rate
// up to what a whole window allows, and may go below zero once.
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

// Mutations counts the changes that one request makes against controller_mutation_rate. Its zero value counts nothing.
type Mutations struct {
	r      *transport.Request
	limit  float64
	burst  float64
	bucket *bucket
	// strict rejects what comes when there are no tokens left, and throttles for that; else it is let through, and what goes below
	// zero is throttled.
	strict   bool
	rejected bool
}

// Mutations begins to count a request's changes. strictFrom is the version from which its API knows the error. On the loop.
func (qm *Manager) Mutations(r *transport.Request, strictFrom int16) *Mutations {
	t := qm.quotaTable.Load()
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
		th.forget(time.Now())
		b = &bucket{}
		th.buckets[key] = b
	}
	window := v.Duration("controller.quota.window.size.seconds").Seconds() * float64(v.Int("controller.quota.window.num"))
	return &Mutations{r: r, limit: limit, burst: limit * window, bucket: b, strict: r.Version >= strictFrom}
}

// Take counts n changes.
func (m *Mutations) Take(n int) *protocol.APIError {
	if m.bucket == nil {
		return nil
	}
	m.bucket.refill(time.Now(), m.limit, m.burst)
	if m.strict && m.bucket.tokens < 0 {
		m.rejected = true
		return &protocol.APIError{Code: wire.ThrottlingQuotaExceeded} // Kafka says no more of it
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
