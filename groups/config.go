package groups

import (
	"math"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/groups/internal/effects"
	"github.com/fakekafka/fakekafka/groups/internal/shortcut"
)

// DefaultConfig returns Apache Kafka's defaults, without shortcuts or server-side assignors.
func DefaultConfig() Config {
	const unlimited = math.MaxInt32
	return Config{
		InitialRebalanceDelay:   3 * time.Second,
		MinSessionTimeout:       6 * time.Second,
		MaxSessionTimeout:       30 * time.Minute,
		MaxSize:                 unlimited,
		OffsetMetadataMaxBytes:  4096,
		OffsetsRetention:        7 * 24 * time.Hour,
		OffsetsRetentionCheck:   10 * time.Minute,
		ConsumerSessionTimeout:  45 * time.Second,
		ConsumerMinSession:      45 * time.Second,
		ConsumerMaxSession:      60 * time.Second,
		ConsumerHeartbeat:       5 * time.Second,
		ConsumerMinHeartbeat:    5 * time.Second,
		ConsumerMaxHeartbeat:    15 * time.Second,
		ConsumerAssignment:      time.Second,
		ConsumerMinAssignment:   0,
		ConsumerMaxAssignment:   15 * time.Second,
		ConsumerMaxSize:         unlimited,
		ConsumerRegexRefresh:    10 * time.Minute,
		ConsumerMigrationPolicy: "bidirectional",
		ConsumerProtocol:        true,
		Share:                   defaultProtocolConfig(200, 0),
		Streams:                 defaultProtocolConfig(unlimited, 3*time.Second),
	}
}

func defaultProtocolConfig(maxSize int, initialDelay time.Duration) ProtocolConfig {
	return ProtocolConfig{
		SessionTimeout: 45 * time.Second, HeartbeatInterval: 5 * time.Second, AssignmentInterval: time.Second,
		MaxSize: maxSize, InitialDelay: initialDelay,
	}
}

// SetConfig changes the configs. As in Kafka, running timers keep their deadlines.
func (s *Shard) SetConfig(cfg Config) {
	s.ctx.Config = cfg
	*s.shortcuts = shortcut.SwitchesFor(&s.ctx.Config)
}

// SetReadOnly sets whether the log rejects writes, as it does below min.insync.replicas. A valid
// request that needs a write then gets COORDINATOR_NOT_AVAILABLE and has no effect. The exceptions
// are that a classic group can still be created, and that its members can leave. Members of classic
// and consumer groups still expire. Offsets, and members of share and streams groups, do not.
func (s *Shard) SetReadOnly(readOnly bool) { s.ctx.ReadOnly = readOnly }

// mayBeConcerned reports false if the topics that have changed since a snapshot matter to no group of the
// shard. A change thus costs little in the shards of other groups.
func (s *Shard) mayBeConcerned(old Metadata) bool {
	changed, isKnown := s.ctx.Metadata.ChangedSince(old.Version())
	if !isKnown || s.consumer.HasDeletedTopics() {
		return true
	}
	if s.topics == nil && s.groups.Len() > 0 {
		s.topics = map[string]bool{}
		for e := range s.groups.All() {
			e.Offsets.AddTopics(s.topics)
			s.consumer.AddTopics(e.ID, old, s.topics)
		}
	}
	return slices.ContainsFunc(changed, func(name string) bool { return s.topics[name] })
}

// MetadataChanged installs a new snapshot of the topics and deletes the offsets of deleted
// topics.
func (s *Shard) MetadataChanged(now time.Time, m Metadata) Effects {
	s.ctx.BeginStep(now)
	old := s.ctx.Metadata
	s.ctx.Metadata = m
	if s.ctx.Phase == effects.Active && s.mayBeConcerned(old) {
		s.offsets.MetadataChanged(old)
		s.consumer.MetadataChanged(old)
	}
	return s.endStep()
}

// noTopics is the metadata of a cluster without topics.
type noTopics struct{}

func (noTopics) Topic(string) (Topic, bool)                { return Topic{}, false }
func (noTopics) TopicByID(assignors.TopicID) (Topic, bool) { return Topic{}, false }
func (noTopics) TopicNames() []string                      { return nil }
func (noTopics) Version() int64                            { return 0 }
func (noTopics) LastCreated() int64                        { return 0 }

func (noTopics) DeletedSince(int64) ([]string, bool) { return nil, false }
func (noTopics) ChangedSince(int64) ([]string, bool) { return nil, false }
