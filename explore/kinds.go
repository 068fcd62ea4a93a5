package explore

import "github.com/fakekafka/fakekafka/internal/search/schedule"

// Kind is a kind of fault.
type Kind string

// The faults that an application can meet on a correctly configured Kafka cluster.
const (
	// CrashAfter crashes the process after the broker handled the request, before the response.
	CrashAfter Kind = "crash-after"
	// CrashBefore crashes the process before the request reaches the broker.
	CrashBefore Kind = "crash-before"
	// LoseResponse handles the request and closes the connection instead of responding. An External
	// step takes effect and returns an error.
	LoseResponse Kind = "lose-response"
	// DropConnection closes the connection before the request is handled. An External step returns
	// an error and has no effect.
	DropConnection Kind = "drop-connection"
	// RetriableError rejects the request with an error that Kafka marks as retriable.
	RetriableError Kind = "retriable-error"
	// Delay holds the request for [Scenario].Delay.
	Delay Kind = "delay"
	// Stall holds a side effect, a Produce or an External step, for up to [Scenario].StallLimit.
	// If a commit of the process overtakes it, the process crashes.
	Stall Kind = "stall"
	// Outage fails a side effect or commit, and all retries, until the application reacts or
	// [Scenario].OutageLimit has passed. To react is to abort, leave the group, exit, or
	// commit: either all of the input, or for the second time.
	Outage Kind = "outage"
	// OutageAfter is an [Outage] that begins when the step has taken effect, and loses its response.
	OutageAfter Kind = "outage-after"
	// Restart stops the process gracefully, as a deployment does, and starts it again. It comes at
	// a step, or in a gap before a side effect, where the application may hold a buffer.
	//
	// The waits for members, lag and idleness continue until the stopping process has exited, for at
	// most 15 s. They do not while the test holds, pauses or delays anything.
	Restart Kind = "restart"
	// Evict removes the process from its groups.
	Evict Kind = "evict"
	// Zombie holds all traffic of the process, expires its sessions and transactions, lets other
	// processes take over, and resumes it.
	Zombie Kind = "zombie"
	// Rebalance starts a rebalance of the process's group.
	Rebalance Kind = "rebalance"
	// MoveLeader moves the partitions of the request's topic to other brokers.
	MoveLeader Kind = "move-leader"
	// MoveCoordinator moves the group or transaction coordinator to another broker. On a single
	// broker it reloads the group coordinator from its log.
	MoveCoordinator Kind = "move-coordinator"
	// RestartBroker restarts the broker that received the request.
	RestartBroker Kind = "restart-broker"
	// EvictFetchSession evicts all incremental fetch sessions.
	EvictFetchSession Kind = "evict-fetch-session"
	// LagFollower stalls a follower during a Produce, for at most twice [Scenario].Delay. The
	// follower then leaves the ISR and catches up.
	LagFollower Kind = "lag-follower"
	// ChangeAddress restarts a broker other than the first at a new address.
	ChangeAddress Kind = "change-address"
	// AddBroker moves the partitions of the request's topic to a new broker.
	AddBroker Kind = "add-broker"
	// RemoveBroker replaces a broker other than the first with a new one.
	RemoveBroker Kind = "remove-broker"
)

// TakePartitions makes a scripted member join the groups of the process, take some partitions without
// consuming them, and leave. The side effects of the process wait until it has learned of that, so its
// records are in flight. A run in which no partition moves is reported as not covered.
//
// With [DefaultFaults], a search tries it at the steps at which [Scenario].Filter also accepts
// [Rebalance] and [Evict]. The checks of members, owners and unsafe commits then pass in such a run.
// The history and the descriptions of the group omit the member, and report a rebalance until the group
// has recovered. List the kind in [Scenario].Faults to see the member and keep the checks in force.
const TakePartitions Kind = "take-partitions"

// SecondInstance starts the process's function a second time, under its name with the suffix ".2".
// A search uses it only if [Scenario].Faults lists it, because not every function can run twice.
const SecondInstance Kind = "second-instance"

// PermanentError rejects a Produce, and the incarnation's later writes to that topic, with an error
// that clients do not retry. The application may stop or park the records. The process is restarted
// when it exits, even without an error, or has not written to the topic for [Scenario].StallLimit.
// One that keeps trying is restarted after [Scenario].OutageLimit.
//
// With [DefaultFaults], a search tries it on every topic that the application writes. If that topic has
// no [Promise], a failed run in which the application may have parked the record is reported as not
// covered: one that writes to a topic, URL or table that the run without faults does not use, or in
// which a share group archives another record. List the kind in [Scenario].Faults to count such a run as
// a failure.
const PermanentError Kind = "permanent-error"

// RejectedWrite rejects one Produce as [PermanentError] does, but accepts the writes that follow it.
// The application may stop, retry or park the records. The process is restarted when it exits, or has
// not written to the topic for [Scenario].StallLimit. [OrderPerKey] is not checked in such a run,
// because writes that are already on their way overtake the rejected one.
//
// With [DefaultFaults], a search tries it wherever it tries PermanentError, unless OrderPerKey is the
// only promise of the topic.
const RejectedWrite Kind = "rejected-write"

// RejectedPartition is a [RejectedWrite] for one partition of a Produce that has several, as when one
// record is too large. The topic's lowest partition in the request is rejected, and the others are
// stored. If the request at its step has only one partition, the fault waits for the next with several.
// The core also rejects the highest partition instead, which a schedule calls "rejected-last-partition".
//
// With [DefaultFaults], a search tries it wherever it tries RejectedWrite.
const RejectedPartition Kind = "rejected-partition"

// UnreadablePartition fails one partition of a Fetch with UNKNOWN_SERVER_ERROR, and delivers the
// others. franz-go, sarama and kafka-go pass that error to the application, which loses records if it
// discards the whole poll and commits later. If the Fetch has only one partition, the error is repeated
// in the next one with several. Share groups are not affected.
//
// The application may continue or stop. The process is restarted when it exits, or has received no
// records for [Scenario].StallLimit.
//
// With [DefaultFaults], a search tries it on every child process. To try it on a function of
// Cluster.Go, list it in [Scenario].Faults. A log.Fatal at that error then ends the test binary.
const UnreadablePartition Kind = "unreadable-partition"

// HTTPError responds to one HTTP request with 503 Service Unavailable and does not forward it. It applies
// to the steps of external.RoundTripper, and to HTTP/1 without TLS through external.Proxy.
//
// The application may stop or retry. The process is restarted when it exits, or has not made that call for
// [Scenario].StallLimit.
//
// With [DefaultFaults], a search tries it at every such step. A failed run in which the application may
// have parked the record is reported as not covered; see [PermanentError]. List the kind in
// [Scenario].Faults to count such a run as a failure.
const HTTPError Kind = "http-error"

// The faults that destroy data. A search uses them only if [Scenario].Faults lists them.
const (
	// UncleanElection elects a follower that lacks the records that the request wrote or read.
	UncleanElection Kind = "unclean-election"
	// CorruptBatch serves the first batch of each fetched partition once with a flipped bit.
	CorruptBatch Kind = "corrupt-batch"
)

// DefaultFaults returns the default value of [Scenario].Faults. None of these kinds destroys data.
//
// A search that has all of them also tries [TakePartitions], [PermanentError], [RejectedWrite],
// [RejectedPartition], [UnreadablePartition] and [HTTPError], under the conditions that those kinds describe.
func DefaultFaults() []Kind { return convert(schedule.Defaults(), publicKind) }

func publicKind(k schedule.Kind) Kind { return Kind(k) }

func (k Kind) internal() schedule.Kind { return schedule.Kind(k) }
