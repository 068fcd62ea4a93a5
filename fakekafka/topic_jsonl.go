package fakekafka

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
)

// Load produces records from JSON, as written by [TopicHandle.Dump], by kcat -J, by rpk or by hand:
//
//	{"key": "ada", "value": {"total": 12}, "headers": {"source": "web"}}
//
// The objects may be on one line each, indented or in an array, and they may be plain events; see
// [TopicHandle.LoadFormat]. Partitions and timestamps are kept where given; offsets are assigned
// again. If a record has a timestamp, the topic gets retention.ms=-1, unless the test has set a
// retention time. If a record is invalid, the error gives its line and nothing is loaded;
// [TopicHandle.Produce] lists the cases in which records remain after an error. See docs/seeding.md
// for the format.
func (t *TopicHandle) Load(r io.Reader) error {
	t.k.helper.Helper()
	return t.k.reportWrite(t.k.pick("Load into topic ", "cannot write to topic ")+t.name, t.load(r))
}

// LoadFile is Load from a file.
func (t *TopicHandle) LoadFile(path string) error {
	t.k.helper.Helper()
	f, err := os.Open(path)
	if err == nil {
		defer f.Close()
		err = t.load(f)
	}
	return t.k.reportWrite(fmt.Sprintf("LoadFile(%q) into topic %s", path, t.name), err)
}

// LoadFormat returns a handle whose Load and LoadFile read input in a given format. Without it they
// log a warning or fail where the input is ambiguous. The format is a comma-separated list:
//
//   - "envelopes": each object has a record's key, value and other parts.
//   - "events": each object is a record's value. "key:FIELD" also takes the key from a field.
//   - "seconds", "milliseconds", "microseconds" or "nanoseconds": the unit of Unix timestamps.
//   - "lossy": replacement characters (U+FFFD) are expected.
func (t *TopicHandle) LoadFormat(format string) *TopicHandle {
	formatted := *t
	formatted.format = format
	return &formatted
}

func (t *TopicHandle) load(input io.Reader) error {
	t.k.helper.Helper()
	if input == nil {
		return errors.New("the reader is nil")
	}
	options := jsonl.Options{Setting: "LoadFormat(%q)", Warn: func(text string) {
		t.k.helper.Helper()
		t.k.hint(fmt.Sprintf(t.k.pick("Load into topic %s: %s", "topic %s: %s"), t.name, text))
	}}
	if t.format != "" {
		if err := options.Format.Set(t.format); err != nil {
			return fmt.Errorf("LoadFormat: %w", err)
		}
	}
	reader := jsonl.NewReader(input, options)
	var topic string // the first one that the input names
	return t.loadRecords(func() (jsonl.Record, error) {
		r, err := reader.Next()
		if topic = cmp.Or(topic, r.Topic); r.Topic != "" && r.Topic != topic {
			err = fmt.Errorf("line %d: topic %.250q follows topic %.250q; use one file per topic", r.Line, r.Topic, topic)
		}
		return r, err
	})
}

// Dump writes [TopicHandle.Records] as JSON Lines. Keys and values that are not UTF-8, or that
// have a subject in a schema registry, are written in base64. Load therefore restores every byte.
func (t *TopicHandle) Dump(w io.Writer) error {
	t.k.helper.Helper()
	return t.k.reportError("Dump of topic "+t.name, t.dump(w))
}

func (t *TopicHandle) dump(w io.Writer) error {
	if w == nil {
		return errors.New("the writer is nil")
	}
	records, err := t.view().Records()
	if err != nil {
		return err
	}
	out := bufio.NewWriter(w)
	keyForm, valueForm := t.dumpForm(schemas.Key), t.dumpForm(schemas.Value)
	for _, r := range records {
		line, err := jsonl.Record{
			Key: r.Key, Value: r.Value, Headers: r.Headers,
			Timestamp: time.UnixMilli(r.Timestamp), Partition: &r.Partition, Offset: r.Offset,
			KeyForm: keyForm, ValueForm: valueForm,
		}.MarshalJSON()
		if err == nil {
			_, err = out.Write(append(line, '\n'))
		}
		if err != nil {
			return err
		}
	}
	return out.Flush()
}

// dumpForm chooses base64 where Load would encode text.
func (t *TopicHandle) dumpForm(part schemas.Part) jsonl.Form {
	registry := t.registry()
	return jsonl.Form{Binary: registry != nil && registry.Has(part.Subject(t.name))}
}
