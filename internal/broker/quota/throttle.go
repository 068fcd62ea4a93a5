package quota

import (
	"maps"
	"math"
	"net"
	"strings"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file enforces client quotas (KIP-13, KIP-124, KIP-219, KIP-599). A response is sent at once
// with a throttle time, during which the broker does not read from the connection. Rates use
// wall-clock time. request_percentage has no effect, because thread time is meaningless for a
// broker inside a test process.

// quotaTable holds the quotas by entity key. It is immutable.
type quotaTable map[string]map[string]float64

// rateKey identifies an observed rate. A quota for both user and client ID has a separate rate for
// each pair.
type rateKey struct {
	node         int32
	quota        string
	user, client string
}

// throttles holds the observed rates.
type throttles struct {
	mu      sync.Mutex
	rates   map[rateKey]*rate
	buckets map[rateKey]*bucket
}

// maxRates is the number of tracked clients at which idle ones are forgotten. Clients choose their
// IDs, so there can be any number.
const maxRates = 10_000

// bucketExpiry is the idle time after which a client's bucket may be forgotten. Its next bucket
// starts full. Kafka expires its quota sensors after the same time.
const bucketExpiry = time.Hour

// limit returns the most specific quota that applies to a client, and the key of the rate that it
// limits.
func (t quotaTable) limit(node int32, quota, user, client string) (value float64, key rateKey, ok bool) {
	named := func(kind, name string) quotaPart { return quotaPart{kind, &name} }
	other := func(kind string) quotaPart { return quotaPart{kind, nil} }
	u, c := named(EntityUser, user), named(EntityClient, client)
	for _, parts := range [][]quotaPart{
		{c, u}, {other(EntityClient), u}, {u},
		{c, other(EntityUser)}, {other(EntityClient), other(EntityUser)}, {other(EntityUser)},
		{c}, {other(EntityClient)},
	} {
		value, ok := t[(&quotaEntity{parts: parts}).key()][quota]
		if !ok {
			continue
		}
		key := rateKey{node: node, quota: quota}
		for _, p := range parts {
			if p.kind == EntityUser {
				key.user = user
			} else {
				key.client = client
			}
		}
		return value, key, true
	}
	return 0, rateKey{}, false
}

// publish makes the current quotas visible to the connections. It runs on the loop.
func (qm *Manager) publish() {
	q := &qm.quotas
	if len(q.entities) == 0 {
		concurrent.Store(&qm.quotaTable, nil)
		return
	}
	t := quotaTable{}
	for k, e := range q.entities {
		t[k] = maps.Clone(e.values)
	}
	concurrent.Store(&qm.quotaTable, &t)
}

// rate is an observed rate over a sliding window of samples.
type rate struct {
	samples []rateSample // oldest first; at most num
	window  time.Duration
	num     int
}

type rateSample struct {
	start time.Time
	sum   float64
}

func (r *rate) record(now time.Time, value float64) {
	if n := len(r.samples); n == 0 || now.Sub(r.samples[n-1].start) >= r.window {
		r.samples = append(r.samples, rateSample{start: now})
	}
	r.samples[len(r.samples)-1].sum += value
	r.purge(now)
}

func (r *rate) purge(now time.Time) {
	for len(r.samples) > 0 && now.Sub(r.samples[0].start) >= time.Duration(r.num)*r.window {
		r.samples = r.samples[1:]
	}
}

// observe returns the rate per second and the window that it covers. An incomplete window is padded
// to num-1 samples, so that a first burst is not divided by a tiny duration.
func (r *rate) observe(now time.Time) (perSecond float64, window time.Duration) {
	r.purge(now)
	if len(r.samples) == 0 {
		return 0, time.Duration(r.num) * r.window
	}
	total := 0.0
	for _, s := range r.samples {
		total += s.sum
	}
	window = now.Sub(r.samples[0].start)
	if missing := r.num - 1 - int(window/r.window); missing > 0 {
		window += time.Duration(missing) * r.window
	}
	window = max(window, r.window)
	return total / window.Seconds(), window
}

// throttleTime returns how long a client must pause for its rate to fall to the limit.
func throttleTime(observed, limit float64, window time.Duration) time.Duration {
	if !(observed > limit) { // the limit may be NaN, which Kafka accepts
		return 0
	}
	ms := math.Round((observed - limit) / limit * float64(window.Milliseconds()))
	return time.Duration(min(ms, math.MaxInt32)) * time.Millisecond
}

// countBytes adds bytes to the rate of a request's client and returns the throttle time.
func (qm *Manager) countBytes(r *transport.Request, quota string, n int) time.Duration {
	t := concurrent.Load(&qm.quotaTable)
	if t == nil {
		return 0
	}
	limit, key, ok := t.limit(r.NodeID, quota, r.User(), r.SentClientID)
	if !ok {
		return 0
	}
	return qm.countAgainst(key, limit, float64(n))
}

// countAgainst adds to the rate of a key and returns the throttle time.
func (qm *Manager) countAgainst(key rateKey, limit, more float64) time.Duration {
	v := qm.Meta.Values(key.node)
	now := time.Now()
	th := &qm.throttles
	th.mu.Lock()
	defer th.mu.Unlock()
	ra := th.rates[key]
	if ra == nil {
		th.evictIdle(now)
		ra = &rate{window: v.Duration("quota.window.size.seconds"), num: v.Int("quota.window.num")}
		th.rates[key] = ra
	}
	ra.record(now, more)
	observed, window := ra.observe(now)
	return throttleTime(observed, limit, window)
}

// OverConnectionRate counts a new connection against its address's connection_creation_rate
// (KIP-612). It returns 0 if the connection is within the quota. Otherwise it returns the delay
// after which the unserved connection is closed, which is at most one quota window.
func (qm *Manager) OverConnectionRate(broker int32, host string) time.Duration {
	t := concurrent.Load(&qm.quotaTable)
	if t == nil {
		return 0
	}
	const quota = "connection_creation_rate"
	limit, ok := t.ofAddress(host, quota)
	if !ok {
		return 0
	}
	key := rateKey{node: broker, quota: quota, client: host}
	wait := qm.countAgainst(key, limit, 1)
	if wait > 0 {
		qm.countAgainst(key, limit, -1) // a rejected connection does not count
	}
	return min(wait, qm.Meta.Values(broker).Duration("quota.window.size.seconds"))
}

// ofAddress returns the quota of an address, which may be set as "localhost", or else the default
// quota.
func (t quotaTable) ofAddress(host, quota string) (value float64, ok bool) {
	host = strings.TrimPrefix(host, "/")
	names := []*string{&host, nil}
	if ip := net.ParseIP(host); ip != nil && ip.IsLoopback() {
		local := "localhost"
		names = []*string{&host, &local, nil}
	}
	for _, name := range names {
		e := quotaEntity{parts: []quotaPart{{EntityIP, name}}}
		if value, ok = t[e.key()][quota]; ok {
			return value, true
		}
	}
	return 0, false
}

// evictIdle makes room for another client. The caller holds th.mu.
func (th *throttles) evictIdle(now time.Time) {
	if th.rates == nil {
		th.rates, th.buckets = map[rateKey]*rate{}, map[rateKey]*bucket{}
	}
	if len(th.rates) >= maxRates {
		for k, r := range th.rates {
			if r.purge(now); len(r.samples) == 0 {
				delete(th.rates, k)
			}
		}
	}
	if len(th.buckets) >= maxRates {
		for k, b := range th.buckets {
			if now.Sub(b.at) >= bucketExpiry {
				delete(th.buckets, k)
			}
		}
	}
}

// clampFetch limits a Fetch to the bytes that its quota allows in one window. A larger response
// could never be sent.
func (qm *Manager) clampFetch(r *transport.Request) {
	req, ok := r.Body.(*kmsg.FetchRequest)
	t := concurrent.Load(&qm.quotaTable)
	if !ok || t == nil {
		return
	}
	if limit, _, ok := t.limit(r.NodeID, "consumer_byte_rate", r.User(), r.SentClientID); ok {
		v := qm.Meta.Values(r.NodeID)
		maxBytes := limit * float64(v.Int("quota.window.num")-1) * v.Duration("quota.window.size.seconds").Seconds()
		if math.IsNaN(maxBytes) {
			maxBytes = 0 // Java converts NaN to 0
		}
		req.MaxBytes = int32(min(float64(req.MaxBytes), maxBytes))
	}
}

// throttled sets the throttle time of a Produce or Fetch response, and removes the records from a
// Fetch response that exceeds its quota.
func (qm *Manager) throttled(r *transport.Request, a protocol.Response) (protocol.Response, time.Duration) {
	if concurrent.Load(&qm.quotaTable) == nil {
		return a, 0
	}
	var wait time.Duration
	switch resp := a.(type) {
	case *kmsg.ProduceResponse:
		wait = qm.countBytes(r, "producer_byte_rate", len(r.Frame))
		resp.ThrottleMillis = max(resp.ThrottleMillis, int32(wait.Milliseconds()))
	case *wire.FetchResponse:
		size := transport.Slot[fetchSizer](r.Session).QuotaSize(r.Version, resp)
		if wait = qm.countBytes(r, "consumer_byte_rate", size); wait > 0 {
			resp.Topics, resp.NodeEndpoints = nil, nil
			resp.ThrottleMillis = max(resp.ThrottleMillis, int32(wait.Milliseconds()))
			qm.uncountBytes(r, "consumer_byte_rate", size)
		}
	case *wire.ShareFetchResponse: // its records are acquired, so they are sent
		wait = qm.countBytes(r, "consumer_byte_rate", resp.RecordBytes())
		resp.Head.ThrottleMillis = max(resp.Head.ThrottleMillis, int32(wait.Milliseconds()))
	case nil:
		if r.Key == wire.Produce {
			wait = qm.countBytes(r, "producer_byte_rate", len(r.Frame))
		}
	}
	return a, wait
}

// uncountBytes subtracts bytes that were not sent after all.
func (qm *Manager) uncountBytes(r *transport.Request, quota string, n int) {
	qm.countBytes(r, quota, -n)
}
