package sharepartition

import (
	"cmp"
	"errors"
	"slices"
	"time"
)

// Acknowledgement types, with their values on the wire.
const (
	AckGap     int8 = 0
	AckAccept  int8 = 1
	AckRelease int8 = 2
	AckReject  int8 = 3
	AckRenew   int8 = 4
)

// Ack acknowledges a range of offsets. Types has one entry for the range, or one for each offset.
type Ack struct {
	First, Last int64
	Types       []int8
}

// Errors of Acknowledge. The comments give Kafka's error codes.
var (
	ErrMalformed     = errors.New("the acknowledgement batches are malformed")       // INVALID_REQUEST
	ErrBeyondWindow  = errors.New("the offsets are beyond the acquired records")     // INVALID_REQUEST
	ErrNotAcquired   = errors.New("the member does not hold the lock of the record") // INVALID_RECORD_STATE
	ErrRenewDisabled = errors.New("share.renew.acknowledge.enable is false")         // INVALID_RECORD_STATE
)

// Acknowledge applies all of a member's acknowledgements, or none if it returns an error. Offsets
// below the start offset are ignored.
func (p *Partition) Acknowledge(now time.Time, member string, acks []Ack) (Update, error) {
	if !wellFormed(acks) {
		return Update{}, ErrMalformed
	}
	if err := p.checkLocks(member, acks); err != nil {
		return Update{}, err
	}
	var changed []Range
	for _, a := range acks {
		for first := max(a.First, p.start); first <= a.Last; {
			typ, last := a.typeFrom(first)
			runs := p.isolate(first, last)
			for i := range runs {
				if p.acknowledge(now, &runs[i], typ); typ != AckRenew {
					changed = appendRange(changed, runs[i].Range)
				}
			}
			first = last + 1
		}
	}
	return p.commit(changed), nil
}

// typeFrom returns the type of an offset, and the last offset up to which that type repeats.
func (a Ack) typeFrom(offset int64) (typ int8, last int64) {
	if len(a.Types) == 1 {
		return a.Types[0], a.Last
	}
	typ, last = a.Types[offset-a.First], offset
	for last < a.Last && a.Types[last+1-a.First] == typ {
		last++
	}
	return typ, last
}

func wellFormed(acks []Ack) bool {
	previous := int64(0)
	for _, a := range acks {
		if a.First < previous || a.Last < a.First || len(a.Types) != 1 && int64(len(a.Types))-1 != a.Last-a.First ||
			slices.Min(a.Types) < AckGap || slices.Max(a.Types) > AckRenew {
			return false
		}
		previous = a.Last
	}
	return true
}

func (p *Partition) checkLocks(member string, acks []Ack) error {
	previous := int64(-1)
	for _, a := range acks {
		switch {
		case a.Last < p.start:
			continue
		case len(p.window) == 0, a.First == previous:
			return ErrNotAcquired
		case a.Last >= p.end:
			return ErrBeyondWindow
		}
		for _, r := range p.window[p.index(a.First) : p.index(a.Last)+1] {
			if r.State != Acquired || r.Member != member {
				return ErrNotAcquired
			}
		}
		if !p.cfg.Renew && slices.Contains(a.Types, AckRenew) {
			return ErrRenewDisabled
		}
		previous = a.Last
	}
	return nil
}

func (p *Partition) acknowledge(now time.Time, r *run, typ int8) {
	switch typ {
	case AckGap:
		r.become(Archived, Gap)
	case AckAccept:
		r.become(Acknowledged, "")
	case AckRelease:
		p.release(r)
	case AckReject:
		p.giveUp(r, Rejected)
	case AckRenew:
		r.deadline = now.Add(p.cfg.LockDuration).UnixNano()
	}
}

func (p *Partition) release(r *run) {
	if r.Count >= p.cfg.DeliveryLimit {
		p.giveUp(r, DeliveryLimit)
	} else {
		r.become(Available, "")
	}
}

func (p *Partition) giveUp(r *run, c Cause) {
	if p.cfg.DeadLetter {
		r.become(Archiving, c)
	} else {
		r.become(Archived, c)
	}
}

// Archive finishes the Archiving records in some ranges, whose states it ignores. The caller has
// written their dead letters, or has failed to.
func (p *Partition) Archive(ranges []Range) Update {
	ranges = slices.SortedFunc(slices.Values(ranges), func(a, b Range) int { return cmp.Compare(a.First, b.First) })
	var changed []Range
	for _, done := range ranges {
		runs := p.isolate(done.First, done.Last)
		for i := range runs {
			if r := &runs[i]; r.State == Archiving {
				r.State = Archived
				changed = appendRange(changed, r.Range)
			}
		}
	}
	return p.commit(changed)
}

// Release releases all of a member's records, as the end of its share session does.
func (p *Partition) Release(member string) Update {
	return p.releaseIf(func(r *run) bool { return r.Member == member })
}

// Expire releases the records whose locks have expired.
func (p *Partition) Expire(now time.Time) Update {
	return p.releaseIf(func(r *run) bool { return r.deadline <= now.UnixNano() })
}

func (p *Partition) releaseIf(match func(*run) bool) Update {
	var changed []Range
	for i := range p.window {
		if r := &p.window[i]; r.State == Acquired && match(r) {
			p.release(r)
			changed = appendRange(changed, r.Range)
		}
	}
	return p.commit(changed)
}

// Deadline returns when the next lock expires. ok is false if no record is acquired.
func (p *Partition) Deadline() (at time.Time, ok bool) {
	var next int64
	for _, r := range p.window {
		if r.State == Acquired && (!ok || r.deadline < next) {
			next, ok = r.deadline, true
		}
	}
	return time.Unix(0, next), ok
}
