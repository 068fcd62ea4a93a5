package subscription

import (
	"bytes"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/records"
)

// ProtocolType is the protocol type of consumers. The coordinator can read only their metadata.
const ProtocolType = "consumer"

// Protocols returns a copy of the protocols in a JoinGroup request.
func Protocols(req *kmsg.JoinGroupRequest) []records.ClassicProtocol {
	out := make([]records.ClassicProtocol, len(req.Protocols))
	for i, p := range req.Protocols {
		out[i] = records.ClassicProtocol{Name: p.Name, Metadata: bytes.Clone(p.Metadata)}
	}
	return out
}

// RebalanceTimeoutMillis returns the rebalance timeout of a JoinGroup request. Version 0 has no such
// field, and uses the session timeout.
func RebalanceTimeoutMillis(req *kmsg.JoinGroupRequest) int32 {
	if req.Version == 0 {
		return req.SessionTimeoutMillis
	}
	return req.RebalanceTimeoutMillis
}
