package groups

import "github.com/fakekafka/fakekafka/groups/model"

// These types are defined in package model, so that the protocol packages can use them. Its
// reference lists their fields.
type (
	// Ticket matches a Reply to its request.
	Ticket = model.Ticket
	// Client identifies the sender of a command.
	Client = model.Client
	// Command is one request.
	Command = model.Command
	// Reply is the response to a Command.
	Reply = model.Reply
	// Record is one record of __consumer_offsets.
	Record = model.Record
	// Batch holds records that must be written atomically.
	Batch = model.Batch
	// Effects lists what the driver must do after a step.
	Effects = model.Effects
	// Timer describes a running timer.
	Timer = model.Timer
	// Step names a point at which [Shard.Hold] can block a group.
	Step = model.Step

	// Config holds the broker configs that the coordinator reads.
	Config = model.Config
	// ProtocolConfig holds the broker configs of share groups or streams groups.
	ProtocolConfig = model.ProtocolConfig
	// Deps holds a shard's dependencies.
	Deps = model.Deps
	// Metadata is an immutable snapshot of the cluster's topics.
	Metadata = model.Metadata
	// Topic describes a topic to the coordinator.
	Topic = model.Topic

	// Event is one line of a group's history.
	Event = model.Event
	// EventKind is the type of an Event.
	EventKind = model.EventKind
	// State is an immutable snapshot of a group of any protocol.
	State = model.State
	// MemberState is one member of a State.
	MemberState = model.MemberState
	// CommittedOffset is one committed offset.
	CommittedOffset = model.CommittedOffset
)

// The steps at which a test can hold a group. [model.Step] describes them.
const (
	StepJoinBarrier = model.StepJoinBarrier
	StepAssign      = model.StepAssign
)

// The kinds of events. [model.EventKind] describes them.
const (
	EventJoined           = model.EventJoined
	EventRejoined         = model.EventRejoined
	EventMemberIDGiven    = model.EventMemberIDGiven
	EventLeft             = model.EventLeft
	EventExpired          = model.EventExpired
	EventEvicted          = model.EventEvicted
	EventReplaced         = model.EventReplaced
	EventFenced           = model.EventFenced
	EventRefused          = model.EventRefused
	EventRebalance        = model.EventRebalance
	EventGeneration       = model.EventGeneration
	EventToldToRebalance  = model.EventToldToRebalance
	EventSynced           = model.EventSynced
	EventAssigned         = model.EventAssigned
	EventToldToRevoke     = model.EventToldToRevoke
	EventRevoked          = model.EventRevoked
	EventStable           = model.EventStable
	EventEmpty            = model.EventEmpty
	EventEpoch            = model.EventEpoch
	EventTarget           = model.EventTarget
	EventCommitted        = model.EventCommitted
	EventOffsetsPending   = model.EventOffsetsPending
	EventOffsetsAborted   = model.EventOffsetsAborted
	EventOffsetsDeleted   = model.EventOffsetsDeleted
	EventOffsetsExpired   = model.EventOffsetsExpired
	EventGroupCreated     = model.EventGroupCreated
	EventGroupDeleted     = model.EventGroupDeleted
	EventConverted        = model.EventConverted
	EventLoaded           = model.EventLoaded
	EventUnloaded         = model.EventUnloaded
	EventHeld             = model.EventHeld
	EventReleased         = model.EventReleased
	EventExpectationMet   = model.EventExpectationMet
	EventExpectationLimit = model.EventExpectationLimit
)
