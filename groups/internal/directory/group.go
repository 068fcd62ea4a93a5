package directory

import (
	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/offsetstore"
	"github.com/fakekafka/fakekafka/groups/model"
)

// Group is a group of any protocol. Listing, deletion, offsets, loading, inspection and the test
// controls use only this interface.
//
// To add a protocol, implement the interface and call [Directory.Set] for the group's first record.
// Then route its records in Shard.apply, and its requests in Shard.dispatch and response.Reject.
// The other protocols already reject requests for such a group.
type Group interface {
	// Listing returns what ListGroups reports.
	Listing() Listing
	// Epoch returns the generation or the group epoch.
	Epoch() int32
	// Empty reports whether the group has no members and waits for none.
	Empty() bool
	HasMember(id string) bool
	// Size returns the number of members.
	Size() int
	// Snapshot returns the fields of the state other than ID, HeldAt and the offsets.
	Snapshot() model.State

	// Tombstones returns the records that delete the group, without those for its offsets.
	Tombstones() []model.Record
	// Loaded starts the timers after the log has been replayed.
	Loaded()
	// Unload fails the waiting requests when the coordinator moves.
	Unload()

	OffsetRules
	Controls
}

// OffsetRules is the part of a group that decides on its offsets. The Validate methods return the
// error code for a whole request.
type OffsetRules interface {
	// SubscribedTo reports whether the topic's offsets are in use, and so cannot be deleted.
	SubscribedTo(topic string) bool
	ValidateCommit(c Commit) int16
	// AfterCommit is called for a commit that ValidateCommit has accepted. For a transactional
	// commit, it is called only if the offsets were written.
	AfterCommit(c Commit)
	ValidateFetch(version int16, memberID *string, epoch int32) int16
	ValidateOffsetDelete() int16
	// ExpirationBase returns the Unix milliseconds from which offsets age, or 0 if each ages from
	// its commit. While ok is false, neither the offsets nor the group expire.
	ExpirationBase() (base int64, ok bool)
}

// Controls is the part of a group that tests use. The first four methods implement the Shard
// methods of the same names.
type Controls interface {
	// Evict removes a member or a pending ID, which must exist.
	Evict(memberID, cause string) error
	Rebalance(cause string) error
	Touch(memberID string)
	// ResumeAssignment continues an assignment that waited for ExpectMembers.
	ResumeAssignment()
}

// Listing is a group's entry in a ListGroups response.
type Listing struct{ GroupType, ProtocolType, State string }

// Commit is what OffsetCommit and TxnOffsetCommit requests have in common.
type Commit struct {
	Group         string
	Client        model.Client
	MemberID      string
	InstanceID    *string
	Epoch         int32 // generation or member epoch; negative if the request has none
	Version       int16
	Transactional bool
	// Offsets omits partitions that do not exist.
	Offsets []Offset
}

// HasEpochErrors reports whether the request's version has the errors of KIP-848, GROUP_ID_NOT_FOUND
// and STALE_MEMBER_EPOCH.
func (c Commit) HasEpochErrors() bool {
	if c.Transactional {
		return c.Version >= 6
	}
	return c.Version >= 9
}

// Offset is one partition of a Commit.
type Offset struct {
	offsetstore.TopicPartition
	TopicID     assignors.TopicID
	Offset      int64
	LeaderEpoch int32
	Metadata    *string
	// Timestamp is the commit time in Unix milliseconds if the client has set it (OffsetCommit v1).
	Timestamp *int64
	// MetadataTooLarge means that this partition fails on its own.
	MetadataTooLarge bool
	// Code points to the partition's error code in the response.
	Code *int16
}
