package api

import (
	"fmt"

	"github.com/fakekafka/fakekafka/web/internal/browse"
)

// history counts what the clusters before the last reset have handed out. Numbers continue from it,
// so that an old one never selects something new.
type history struct {
	resets int64
	events int64
	faults int
}

// historyAtEnd returns the history for the server that replaces s.
func (s *server) historyAtEnd() history {
	s.faults.mu.Lock()
	defer s.faults.mu.Unlock()
	return history{resets: s.history.resets + 1, events: s.eventCount(), faults: s.faults.lastID}
}

// eventCount returns the sequence number of the next event.
func (s *server) eventCount() int64 { return s.history.events + s.k.Events(0, 0).Total }

// newEpoch returns a value that changes whenever the records are discarded. Topic IDs are not
// enough, because the command repeats them after a reset or a restart.
func (s *server) newEpoch() browse.Epoch {
	if s.core.IsReal() || s.core.Options.Broker.Storage.Path != "" {
		return 0
	}
	return browse.Epoch(s.k.StartedAt().UnixNano() + s.history.resets) // the clock may be coarse
}

// unknownID is notFound for an ID that a reset may have ended.
func (h history) unknownID(err error) error {
	if err != nil && h.resets > 0 {
		err = fmt.Errorf("%w; the broker was reset, so IDs from before that are not valid", err)
	}
	return notFound(err)
}
