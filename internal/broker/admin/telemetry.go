package admin

import (
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// telemetry tracks the clients that push metrics (KIP-714), as far as needed to respond like Kafka.
// The metrics are discarded, as on a broker without a metrics receiver. It belongs to the control
// loop.
type telemetry struct {
	instances map[telemetryKey]*telemetryInstance
	revision  int    // counts the changes of subscriptions
	all       uint32 // the checksum of the subscriptions at this revision
}

type telemetryKey struct {
	node int32
	id   [16]byte
}

// telemetryInstance is a client that has requested its subscription.
type telemetryInstance struct {
	revision          int // telemetry.revision when the instance was created
	subscription      subscription
	lastGet           time.Time
	lastPush          time.Time
	terminated        bool
	staleSubscription bool // the last push had a stale subscription ID, so the client may refetch at once
}

// subscription lists the metrics that a client should push, and their interval.
type subscription struct {
	id       int32
	interval time.Duration
	metrics  []string
}

// maxTelemetryInstances limits the tracked clients. The least recently active one is evicted first.
const maxTelemetryInstances = 16384

// telemetryCompressions are the codecs that a push may use, in order of preference: zstd, lz4,
// gzip, snappy.
var telemetryCompressions = []int8{4, 3, 1, 2}

// instance returns a client's entry with its current subscription, and creates the entry if needed.
func (h *Handler) instance(r *transport.Request, id [16]byte) *telemetryInstance {
	t := &h.telemetry
	k := telemetryKey{r.NodeID, id}
	i, s := t.instances[k], h.subscriptionOf(r, id)
	if i == nil || i.revision != t.revision { // a change to any subscription resets the client's state
		if len(t.instances) >= maxTelemetryInstances {
			t.forgetOldest()
		}
		i = &telemetryInstance{revision: t.revision}
		h.forgetOnClose(r.Session, k)
		if t.instances == nil {
			t.instances = map[telemetryKey]*telemetryInstance{}
		}
		t.instances[k] = i
	}
	i.subscription = s
	return i
}

// subscriptionsAltered starts a new revision if altering a client metrics resource has changed
// anything. It runs on the loop.
func (h *Handler) subscriptionsAltered(node int32) {
	sum := crc32.NewIEEE()
	for _, name := range h.Meta.Configs.ClientMetricsSubscriptions() {
		entries, err := h.Meta.Configs.Describe(node, config.ClientMetricsResource, name, nil, h.Meta.HasTopic)
		if err != nil {
			continue
		}
		for _, e := range entries {
			fmt.Fprintf(sum, "%q%q%q", name, e.Name, *e.Value)
		}
	}
	if all := sum.Sum32(); all != h.telemetry.all {
		h.telemetry.all = all
		h.telemetry.revision++
	}
}

func (t *telemetry) forgetOldest() {
	var oldest telemetryKey
	var at time.Time
	for k, i := range t.instances {
		last := i.lastRequest()
		if at.IsZero() || last.Before(at) {
			oldest, at = k, last
		}
	}
	delete(t.instances, oldest)
}

func (i *telemetryInstance) lastRequest() time.Time {
	if i.lastPush.After(i.lastGet) {
		return i.lastPush
	}
	return i.lastGet
}

// get records a request for the subscription, or returns the error if it comes too early.
func (i *telemetryInstance) get(now time.Time) wire.Code {
	if now.Sub(i.lastRequest()) < i.subscription.interval && !i.staleSubscription {
		return wire.ThrottlingQuotaExceeded
	}
	i.lastGet, i.staleSubscription = now, false
	return wire.None
}

// push validates and records a push. Even a rejected push affects which request is allowed next.
func (i *telemetryInstance) push(now time.Time, terminating bool, subscription int32, compression int8, size, limit int) wire.Code {
	code := i.mayPush(now, terminating, subscription, compression, size, limit)
	i.terminated, i.staleSubscription = terminating, code == wire.UnknownSubscriptionID
	return code
}

func (i *telemetryInstance) mayPush(now time.Time, terminating bool, subscription int32, compression int8, size, limit int) wire.Code {
	if i.terminated {
		return wire.InvalidRequest
	}
	if now.Sub(i.lastPush) < i.subscription.interval && !terminating {
		return wire.ThrottlingQuotaExceeded
	}
	i.lastPush = now
	switch {
	case subscription != i.subscription.id:
		return wire.UnknownSubscriptionID
	case compression != 0 && !slices.Contains(telemetryCompressions, compression):
		return wire.UnsupportedCompressionType
	case size > limit:
		return wire.TelemetryTooLarge
	}
	return wire.None
}

// longestTelemetryInterval is the default push interval. A subscription can only shorten it.
const longestTelemetryInterval = 300 * time.Second

// subscriptionOf merges the subscriptions that match a client: the union of their metrics, at the
// shortest interval. It runs on the loop.
func (h *Handler) subscriptionOf(r *transport.Request, id [16]byte) subscription {
	s := subscription{interval: longestTelemetryInterval}
	for _, name := range h.Meta.Configs.ClientMetricsSubscriptions() {
		entries, err := h.Meta.Configs.Describe(r.NodeID, config.ClientMetricsResource, name, nil, h.Meta.HasTopic)
		if err != nil {
			continue
		}
		values := map[string]string{}
		for _, e := range entries {
			values[e.Name] = *e.Value
		}
		if !matchesAll(r, id, protocol.SplitList(values["match"])) {
			continue
		}
		s.metrics = append(s.metrics, protocol.SplitList(values["metrics"])...)
		ms, _ := strconv.Atoi(values["interval.ms"]) // validated when the config was set
		s.interval = min(s.interval, time.Duration(ms)*time.Millisecond)
	}
	sorted.Sort(s.metrics)
	s.metrics = slices.Compact(s.metrics)
	if slices.Contains(s.metrics, "*") {
		s.metrics = []string{"*"}
	}
	sum := crc32.NewIEEE()
	sum.Write(id[:])
	sum.Write([]byte(strings.Join(s.metrics, ",")))
	sum.Write(binary.BigEndian.AppendUint64(nil, uint64(s.interval)))
	s.id = int32(sum.Sum32())
	return s
}

// matchesAll reports whether a client matches all selectors. A selector is name=regexp, and must
// match the whole value.
func matchesAll(r *transport.Request, id [16]byte, selectors []string) bool {
	host, port, err := net.SplitHostPort(r.Session.RemoteAddr.String())
	if err != nil {
		host = r.Session.RemoteAddr.String()
	}
	client := map[string]string{
		"client_instance_id":      base64.RawURLEncoding.EncodeToString(id[:]),
		"client_id":               r.SentClientID,
		"client_software_name":    r.Session.SoftwareName,
		"client_software_version": r.Session.SoftwareVersion,
		"client_source_address":   host,
		"client_source_port":      port,
	}
	for _, s := range selectors {
		name, pattern, _ := strings.Cut(s, "=")
		re, err := regexp.Compile("^(?:" + strings.TrimSpace(pattern) + ")$")
		if err != nil || !re.MatchString(client[strings.TrimSpace(name)]) {
			return false
		}
	}
	return true
}

// forgetOnClose removes an instance when its connection closes. As in Kafka, this applies only to
// the last instance that a connection has introduced.
func (h *Handler) forgetOnClose(s *transport.Session, k telemetryKey) {
	last := transport.Slot[*telemetryKey](s)
	if *last == nil {
		s.OnClose(func() { h.Loop.Post(func() { delete(h.telemetry.instances, **last) }) })
	}
	*last = &k
}
