package diagnose

import (
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Kinds of findings. Package fakekafka documents them.
const (
	SimilarTopic       = "similar-topic"
	MissingTopic       = "missing-topic"
	SkippedRecords     = "skipped-records"
	IdleMember         = "idle-member"
	UnassignedTopic    = "unassigned-topic"
	OpenTransaction    = "open-transaction"
	SessionTimeout     = "session-timeout"
	RecordTooLarge     = "record-too-large"
	RejectedRequest    = "rejected-request"
	RejectedConnection = "rejected-connection"
	Denied             = "denied"
	UnconnectedProcess = "unconnected-process"
	MemoryFull         = "memory-full"
	DroppedDeadLetters = "dropped-dead-letters" // package share logs it as LossDiagnosis
)

const (
	maxFindings = 100  // from past events, and again from the state of groups
	eventPage   = 4096 // events read in one turn of the control loop
)

// Finding is a likely mistake in a client or in the cluster's setup.
type Finding struct{ Kind, Message, Group, Topic, ClientID string }

// Monitor finds mistakes without an expectation from a test. It reads each event once, so it can
// be polled. The zero value is ready for use with one cluster.
type Monitor struct {
	mu      sync.Mutex
	next    int64 // the first unread event
	batches map[string]journal.Discard
	past    []Finding // oldest first
}

// Findings returns the problems that exist now, followed by recent rejections and skips.
func (m *Monitor) Findings(c Cluster) []Finding {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.readEvents(c)
	m.readBatches(c)
	all := slices.Concat(c.memoryFindings(), c.currentFindings(), c.deadLetterFindings(), m.past)
	for _, text := range c.Broker.Servers.Realm.Rejections.List(c.isVisible) {
		all = append(all, Finding{Kind: RejectedConnection, Message: text})
	}
	for _, b := range c.Broker.Processes.Bypasses() {
		if c.isVisible(b.Scope) {
			all = append(all, Finding{Kind: UnconnectedProcess, Message: b.Message, Group: b.Group, ClientID: b.ClientID})
		}
	}
	for i := range all {
		all[i].Message = display.OneLine(all[i].Message)
	}
	return all
}

// remember adds a finding. A group that skips on many partitions of a topic gets one finding.
func (m *Monitor) remember(f Finding) {
	same := func(old Finding) bool {
		return old == f || f.Kind == SkippedRecords && old.Kind == f.Kind && old.Group == f.Group && old.Topic == f.Topic
	}
	m.past = append(slices.DeleteFunc(m.past, same), f)
	m.past = m.past[max(0, len(m.past)-maxFindings):]
}

func (m *Monitor) readEvents(c Cluster) {
	for _, _, end := c.Broker.Journal.Events(m.next, 0); m.next < end; {
		events, next := c.Broker.Journal.EventsVisibleTo(c.Scope, m.next, eventPage)
		if next <= m.next { // the history was cleared meanwhile
			return
		}
		m.next = next
		for _, e := range events {
			if f := c.eventFinding(e); f.Kind != "" {
				m.remember(f)
			}
		}
	}
}

// setupErrors are the coordinator's errors that a retry does not fix.
var setupErrors = []wire.Code{
	wire.InconsistentGroupProtocol, wire.InvalidGroupID, wire.GroupMaxSizeReached, wire.FencedInstanceID,
	wire.UnreleasedInstanceID, wire.UnsupportedAssignor, wire.InvalidRegularExpression, wire.OffsetMetadataTooLarge,
	wire.StreamsInvalidTopology,
}

// eventFinding returns a finding without a kind if the event is no sign of a mistake.
func (c Cluster) eventFinding(e groups.Event) Finding {
	f := Finding{Group: display.Bounded(e.Group), ClientID: display.Bounded(e.ClientID)}
	rejectedWith := func(code wire.Code) bool {
		return e.Kind == journal.EventRejected && strings.Contains(e.Cause, code.String())
	}
	switch {
	case e.Kind == journal.EventSkipped:
		for topic := range e.Partitions { // there is exactly one
			f.Topic = topic
		}
		f.Kind, f.Message = SkippedRecords, fmt.Sprintf("group %q skipped records: %s", f.Group, e.Cause)
		if strings.HasSuffix(e.Cause, "nothing was committed") {
			f.Message += earliestAdvice(c.Group(e.Group).library(e.ClientID))
		}
	case e.Kind == journal.EventDenied:
		f.Kind, f.Message = Denied, fmt.Sprintf("client %q was denied: %s", f.ClientID, e.Cause)
	case rejectedWith(wire.InvalidSessionTimeout):
		f.Kind, f.Message = SessionTimeout, fmt.Sprintf("client %q cannot join group %q: %s", f.ClientID, f.Group, c.Group(e.Group).sessionLimits(e.ClientID))
	case slices.ContainsFunc(setupErrors, rejectedWith):
		f.Kind, f.Message = RejectedRequest, fmt.Sprintf("group %q rejected client %q: %s", f.Group, f.ClientID, e.Cause)
	}
	return f
}

func (m *Monitor) readBatches(c Cluster) {
	batches := c.latestByTopic(journal.BatchRejected)
	for _, name := range sorted.Keys(batches) {
		r, topic := batches[name], c.Broker.Meta.Load().Topic(name)
		isKnown := r.Count == m.batches[name].Count && r.At.Equal(m.batches[name].At)
		if isKnown || topic == nil || r.Code == wire.NotLeaderOrFollower || r.Code == wire.ConcurrentTransactions {
			continue
		}
		f := Finding{Kind: RejectedRequest, Topic: name, ClientID: r.Client.Name}
		why := r.Reason
		if r.Code == wire.MessageTooLarge {
			f.Kind = RecordTooLarge
			why = fmt.Sprintf("the limit is %d bytes; raise the topic's max.message.bytes", topic.Configs.MaxMessageBytes)
			if _, overrides := topic.Configs.Own["max.message.bytes"]; !overrides {
				why += " or the broker's message.max.bytes"
			}
		}
		f.Message = strings.TrimSuffix(fmt.Sprintf("topic %q rejected a batch from client %q with %s: %s", name, r.Client.Name, r.Code, why), ": ")
		m.remember(f)
	}
	m.batches = batches
}
