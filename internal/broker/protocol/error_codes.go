package protocol

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// The error_codes files list the errors that Apache Kafka 4.3.1 can return for each API. A Fail
// rule with any other error is rejected, unless it is forced. The lists cover everything that
// Kafka's handlers return or throw, at any level of the response; ErrorResponse decides where an
// error goes. Errors that only older brokers return are not listed.
//
// Kafka returns ILLEGAL_SASL_STATE to any request before authentication and then closes the
// connection, so it is listed only for the SASL APIs.

// addedIn44 holds the errors that the request versions of Kafka 4.4 add.
var addedIn44 = map[wire.Key][]wire.Code{
	wire.ApiVersions:     {wire.RebootstrapRequired},
	wire.TxnOffsetCommit: {wire.GroupIDNotFound, wire.StaleMemberEpoch, wire.UnknownTopicID},
}

// ErrorCodes returns the errors of an API in ascending order, or nil if the API is not served.
// Every API has UNKNOWN_SERVER_ERROR, which results from any unexpected failure of a handler. It is
// the only error for AnyKey.
func ErrorCodes(r *release.Release, key wire.Key) []wire.Code {
	everywhere := []wire.Code{wire.UnknownServerError}
	if key == AnyKey {
		return everywhere
	}
	for _, table := range []func(wire.Key) []wire.Code{dataErrorCodes, transactionErrorCodes, groupErrorCodes, topicErrorCodes, clusterErrorCodes, configErrorCodes, securityErrorCodes} {
		if own := table(key); own != nil {
			codes := with(everywhere, own...)
			if !r.Before(4, 4) {
				codes = append(codes, addedIn44[key]...)
			}
			sorted.Sort(codes)
			return slices.Compact(codes)
		}
	}
	return nil
}

func with(base []wire.Code, more ...wire.Code) []wire.Code {
	return append(slices.Clone(base), more...)
}

// The functions below return the errors that a family of APIs has in common.

// partitionErrors are for requests to a partition's leader.
func partitionErrors() []wire.Code {
	return []wire.Code{wire.UnknownTopicOrPartition, wire.NotLeaderOrFollower, wire.TopicAuthorizationFailed, wire.KafkaStorageError}
}

// epochErrors adds the errors for requests that carry a leader epoch.
func epochErrors() []wire.Code {
	return with(partitionErrors(), wire.FencedLeaderEpoch, wire.UnknownLeaderEpoch)
}

// coordinatorErrors mean that the broker is not the coordinator, or not yet.
func coordinatorErrors() []wire.Code {
	return []wire.Code{wire.CoordinatorLoadInProgress, wire.CoordinatorNotAvailable, wire.NotCoordinator}
}

// IsCoordinatorError reports whether a code means that the broker is not the coordinator, or not yet.
func IsCoordinatorError(code wire.Code) bool { return slices.Contains(coordinatorErrors(), code) }

// groupErrors are for requests to a group's coordinator.
func groupErrors() []wire.Code {
	return with(coordinatorErrors(), wire.GroupAuthorizationFailed, wire.InvalidGroupID)
}

// consumerGroupErrors are for the APIs of KIP-848 and later protocols. A config can disable these,
// which gives UNSUPPORTED_VERSION.
func consumerGroupErrors() []wire.Code {
	return with(coordinatorErrors(), wire.GroupAuthorizationFailed, wire.TopicAuthorizationFailed, wire.InvalidRequest, wire.UnsupportedVersion)
}

// forwardedErrors are for requests that a broker forwards to the controller, which may have moved
// or may time out. A broker retries NOT_CONTROLLER itself, but clients that use
// bootstrap.controllers see it.
func forwardedErrors() []wire.Code {
	return []wire.Code{wire.NotController, wire.RequestTimedOut, wire.InvalidRequest, wire.ClusterAuthorizationFailed, wire.UnsupportedVersion}
}

// changeErrors are for forwarded requests that write to the metadata log. Exceeding its batch limit
// gives POLICY_VIOLATION.
func changeErrors() []wire.Code {
	return with(forwardedErrors(), wire.PolicyViolation)
}

// CheckFail returns an error if Kafka never returns code for an API.
func CheckFail(r *release.Release, key wire.Key, code wire.Code) error {
	known := ErrorCodes(r, key)
	switch {
	case known == nil:
		return fmt.Errorf("%s is not served here: there is no request to fail", key)
	case slices.Contains(known, code):
		return nil
	}
	api := key.String()
	if key == AnyKey {
		api = "every API"
	}
	return fmt.Errorf("%s is never returned for %s by Apache Kafka, which returns %v", code, api, known)
}
