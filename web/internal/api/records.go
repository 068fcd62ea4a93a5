package api

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"regexp"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web/internal/browse"
)

const (
	maxRecordsRead     = 1000
	maxRecordsProduced = 100_000
)

func (s *server) readRecords(r *http.Request) (any, error) {
	info, err := s.topic(r)
	if err != nil {
		return nil, err
	}
	q := parseQuery(r, "partition", "offset", "order", "search", "limit", "cursor", "isolation", "truncate")
	selection := browse.Query{
		Newest: q.choice("order", "oldest", "newest") == "newest",
		Search: q.Get("search"),
		Limit:  int(q.integer("limit", 100, 1, maxRecordsRead)),
	}
	var offset int64
	if selection.Newest {
		offset = math.MaxInt64
	}
	offset = q.integer("offset", offset, 0, math.MaxInt64)
	only := int32(q.integer("partition", -1, 0, int64(len(info.Partitions)-1)))
	truncate := int(q.integer("truncate", math.MaxInt32, 1, math.MaxInt32))
	t := s.k.Topic(info.Name)
	if q.choice("isolation", "read_uncommitted", "read_committed") == "read_committed" {
		t = t.ReadCommitted()
	}
	if q.err != nil {
		return nil, q.err
	}
	if selection.From, err = browse.ParseCursor(q.Get("cursor"), len(info.Partitions)); err != nil {
		return nil, err
	}
	if len(selection.From) == 0 {
		for _, p := range info.Partitions {
			if p.LogStart < p.EndOffset && (only < 0 || only == p.Partition) {
				selection.From = append(selection.From, browse.Position{Partition: p.Partition, Offset: offset})
			}
		}
	}
	records, next, err := browse.Read(r.Context(), t, selection)
	page := object{"records": convert(records, func(r fakekafka.LogRecord) object { return recordOf(r, truncate) })}
	if len(next) > 0 {
		page["next"] = next.String()
	}
	return page, conflict(err)
}

func recordOf(r fakekafka.LogRecord, truncate int) object {
	out := object{"partition": r.Partition, "offset": r.Offset, "timestamp": r.Timestamp.UnixMilli()}
	put := func(into object, name string, data []byte) {
		text := utf8.Valid(data)
		if len(data) > truncate {
			data, out["truncated"] = data[:truncate], true
		}
		switch {
		case data == nil:
			into[name] = nil
		case text:
			into[name] = string(bytes.ToValidUTF8(data, nil)) // truncation may have split a character
		default:
			into[name+"_base64"] = data
		}
	}
	put(out, "key", r.Key)
	put(out, "value", r.Value)
	out["headers"] = convert(r.Headers, func(h fakekafka.Header) object {
		header := object{"key": h.Key}
		put(header, "value", h.Value)
		return header
	})
	if r.Uncommitted != "" {
		out["uncommitted"] = r.Uncommitted
	}
	return out
}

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
	for d.More() {
		if l.count++; l.count > maxRecordsProduced {
			return fmt.Errorf("a request can produce at most %d records", maxRecordsProduced)
		}
		var record json.RawMessage
		if err := d.Decode(&record); err != nil {
			return err
		}
		if err := json.Compact(&l.Buffer, record); err != nil {
			return err
		}
		l.WriteByte('\n')
	}
	return nil
}

var loadErrorLine = regexp.MustCompile(`^.*?: line (\d+)`)

// produce passes the records to Load, so that they have the same format as in a file.
func (s *server) produce(r *http.Request) (any, error) {
	t, err := s.writableTopic(r)
	if err != nil {
		return nil, err
	}
	var body struct {
		Records recordLines `json:"records"`
	}
	if err := decode(r, &body); err != nil {
		return nil, err
	}
	if body.Records.count == 0 {
		return nil, errors.New(`no records; send {"records": [{"key": "k", "value": "v"}]}`)
	}
	if err := t.Load(&body.Records); err != nil {
		return nil, errors.New(loadErrorLine.ReplaceAllString(err.Error(), "record $1"))
	}
	return object{"produced": body.Records.count}, nil
}
