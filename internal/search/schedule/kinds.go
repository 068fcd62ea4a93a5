package schedule

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// Kind is a kind of fault.
type Kind string

// The kinds. Package explore documents them.
const (
	CrashAfter          Kind = "crash-after"
	CrashBefore         Kind = "crash-before"
	LoseResponse        Kind = "lose-response"
	DropConnection      Kind = "drop-connection"
	RetriableError      Kind = "retriable-error"
	Delay               Kind = "delay"
	Stall               Kind = "stall"
	Outage              Kind = "outage"
	OutageAfter         Kind = "outage-after"
	Restart             Kind = "restart"
	Evict               Kind = "evict"
	Zombie              Kind = "zombie"
	Rebalance           Kind = "rebalance"
	MoveLeader          Kind = "move-leader"
	MoveCoordinator     Kind = "move-coordinator"
	RestartBroker       Kind = "restart-broker"
	EvictFetchSession   Kind = "evict-fetch-session"
	LagFollower         Kind = "lag-follower"
	ChangeAddress       Kind = "change-address"
	AddBroker           Kind = "add-broker"
	RemoveBroker        Kind = "remove-broker"
	TakePartitions      Kind = "take-partitions"
	SecondInstance      Kind = "second-instance"
	PermanentError      Kind = "permanent-error"
	RejectedWrite       Kind = "rejected-write"
	RejectedPartition   Kind = "rejected-partition"
	UncleanElection     Kind = "unclean-election"
	CorruptBatch        Kind = "corrupt-batch"
	UnreadablePartition Kind = "unreadable-partition"
	HTTPError           Kind = "http-error"
)

// The kinds that the search derives from others. A scenario cannot select them.
const (
	// Hold is a stall that lets commits pass. It ends when none has arrived for the length of a stall.
	Hold Kind = "hold"
	// CrashAtProgress crashes the process after the first commit with which it has committed as many
	// records as the step's Occurrence. Unlike the number of a commit, that does not depend on how a
	// pool or a timer groups records into commits.
	CrashAtProgress Kind = "crash-at-progress"
	// RestartBefore is a Restart between steps, while the application may hold a buffer. It comes near
	// the end of the gap that preceded its step in the run without faults; see plan.Gap.
	RestartBefore Kind = "restart-before"
	// RejectedLastPartition is a RejectedPartition for the highest partition instead of the lowest.
	RejectedLastPartition Kind = "rejected-last-partition"
)

// Defaults returns the kinds that a search uses by default. None of them destroys data.
func Defaults() []Kind {
	var all []Kind
	for _, spec := range Kinds {
		if !spec.OptIn && !spec.derived {
			all = append(all, spec.Kind)
		}
	}
	return all
}

// Spec defines a kind of fault.
type Spec struct {
	Kind       Kind
	sentence   string
	external   string // if set, the sentence for an External step
	Applies    func(Visit) bool
	After      bool // it happens after the broker handled the request
	Retried    bool // the application has to repeat the request
	OptIn      bool
	derived    bool
	Incident   bool // it concerns the cluster, and clients usually hide it from the application
	MinBrokers int
	Replicated bool // the request's topic must have followers
	// Deferrable is set if the fault waits for a suitable moment, which a run may lack. For example,
	// RejectedPartition fires at the first Produce with several partitions from its step on.
	Deferrable bool
}

