package verdict

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/symptom"
	"github.com/fakekafka/fakekafka/internal/kafka/groupstate"
	"github.com/fakekafka/fakekafka/internal/match"
	"github.com/fakekafka/fakekafka/internal/search/promise"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Update reads and checks what the service has done since the last call.
func (l *Ledger) Update() {
	for _, r := range l.readNew(l.Out) {
		l.addOutput(r)
	}
	for _, topic := range l.DeadLetters {
		for _, r := range l.readNew(topic) {
			l.addLetter(r)
		}
	}
	// A query is expensive, so it stops at the first input of each partition that is still in progress.
	waiting := map[int32]bool{}
	for _, in := range l.open {
		if p := in.record.Partition; in.got < in.want && !waiting[p] {
			l.readStored(in)
			waiting[p] = in.got < in.want && l.missing(in) > 0
		}
	}
	l.readGroup()
	l.open = slices.DeleteFunc(l.open, func(in *input) bool { return in.optional || (l.missing(in) == 0 && l.isCommitted(in)) })
}

// Close gives the final verdict once the instances have stopped, and returns a summary.
func (l *Ledger) Close() string {
	l.Update()
	for _, o := range l.group.Offsets {
		isUndisturbed := !l.disturbed && l.mayRepeat == 0 // a former owner's commit can arrive late
		if isUndisturbed && o.Topic == l.In && o.Offset < l.committed[o.Partition] {
			l.fail(symptom.Symptom{}, "the committed offset of %s-%d has moved back from %d to %d, although nothing was disturbed",
				l.In, o.Partition, l.committed[o.Partition], o.Offset)
		}
	}
	repeated, parked := 0, 0
	for _, in := range l.inputs {
		l.readStored(in)
		if !in.aborted && !in.optional && in.hasResult() && l.missing(in) > 0 {
			l.open = append(l.open, in)
			l.FailUnfinished("its effect was later removed from the database")
		}
		if in.got > in.want || in.letters > 1 || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.copies > 1 }) {
			repeated++
		}
		if in.letters > 0 || slices.ContainsFunc(in.outputs, func(o *output) bool { return o.letters > 0 }) {
			parked++
		}
	}
	return fmt.Sprintf("%s, %d with duplicates, %d parked", textfmt.Count(len(l.inputs), "input"), repeated, parked)
}

func (l *Ledger) view(topic string) match.Topic { return l.core.View(l.k.Topic(topic).ReadCommitted()) }

func (l *Ledger) readNew(topic string) []*match.Record {
	records, err := l.view(topic).ReadNew(l.cursors[topic])
	if err != nil {
		l.t.Fatalf("servicetest: cannot read topic %s: %v", topic, err)
	}
	l.working = l.working || len(records) > 0
	return records
}

func (l *Ledger) readGroup() {
	s := l.k.Group(l.Group).State()
	// The members of one instance can join one after another, which disturbs the first.
	if len(s.Members) > 1 && (s.Epoch != l.group.Epoch || !groupstate.Settled(s)) {
		l.mayRepeat = l.next
		for _, in := range l.open { // without a commit, the next owner may start at the latest offset
			in.optional = len(s.Offsets) < l.partitions && l.committed[in.record.Partition] == 0
		}
	}
	l.group = s
	for _, o := range s.Offsets {
		if o.Topic != l.In || o.Offset <= l.committed[o.Partition] {
			continue
		}
		l.committed[o.Partition], l.working = o.Offset, true
		if end := l.k.Topic(l.In).EndOffset(o.Partition); o.Offset > end {
			l.fail(symptom.Symptom{}, "%s committed offset %d of %s-%d, which ends at %d, so a restart would not continue at the next input",
				l.committer(o.Partition, end), o.Offset, l.In, o.Partition, end)
		}
	}
}

// forbidsRepeat returns why an input must not have a duplicate, or "".
func (l *Ledger) forbidsRepeat(in *input, exactlyOnce bool) string {
	if exactlyOnce {
		return "although ExactlyOnce is set"
	}
	if l.disturbed {
		return ""
	}
	l.readGroup() // a rebalance may have begun since the last Update
	if in.number < l.mayRepeat {
		return ""
	}
	return "although nothing was disturbed"
}

func (l *Ledger) addOutput(r *match.Record) {
	at, found := place{r.Partition, r.Offset}, l.catalog.Lookup(r)
	switch {
	case len(found) == 0:
		l.failUnexpected(r)
	case len(found) > 1:
		l.failAmbiguous(l.outputs[found[0]], l.outputs[found[1]], r.String())
	}
	o := l.outputs[found[0]]
	l.requireNotAborted(o.of)
	o.copies++
	if o.copies == 1 {
		o.first = at
		l.checkOrder(o, r.Key)
	} else if why := l.forbidsRepeat(o.of, l.ExactlyOnce); why != "" {
		l.fail(symptom.Symptom{Topic: l.Out, Repeated: true}, "%s has a duplicate output, %s\n    %s\n    %s\n    %s",
			l.name(o.of), why, r, l.wrote(o.first), l.wrote(at))
	}
	l.checkLetters(o.of)
}

