package traffic

import (
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// This file sends the input that needs more than Service.Input: variants, transactions and gaps.

// maxVariants bounds the variants of inputs that all have different fields.
const maxVariants = 120

// SendVariant sends a variant that it has not sent before, and a valid input after it. It first
// passes the variant to sending. It returns false if no variant is left. topics are those to which
// the service may copy the record.
func (s *Sender) SendVariant(topics []string, sending func(name string, r fakekafka.Record)) bool {
	v, ok := s.skipToVariant(s.largeSize(topics))
	if !ok {
		return false
	}
	// Each variant comes from a new input, because an idempotent service would skip a repeated ID.
	odd := s.take()
	if !s.SkipTo(true) {
		return false
	}
	valid := s.take()
	v.apply(&odd.Record)
	odd.Record, odd.Optional = odd.Record.On(valid.Record.Partition), true
	s.variants = append(s.variants, v.name)
	if !v.isExtra {
		s.capped++
	}
	sending(v.name, odd.Record)
	s.produce(odd, valid)
	return true
}

// skipToVariant omits the inputs before the next valid one that has a new variant, and returns that
// variant.
func (s *Sender) skipToVariant(large int) (_ variant, ok bool) {
	const lookahead = 50 // valid inputs; only some of them may have an optional field
	needsKey := s.isCompacted()
	for n := 0; n < lookahead && s.SkipTo(true); n++ {
		r := s.source.Input(s.next)
		for _, v := range append(variantsOf(r, large, needsKey), headerVariants(r, large)...) {
			if !slices.Contains(s.variants, v.name) && (v.isExtra || s.capped < maxVariants) {
				return v, true
			}
		}
		s.next++
	}
	return variant{}, false
}

// largeSize returns a size that still fits every topic, and the clients' default limits, if an
// envelope doubles it.
func (s *Sender) largeSize(topics []string) int {
	limit := 1_000_000
	for _, name := range append(slices.Clip(topics), s.name) {
		if topic, _, err := s.cluster.Embedded().Meta.DescribeTopic(name); err == nil {
			limit = min(limit, int(topic.Configs.MaxMessageBytes))
		}
	}
	return limit * 2 / 5
}

func (s *Sender) isCompacted() bool {
	topic, _, err := s.cluster.Embedded().Meta.DescribeTopic(s.name)
	return err == nil && topic.Configs.CleanupPolicyCompact
}

// SendInTransactions sends n inputs, each in a transaction of its own that is then committed or
// aborted.
func (s *Sender) SendInTransactions(n int, commit bool) {
	for range n {
		in := s.take()
		in.Aborted = !commit
		in.Record.Offset = s.topic.EndOffset(in.Record.Partition)
		s.sending(in)
		if err := s.cluster.ProduceInTransaction(s.name, in.Record, commit); err != nil {
			s.t.Fatalf("input %d: %v", in.Number, err)
		}
	}
}

// SendCompacted sends up to n inputs with different keys to an empty topic. Each follows older
// records of its key, which it then compacts away. It returns the number of inputs, which is 0 if
// they have no keys.
func (s *Sender) SendCompacted(n int) (sent int) {
	isSent := map[string]bool{}
	for ; sent < n; sent++ {
		if key := s.source.Input(s.next).Key; key == nil || isSent[string(key)] {
			break
		}
		in := s.take()
		isSent[string(in.Record.Key)] = true
		older := in.Record
		s.write(older, older) // a whole batch disappears
		in.Record.Offset = s.topic.EndOffset(in.Record.Partition) + 1
		s.sending(in)
		s.write(older, in.Record) // and so does a part of one
	}
	info, _ := s.topic.Describe() // the topic exists
	for name, value := range map[string]string{"cleanup.policy": "compact", "min.compaction.lag.ms": "0"} {
		var original *string
		if own, ok := info.Configs[name]; ok {
			original = &own
		}
		_ = s.topic.SetConfig(name, value) // an error fails the test
		defer func() { _ = s.cluster.Backend.SetTopicConfig(s.name, name, original) }()
	}
	_ = s.topic.Compact()
	return sent
}

// SendRepeatedKey sends the next two inputs that have outputs and the same key. It returns false if
// there are none.
func (s *Sender) SendRepeatedKey() bool {
	first := map[string]int{}
	for i := s.next; i < s.next+SampleSize; i++ {
		key := s.source.Input(i).Key
		if key == nil || len(s.Expected(i).Outputs) == 0 {
			continue
		}
		earlier, isRepeated := first[string(key)]
		if isRepeated {
			s.next = i + 1
			s.produce(s.prepare(earlier), s.prepare(i))
			return true
		}
		first[string(key)] = i
	}
	return false
}
