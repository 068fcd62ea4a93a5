package fakekafka

import (
	"fmt"
	"slices"

	"github.com/fakekafka/fakekafka/internal/check/match"
)

// JSON matches a record whose value equals this JSON text, ignoring whitespace, the order of fields
// and the spelling of numbers. It accepts any key unless [Record.WithKey] is added. It can also be
// produced, with the text as its value.
//
// If the topic has a value subject in the schema registry, it matches only encoded values.
func JSON(text string) Record {
	return Record{Value: []byte(text), rules: &match.Rules{AnyKey: true, Mode: match.JSONEqual}}
}

// JSONSubset is like [JSON], but objects at any depth may have additional fields, such as generated
// IDs. Arrays must have the same length and order.
func JSONSubset(text string) Record {
	return Record{Value: []byte(text), rules: &match.Rules{AnyKey: true, Mode: match.JSONSubset}}
}

// AnyRecord matches every record. Narrow it with WithKey, HasHeader, On or Where.
func AnyRecord() Record { return Record{rules: &match.Rules{AnyKey: true, Mode: match.AnyValue}} }

// Where matches a record for which accept returns true. It is short for AnyRecord().Where.
func Where(description string, accept func(Record) bool) Record {
	return AnyRecord().Where(description, accept)
}

// Where adds a condition to an expected record. Failures show the description. accept sees only
// records that meet the other conditions. It runs on the goroutine of the assertion, possibly
// several times per record.
func (r Record) Where(description string, accept func(Record) bool) Record {
	p := &match.Predicate{Description: description}
	if accept != nil {
		p.Accepts = func(got *match.Record) bool { return accept(publicRecord(got)) }
	}
	return r.withRules(func(rules *match.Rules) { rules.Predicates = append(slices.Clip(rules.Predicates), p) })
}

// AnyKey makes an expected record accept any key, including null.
//
//go:noinline
func (r Record) AnyKey() Record {
	return r.withRules(func(rules *match.Rules) { rules.AnyKey = true })
}

// HasHeader makes an expected record require this header, among any others.
//
//go:noinline
func (r Record) HasHeader(key, value string) Record {
	return r.withRules(func(rules *match.Rules) {
		rules.HasHeaders = append(slices.Clip(rules.HasHeaders), match.Header{Key: key, Value: []byte(value)})
	})
}

func (r Record) withRules(change func(*match.Rules)) Record {
	var rules match.Rules
	if r.rules != nil {
		rules = *r.rules
	}
	change(&rules)
	r.rules = &rules
	return r
}

func (r Record) pattern() match.Pattern {
	p := match.Pattern{
		Key:          r.Key,
		Value:        r.Value,
		Timestamp:    r.Timestamp,
		Partition:    r.Partition,
		HasPartition: r.namesPartition(),
		ByField:      r.namesPartition() && !r.hasPartition,
	}
	if r.Offset != r.readAt {
		p.Offset = r.Offset
	}
	if r.Headers != nil {
		p.Headers = make([]match.Header, len(r.Headers))
		for i, h := range r.Headers {
			p.Headers[i] = match.Header(h)
		}
	}
	if r.rules != nil {
		p.Rules = *r.rules
	}
	return p
}

// checkProducible rejects matchers that do not describe one concrete record.
func checkProducible(records []Record) error {
	for i, r := range records {
		if r.rules == nil {
			continue
		}
		partialValue := r.rules.Mode == match.AnyValue || r.rules.Mode == match.JSONSubset
		hasConditions := len(r.rules.HasHeaders) > 0 || len(r.rules.Predicates) > 0
		if partialValue || hasConditions {
			return fmt.Errorf("record %d (%s) is a matcher and cannot be produced; build it with KV, V, JSON and With",
				i+1, r)
		}
	}
	return nil
}
