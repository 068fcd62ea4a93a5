package quota

import (
	"slices"

	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// order lists keys as DescribeClientQuotas does on Kafka. Kafka keeps the entities, and the values
// of each entity, in a HashMap that it rebuilds after each request that changes it. The old size is
// the new map's initial capacity, so the order depends on earlier requests.
type order struct {
	keys    []string
	changed []string // by the current request; each key occurs once
}

// rebuild ends a request. exists reports whether a key is still in the map.
func (o *order) rebuild(exists func(key string) bool, hash func(key string) int32) {
	if len(o.changed) == 0 {
		return
	}
	isOld := make(map[string]bool, len(o.keys))
	for _, key := range o.keys {
		isOld[key] = true
	}
	added := slices.DeleteFunc(javatext.MapOrder(o.changed, hash), func(key string) bool { return isOld[key] })
	keys := slices.DeleteFunc(append(o.keys, added...), func(key string) bool { return !exists(key) })
	*o = order{keys: javatext.SizedMapOrder(keys, hash, len(isOld))}
}

// hash returns the hash code of Kafka's ClientQuotaEntity.
func (e *quotaEntity) hash() int32 {
	sum := int32(31)
	for _, p := range e.parts {
		hash := javatext.HashCode(p.kind)
		if p.name != nil {
			hash ^= javatext.HashCode(*p.name)
		}
		sum += hash
	}
	return sum
}
