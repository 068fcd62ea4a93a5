package quota

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/broker/protocol"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// quotas holds the configured client quotas (KIP-546). It belongs to the control loop. throttle.go
// enforces them.
type quotas struct {
	entities map[string]*quotaEntity // by quotaEntity.key
	order    order
}

// quotaEntity is the subject of a quota: a user, a client ID, both, or an IP address.
type quotaEntity struct {
	parts  []quotaPart // sorted by type
	values map[string]float64
	order  order // of values
}

// quotaPart is one component of an entity. A nil name is the default entity of its type.
type quotaPart struct {
	kind string
	name *string
}

const (
	EntityUser   = "user"
	EntityClient = "client-id"
	EntityIP     = "ip"
)

// quotaLimits lists the known quotas: whether each applies to IP addresses, and whether it allows
// fractions.
var quotaLimits = map[string]struct{ forIP, fraction bool }{
	"producer_byte_rate":       {},
	"consumer_byte_rate":       {},
	"request_percentage":       {fraction: true},
	"controller_mutation_rate": {fraction: true},
	"connection_creation_rate": {forIP: true},
}

// quotaOp sets or removes one value.
type quotaOp struct {
	key    string
	value  float64
	remove bool
}

func (e *quotaEntity) key() string {
	var b strings.Builder
	for _, p := range e.parts {
		name := "default"
		if p.name != nil {
			name = fmt.Sprintf("%q", *p.name)
		}
		fmt.Fprintf(&b, "%s=%s,", p.kind, name)
	}
	return b.String()
}

func (e *quotaEntity) part(kind string) (quotaPart, bool) {
	for _, p := range e.parts {
		if p.kind == kind {
			return p, true
		}
	}
	return quotaPart{}, false
}

// newQuotaEntity builds and validates an entity. If a type is duplicated, the last one wins.
func newQuotaEntity(parts []quotaPart) (*quotaEntity, *protocol.APIError) {
	e := &quotaEntity{values: map[string]float64{}}
	for _, p := range parts {
		if i := slices.IndexFunc(e.parts, func(o quotaPart) bool { return o.kind == p.kind }); i >= 0 {
			e.parts[i] = p
		} else {
			e.parts = append(e.parts, p)
		}
	}
	sorted.Func(e.parts, func(a, b quotaPart) int { return cmp.Compare(a.kind, b.kind) })
	if len(parts) == 0 {
		return e, protocol.Reject(wire.InvalidRequest, "Invalid empty client quota entity")
	}
	for _, p := range e.parts {
		switch {
		case p.kind != EntityUser && p.kind != EntityClient && p.kind != EntityIP:
			return e, protocol.Reject(wire.InvalidRequest, "Unhandled client quota entity type: %s", p.kind)
		case p.name != nil && *p.name == "":
			return e, protocol.Reject(wire.InvalidRequest, "Empty %s not supported", p.kind)
		case p.kind == EntityIP && len(e.parts) > 1:
			return e, protocol.Reject(wire.InvalidRequest, "Invalid quota entity combination: an ip stands alone")
		case p.kind == EntityIP && p.name != nil && !resolvable(*p.name):
			return e, protocol.Reject(wire.InvalidRequest, "%s is not a valid IP or resolvable host.", *p.name)
		}
	}
	return e, nil
}

// resolvable reports whether a name is an IP address or "localhost". A test broker must not query a
// name server.
func resolvable(name string) bool { return net.ParseIP(name) != nil || name == "localhost" }

func (e *quotaEntity) check(ops []quotaOp) *protocol.APIError {
	_, ip := e.part(EntityIP)
	for i, o := range ops {
		limit, known := quotaLimits[o.key]
		switch {
		case slices.ContainsFunc(ops[:i], func(p quotaOp) bool { return p.key == o.key }):
			return protocol.Reject(wire.InvalidRequest, "Duplicate client quota configuration key: %s", o.key)
		case o.remove: // removing an unknown key is allowed
		case !known || limit.forIP != ip:
			return protocol.Reject(wire.InvalidRequest, "Invalid configuration key %s", o.key)
		case o.value <= 0: // as in Kafka, NaN passes these checks; no rate exceeds it
			return protocol.Reject(wire.InvalidRequest, "Quota %s must be greater than 0", o.key)
		case !limit.fraction && !whole(o.value):
			return protocol.Reject(wire.InvalidRequest, "%s cannot be a fractional value.", o.key)
		case limit.forIP && math.Trunc(o.value) > math.MaxInt32: // the connection rate is an int, a byte rate a long
			return protocol.Reject(wire.InvalidRequest, "Configuration %s must not be greater than %d", o.key, math.MaxInt32)
		}
	}
	return nil
}

