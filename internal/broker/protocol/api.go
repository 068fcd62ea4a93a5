package protocol

import (
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/wire"
)

type TopicPartition struct {
	Topic     string
	Partition int32
}

// Metadata, key 3, versions 0-13.
//   v1: null asks for all topics, empty for none; v4: AllowAutoTopicCreation; v8: authorized operations;
//   v10: topic ids in the response; v12: topics may be asked for by id; v13: top-level error.

const (
	NoOperations      = -1 << 31 // not asked for
	TopicOperations   = 3576     // what ANONYMOUS may do without an authorizer
	ClusterOperations = 8096
)

// FindCoordinator, key 10, versions 0-6.
//   v1: key type; v3: flexible; v4: many keys (KIP-699); v6: share groups (KIP-932).

const (
	CoordinatorGroup       = 0
	CoordinatorTransaction = 1
	CoordinatorShare       = 2
)

// Response is what a handler returns: a kmsg.Response, a *wire.FetchResponse, a
// *wire.ShareFetchResponse, or nil for no response (acks=0).
type Response any

// MaxKey is greater than every API key of Kafka 4.3.1.
const MaxKey = 93

// AnyKey matches requests of every API.
const AnyKey wire.Key = -1

// MessageOf is a response as kmsg's struct, nil for none.
func MessageOf(a Response, version int16) kmsg.Response {
	switch a := a.(type) {
	case *wire.FetchResponse:
		return a.Message(version)
	case *wire.ShareFetchResponse:
		return a.Message()
	case kmsg.Response:
		return a
	}
	return nil
}

func Optional(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

func SplitList(text string) []string {
	var list []string
	for part := range strings.SplitSeq(text, ",") {
		if part = strings.TrimSpace(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// TimedOut says that the controller doesn't come to a request: it drops one that waits for longer than its timeout, and with a timeout of
// zero or less that is every one. What needs no controller is answered all the same.
func TimedOut(timeoutMillis int32) bool { return timeoutMillis <= 0 }