// Kinds is in search order: the faults that most often lose data come first.
var Kinds = []Spec{
	{Kind: CrashAfter, Applies: always, After: true, Retried: true,
		sentence: "{process} crashed after its {step}"},
	{Kind: CrashBefore, Applies: notFetch, Retried: true,
		sentence: "{process} crashed before its {step}"},
	{Kind: LoseResponse, Applies: always, After: true, Retried: true,
		sentence: "{process} lost the response to its {step}", external: "{process}'s {step} took effect but returned an error"},
	{Kind: DropConnection, Applies: notFetch, Retried: true,
		sentence: "{process} lost its connection before its {step}", external: "{process}'s {step} failed"},
	{Kind: Stall, Applies: atEffect,
		sentence: "{process}'s {step} stalled"},
	{Kind: Restart, Applies: always,
		sentence: "{process} was stopped gracefully at its {step} and started again"},
	{Kind: Outage, Applies: canKeepFailing,
		sentence: "{process}'s {step} and its retries failed in an outage"},
	{Kind: OutageAfter, Applies: canKeepFailing, After: true,
		sentence: "{process} lost the response to its {step} and its retries failed in an outage"},
	{Kind: PermanentError, Applies: atProduce, OptIn: true,
		sentence: "{process}'s {step} and its later writes to that topic were rejected with INVALID_RECORD"},
	{Kind: RejectedWrite, Applies: atProduce, OptIn: true,
		sentence: "{process}'s {step} was rejected with INVALID_RECORD"},
	{Kind: RejectedPartition, Applies: hasPartitions, Deferrable: true, OptIn: true,
		sentence: "one of several partitions was rejected with INVALID_RECORD at or after {process}'s {step}"},
	{Kind: UnreadablePartition, Applies: atFetch, OptIn: true,
		sentence: "one partition failed with UNKNOWN_SERVER_ERROR in {process}'s {step}"},
	{Kind: RetriableError, Applies: canFail, Retried: true,
		sentence: "{process} received {error} for its {step}"},
	{Kind: Delay, Applies: always,
		sentence: "{process}'s {step} was delayed"},
	{Kind: Evict, Applies: inGroup,
		sentence: "{process} was evicted from its group at its {step}"},
	{Kind: Zombie, Applies: canExpire,
		sentence: "{process} paused past its timeouts at its {step} and resumed"},
	{Kind: Rebalance, Applies: inGroup,
		sentence: "the group rebalanced at {process}'s {step}"},
	{Kind: TakePartitions, Applies: canOverlap, OptIn: true,
		sentence: "another member joined at {process}'s {step} to take partitions away"},
	{Kind: SecondInstance, Applies: canOverlap, OptIn: true,
		sentence: "a second instance of {process} started at its {step}"},
	{Kind: MoveLeader, Applies: hasTopic, MinBrokers: 2, Incident: true,
		sentence: "the partition leaders moved at {process}'s {step}"},
	{Kind: MoveCoordinator, Applies: hasCoordinator, Incident: true,
		sentence: "the coordinator moved at {process}'s {step}"},
	{Kind: RestartBroker, Applies: atBroker, Retried: true, Incident: true,
		sentence: "the broker restarted at {process}'s {step}"},
	{Kind: EvictFetchSession, Applies: hasSession, Incident: true,
		sentence: "the fetch sessions were evicted at {process}'s {step}"},
	{Kind: LagFollower, Applies: canLag, Replicated: true, Incident: true,
		sentence: "a follower lagged and left the ISR at {process}'s {step}"},
	{Kind: ChangeAddress, Applies: atBroker, MinBrokers: 2, Incident: true,
		sentence: "a broker returned at a new address at {process}'s {step}"},
	{Kind: AddBroker, Applies: hasTopic, MinBrokers: 2, Incident: true,
		sentence: "a new broker took over the partitions at {process}'s {step}"},
	{Kind: RemoveBroker, Applies: atBroker, MinBrokers: 2, Incident: true,
		sentence: "a broker was removed at {process}'s {step}"},
	{Kind: UncleanElection, Applies: canTruncate, After: true, OptIn: true, Replicated: true,
		sentence: "an unclean election lost the records of {process}'s {step}"},
	{Kind: CorruptBatch, Applies: atFetch, OptIn: true,
		sentence: "a batch was corrupt at {process}'s {step}"},
	{Kind: HTTPError, Applies: atHTTP, OptIn: true,
		sentence: "{process} received 503 Service Unavailable for its {step}"},
	{Kind: RejectedLastPartition, Applies: hasPartitions, Deferrable: true, derived: true,
		sentence: "the last of several partitions was rejected with INVALID_RECORD at or after {process}'s {step}"},
	{Kind: Hold, Applies: atEffect, derived: true,
		sentence: "{process}'s {step} stalled while its commits went on"},
	{Kind: CrashAtProgress, Applies: always, derived: true,
		sentence: "{process} crashed after it had committed {records}"},
	{Kind: RestartBefore, Applies: always, Deferrable: true, derived: true,
		sentence: "{process} was stopped gracefully between steps, before its {step}, and started again"},
}

func always(Visit) bool       { return true }
func atBroker(v Visit) bool   { return v.API != fakekafka.External }
func atEffect(v Visit) bool   { return IsEffect(v.API) }
func atProduce(v Visit) bool  { return v.API == fakekafka.Produce }
func atHTTP(v Visit) bool     { return v.HTTP }
func atFetch(v Visit) bool    { return v.API == fakekafka.Fetch }
func canOverlap(v Visit) bool { return inGroup(v) && MovesData(v.API) }
func inGroup(v Visit) bool    { return v.Group != "" }
func hasTopic(v Visit) bool   { return v.Topic != "" }
func hasSession(v Visit) bool { return v.FetchSession && atBroker(v) }
func canFail(v Visit) bool    { return RetriableErrors[v.API] != 0 }
func canExpire(v Visit) bool  { return inGroup(v) || v.Transactional }

func canLag(v Visit) bool      { return v.Replicated && v.API == fakekafka.Produce }
func canTruncate(v Visit) bool { return canLag(v) || v.Replicated && v.API == fakekafka.Fetch }

func hasPartitions(v Visit) bool { return len(v.Parts) > 0 }

func canKeepFailing(v Visit) bool { return atEffect(v) || RoleOf(v.API) == Commits && canFail(v) }

// A single broker can reload only a group coordinator.
func hasCoordinator(v Visit) bool {
	return atBroker(v) && (inGroup(v) || v.Transactional && v.SeveralBrokers)
}

