package fakekafka

import "github.com/fakekafka/fakekafka/internal/check/diagnose"

// DiagnosisKind classifies a [Diagnosis].
type DiagnosisKind string

// The kinds of diagnoses. The first five disappear once their cause is fixed.
const (
	DiagnosisSimilarTopic       DiagnosisKind = diagnose.SimilarTopic       // an auto-created topic has nearly another's name
	DiagnosisMissingTopic       DiagnosisKind = diagnose.MissingTopic       // a client wants a topic that does not exist
	DiagnosisIdleMember         DiagnosisKind = diagnose.IdleMember         // a member of a stable group has no partitions, or a group waits for a disconnected member
	DiagnosisUnassignedTopic    DiagnosisKind = diagnose.UnassignedTopic    // a stable group does not read a subscribed topic with records
	DiagnosisOpenTransaction    DiagnosisKind = diagnose.OpenTransaction    // a long transaction blocks a read_committed consumer
	DiagnosisSkippedRecords     DiagnosisKind = diagnose.SkippedRecords     // a group started after records that it never read
	DiagnosisSessionTimeout     DiagnosisKind = diagnose.SessionTimeout     // session.timeout.ms is outside the broker's limits
	DiagnosisRecordTooLarge     DiagnosisKind = diagnose.RecordTooLarge     // a batch exceeded max.message.bytes
	DiagnosisRejectedRequest    DiagnosisKind = diagnose.RejectedRequest    // a batch or a member was rejected for another reason
	DiagnosisRejectedConnection DiagnosisKind = diagnose.RejectedConnection // wrong protocol, certificate or credentials
	DiagnosisDenied             DiagnosisKind = diagnose.Denied             // an ACL is missing
	DiagnosisUnconnectedProcess DiagnosisKind = diagnose.UnconnectedProcess // a crashed process has yet to connect; its clients probably use the cluster's address
	DiagnosisMemoryFull         DiagnosisKind = diagnose.MemoryFull         // the command is out of memory, or was and has discarded a topic's records
	DiagnosisDroppedDeadLetters DiagnosisKind = diagnose.DroppedDeadLetters // a share group archived records without writing their dead letters
)

// Diagnosis describes a likely mistake in a client or in the cluster's setup.
type Diagnosis struct {
	Kind DiagnosisKind
	// Message is one line for a reader, with control characters escaped. Its wording may change.
	Message string
	// Group, Topic and ClientID are empty where they do not apply.
	Group, Topic, ClientID string
}

// Diagnoses returns the problems that exist now, followed by dropped dead letters and the last 100
// distinct rejections and skips. It reads only the events since the previous call, so a tool can
// poll it. A scope omits the groups and topics of other scopes.
func (k *Cluster) Diagnoses() []Diagnosis {
	var all []Diagnosis
	for _, f := range k.monitor.Findings(k.diagnose()) {
		if k.owns(f.Group) || k.owns(f.Topic) || f.Group+f.Topic == "" {
			all = append(all, Diagnosis{DiagnosisKind(f.Kind), f.Message, f.Group, f.Topic, f.ClientID})
		}
	}
	return all
}
