package wire

// This file describes the request versions that Kafka 4.0 removed (KIP-896). A broker serves them
// only when it imitates an earlier release.

// Legacy reports whether Kafka 4.0 removed this request version and this package can decode it.
func Legacy(k Key, version int16) bool {
	a, ok := lookup(k)
	// The APIs from ShareGroupHeartbeat on are newer. Any version that they dropped was a preview.
	return ok && k < ShareGroupHeartbeat && version >= 0 && version < a.lowest() && !OldMessageFormat(k, version)
}

// OldMessageFormat reports whether this request version carries or asks for records in message
// format v0 or v1. Such requests are never served.
func OldMessageFormat(k Key, version int16) bool {
	return (k == Produce || k == Fetch) && version >= 0 && version < apis[k].lowest()
}

// Decodable reports whether a request version is [Accepted] or [Legacy].
func Decodable(k Key, version int16) bool { return Accepted(k, version) || Legacy(k, version) }