// A fetch becomes a step only when its response has records, so nothing can happen before it.
func notFetch(v Visit) bool { return !IsFetch(v.API) }

// RetriableErrors has the error with which each API fails once.
var RetriableErrors = map[fakekafka.API]fakekafka.ErrorCode{
	fakekafka.Produce:                fakekafka.NotLeaderOrFollower,
	fakekafka.Fetch:                  fakekafka.NotLeaderOrFollower,
	fakekafka.ListOffsets:            fakekafka.NotLeaderOrFollower,
	fakekafka.OffsetForLeaderEpoch:   fakekafka.NotLeaderOrFollower,
	fakekafka.FindCoordinator:        fakekafka.CoordinatorNotAvailable,
	fakekafka.JoinGroup:              fakekafka.NotCoordinator,
	fakekafka.SyncGroup:              fakekafka.NotCoordinator,
	fakekafka.ConsumerGroupHeartbeat: fakekafka.NotCoordinator,
	fakekafka.ShareGroupHeartbeat:    fakekafka.NotCoordinator,
	fakekafka.StreamsGroupHeartbeat:  fakekafka.NotCoordinator,
	fakekafka.LeaveGroup:             fakekafka.NotCoordinator,
	fakekafka.OffsetFetch:            fakekafka.CoordinatorLoadInProgress,
	fakekafka.OffsetCommit:           fakekafka.CoordinatorLoadInProgress,
	fakekafka.InitProducerID:         fakekafka.CoordinatorLoadInProgress,
	fakekafka.AddPartitionsToTxn:     fakekafka.CoordinatorLoadInProgress,
	fakekafka.AddOffsetsToTxn:        fakekafka.CoordinatorLoadInProgress,
	fakekafka.TxnOffsetCommit:        fakekafka.CoordinatorLoadInProgress,
	fakekafka.EndTxn:                 fakekafka.CoordinatorLoadInProgress,
}

func (k Kind) IsOutage() bool { return k == Outage || k == OutageAfter }

// RejectsRecords reports whether a Produce fails with an error that clients do not retry.
func (k Kind) RejectsRecords() bool { return k == PermanentError || k.RejectsOnce() }

// RejectsOnce is like RejectsRecords, but the later writes are accepted.
func (k Kind) RejectsOnce() bool { return k == RejectedWrite || k.RejectsPartition() }

// RejectsPartition reports whether the other partitions of the rejected Produce are stored.
func (k Kind) RejectsPartition() bool { return k == RejectedPartition || k == RejectedLastPartition }

// Selectable returns the kind by which a scenario selects a rejection. It returns other kinds unchanged.
func (k Kind) Selectable() Kind {
	if k == RejectedLastPartition {
		return RejectedPartition
	}
	return k
}

// RestartsIdle reports whether the application may stop at the error, so that the search restarts it.
func (k Kind) RestartsIdle() bool {
	return k.RejectsRecords() || k == UnreadablePartition || k == HTTPError
}

// LosesResponse reports whether the step takes effect, but the application gets an error.
func (k Kind) LosesResponse() bool { return k == LoseResponse || k == OutageAfter }

// ErrorCode returns the error with which the broker responds under a fault, or 0.
func (f Fault) ErrorCode() fakekafka.ErrorCode {
	switch outage := f.Kind.IsOutage(); {
	case f.Kind.RejectsRecords() && f.Step.API == fakekafka.Produce:
		// Other errors would hide an application that ignores its delivery reports. Java splits and
		// resends a batch after MESSAGE_TOO_LARGE, and librdkafka fails later calls of produce after
		// TOPIC_AUTHORIZATION_FAILED.
		return fakekafka.InvalidRecord
	case f.Kind == UnreadablePartition && f.Step.API == fakekafka.Fetch:
		// Kafka returns this if reading one log throws an unexpected exception. franz-go hides
		// CORRUPT_MESSAGE and KAFKA_STORAGE_ERROR, and TOPIC_AUTHORIZATION_FAILED covers a whole topic.
		return fakekafka.UnknownServerError
	case outage && f.Step.API == fakekafka.Produce:
		return fakekafka.NotEnoughReplicas
	case outage || f.Kind == RetriableError:
		return RetriableErrors[f.Step.API]
	}
	return 0
}

// Spec returns nil for an unknown kind.
func (k Kind) Spec() *Spec {
	for i := range Kinds {
		if Kinds[i].Kind == k {
			return &Kinds[i]
		}
	}
	return nil
}

// Validate returns an error unless a scenario can select the kind.
func (k Kind) Validate() error {
	var known []Kind
	for _, spec := range Kinds {
		if !spec.derived {
			known = append(known, spec.Kind)
		}
	}
	if slices.Contains(known, k) {
		return nil
	}
	return fmt.Errorf("unknown kind of fault %.50q; the kinds are %v", string(k), known)
}