// whole reports whether a value is an integer that fits a Java long, or exceeds one by at most a
// rounding error.
func whole(v float64) bool {
	const epsilon = 1e-6
	if v >= math.MaxInt64 {
		return v == math.MaxInt64 // as a double: 2^63
	}
	return !(v-math.Trunc(v) > epsilon)
}

// alter applies validated operations. A request calls it at most once for each entity, and then
// calls commit.
func (q *quotas) alter(e *quotaEntity, ops []quotaOp) {
	k := e.key()
	if have := q.entities[k]; have != nil {
		e = have
	}
	for _, o := range ops {
		switch old, had := e.values[o.key]; {
		case o.remove && had:
			delete(e.values, o.key)
		case !o.remove && (!had || old != o.value):
			e.values[o.key] = o.value
		default:
			continue
		}
		e.order.changed = append(e.order.changed, o.key)
	}
	if len(e.order.changed) == 0 {
		return
	}
	e.order.rebuild(func(key string) bool { _, ok := e.values[key]; return ok }, javatext.HashCode)
	if q.entities == nil {
		q.entities = map[string]*quotaEntity{}
	}
	q.entities[k], q.order.changed = e, append(q.order.changed, k)
}

// commit orders the entities, and removes those without a value.
func (q *quotas) commit() {
	slices.Reverse(q.order.changed) // Kafka collects them with computeIfAbsent, which prepends to a bucket
	q.order.rebuild(
		func(key string) bool { return len(q.entities[key].values) > 0 },
		func(key string) int32 { return q.entities[key].hash() })
	maps.DeleteFunc(q.entities, func(_ string, e *quotaEntity) bool { return len(e.values) == 0 })
}

// quotaMatch is one component of a DescribeClientQuotas filter.
type quotaMatch struct {
	kind string
	how  int8
	name *string
}

const (
	matchExact = 0
	matchNone  = 1 // the default entity
	matchAny   = 2 // any entity, including the default
)

func checkQuotaFilter(ms []quotaMatch) *protocol.APIError {
	for i, m := range ms {
		switch {
		case m.kind == "":
			return protocol.Reject(wire.InvalidRequest, "Invalid empty entity type.")
		case slices.ContainsFunc(ms[:i], func(p quotaMatch) bool { return p.kind == m.kind }):
			return protocol.Reject(wire.InvalidRequest, "Duplicate filter component: %s", m.kind)
		case m.kind != EntityUser && m.kind != EntityClient && m.kind != EntityIP:
			return protocol.Reject(wire.UnsupportedVersion, "Custom entity type %s not supported", m.kind)
		case m.how != matchExact && m.how != matchNone && m.how != matchAny:
			return protocol.Reject(wire.InvalidRequest, "Unknown match type %d", m.how)
		case m.how == matchExact && m.name == nil:
			return protocol.Reject(wire.InvalidRequest, "Request specified MATCH_TYPE_EXACT, but set match to null.")
		case m.how != matchExact && m.name != nil:
			return protocol.Reject(wire.InvalidRequest, "Request specified match type %d, but also specified a match string.", m.how)
		}
	}
	if len(ms) > 1 && slices.ContainsFunc(ms, func(m quotaMatch) bool { return m.kind == EntityIP }) {
		return protocol.Reject(wire.InvalidRequest, "Invalid entity filter component combination: an ip stands alone")
	}
	return nil
}

// find returns the entities that match a filter. With strict, it omits those that have a type which
// the filter lacks.
func (q *quotas) find(ms []quotaMatch, strict bool) []*quotaEntity {
	var found []*quotaEntity
	for _, k := range q.order.keys {
		e := q.entities[k]
		if strict && len(e.parts) != len(ms) {
			continue
		}
		if !slices.ContainsFunc(ms, func(m quotaMatch) bool { return !m.matches(e) }) {
			found = append(found, e)
		}
	}
	return found
}

func (m quotaMatch) matches(e *quotaEntity) bool {
	p, has := e.part(m.kind)
	switch {
	case !has:
		return false
	case m.how == matchExact:
		return p.name != nil && *p.name == *m.name
	case m.how == matchNone:
		return p.name == nil
	default:
		return true
	}
}
