// Package clientprofile derives a client's traits from its requests. Other packages read traits,
// and never test a software name. After a client's release, check its row of [Libraries].
package clientprofile

import (
	"slices"
	"strings"
)

// Traits is a set of client behaviors that the broker allows for.
type Traits uint32

const (
	// RandomMemberID means that the member's ID differs from run to run. Scripted members and
	// hand-written requests choose their IDs.
	RandomMemberID Traits = 1 << iota
	// IncrementalCallbacks means that it may run callbacks under KIP-848 or a cooperative assignor.
	IncrementalCallbacks
	// SkipsAssignments means that it drops an assignment that is replaced before it is applied.
	SkipsAssignments
	// NeedsKafkaInterval means that frequent KIP-848 heartbeats can make it fail.
	NeedsKafkaInterval
	// LosesAssignmentOnTimeout means that a heartbeat times out after one interval, and that the
	// client does not request its whole assignment afterwards.
	LosesAssignmentOnTimeout
	// DisconnectsToRejoin means that a removed member disconnects, backs off and then rejoins.
	DisconnectsToRejoin
	// RetriesMemberIDRequired means that it repeats its join after each MEMBER_ID_REQUIRED that has
	// no ID, without an error.
	RetriesMemberIDRequired
	// CommitsMovedPartitions means that it commits a record in the current generation, whichever
	// generation the record was fetched in.
	CommitsMovedPartitions
	// IgnoresNewTopics means that it does not rejoin when a subscribed topic is created.
	IgnoresNewTopics
	// SharesBrokerLock means that its heartbeats, fetches and commits wait for one mutex per broker,
	// and that it passes no empty response on to the application.
	SharesBrokerLock
	// EndsFetchesToRejoin means that it rejoins only after its fetches in flight have ended.
	EndsFetchesToRejoin
	// RedialsKilledCoordinator means that its KIP-848 heartbeats look for another coordinator only
	// after its metadata has lost the old one.
	RedialsKilledCoordinator
	// RejoinsAfterFence means that a static classic member joins again after FENCED_INSTANCE_ID.
	RejoinsAfterFence
	// ChecksSkippedAssignment means that a restarted static leader computes an assignment although it is
	// told not to, and joins again if its own part differs from the stored one.
	ChecksSkippedAssignment
	// OmitsOwnedPartitions means that its subscription has version 1, and ends before that version's field.
	OmitsOwnedPartitions
	// CommitsRecordEpoch means that the leader epoch of a commit is that of the record before its offset.
	// sarama repeats the epoch of the commit at which it started.
	CommitsRecordEpoch
	// RepeatsRejectedCommits means that it sends a commit again after a coordinator's error, with its
	// old offsets, even if a newer commit has succeeded in between.
	RepeatsRejectedCommits
	// FetchesLostPartitions means that it can go on fetching a partition that it lost during a
	// ListOffsets request. The application gets none of those records.
	FetchesLostPartitions
	// AbandonsOffsetFetch means that it does not repeat an OffsetFetch request that fails with
	// NOT_COORDINATOR or COORDINATOR_NOT_AVAILABLE, and so does not read those partitions.
	AbandonsOffsetFetch
	// OverlapsCommits means that it sends an automatic commit at every interval, even if earlier ones
	// have no response yet.
	OverlapsCommits
	// CommitsDuringPoll means that under KIP-848, an automatic commit can include the records that the
	// current poll returns.
	CommitsDuringPoll
	// alwaysFetchesAgain means that the library has no call for a single fetch.
	alwaysFetchesAgain
	// asksForSessionByDefault means that even a single fetch asks for a fetch session.
	asksForSessionByDefault
)

// Has reports whether t includes all of the given traits.
func (t Traits) Has(traits Traits) bool { return t&traits == traits }

// Library is a row of [Libraries].
type Library struct {
	Name     string
	Version  string   // the release that the tests run
	Software []string // prefixes of its software names; nil if it sends none
	Settings Settings
	Evidence []Evidence
}

// Evidence names the test that exercises a trait.
type Evidence struct {
	Trait Traits
	Test  string
}

// AnyNamed holds the traits of every client that sends a software name, even an unknown one.
var AnyNamed = Library{Name: "any named client", Evidence: []Evidence{
	{RandomMemberID, "TestKIP848MembersWithOneClientIDAreOrderedByArrival"},
	{IncrementalCallbacks, "TestShortcutsChangeNoCallback"},
	{RetriesMemberIDRequired, "TestWaitingClientSeesNoError"},
}}

