package clientcmd

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/subjects"
	"github.com/fakekafka/fakekafka/internal/kafka/partitioner"
	"github.com/fakekafka/fakekafka/internal/text/jsonl"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// These limits keep a request within those of the HTTP API.
const (
	maxRecordJSON   = 8<<20 - 64
	maxBatchBytes   = 1 << 20
	maxBatchRecords = 10_000
	maxPartitions   = 10_000
)

func tooLarge(line int) error {
	return fmt.Errorf("line %d: the record exceeds the HTTP API's limit of 8 MiB of JSON; use -load or a Kafka client", line)
}

// sender writes records to a topic in batches and in order. It stops at the first error.
type sender struct {
	ctx         context.Context
	env         Env
	client      *client
	topic       string
	partitioner *partitioner.Partitioner // nil for the broker's

	exists     bool  // the topic was found or created
	created    int32 // the topic's partitions, if this sender created it
	pending    []encoded
	size       int
	highest    int32             // the highest partition that a record has named
	checked    map[string]bool   // by checkDecoded
	subjects   map[string]string // read by cannotEncode
	placesKeys bool              // a record has had a key and no partition
	oldest     time.Time         // the earliest timestamp that a record has named
	produced   int64
	uncertain  span // the records of a failed request, if some of them may be stored
	err        error
}

// span is a run of records in the input.
type span struct{ records, firstLine, lastLine int }

// outcome says which records are stored after a failure.
func (s *sender) outcome() string {
	text := fmt.Sprintf("produced %s to %s before that", textfmt.Count(int(s.produced), "record"), s.client.place(s.topic))
	u := s.uncertain
	lines := fmt.Sprintf("lines %d to %d", u.firstLine, u.lastLine)
	if u.firstLine == u.lastLine {
		lines = fmt.Sprint("line ", u.firstLine)
	}
	switch u.records {
	case 0:
		return text
	case 1:
		return fmt.Sprintf("%s; the next record, on %s, may be stored too", text, lines)
	}
	return fmt.Sprintf("%s; any of the next %d records, on %s, may be stored too", text, u.records, lines)
}

// encoded is a record as the HTTP API takes it.
type encoded struct {
	line int
	json []byte
}

func (s *sender) add(r jsonl.Record) error {
	if s.cannotEncode("key", r.Key, r.KeyForm) || s.cannotEncode("value", r.Value, r.ValueForm) {
		return fmt.Errorf("line %d: data that is not UTF-8 cannot be encoded under a schema; -raw stores it as it is", r.Line)
	}
	if err := s.checkPartition(r); err != nil {
		return err
	}
	s.checkDecoded(r.Line, "key", r.KeyForm)
	s.checkDecoded(r.Line, "value", r.ValueForm)
	if !r.Timestamp.IsZero() && (s.oldest.IsZero() || r.Timestamp.Before(s.oldest)) {
		s.oldest = r.Timestamp
	}
	text, err := r.MarshalJSON()
	switch {
	case err != nil:
		return fmt.Errorf("line %d: %w", r.Line, err)
	case len(text) > maxRecordJSON:
		return tooLarge(r.Line)
	case s.size+len(text) > maxBatchBytes || len(s.pending) == maxBatchRecords:
		if err := s.flush(); err != nil {
			return err
		}
	}
	s.pending, s.size = append(s.pending, encoded{r.Line, text}), s.size+len(text)
	return nil
}

// cannotEncode reports whether a schema applies to data that is not text.
func (s *sender) cannotEncode(part string, data []byte, form jsonl.Form) bool {
	if form.Binary || utf8.Valid(data) {
		return false
	}
	if s.subjects == nil {
		info, _ := s.client.describe(s.ctx, s.topic)
		s.subjects = map[string]string{}
		maps.Copy(s.subjects, info.Subjects)
	}
	return form.Schema != "" || s.subjects[part] != ""
}

// checkPartition notes the partition that a record names, to which a new topic may have to grow.
func (s *sender) checkPartition(r jsonl.Record) error {
	switch {
	case r.Partition == nil:
		s.placesKeys = s.placesKeys || r.Key != nil
	case *r.Partition >= maxPartitions: // the broker rejects it, unless the topic is that large
	case s.placesKeys && s.created > 0 && *r.Partition >= s.created:
		return fmt.Errorf("line %d: the new topic has no partition %d, and adding it would move the keys; create the topic first", r.Line, *r.Partition)
	default:
		s.highest = max(s.highest, *r.Partition)
	}
	return nil
}

// checkDecoded warns if an export has decoded a key or a value and no subject encodes it again.
func (s *sender) checkDecoded(line int, part string, form jsonl.Form) {
	if !form.Decoded || form.Schema != "" || s.checked[part] {
		return
	}
	s.checked[part] = true
	if info, _ := s.client.describe(s.ctx, s.topic); info.Subjects[part] == "" {
		s.env.note("warning: line %d: the export has decoded the %s, and the topic has no subject that encodes it again; use -%[2]s-schema, or export the records as they are", line, part)
	}
}

