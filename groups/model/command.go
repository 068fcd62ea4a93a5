package model

import (
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Ticket matches a Reply to its request. The driver chooses nonzero tickets that are unique
// within a shard.
type Ticket uint64

// Client identifies the sender of a command.
type Client struct {
	ID       string // client.id of the request header
	Host     string // "/127.0.0.1", as Kafka shows it
	Software string // ClientSoftwareName of ApiVersions, or "" if the client sent none
	// Principal is "User:ANONYMOUS" without authentication.
	Principal string
	// Connection identifies the client's connection, or is 0 if unknown.
	Connection uint64
	// Latency is how long a response takes to reach the client, if that is known.
	Latency time.Duration
}

// Command is one request with its Version set: JoinGroup, SyncGroup, Heartbeat, LeaveGroup,
// DescribeGroups, ListGroups, DeleteGroups, OffsetCommit, OffsetFetch, OffsetDelete,
// TxnOffsetCommit, AlterShareGroupOffsets, DeleteShareGroupOffsets, or the heartbeat or describe
// request of a consumer, share or streams group.
//
// The driver splits a request for several groups by shard. It merges OffsetFetch responses in
// request order, and the others in the order of Kafka's hash map of partitions.
type Command struct {
	Ticket  Ticket
	Client  Client
	Request kmsg.Request
	// Verify checks a TxnOffsetCommit with the transaction coordinator before a write. Its error
	// applies to every partition. Nil accepts the commit.
	Verify func() int16
}

// Reply is the response to the command with the same ticket.
type Reply struct {
	Ticket   Ticket
	Response kmsg.Response
}

// Record is one record of __consumer_offsets in Kafka's format. A nil Value is a tombstone.
type Record struct {
	Key, Value []byte
}

// Batch holds records that must be written atomically. A batch of pending offsets names its
// producer.
type Batch struct {
	Records       []Record
	ProducerID    int64 // -1 outside a transaction
	ProducerEpoch int16
}

// Effects lists what the driver must do after a step, in order: write the batches, send the
// replies and publish the events. The shard has already applied the batches.
type Effects struct {
	Batches []Batch
	Replies []Reply
	Events  []Event
}

// Timer describes a running timer.
type Timer struct {
	Kind     string // "session", "join", "initial-delay", "sync", "revocation", "hold", ...
	Group    string
	Member   string // "" for a timer of the whole group
	Deadline time.Time
	// WaitsForClients marks a join, sync or revocation timeout. Time should not skip past it before
	// live clients respond.
	WaitsForClients bool
	// IO marks a timer that only delays a response. That is "expect-members", the limit of
	// Shard.ExpectMembers.
	IO bool
}

// Step names a point at which a test can hold a group. See Shard.Hold in package groups.
type Step string

const (
	// StepJoinBarrier is the end of a classic join phase, when members wait for their JoinGroup
	// responses.
	StepJoinBarrier Step = "JoinBarrier"
	// StepAssign is the run of the server-side assignor.
	StepAssign Step = "Assign"
)
