// Package traffic connects a checker to a cluster. A [Sender] chooses and produces the input, and an
// [Observer] reads what the service does. Neither checks it.
package traffic

import (
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/servicetest/internal/verdict"
)

const (
	// SampleSize is how many inputs are examined in a search for one of a certain kind.
	SampleSize = 1000
	// perPartition bounds the inputs that it may take to reach all partitions.
	perPartition = 16
)

// Source has the functions of a valid servicetest.Service, for one cluster.
type Source struct {
	Input  func(i int) fakekafka.Record
	Output func(i int) []fakekafka.Record
	Stored func(i int) (got, want int)

	DeadLetterOf func(i int) []fakekafka.Record
}

// A Sender sends the inputs of a service in the order of their numbers. Its methods run on the
// goroutine of its test, and stop that test if they cannot send.
type Sender struct {
	t       testing.TB
	cluster *core.Cluster
	name    string
	topic   *fakekafka.TopicHandle
	source  Source
	sending func(verdict.Input)

	next       int      // the number of the next input
	variants   []string // the names of those that were sent
	capped     int      // how many of them count toward maxVariants
	partitions int
	keys       map[string]int32 // the partition of each key
	ends       map[int32]int64  // the offset after the latest input of each partition
}

// NewSender returns a sender that passes each input to sending, just before it produces it.
func NewSender(t testing.TB, k *fakekafka.Cluster, topic string, source Source, sending func(verdict.Input)) *Sender {
	return &Sender{
		t: t, cluster: core.Of(k), name: topic, topic: k.Topic(topic), source: source, sending: sending,
		partitions: k.Topic(topic).Partitions(), keys: map[string]int32{}, ends: map[int32]int64{},
	}
}

// record returns an input with its partition. Keys take the partitions in turn, because a hash of a
// few keys would leave some partitions empty.
func (s *Sender) record(i int) fakekafka.Record {
	r := s.source.Input(i)
	switch _, isKnown := s.keys[string(r.Key)]; {
	case s.cluster.Pattern(r).HasPartition:
		return r
	case r.Key == nil:
		return r.On(int32(i % s.partitions))
	case !isKnown:
		s.keys[string(r.Key)] = int32(len(s.keys) % s.partitions)
	}
	return r.On(s.keys[string(r.Key)])
}

// Round returns how many of the next inputs it takes to reach each partition that gets input soon,
// and the number of those partitions.
func (s *Sender) Round() (inputs, partitions int) {
	reached := map[int32]bool{}
	for n := 0; n < perPartition*s.partitions && len(reached) < s.partitions; n++ {
		if p := s.record(s.next + n).Partition; !reached[p] {
			reached[p], inputs = true, n+1
		}
	}
	return inputs, len(reached)
}

// SendToAll sends at least n inputs, and at least a Round.
func (s *Sender) SendToAll(n int) { s.Prepare(n)() }

// Prepare divides SendToAll, so that send does not call Stored. Send nothing else before it.
func (s *Sender) Prepare(n int) (send func()) {
	round, _ := s.Round()
	inputs := s.takeSeveral(max(n, round))
	return func() { s.produce(inputs...) }
}

// UseNewPartitions spreads new keys, and inputs without a key, over all partitions that the topic now has.
func (s *Sender) UseNewPartitions() { s.partitions = s.topic.Partitions() }

// Send sends the next n inputs.
func (s *Sender) Send(n int) { s.produce(s.takeSeveral(n)...) }

func (s *Sender) takeSeveral(n int) (inputs []verdict.Input) {
	if s.source.Stored != nil && n > 1 {
		defer paceSweep()()
	}
	for range n {
		inputs = append(inputs, s.take())
	}
	return inputs
}

// Next returns the number of the next input. All earlier ones were sent or omitted.
func (s *Sender) Next() int { return s.next }

// Keys returns the number of distinct keys so far.
func (s *Sender) Keys() int { return len(s.keys) }

