package fakekafka

import "github.com/fakekafka/fakekafka/internal/kafka/wire"

// ErrorCode is a Kafka error code. String returns Kafka's name, such as NOT_LEADER_OR_FOLLOWER.
type ErrorCode int16

func (c ErrorCode) String() string { return wire.Code(c).String() }

// Retriable reports whether Kafka's clients may retry after this error.
func (c ErrorCode) Retriable() bool { return wire.Code(c).Retriable() }
