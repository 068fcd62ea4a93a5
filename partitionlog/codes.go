package partitionlog

import "github.com/fakekafka/fakekafka/internal/kafka/errcode"

// The Kafka error codes that a log returns.
const (
	CodeUnknownServerError     int16 = errcode.UnknownServerError
	CodeNone                   int16 = errcode.None
	CodeOffsetOutOfRange       int16 = errcode.OffsetOutOfRange
	CodeCorruptMessage         int16 = errcode.CorruptMessage
	CodeMessageTooLarge        int16 = errcode.MessageTooLarge
	CodeRecordListTooLarge     int16 = errcode.RecordListTooLarge
	CodeInvalidTimestamp       int16 = errcode.InvalidTimestamp
	CodeUnsupportedVersion     int16 = errcode.UnsupportedVersion
	CodePolicyViolation        int16 = errcode.PolicyViolation
	CodeOutOfOrderSequence     int16 = errcode.OutOfOrderSequenceNumber
	CodeInvalidProducerEpoch   int16 = errcode.InvalidProducerEpoch
	CodeInvalidTxnState        int16 = errcode.InvalidTxnState
	CodeTxnCoordinatorFenced   int16 = errcode.TransactionCoordinatorFenced
	CodeFencedLeaderEpoch      int16 = errcode.FencedLeaderEpoch
	CodeUnknownLeaderEpoch     int16 = errcode.UnknownLeaderEpoch
	CodeUnsupportedCompression int16 = errcode.UnsupportedCompressionType
	CodeOffsetNotAvailable     int16 = errcode.OffsetNotAvailable
	CodeInvalidRecord          int16 = errcode.InvalidRecord
)