// Libraries lists the client libraries, and the traits that they have beyond [AnyNamed].
var Libraries = []Library{
	{"franz-go", "1.22.6", []string{"kgo"}, franzSettings, []Evidence{
		{RedialsKilledCoordinator, "TestFastForwardKeepsReconnectingClients"},
		{RejoinsAfterFence, "TestAwaitStableWaitsForAFencedStaticMember"},
		{ChecksSkippedAssignment, "TestAwaitStableWaitsForARestartedStaticLeader"},
		{CommitsRecordEpoch, "TestCommitOfATruncatedRecord"},
	}},
	{"kafka-python", "3.0.13", []string{"kafka-python"}, pythonSettings, []Evidence{
		{CommitsRecordEpoch, "TestCommitOfATruncatedRecord"},
	}},
	{"Java", "4.3.1", []string{"apache-kafka-java"}, javaSettings, []Evidence{
		{SkipsAssignments, "TestShortcutsChangeNoCallbackInJava"}, // with -all-callbacks
		{SkipsAssignments, "TestScripts/consumer/shortcut_delayed_target"},
		{alwaysFetchesAgain, "TestShortcutsChangeNoResultInJava"},
		{CommitsDuringPoll, "TestJavaCommitsBeforeItsHandlerUnderKIP848"},
		{CommitsRecordEpoch, "TestCommitOfATruncatedRecord"},
	}},
	{"librdkafka and its bindings", "2.16.1", []string{librdkafka, "confluent-kafka-"}, librdkafkaSettings, []Evidence{
		{NeedsKafkaInterval, "TestShortcutsChangeNoCallback"},
		{LosesAssignmentOnTimeout, "TestScripts/consumer/shortcut_resend_assignment"},
		{alwaysFetchesAgain, "TestShortcutsChangeNoResult"},
		{CommitsRecordEpoch, "TestLibrdkafkaCommitsATruncatedRecord"},
		{RepeatsRejectedCommits, "TestLibrdkafkaRepeatsARejectedCommit"},
		{FetchesLostPartitions, "TestLibrdkafkaFetchesALostPartition"},
		{AbandonsOffsetFetch, "TestLibrdkafkaAbandonsAFailedOffsetFetch"},
		{OverlapsCommits, "TestLibrdkafkaPilesUpSlowCommits"},
	}},
	{"sarama", "1.63.0", []string{"sarama"}, saramaSettings, []Evidence{
		{SharesBrokerLock, "TestBubblePauseOfIdleMember"},
		{RejoinsAfterFence, "TestAwaitStableWaitsForAFencedStaticMember"},
		{asksForSessionByDefault, "TestShortcutsChangeNoResult"},
	}},

	// A client without a name may be any of these, so it has the traits of all of them until
	// Profile.Traits rules some out.
	{"kafka-go", "0.4.51", nil, kafkaGoSettings, []Evidence{
		{DisconnectsToRejoin, "TestEvictedMembersReturnInOrderOfClientID"},
		{CommitsMovedPartitions, "TestKafkaGoCommitsAPartitionThatHasMoved"},
		{IgnoresNewTopics, "TestKafkaGoThatJoinsBeforeItsTopicIsDiagnosed"},
		{EndsFetchesToRejoin, "TestFastForwardKeepsReconnectingClients"},
		{OmitsOwnedPartitions, "TestKafkaGoInAMigrationIsDiagnosed"},
	}},
	{"KafkaJS", "2.2.4", nil, kafkaJSSettings, nil}, // it accepts MEMBER_ID_REQUIRED only once
	{"aiokafka", "0.15.0", nil, pythonSettings, nil},
	{"sarama without a software name", "1.37.2", nil, saramaSettings, nil},
}

const librdkafka = "librdkafka"

// Of returns the traits that a client with this [Profile.Software] may have.
func Of(software string) (t Traits) {
	if software != "" {
		t = AnyNamed.traits()
	}
	for i := range Libraries {
		if l := &Libraries[i]; l.sends(software) {
			t |= l.traits()
		}
	}
	return t
}

func (l *Library) sends(software string) bool {
	if software == "" {
		return l.Software == nil
	}
	return slices.ContainsFunc(l.Software, func(prefix string) bool {
		return len(software) >= len(prefix) && strings.EqualFold(software[:len(prefix)], prefix)
	})
}

func (l *Library) traits() (t Traits) {
	for _, e := range l.Evidence {
		t |= e.Trait
	}
	return t
}
