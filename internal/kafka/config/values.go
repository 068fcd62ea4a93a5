package config

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Values holds the effective configs of one broker. It is immutable. The getters panic for an
// unknown name or the wrong type, because that is a bug in the caller.
type Values struct {
	catalog *Catalog
	set     []parsedConfig // the configs that override Kafka's defaults, sorted by name

	topic   concurrent.Pointer[Topic] // cache for defaultTopic
	derived concurrent.Pointer[any]
}

// Derived returns build(v) and caches the result, which must not be modified. There is only one
// cache slot, so all callers must pass the same function. Concurrent first calls may each run it.
func (v *Values) Derived(build func(*Values) any) any {
	if d := concurrent.Load(&v.derived); d != nil {
		return *d
	}
	d := build(v)
	concurrent.Store(&v.derived, &d)
	return d
}

// parsedConfig is a broker config that has been set.
type parsedConfig struct {
	name string // includes the listener prefix, if any
	def  *def
	value
}

// find returns the index at which name is, or would be inserted, and whether it is present.
func (v *Values) find(name string) (int, bool) {
	return slices.BinarySearchFunc(v.set, name, func(s parsedConfig, name string) int { return strings.Compare(s.name, name) })
}

// put adds configs to v, replacing existing values. It skips invalid values and unknown names;
// Kafka accepts unknown dynamic configs, but nothing reads them.
func (v *Values) put(configs map[string]string) {
	for name, raw := range configs {
		v.putOne(name, raw)
	}
}

func (v *Values) putOne(name, raw string) {
	d := v.catalog.brokerDef(name)
	if d == nil {
		return
	}
	if parsed, err := d.parseType(raw); err == nil {
		v.putParsed(parsedConfig{name, d, parsed})
	}
}

func (v *Values) putParsed(s parsedConfig) {
	i, found := v.find(s.name)
	if found {
		v.set[i] = s
	} else {
		v.set = slices.Insert(v.set, i, s)
	}
}

// with returns a copy of v with configs applied, for example to validate a change before storing
// it.
func (v *Values) with(configs map[string]string) *Values {
	copied := &Values{catalog: v.catalog, set: append(make([]parsedConfig, 0, len(v.set)+len(configs)), v.set...)}
	copied.put(configs)
	return copied
}

func (v *Values) get(name string, types ...Type) *value {
	var d *def
	val := (*value)(nil)
	if i, ok := v.find(name); ok {
		d, val = v.set[i].def, &v.set[i].value
	} else if d = v.catalog.brokerDef(name); d != nil {
		val = &d.defaultValue
	} else if d = laterBrokerDef(name); d != nil {
		val = absentValue(d)
	} else {
		panic("config: Kafka has no broker config " + name)
	}
	if len(types) > 0 && !slices.Contains(types, d.typ) {
		panic(fmt.Sprintf("config: %s is of type %s", name, d.typ))
	}
	return val
}

// lookup is like get, but returns a null value for a name that the release lacks.
func (v *Values) lookup(name string) value {
	if !v.has(name) {
		return value{}
	}
	return *v.get(name)
}

// has reports whether the release has a broker config.
func (v *Values) has(name string) bool { return v.catalog.brokerDef(name) != nil }

// Enabled reports whether the release has a BOOLEAN config, and it is true.
func (v *Values) Enabled(name string) bool { return v.lookup(name).flag }

// IsSet reports whether a config has a value. It is false if the config was not set and its default
// is null.
func (v *Values) IsSet(name string) bool { return v.get(name).set }

// Int returns the value of an INT or SHORT config.
func (v *Values) Int(name string) int { return int(v.get(name, Int, Short).num) }

// Int32 returns the value of an INT or SHORT config.
func (v *Values) Int32(name string) int32 { return int32(v.get(name, Int, Short).num) }

// Int64 returns the value of a LONG, INT or SHORT config.
func (v *Values) Int64(name string) int64 { return v.get(name, Long, Int, Short).num }

// Bool returns the value of a BOOLEAN config.
func (v *Values) Bool(name string) bool { return v.get(name, Boolean).flag }

// String returns the raw value of any config, without surrounding spaces. It returns "" for null.
func (v *Values) String(name string) string { return v.get(name).text }

// List returns the entries of a LIST config. The caller must not modify them.
func (v *Values) List(name string) []string { return v.get(name, List).list }

// Duration returns the value of a config whose name ends in .ms, .millis, .seconds, .minutes or
// .hours. A negative value (no limit) yields a negative duration, and a value that overflows yields
// the maximum duration.
func (v *Values) Duration(name string) time.Duration {
	unit := time.Millisecond
	switch name[strings.LastIndexByte(name, '.')+1:] {
	case "ms", "millis":
	case "seconds":
		unit = time.Second
	case "minutes":
		unit = time.Minute
	case "hours":
		unit = time.Hour
	default:
		panic("config: " + name + " is not a duration")
	}
	return duration(v.Int64(name), unit)
}

func duration(n int64, unit time.Duration) time.Duration {
	if n > math.MaxInt64/int64(unit) {
		return math.MaxInt64
	}
	if n < 0 {
		return -unit
	}
	return time.Duration(n) * unit
}
