package diagnose

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/broker/journal"
	"github.com/fakekafka/fakekafka/internal/evidence/ledger"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// subjects are the inputs and the instances that a wait depends on. The broker cannot see which input
// leads to a topic, so a wait without a group depends on all groups and processes of its scope. Those that
// have stopped count too.
type subjects struct {
	Cluster
	wait    Wait
	readers map[string]map[ledger.Recipient]bool // by topic
	members map[string]bool                      // the client IDs of the groups' past and present members

	explained map[string]map[ledger.TopicPartition]bool // the results of explainedOffsets, by group
}

func (c Cluster) subjectsOf(w Wait, events []groups.Event) *subjects {
	s := &subjects{
		Cluster: c, wait: w, readers: map[string]map[ledger.Recipient]bool{}, members: map[string]bool{},
		explained: map[string]map[ledger.TopicPartition]bool{},
	}
	for _, e := range events {
		isOfWait := e.Group == w.Group || (w.Group == "" && strings.HasPrefix(e.Group, c.Scope))
		showsInput := e.Kind == groups.EventAssigned || e.Kind == groups.EventCommitted
		if !isOfWait || !showsInput {
			continue
		}
		if e.Member != "" {
			s.members[display.Bounded(e.ClientID)] = true
		}
		for topic := range e.Partitions {
			s.addReader(topic, ledger.Recipient{Group: e.Group})
		}
	}
	if w.Group == "" {
		s.addReadersWithoutGroup()
	}
	return s
}

func (s *subjects) addReadersWithoutGroup() {
	meta := s.Broker.Meta.Load()
	for _, topic := range meta.VisibleTopics(s.Scope) {
		for _, p := range meta.Topic(topic).Partitions {
			for _, r := range p.Deliveries.Standalone() {
				// Any test's client may read a topic without a prefix.
				if strings.HasPrefix(topic, s.Scope) || s.hasProcess(r.Process) {
					s.addReader(topic, ledger.Recipient{Client: r.Name})
				}
			}
		}
	}
}

func (s *subjects) addReader(topic string, r ledger.Recipient) {
	if s.readers[topic] == nil {
		s.readers[topic] = map[ledger.Recipient]bool{}
	}
	s.readers[topic][r] = true
}

// isInstance reports whether a client is one that the wait depends on.
func (s *subjects) isInstance(client journal.ClientKey) bool {
	if s.isForeignProcess(client) {
		return false
	}
	return s.members[client.Name] || (s.wait.Group == "" && client.Process != "")
}

// isForeignProcess reports whether a client belongs to a process of another scope.
func (s *subjects) isForeignProcess(client journal.ClientKey) bool {
	return client.Process != "" && !s.hasProcess(client.Process)
}

func (s *subjects) hasProcess(fullName string) bool {
	return slices.ContainsFunc(s.Processes, func(p Process) bool { return p.State.FullName == fullName })
}
