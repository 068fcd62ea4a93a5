package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

const (
	maxMatchers   = 10_000
	maxMatched    = 100_000 // by count
	maxHasHeaders = 100     // of one matcher
)

var expectations = map[string]func(...fakekafka.Record) fakekafka.Expectation{
	"in_order": fakekafka.InOrder, "per_key": fakekafka.PerKey, "any_order": fakekafka.AnyOrder,
	"at_least_once": fakekafka.AtLeastOnce, "at_most_once": fakekafka.AtMostOnce,
}

// expectationSpec is the JSON form of a fakekafka.Expectation, or of a number of any records.
type expectationSpec struct {
	Expect  string      `json:"expect"`
	Records matcherList `json:"records"`
	Count   *int        `json:"count"`
}

// read decodes and validates a request's body. With Count, the result is the zero value.
func (e *expectationSpec) read(r *http.Request, c *core.Cluster) (want fakekafka.Expectation, _ error) {
	if err := decode(r, e); err != nil {
		return want, err
	}
	expect := expectations[cmp.Or(e.Expect, "in_order")]
	switch {
	case e.Count != nil && (e.Expect != "" || e.Records != nil):
		return want, errors.New("give either count, or records and expect")
	case e.Count != nil && (*e.Count < 1 || *e.Count > maxMatched):
		return want, fmt.Errorf("count must be from 1 to %d", maxMatched)
	case e.Count != nil:
		return want, nil
	case expect == nil:
		return want, errors.New("expect must be in_order, per_key, any_order, at_least_once or at_most_once")
	case len(e.Records) == 0:
		return want, errors.New(`no records; send {"records": [{"key": "k", "value": "v"}]}, or use check/no-more to expect none`)
	}
	records := make([]fakekafka.Record, len(e.Records))
	for i, m := range e.Records {
		var err error
		if records[i], err = m.record(c); err == nil && e.Expect == "per_key" && !m.comparesKey() {
			err = errors.New("per_key needs its key")
		}
		if err != nil {
			return want, fmt.Errorf("record %d: %w", i+1, err)
		}
	}
	return expect(records...), nil
}

// matcherList stops decoding at maxMatchers, because a matcher is much larger than the text {}.
type matcherList []*matcher

func (l *matcherList) UnmarshalJSON(array []byte) error {
	d := json.NewDecoder(bytes.NewReader(array))
	d.DisallowUnknownFields()
	if token, _ := d.Token(); token != json.Delim('[') {
		return errors.New("records must be an array")
	}
	for *l = (matcherList{}); d.More(); {
		if len(*l) == maxMatchers {
			return fmt.Errorf("a request can expect at most %d records", maxMatchers)
		}
		var m *matcher
		if err := d.Decode(&m); err != nil {
			return withinField("records", err)
		} else if m == nil {
			return fmt.Errorf("record %d: expected an object", len(*l)+1)
		}
		*l = append(*l, m)
	}
	return nil
}

// matcher is an expected record. It compares only the fields that are present.
type matcher struct {
	Key         json.RawMessage `json:"key"`
	KeyBase64   json.RawMessage `json:"key_base64"`
	KeyJSON     json.RawMessage `json:"key_json"`
	Value       json.RawMessage `json:"value"`
	ValueBase64 json.RawMessage `json:"value_base64"`
	JSON        json.RawMessage `json:"json"`
	JSONSubset  json.RawMessage `json:"json_subset"`
	Headers     []headerSpec    `json:"headers"`
	HasHeaders  []headerSpec    `json:"has_headers"`
	Partition   *int32          `json:"partition"`
	Timestamp   *int64          `json:"timestamp"`
}

type headerSpec struct {
	Key         *string         `json:"key"`
	Value       json.RawMessage `json:"value"`
	ValueBase64 json.RawMessage `json:"value_base64"`
}

func (m *matcher) comparesKey() bool { return m.Key != nil || m.KeyBase64 != nil || m.KeyJSON != nil }

func (m *matcher) record(c *core.Cluster) (fakekafka.Record, error) {
	r, err := m.valueMatcher()
	key, hasKey, keyErr := readBytes("key", m.Key, m.KeyBase64)
	exact, exactErr := readHeaders(m.Headers)
	among, amongErr := readHeaders(m.HasHeaders)
	if err := cmp.Or(err, keyErr, exactErr, amongErr); err != nil {
		return r, err
	}
	switch {
	case hasKey && m.KeyJSON != nil:
		return r, errors.New("give only one of key, key_base64 and key_json")
	case hasKey:
		r = r.WithKey("")
		r.Key = key // which may be null
	case m.KeyJSON != nil:
		r.Key = m.KeyJSON
		c.CompareKeyAsJSON(&r)
	}
	r.Headers = exact
	if len(among) > maxHasHeaders {
		return r, fmt.Errorf("has_headers can list at most %d headers", maxHasHeaders)
	}
	for _, h := range among {
		if h.Value == nil {
			return r, errors.New("a value in has_headers cannot be null; use headers")
		}
		r = r.HasHeader(h.Key, string(h.Value))
	}
	if m.Partition != nil && *m.Partition < 0 || m.Timestamp != nil && *m.Timestamp < 0 {
		return r, errors.New("partition and timestamp must be at least 0")
	}
	if m.Partition != nil {
		r = r.On(*m.Partition)
	}
	if m.Timestamp != nil {
		r = r.At(time.UnixMilli(*m.Timestamp))
	}
	return r, nil
}

// valueMatcher returns a record that compares only the value.
func (m *matcher) valueMatcher() (fakekafka.Record, error) {
	value, hasValue, err := readBytes("value", m.Value, m.ValueBase64)
	switch {
	case hasValue && (m.JSON != nil || m.JSONSubset != nil), m.JSON != nil && m.JSONSubset != nil:
		return fakekafka.Record{}, errors.New("give only one of value, value_base64, json and json_subset")
	case hasValue:
		return fakekafka.Record{Value: value}.AnyKey(), err
	case m.JSON != nil:
		return fakekafka.JSON(string(m.JSON)), nil
	case m.JSONSubset != nil:
		return fakekafka.JSONSubset(string(m.JSONSubset)), nil
	}
	return fakekafka.AnyRecord(), nil
}

// readBytes combines the fields NAME and NAME_base64. The data of null is nil.
func readBytes(name string, text, binary json.RawMessage) (data []byte, present bool, _ error) {
	var s *string
	switch {
	case text != nil && binary != nil:
		return nil, true, fmt.Errorf("give either %s or %[1]s_base64", name)
	case binary != nil && json.Unmarshal(binary, &data) != nil:
		return nil, true, fmt.Errorf("%s_base64 must be a base64 string or null", name)
	case text == nil:
		return data, binary != nil, nil
	case json.Unmarshal(text, &s) != nil:
		return nil, true, fmt.Errorf("%s must be a string or null; json and json_subset compare a record's value as JSON, and key_json its key", name)
	case s == nil:
		return nil, true, nil
	}
	return []byte(*s), true, nil
}

// readHeaders returns nil only for nil, because an empty list expects a record without headers.
func readHeaders(specs []headerSpec) ([]fakekafka.Header, error) {
	if specs == nil {
		return nil, nil
	}
	headers := make([]fakekafka.Header, 0, len(specs))
	for _, h := range specs {
		value, hasValue, err := readBytes("value", h.Value, h.ValueBase64)
		if err != nil || h.Key == nil || !hasValue {
			return nil, errors.New("a header needs key, and either value (a string or null) or value_base64")
		}
		headers = append(headers, fakekafka.Header{Key: *h.Key, Value: value})
	}
	return headers, nil
}
