package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/kafka/partitioner"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

const maxRecordsProduced = 100_000

// recordLines collects a JSON array as JSON Lines.
type recordLines struct {
	bytes.Buffer
	count int
}

func (l *recordLines) UnmarshalJSON(array []byte) error {
	d := json.NewDecoder(bytes.NewReader(array))
	if token, _ := d.Token(); token != json.Delim('[') {
		return errors.New("records must be an array")
	}
	l.Grow(len(array))
	for d.More() {
		if l.count++; l.count > maxRecordsProduced {
			return fmt.Errorf("a request can produce at most %d records", maxRecordsProduced)
		}
		var record json.RawMessage
		if err := d.Decode(&record); err != nil {
			return err
		}
		if record[0] == '[' { // Load would take each element for a record
			return fmt.Errorf("record %d: expected an object", l.count)
		}
		if err := json.Compact(&l.Buffer, record); err != nil {
			return err
		}
		l.WriteByte('\n')
	}
	return nil
}

// place sets the partition of each record that has a key and no partition. As in a client, the
// partitioner sees the key after its encoding.
func (l *recordLines) place(t *fakekafka.TopicHandle, name string, e schemas.Encoder) error {
	var p partitioner.Partitioner
	if err := p.Set(name); err != nil {
		return err
	}
	partitions := int32(max(t.Partitions(), 1)) // Load reports a topic that was just deleted
	lines := jsonl.NewReader(bytes.NewReader(l.Bytes()), jsonl.Options{Format: jsonl.Format{Shape: jsonl.Envelopes}})
	for l.Buffer = (bytes.Buffer{}); ; {
		r, err := lines.Next()
		if err == io.EOF {
			return nil
		} else if err != nil {
			return err
		}
		if err := r.Encode(t.Name(), e); err != nil {
			return &jsonl.LineError{Line: r.Line, Err: err}
		}
		if n, ok := p.Partition(r.Key, partitions); ok && r.Partition == nil {
			r.Partition = &n
		}
		r.KeyForm, r.ValueForm = jsonl.Form{Binary: true}, jsonl.Form{Binary: true}
		line, err := r.MarshalJSON()
		if err != nil {
			return err
		}
		l.Write(append(line, '\n'))
	}
}

var (
	loadErrorLine = regexp.MustCompile(`^(?:.*?: )??line (\d+)`)
	formatAdvice  = regexp.MustCompile(`; (?:LoadFormat\("\w+"\)|-load-format \w+) converts it.*`)
)

// inRequestTerms converts an error about a line of a file to one about a record of the request.
func inRequestTerms(err error) error {
	text := loadErrorLine.ReplaceAllString(err.Error(), "record $1")
	return errors.New(formatAdvice.ReplaceAllString(text, "; give milliseconds or RFC 3339"))
}

// produce passes the records to Load, so that they have the same format as in a file.
func (s *server) produce(r *http.Request) (any, error) {
	t, err := s.usersTopic(r)
	if err != nil {
		return nil, err
	}
	var body struct {
		Records     recordLines `json:"records"`
		Partitioner string      `json:"partitioner"`
	}
	text, err := readBody(r)
	if err == nil {
		err = unmarshal(text, &body) // the records stay text, so decode would overestimate them
	}
	if err != nil {
		return nil, err
	}
	if body.Records.count == 0 {
		return nil, errors.New(`no records; send {"records": [{"key": "k", "value": "v"}]}`)
	}
	encoder := schemas.Encoder{Registry: s.core.Registry()}
	if body.Partitioner != "" {
		if err := body.Records.place(t, body.Partitioner, s.core.EncoderFor(t.Name(), encoder)); err != nil {
			return nil, inRequestTerms(err)
		}
	}
	t = core.WithEncoder(t, encoder)
	receipt := core.KeepReceipt(t)
	if err := t.LoadFormat("envelopes,lossy").Load(&body.Records); core.IsOutOfMemory(err) {
		return nil, conflict(err)
	} else if core.IsPartialWrite(err) { // it names no record, and ServeHTTP needs its cause
		return nil, err
	} else if err != nil {
		return nil, inRequestTerms(err)
	}
	if isForPage(r) { // the page sends one record
		return object{"place": receipt, "bypassed": len(s.stoppedBrokers()) > 0 || s.core.Embedded().Faults.MayDisturb(wire.Produce, t.Name())}, nil
	}
	return object{"produced": body.Records.count}, nil
}
