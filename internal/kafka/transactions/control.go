package transactions

import (
	"errors"
	"fmt"
	"time"
)

// Abort aborts the open transaction of an ID, as its timeout would. The event reports cause.
func (s *Shard) Abort(now time.Time, id, cause string) (Effects, error) {
	e, err := s.controllable(id, true)
	if err == nil {
		s.fence(now, e, cause)
	}
	return s.end(), err
}

// Fence raises the epoch of an ID with no open transaction, as a new producer would.
func (s *Shard) Fence(now time.Time, id string) (Effects, error) {
	e, err := s.controllable(id, false)
	if err == nil {
		s.nextEpoch(now, e, e.timeoutMs, noProducer) // cannot fail for a new producer on a writable log
	}
	return s.end(), err
}

// Expire removes an ID with no open transaction, as the expiration time would.
func (s *Shard) Expire(id string) (Effects, error) {
	e, err := s.controllable(id, false)
	if err == nil {
		s.remove(e)
	}
	return s.end(), err
}

// controllable returns the entry of an ID, or an error if the entry cannot be changed now. The ID
// must have an open transaction if open is true, and none otherwise.
func (s *Shard) controllable(id string, open bool) (*entry, error) {
	switch e := s.entries[id]; {
	case e == nil:
		return nil, errors.New("the transactional ID is unknown")
	case s.readOnly:
		return nil, errors.New("the transaction log has too few in-sync replicas")
	case e.ending || e.state == PrepareCommit || e.state == PrepareAbort:
		return nil, fmt.Errorf("the transaction is in state %s, waiting for its markers to be written", e.state)
	case open && e.state != Ongoing:
		return nil, fmt.Errorf("no transaction is open; the state is %s", e.state)
	case !open && e.state == Ongoing:
		return nil, errors.New("a transaction is open")
	default:
		return e, nil
	}
}
