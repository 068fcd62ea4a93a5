// Package shortcut holds what fakekafka does differently from Kafka to make rebalances fast and
// repeatable with unmodified clients. No KIP describes it. It is the only part of package groups
// that knows client libraries.
//
// A protocol package consults it from its own shortcuts.go. The other files of that package
// implement Kafka's rules.
//
// Invariants:
//   - With all [Switches] off, nothing here changes a response, a record or a deadline, unless the
//     group is in lockstep.
//   - A shortcut changes when a client gets its callbacks, and not which ones it gets. The tests in
//     clienttests compare them with those under Kafka's timings.
//   - A member learns of a change only at its own next heartbeat. If it were told at once, it would
//     see each of several changes that Kafka reports as one.
package shortcut

import "github.com/fakekafka/fakekafka/groups/model"

// Switches names each shortcut. Config.Prompt turns all of them on. The doc tag is the shortcut's
// row in docs/reference/options.md.
type Switches struct {
	// InitialDelayFromLastArrival counts the initial rebalance delay from the last new client.
	InitialDelayFromLastArrival bool `doc:"Initial rebalance delay"`
	// AcceptLateSync completes the first round of a cooperative rebalance for a member that the
	// start of the second has just overtaken.
	AcceptLateSync bool `doc:"Late SyncGroup"`

	// ShortConsumerInterval shortens the heartbeat interval of consumer groups.
	ShortConsumerInterval bool `doc:"KIP-848 heartbeat interval"`
	// ShortAssignmentInterval shortens the minimum time between two targets of a consumer group.
	ShortAssignmentInterval bool `doc:"KIP-848 assignment interval"`
	// AssignWithoutHeartbeat runs the assignor at the end of any turn in which a target is due.
	AssignWithoutHeartbeat bool `doc:"Assignor run"`
	// AssignOncePerTurn lets the requests of a turn share that run. It needs AssignWithoutHeartbeat.
	AssignOncePerTurn bool `doc:"Simultaneous joins"`
	// ResendLostAssignment repeats an assignment for a member that a short interval has made time out.
	ResendLostAssignment bool `doc:"Lost assignment"`
	// RepeatableAssignments makes assignments independent of random member IDs and topic IDs.
	RepeatableAssignments bool `doc:"Order of members"`
	// ShortRegexPause shortens the minimum time between two resolutions of regular expressions.
	ShortRegexPause bool `doc:"Pause between regex resolutions"`

	// ShortRosterInterval shortens the heartbeat interval of share and streams groups.
	ShortRosterInterval bool `doc:"Share and streams heartbeat interval"`
}

// SwitchesFor returns the switches of a config.
func SwitchesFor(cfg *model.Config) Switches {
	on := cfg.Prompt
	return Switches{
		InitialDelayFromLastArrival: on && !cfg.InitialRebalanceDelaySet && cfg.InitialRebalanceDelay > 0,
		AcceptLateSync:              on,
		ShortConsumerInterval:       on,
		ShortAssignmentInterval:     on,
		AssignWithoutHeartbeat:      on,
		AssignOncePerTurn:           on,
		ResendLostAssignment:        on,
		RepeatableAssignments:       on,
		ShortRegexPause:             on,
		ShortRosterInterval:         on,
	}
}
