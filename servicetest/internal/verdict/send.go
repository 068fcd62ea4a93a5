package verdict

import (
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

// source has what decides the next input and its partition.
type source struct {
	next       int // the number of the next input
	partitions int
	keys       map[string]int32 // the partition of each key
}

// record returns an input with its partition. Keys take the partitions in turn, because a hash of a
// few keys would leave some partitions empty.
func (l *Ledger) record(i int) fakekafka.Record {
	r := l.Input(i)
	switch _, isKnown := l.keys[string(r.Key)]; {
	case l.core.Pattern(r).HasPartition:
		return r
	case r.Key == nil:
		return r.On(int32(i % l.partitions))
	case !isKnown:
		l.keys[string(r.Key)] = int32(len(l.keys) % l.partitions)
	}
	return r.On(l.keys[string(r.Key)])
}

// Round returns how many of the next inputs it takes to reach each partition that gets input soon,
// and the number of those partitions.
func (l *Ledger) Round() (inputs, partitions int) {
	const perPartition = 16
	reached := map[int32]bool{}
	for n := 0; n < perPartition*l.partitions && len(reached) < l.partitions; n++ {
		if p := l.record(l.next + n).Partition; !reached[p] {
			reached[p], inputs = true, n+1
		}
	}
	return inputs, len(reached)
}

// SendToAll sends at least n inputs, and at least a Round.
func (l *Ledger) SendToAll(n int) {
	round, _ := l.Round()
	l.Send(max(n, round))
}

// Send sends the next n inputs.
func (l *Ledger) Send(n int) {
	var records []fakekafka.Record
	ahead := map[int32]int64{}
	for range n {
		in := l.take()
		in.record.Offset += ahead[in.record.Partition]
		ahead[in.record.Partition]++
		records, l.open = append(records, in.record), append(l.open, in)
		if len(l.DeadLetters) > 0 {
			value := promise.ValueText(in.record.Value)
			l.byValue[value] = append(l.byValue[value], in)
		}
	}
	if n > 0 && l.k.Topic(l.In).Produce(records...) != nil {
		l.t.FailNow()
	}
}

// SendOptional sends an input that the service may skip. The result reports whether it was handled.
func (l *Ledger) SendOptional() (wasHandled func() bool) {
	l.Send(1)
	in := l.open[len(l.open)-1]
	in.optional, l.open = true, l.open[:len(l.open)-1]
	return func() bool {
		l.readStored(in)
		return l.missing(in) == 0
	}
}

// SendAborted sends n inputs in aborted transactions. They must have no result.
func (l *Ledger) SendAborted(n int) {
	for range n {
		in := l.take()
		in.aborted = true
		if err := l.core.ProduceAborted(l.In, in.record); err != nil {
			l.t.Fatalf("servicetest: input %d: %v", in.number, err)
		}
	}
}

// SkipTo omits the inputs before the next one with a result, or without one. It omits nothing and
// returns false if there is none within the limit.
func (l *Ledger) SkipTo(hasResult bool, limit int) bool {
	for i := l.next; i < l.next+limit; i++ {
		if l.describe(i).hasResult() == hasResult {
			l.next = i
			return true
		}
	}
	return false
}

// describe returns what is expected of an input.
func (l *Ledger) describe(i int) *input {
	in := &input{number: i}
	if l.Output != nil {
		for _, r := range l.Output(i) {
			in.outputs = append(in.outputs, &output{Pattern: l.core.Pattern(r), of: in})
		}
	}
	if l.Stored != nil {
		in.got, in.want = l.Stored(l.t, l.k, i)
	}
	return in
}

// take adds the next input to the ledger, at the end of its partition.
func (l *Ledger) take() *input {
	in := l.describe(l.next)
	if in.got != 0 || in.want < 0 {
		l.t.Fatalf("servicetest: Service.Stored returns (%d, %d) for input %d before it is sent; "+
			"Service.Reset must empty the database, and each input needs an effect of its own", in.got, in.want, in.number)
	}
	in.record = l.record(l.next)
	in.record.Offset = l.k.Topic(l.In).EndOffset(in.record.Partition)
	l.expect(in)
	l.inputs, l.next = append(l.inputs, in), l.next+1
	return in
}

// CheckOutputs stops the test if two matchers of the first n inputs are equal, or if one is invalid.
func (l *Ledger) CheckOutputs(n int) {
	scratch := New(l.t, l.k, l.Contract)
	scratch.Stored = nil
	for i := range n {
		scratch.expect(scratch.describe(i))
	}
}

func (l *Ledger) expect(in *input) {
	for _, o := range in.outputs {
		first, err := l.catalog.Add(l.view(l.Out), &o.Pattern)
		switch {
		case err != nil:
			l.t.Fatalf("servicetest: Service.Output(%d) is invalid: %v", in.number, err)
		case first != &o.Pattern:
			l.failAmbiguous(l.outputs[first], o, o.String())
		}
		o.rank, l.outputs[&o.Pattern] = len(l.outputs), o
	}
}
