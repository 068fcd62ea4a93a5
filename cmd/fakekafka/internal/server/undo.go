package server

import (
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// Abandon closes the server after a start that has failed. It first removes the topics that this
// start has added to the data directory, because a stored topic overrides the flags and the files of
// the corrected command.
func (s *Server) Abandon() {
	s.Finish()
	if s.Web != nil {
		s.Web.Close()
	}
	if s.DataDir != "" {
		s.removeNewTopics()
	}
	s.Close()
}

// removeNewTopics removes only the topics that the flags name and the directory did not have before
// the start. It keeps one with other records than those of complete loads: clients can write while
// the command starts, and the next start resumes a partial load.
func (s *Server) removeNewTopics() {
	k := s.Cluster()
	core.Of(k).StopServing()
	isGiven, isStored := map[string]bool{}, map[string]bool{}
	for _, t := range s.Spec.Topics {
		isGiven[t.Name] = true
	}
	for _, name := range core.Of(k).Embedded().RestoredTopics {
		isStored[name] = true
	}
	records := recordsByTopic(k)
	for _, name := range sorted.Keys(records) {
		loaded, hasFile := s.Input.Loaded(name)
		isNew := (isGiven[name] || hasFile) && !isStored[name]
		if isNew && name != schemas.Topic {
			s.removeIf(records[name] == loaded, name)
		}
	}
	if n, exists := records[schemas.Topic]; exists && !isStored[schemas.Topic] {
		loaded, _ := s.Input.Loaded(schemas.Topic)
		s.removeIf(n == max(loaded, s.schemaRecords) && !s.mayUseSchemas(), schemas.Topic)
	}
}

// removeIf deletes a topic if that loses nothing, and warns if the topic stays.
func (s *Server) removeIf(losesNothing bool, topic string) {
	if !losesNothing {
		s.Log.Warn("the failed start leaves a topic with records in the data directory", "topic", topic)
	} else if err := s.Cluster().Topic(topic).Delete(); err != nil {
		s.Log.Warn("the failed start may leave a topic in the data directory", "topic", topic, "error", err)
	}
}

// mayUseSchemas reports whether a remaining topic has got records since the registry started. They
// may hold the IDs of its schemas, which an empty registry would give to other schemas.
func (s *Server) mayUseSchemas() bool {
	if s.schemaRecords == 0 {
		return false
	}
	for name, n := range recordsByTopic(s.Cluster()) {
		if name != schemas.Topic && n > s.beforeRegistry[name] {
			return true
		}
	}
	return false
}

// recordsByTopic returns how many records and markers each topic has ever had. It omits Kafka's
// internal topics.
func recordsByTopic(k *fakekafka.Cluster) map[string]int64 {
	records := map[string]int64{}
	for _, info := range k.Topics() {
		if !info.Internal {
			records[info.Name] = load.OffsetsUsed(info)
		}
	}
	return records
}