// flush sends the pending records.
func (s *sender) flush() error {
	if s.err == nil && len(s.pending) > 0 {
		if s.err = s.prepareTopic(); s.err == nil {
			s.err = s.send(s.pending)
		}
	}
	s.pending, s.size = s.pending[:0], 0
	return s.err
}

// prepareTopic creates a missing topic. A topic that this sender has created grows to the
// partitions that the records name, so that a copy of another topic fits.
func (s *sender) prepareTopic() error {
	needed := s.highest + 1
	switch {
	case !s.exists:
		s.exists = true
		return s.createIfMissing(max(s.client.cluster.DefaultPartitions, needed))
	case s.created == 0 || needed <= s.created:
		return nil
	}
	s.created = needed
	err := s.client.post(s.ctx, topicPath(s.topic)+"/partitions", map[string]any{"count": needed}, new(topicInfo))
	if err == nil {
		s.env.note("topic %q now has %d partitions", s.topic, needed)
	} else if statusOf(err) == http.StatusConflict { // someone else has added more
		return nil
	}
	return err
}

// createIfMissing creates the topic if a Kafka producer would, unless its name is like those of
// Kafka's internal topics.
func (s *sender) createIfMissing(partitions int32) error {
	_, missing := s.client.describe(s.ctx, s.topic)
	if statusOf(missing) != http.StatusNotFound || strings.HasPrefix(s.topic, "__") {
		return missing
	}
	if !s.client.cluster.AutoCreateTopics {
		return fmt.Errorf("auto.create.topics.enable is false, and %w", missing)
	}
	err := s.client.post(s.ctx, "topics", map[string]any{"name": s.topic, "partitions": partitions}, new(topicInfo))
	if err == nil {
		s.created = partitions
		hint := ""
		if _, near, ok := strings.Cut(missing.Error(), "; did you mean"); ok {
			hint = "; did you mean" + near
		}
		s.env.note("created topic %q with %s%s", s.topic, textfmt.Count(int(partitions), "partition"), hint)
	} else if statusOf(err) == http.StatusConflict { // another producer was faster
		return nil
	}
	return err
}

// send produces a batch. The API rejects a batch as a whole, so after an invalid record send
// produces the ones before it.
func (s *sender) send(batch []encoded) error {
	body := []byte(`{"records":[`)
	for _, r := range batch {
		body = append(append(body, r.json...), ',')
	}
	body[len(body)-1] = ']'
	if s.partitioner != nil {
		body = fmt.Appendf(body, `,"partitioner":%q`, s.partitioner)
	}
	err := s.client.call(s.ctx, http.MethodPost, topicPath(s.topic)+"/records", append(body, '}'), new(struct{}))
	if err == nil {
		s.produced += int64(len(batch))
		return nil
	}
	if !hadNoEffect(err) {
		s.uncertain = span{len(batch), batch[0].line, batch[len(batch)-1].line}
		return err
	}
	var n int
	if _, scanErr := fmt.Sscanf(err.Error(), "record %d", &n); scanErr != nil || n < 1 || n > len(batch) {
		return err
	}
	if n > 1 {
		if err := s.send(batch[:n-1]); err != nil {
			return err
		}
	}
	return fmt.Errorf("line %d%s", batch[n-1].line, strings.TrimPrefix(err.Error(), fmt.Sprint("record ", n)))
}

// checkRetention warns if the topic can delete the produced records at once, because of their age.
func (s *sender) checkRetention() {
	if s.oldest.UnixMilli() < 0 || s.produced == 0 {
		return
	}
	var response topicConfigs
	_ = s.client.call(s.ctx, http.MethodGet, topicPath(s.topic)+"/configs", nil, &response)
	configs := map[string]string{}
	for _, c := range response.Configs {
		configs[c.Name] = c.Value
	}
	ms, limited := parseCount(configs["retention.ms"], 64)
	deletesByAge := limited && strings.Contains(configs["cleanup.policy"], "delete") && configs["message.timestamp.type"] == "CreateTime"
	if deletesByAge && time.Since(s.oldest).Milliseconds() > ms {
		s.env.note("warning: some records are older than the topic's retention.ms of %d, so it may soon delete them; a topic with retention.ms=-1 keeps them", ms)
	}
}

// checkSubjects warns if a subject nearly matches the topic, so that its records were not encoded.
func (s *sender) checkSubjects() {
	var registry, cluster struct{ Subjects, Topics []struct{ Name string } }
	_ = s.client.call(s.ctx, http.MethodGet, "subjects", nil, &registry) // a warning is not worth a failure
	if len(registry.Subjects) == 0 {
		return
	}
	_ = s.client.call(s.ctx, http.MethodGet, "topics", nil, &cluster)
	names := func(items []struct{ Name string }) (all []string) {
		for _, item := range items {
			all = append(all, item.Name)
		}
		return all
	}
	for _, m := range subjects.Mismatches(names(registry.Subjects), names(cluster.Topics)) {
		if m.Topic == s.topic {
			s.env.note("warning: %s", m)
		}
	}
}