// SendOptional sends an input that the service may skip, and returns its number.
func (s *Sender) SendOptional() int {
	in := s.take()
	in.Optional = true
	s.produce(in)
	return in.Number
}

// SendToAllValid sends inputs with a result until each partition that gets input soon has one. It omits
// only the inputs without a result, because one of those may repeat an earlier input.
func (s *Sender) SendToAllValid() { s.produce(s.validRound()...) }

// SendAhead sends the next input that has a result. sendBehind is like SendToAllValid, but does not
// call Stored, and first writes to the partition of that input. A client that fetches only once in
// advance then gets the input behind it.
func (s *Sender) SendAhead() (sendBehind func()) {
	s.SkipTo(true)
	first := s.take()
	var behind, others []verdict.Input
	for _, in := range s.validRound() {
		if in.Record.Partition == first.Record.Partition {
			behind = append(behind, in)
		} else {
			others = append(others, in)
		}
	}
	s.produce(first)
	return func() {
		s.produce(behind...)
		s.produce(others...)
	}
}

func (s *Sender) validRound() []verdict.Input {
	_, partitions := s.Round()
	end := s.next + perPartition*s.partitions
	var inputs []verdict.Input
	isReached := map[int32]bool{}
	for len(isReached) < partitions && s.next < end && s.SkipTo(true) {
		in := s.take()
		isReached[in.Record.Partition] = true
		inputs = append(inputs, in)
	}
	return inputs
}

// SkipTo omits the inputs before the next one with a result, or without one. It omits nothing and
// returns false if there is none within SampleSize.
func (s *Sender) SkipTo(hasResult bool) bool {
	for i := s.next; i < s.next+SampleSize; i++ {
		if in, _ := s.describe(i); in.HasResult() == hasResult {
			s.next = i
			return true
		}
	}
	return false
}

// Expected returns an input with only its number and its matchers. If one is for a dead letter, it also
// has its record, because only equal inputs may share such a matcher.
func (s *Sender) Expected(i int) verdict.Input {
	in := verdict.Input{Number: i}
	if s.source.Output != nil {
		for _, r := range s.source.Output(i) {
			in.Outputs = append(in.Outputs, s.cluster.Pattern(r))
		}
	}
	if s.source.DeadLetterOf != nil {
		for _, r := range s.source.DeadLetterOf(i) {
			in.Letters = append(in.Letters, s.cluster.Pattern(r))
		}
	}
	if len(in.Letters) > 0 {
		in.Record = s.source.Input(i)
	}
	return in
}

// describe adds the effects to the result of Expected. stored is how many of them exist.
func (s *Sender) describe(i int) (in verdict.Input, stored int) {
	in = s.Expected(i)
	if s.source.Stored != nil {
		stored, in.Effects = s.source.Stored(i)
	}
	return in, stored
}

// prepare returns an input that lacks only its offset.
func (s *Sender) prepare(i int) verdict.Input {
	in, stored := s.describe(i)
	if stored != 0 || in.Effects < 0 {
		s.t.Fatalf("Service.Stored returns (%d, %d) for input %d before it is sent; "+
			"Service.Setup or Service.Reset must provide an empty store, and each input needs an effect of its own", stored, in.Effects, i)
	}
	in.Record = s.record(i)
	return in
}

func (s *Sender) take() verdict.Input {
	s.next++
	return s.prepare(s.next - 1)
}

func (s *Sender) produce(inputs ...verdict.Input) {
	var records []fakekafka.Record
	for _, in := range inputs {
		p := in.Record.Partition
		in.Record.Offset = max(s.ends[p], s.topic.EndOffset(p)) // in an outage, EndOffset does not move
		s.ends[p] = in.Record.Offset + 1
		s.sending(in)
		records = append(records, in.Record)
	}
	s.write(records...)
}

func (s *Sender) write(records ...fakekafka.Record) {
	if len(records) > 0 && s.topic.Produce(records...) != nil {
		s.t.FailNow()
	}
}
