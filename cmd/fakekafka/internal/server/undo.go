package server

import (
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/schemas"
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

// removeNewTopics keeps every topic that the directory had before the start. It also keeps one with
// other records than those of complete loads: clients can write while the command starts, and the
// next start resumes a partial load.
func (s *Server) removeNewTopics() {
	k := s.Cluster()
	core.Of(k).StopServing()
	isStored := map[string]bool{}
	for _, name := range core.Of(k).Embedded().RestoredTopics {
		isStored[name] = true
	}
	for _, info := range k.Topics() {
		if info.Internal || isStored[info.Name] {
			continue
		}
		own := s.Input.Loaded(info.Name)
		if info.Name == schemas.Topic {
			own = max(own, s.schemaRecords)
		}
		if load.OffsetsUsed(info) != own {
			s.Log.Warn("the failed start leaves a topic with records in the data directory", "topic", info.Name)
		} else if err := k.Topic(info.Name).Delete(); err != nil {
			s.Log.Warn("the failed start may leave a topic in the data directory", "topic", info.Name, "error", err)
		}
	}
}
