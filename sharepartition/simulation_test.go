package sharepartition

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/partitionlog"
)

// simulation checks a Partition against a model with one entry per record.
type simulation struct {
	*world
	rng    *rand.Rand
	model  []modelRecord
	stored []Update
}

type modelRecord struct {
	Delivery
	deadline time.Time
}

func TestSimulation(t *testing.T) {
	for seed := range uint64(100) {
		t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
			s := &simulation{world: newWorld(t), rng: rand.New(rand.NewPCG(seed, 0))}
			s.cfg.MaxLocks, s.cfg.DeliveryLimit = 5+s.rng.IntN(30), 2+s.rng.IntN(5)
			for range 300 {
				s.step(fmt.Sprint("m", s.rng.IntN(3)))
				s.compare()
			}
			// Even if nobody acknowledges any more, every record must end.
			for s.advance(time.Hour); s.acquire("last") > 0; {
				s.advance(time.Hour)
			}
			s.compare()
			for offset, m := range s.model {
				require.Contains(t, []State{Acknowledged, Archived}, m.State, offset)
			}
			require.Empty(t, s.window)
		})
	}
}

func (s *simulation) step(member string) {
	switch n := s.rng.IntN(20); {
	case n < 2:
		size := 1 + s.rng.IntN(7)
		s.produce("k", size)
		s.model = append(s.model, slices.Repeat([]modelRecord{{Delivery: Delivery{State: Available}}}, size)...)
	case n < 8:
		s.acquire(member)
	case n < 16:
		s.randomAck(member)
	case n == 16:
		s.advance(time.Duration(s.rng.IntN(5)) * 10 * time.Second)
	case n == 17:
		s.store(s.Release(member))
		s.releaseWhere(func(m modelRecord) bool { return m.Member == member })
	case n == 18:
		s.stored = []Update{s.Snapshot()}
	default:
		s.changeLeader()
	}
}

func (s *simulation) store(u Update) {
	if len(u.Ranges) > 0 {
		s.stored = append(s.stored, u)
	}
}

func (s *simulation) acquire(member string) int64 {
	req := Request{member, 1 + s.rng.IntN(12), s.rng.IntN(2) == 0, s.rng.IntN(8), s.rng.IntN(600), true}
	got, next := s.Acquire(s.now, s.log, req), int64(0)
	require.False(s.t, req.Strict && got.Records > int64(req.MaxRecords))
	for _, r := range got.Ranges {
		require.GreaterOrEqual(s.t, r.First, next)
		for next = r.First; next <= r.Last; next++ {
			require.Equal(s.t, Delivery{State: Available, Count: r.Count - 1}, s.model[next].Delivery, "offset %d", next)
			require.True(s.t, slices.ContainsFunc(got.Batches, func(b []byte) bool {
				return partitionlog.Batch(b).BaseOffset() <= next && next <= partitionlog.Batch(b).LastOffset()
			}))
			s.model[next] = modelRecord{Delivery{State: Acquired, Count: r.Count, Member: member}, s.now.Add(s.cfg.LockDuration)}
		}
	}
	return got.Records
}

func (s *simulation) randomAck(member string) {
	first := s.start + s.rng.Int64N(s.end-s.start+1)
	if first < s.end && s.model[first].State == Acquired && s.rng.IntN(5) > 0 {
		member = s.model[first].Member
	}
	ack, valid := Ack{First: first, Last: first + s.rng.Int64N(3)}, true
	for offset := first; offset <= ack.Last; offset++ {
		ack.Types = append(ack.Types, 1+int8(s.rng.IntN(4)))
		valid = valid && offset < int64(len(s.model)) && s.model[offset].Member == member
	}
	u, err := s.Acknowledge(s.now, member, []Ack{ack})
	require.Equal(s.t, valid, err == nil, "%v: %v", ack, err)
	if s.store(u); !valid {
		return
	}
	for i, typ := range ack.Types {
		switch m := &s.model[first+int64(i)]; typ {
		case AckAccept:
			m.Delivery = Delivery{State: Acknowledged, Count: m.Count}
		case AckReject:
			m.Delivery = Delivery{State: Archived, Cause: Rejected, Count: m.Count}
		case AckRelease:
			s.releaseOne(m)
		case AckRenew:
			m.deadline = s.now.Add(s.cfg.LockDuration)
		}
	}
}

func (s *simulation) releaseOne(m *modelRecord) {
	if m.State, m.Member = Available, ""; m.Count == s.cfg.DeliveryLimit {
		m.State, m.Cause = Archived, DeliveryLimit
	}
}

func (s *simulation) releaseWhere(match func(modelRecord) bool) {
	for i, m := range s.model {
		if m.State == Acquired && match(m) {
			s.releaseOne(&s.model[i])
		}
	}
}

func (s *simulation) advance(d time.Duration) {
	s.now = s.now.Add(d)
	for at, ok := s.Deadline(); ok && !at.After(s.now); at, ok = s.Deadline() {
		s.store(s.Expire(at))
	}
	s.releaseWhere(func(m modelRecord) bool { return !m.deadline.After(s.now) })
}

// changeLeader drops the locks and checks that replaying the updates gives the same state.
func (s *simulation) changeLeader() {
	s.DropLocks()
	replayed := New(s.cfg, 0, "")
	for _, u := range s.stored {
		replayed.Apply(u)
	}
	require.Equal(s.t, s.start, replayed.start)
	for i := s.start; i < s.end; i++ {
		if m := &s.model[i]; m.State == Acquired {
			m.Delivery = Delivery{State: Available, Count: m.Count - 1}
		}
		require.Equal(s.t, s.model[i].Delivery, replayed.At(i))
	}
}

func (s *simulation) compare() {
	for offset, m := range s.model {
		if got := s.At(int64(offset)); got != m.Delivery {
			s.t.Fatalf("offset %d is %+v, want %+v", offset, got, m.Delivery)
		}
	}
}
