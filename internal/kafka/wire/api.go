package wire

import "strconv"

// Key is an API key, which identifies the type of a request.
type Key int16

// api is one row of the table of served APIs.
type api struct {
	name      string
	min, max  int16
	flexible  int16 // the first version with compact fields and tag sections, or -1
	minServed int16 // lower versions are advertised but rejected
	unlisted  bool  // served, but omitted from the ApiVersions response
}

// lowest returns the lowest version that is served.
func (a api) lowest() int16 { return max(a.min, a.minServed) }

func lookup(k Key) (api, bool) {
	if k < 0 || int(k) >= len(apis) || apis[k].name == "" {
		return api{}, false
	}
	return apis[k], true
}

// String returns Kafka's name for the API, such as "InitProducerId". For an API that a broker
// listener does not serve, it returns the number, such as "key 52".
func (k Key) String() string {
	if a, ok := lookup(k); ok {
		return a.name
	}
	return "key " + strconv.Itoa(int(k))
}

// KeyNamed looks up an API by Kafka's name for it.
func KeyNamed(name string) (Key, bool) {
	for k := range apis {
		if name != "" && apis[k].name == name {
			return Key(k), true
		}
	}
	return 0, false
}

// Keys returns the APIs that a Kafka 4.4 broker serves, in ascending order. It includes those that
// the broker does not advertise.
func Keys() []Key {
	var keys []Key
	for k := range apis {
		if apis[k].name != "" {
			keys = append(keys, Key(k))
		}
	}
	return keys
}

// Advertised returns the versions of k that the newest release advertises. Package release narrows
// the range for other releases. ok is false for a key that Kafka's ApiVersions response omits. That
// applies to unknown keys, and to the telemetry APIs 71 and 72, although those are served.
func Advertised(k Key) (min, max int16, ok bool) {
	a, ok := lookup(k)
	if !ok || a.unlisted {
		return 0, 0, false
	}
	return a.min, a.max, true
}

// Accepted reports whether the broker handles requests with this key and version. It differs from
// [Advertised] for the telemetry APIs, and for Produce versions below 3, which are advertised but
// rejected.
//
// A request that is not accepted closes the connection without a response. The exception is an
// unknown version of ApiVersions.
func Accepted(k Key, version int16) bool {
	a, ok := lookup(k)
	return ok && version >= a.lowest() && version <= a.max
}

// Flexible reports whether this version of k has compact fields and tag sections (KIP-482). The
// version need not be accepted.
func Flexible(k Key, version int16) bool {
	a, ok := lookup(k)
	return ok && a.flexible >= 0 && version >= a.flexible
}

// Feature is one entry of the feature lists in the ApiVersions response.
type Feature struct {
	Name      string
	Min, Max  int16 // supported levels
	Finalized int16 // the active level; the response omits a level of 0
}

// Features returns the supported and finalized features of a new Kafka 4.3.1 cluster, sorted by
// name.
func Features() []Feature {
	return []Feature{
		{"eligible.leader.replicas.version", 0, 1, 1},
		{"group.version", 0, 1, 1},
		{"kraft.version", 0, 1, 0},
		{"metadata.version", 7, 30, 30},
		{"share.version", 0, 1, 1},
		{"streams.version", 0, 1, 1},
		{"transaction.version", 0, 2, 2},
	}
}

// PrecedesLogin reports whether a client sends the requests of an API before it has logged in.
func PrecedesLogin(k Key) bool {
	return k == ApiVersions || k == SASLHandshake || k == SASLAuthenticate
}

// OnlyDescribes reports whether an API reads the state of topics, groups or transactions, but no records.
func OnlyDescribes(k Key) bool {
	switch k {
	case Metadata, DescribeTopicPartitions, DescribeConfigs, DescribeLogDirs, DescribeProducers, ListOffsets, ListPartitionReassignments,
		FindCoordinator, OffsetFetch, DescribeGroups, ConsumerGroupDescribe, ShareGroupDescribe, StreamsGroupDescribe,
		DescribeShareGroupOffsets, DescribeTransactions:
		return true
	}
	return false
}