func (l *Ledger) readStored(in *input) {
	if l.Stored == nil {
		return
	}
	in.got, _ = l.Stored(l.t, l.k, in.number)
	if in.got <= 0 {
		return
	}
	l.working = true
	l.requireNotAborted(in)
	l.checkLetters(in)
	if in.want == 0 {
		l.fail(symptom.Symptom{}, "%s has an effect in the database, but should have none", l.name(in))
	}
	if in.got <= in.want {
		return
	}
	if why := l.forbidsRepeat(in, l.ExactlyOnce); why != "" {
		l.fail(symptom.Symptom{Repeated: true}, "%s has a duplicate effect, %s\n    Service.Stored got %d and wants %d; %s",
			l.name(in), why, in.got, in.want, l.fate(in))
	}
}

func (l *Ledger) requireNotAborted(in *input) {
	if in.aborted {
		l.fail(symptom.Symptom{}, "%s was handled, although its transaction was aborted; the consumer needs the isolation level read_committed", l.name(in))
	}
}

// A stream is a sequence of outputs that has an order.
type stream struct {
	inKey, outKey             string
	inPartition, outPartition int32 // outPartition is set only for outputs without a key
}

func (l *Ledger) checkOrder(o *output, key []byte) {
	in := o.of
	wasParked := in.letters+o.letters > 0
	if !l.Ordered || in.record.Key == nil || wasParked {
		return
	}
	s := stream{inKey: string(in.record.Key), outKey: string(key), inPartition: in.record.Partition}
	if key == nil {
		s.outPartition = o.first.partition
	}
	before := l.latest[s]
	l.latest[s] = o
	if before == nil {
		return
	}
	l.comparedKeys = l.comparedKeys || before.of != in
	problem := "after"
	if before.first.partition != o.first.partition {
		problem = "in another partition than"
	} else if before.rank < o.rank {
		return
	}
	l.fail(symptom.Symptom{Topic: l.Out, Reordered: true}, "the outputs of key %.80q are out of order: that of %s is %s that of %s\n    %s: %s\n    %s: %s",
		in.record.Key, l.name(in), problem, l.name(before.of), before, l.wrote(before.first), o, l.wrote(o.first))
}

// addLetter credits a dead letter to the input that it names or contains, or else to an output.
func (l *Ledger) addLetter(r *match.Record) {
	letter := fakekafka.Record{Key: r.Key, Value: r.Value}
	for _, h := range r.Headers {
		letter.Headers = append(letter.Headers, fakekafka.Header(h))
	}
	if in := l.parkedInput(letter); in != nil {
		in.letters++
		if !l.disturbed && !in.hasResult() {
			l.Invalid.Store(in.number, true)
		}
		l.checkLetters(in)
		return
	}
	found := l.catalog.Lookup(r)
	for _, part := range promise.Payloads(letter) {
		found = append(found, l.catalog.Lookup(&match.Record{Key: r.Key, Value: part.Value, Headers: r.Headers})...)
	}
	if len(found) == 0 {
		l.strayLetters++
		return
	}
	l.outputs[found[0]].letters++
	l.checkLetters(l.outputs[found[0]].of)
}

func (l *Ledger) parkedInput(letter fakekafka.Record) *input {
	if partition, offset, ok := promise.PlaceIn(l.In, letter); ok {
		if i := slices.IndexFunc(l.inputs, func(in *input) bool { return in.record.Partition == partition && in.record.Offset == offset }); i >= 0 {
			return l.inputs[i]
		}
	}
	for _, part := range append([]fakekafka.Record{letter}, promise.Payloads(letter)...) {
		equal := l.byValue[promise.ValueText(part.Value)]
		otherKey := func(in *input) bool { return !bytes.Equal(in.record.Key, letter.Key) }
		if sameKey := slices.DeleteFunc(slices.Clone(equal), otherKey); len(sameKey) > 0 {
			equal = sameKey
		}
		if len(equal) > 0 { // equal inputs take the letters in turn
			return slices.MinFunc(equal, func(a, b *input) int { return a.letters - b.letters })
		}
	}
	return nil
}

// checkLetters counts a parked record as one copy of the result that it replaces.
func (l *Ledger) checkLetters(in *input) {
	if len(l.DeadLetters) > 1 && !l.ExactlyOnce { // a record may pass through a chain of retry topics
		return
	}
	isRepeated := in.letters > 1 || (in.letters > 0 && in.got > 0)
	for _, o := range in.outputs {
		letters := in.letters + o.letters
		isRepeated = isRepeated || (letters > 0 && letters+o.copies > 1)
	}
	if !isRepeated {
		return
	}
	// A transaction of the database cannot include a dead letter.
	if why := l.forbidsRepeat(in, l.ExactlyOnce && l.Out != ""); why != "" {
		l.fail(symptom.Symptom{}, "%s was parked twice, or both parked and handled, %s", l.name(in), why)
	}
}
