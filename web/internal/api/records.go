package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web/internal/browse"
)

const (
	maxRecordsRead = 1000
	maxCounted     = 20_000   // in one request of the page
	maxWaitBytes   = 64 << 20 // of the records that a wait collects
)

// recordQuery holds the parameters that reading and waiting have in common.
type recordQuery struct {
	*query
	browse.Query
	format recordFormat
	epoch  browse.Epoch
	offset int64 // -N for the last N records
	atEnd  bool
	time   time.Time
}

func (s *server) parseRecordQuery(r *http.Request, more ...string) *recordQuery {
	q := &recordQuery{query: parseQuery(r, append(more, "partition", "offset", "time", "search", "cursor", "isolation", "truncate", "decoded")...)}
	q.Query = browse.Query{
		Newest:    q.choice("order", "oldest", "newest") == "newest",
		Committed: q.readCommitted(),
		Search:    q.Get("search"),
	}
	q.format, q.epoch = q.recordFormat(), s.epoch
	q.Schemas = q.format.decoder(s.core.Registry())
	switch offset := q.Get("offset"); {
	case offset == "end" || (offset == "" && q.Newest):
		q.atEnd = true
	case q.Newest: // a cursor that moves backward could not stop after the last N records
		q.offset = q.integer("offset", 0, 0, math.MaxInt64)
	default:
		q.offset = q.integer("offset", 0, -math.MaxInt64, math.MaxInt64)
	}
	if q.time = q.instant("time"); q.Get("time") != "" && q.Get("offset") != "" {
		q.err = cmp.Or(q.err, errors.New("give either offset or time"))
	}
	return q
}

func (q *query) readCommitted() bool {
	return q.choice("isolation", "read_committed", "read_uncommitted") == "read_committed"
}

func (q *query) recordFormat() recordFormat {
	decoded := q.choice("decoded", "json", "text", "readable")
	return recordFormat{
		truncate:    int(q.integer("truncate", math.MaxInt32, 1, math.MaxInt32)),
		decodedText: decoded == "text" || decoded == "readable",
		readable:    decoded == "readable",
	}
}

// seek sets the position from which the query reads a topic.
func (q *recordQuery) seek(ctx context.Context, t *fakekafka.TopicHandle, info fakekafka.TopicInfo) (err error) {
	only := int32(q.integer("partition", -1, 0, int64(len(info.Partitions)-1)))
	if q.err != nil {
		return q.err
	}
	if cursor := q.Get("cursor"); cursor != "" {
		q.From, err = browse.ParseCursor(cursor, q.epoch, info)
		if errors.Is(err, browse.ErrOtherTopic) || errors.Is(err, browse.ErrOtherEpoch) {
			return withStatus(http.StatusGone, err)
		}
		return err
	}
	partitions := info.Partitions
	if only >= 0 {
		partitions = partitions[only : only+1]
	} else {
		q.From.Partitions = len(partitions)
	}
	for _, p := range partitions {
		offset, err := q.startIn(ctx, t, p)
		if err != nil {
			return conflict(err)
		}
		q.From.Positions = append(q.From.Positions, browse.Position{Partition: p.Partition, Offset: offset})
	}
	return nil
}

func (q *recordQuery) startIn(ctx context.Context, t *fakekafka.TopicHandle, p fakekafka.PartitionInfo) (int64, error) {
	switch byTime := q.Get("time") != ""; {
	case byTime && q.Newest:
		later, err := t.OffsetAt(p.Partition, q.time.Add(time.Millisecond))
		return later - 1, err
	case byTime:
		return t.OffsetAt(p.Partition, q.time)
	case q.atEnd:
		return q.End(p), nil
	case q.offset < 0:
		return q.StartOfLast(ctx, t, p, -q.offset)
	}
	return q.offset, nil
}

// missingTopic returns the error for a topic that does not exist. A cursor can tell if a reset has
// removed it.
func (s *server) missingTopic(r *http.Request, err error) error {
	_, stale := browse.ParseCursor(r.URL.Query().Get("cursor"), s.epoch, fakekafka.TopicInfo{})
	if errors.Is(stale, browse.ErrOtherEpoch) {
		return withStatus(http.StatusGone, stale)
	}
	return notFound(err)
}

func (s *server) readRecords(r *http.Request) (any, error) {
	info, err := s.k.Topic(r.PathValue("topic")).Describe()
	if err != nil {
		return nil, s.missingTopic(r, err)
	}
	known := []string{"order", "limit"}
	if isForPage(r) {
		known = append(known, "for", "keys", "count")
	}
	t, q := s.k.Topic(info.Name), s.parseRecordQuery(r, known...)
	q.Limit, q.Keys = int(q.integer("limit", 100, 1, maxRecordsRead)), browse.Keys(q.Get("keys"))
	if q.PlacesOnly = q.Has("count"); q.PlacesOnly {
		q.Limit = maxCounted
	}
	if err := q.seek(r.Context(), t, info); err != nil {
		return nil, err
	}
	page, err := browse.Read(r.Context(), t, info, q.Query)
	result := object{"records": lazily(page.Records, q.format.convert), "resume": page.Resume.Encode(s.epoch, info)}
	if q.PlacesOnly {
		result = object{"count": len(page.Records), "resume": result["resume"]}
	} else if isForPage(r) && len(page.Start.Positions) > 0 {
		result["start"] = page.Start.Encode(s.epoch, info)
	}
	if len(page.Next.Positions) > 0 {
		result["next"] = page.Next.Encode(s.epoch, info)
	}
	return result, conflict(err)
}

// waitRecords returns the first records that match, as soon as there are enough of them.
func (s *server) waitRecords(r *http.Request) (any, error) {
	t, q := s.k.Topic(r.PathValue("topic")), s.parseRecordQuery(r, "count", "timeout")
	count := int(q.integer("count", 1, 1, maxRecordsRead))
	timeout, err := q.timeout()
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	info, err := t.Describe()
	if err != nil && q.Get("cursor") != "" {
		return nil, s.missingTopic(r, err)
	} else if err != nil { // the application may be about to create it
		_ = s.core.Backend.Await(ctx, func() bool { return t.Partitions() > 0 })
		if info, err = t.Describe(); err != nil {
			return nil, conflict(fmt.Errorf("%w (waited %s)", err, timeout))
		}
		q.offset, q.atEnd = max(q.offset, 0), false // all its records are new
	}
	if err := q.seek(r.Context(), t, info); err != nil {
		return nil, err
	}
	var records []browse.Record
	size, hold := 0, s.core.MemoryGuard().Meter()
	q.Hold = func(page int) error { return hold(size + page) }
	for {
		q.Limit = count - len(records)
		page, err := browse.Read(r.Context(), t, info, q.Query) // even a timeout of 0 reads a page
		if err != nil {
			return nil, conflict(err)
		}
		records, q.From = append(records, page.Records...), page.Resume
		for i := range page.Records {
			size += page.Records[i].Size()
		}
		switch {
		case len(records) == count:
			return object{"records": lazily(records, q.format.convert), "resume": q.From.Encode(s.epoch, info)}, nil
		case size > maxWaitBytes:
			return nil, conflict(fmt.Errorf("the first %d records exceed %d MiB; wait for fewer", len(records), maxWaitBytes>>20))
		case ctx.Err() != nil, len(page.Next.Positions) == 0 && s.core.Backend.Await(ctx, func() bool { return q.changed(t, info) }) != nil:
			return nil, conflict(fmt.Errorf("topic %q has %d of %d wanted records after %s", t.Name(), len(records), count, timeout))
		}
		id := info.ID
		if info, err = t.Describe(); err != nil || info.ID != id {
			return nil, withStatus(http.StatusGone, fmt.Errorf("topic %q was deleted", t.Name()))
		}
	}
}

// changed reports whether the topic has more for the query to read, or is no longer the same.
func (q *recordQuery) changed(t *fakekafka.TopicHandle, old fakekafka.TopicInfo) bool {
	now, err := t.Describe()
	return err != nil || now.ID != old.ID || len(now.Partitions) != len(old.Partitions) ||
		slices.ContainsFunc(q.From.Positions, func(p browse.Position) bool { return p.Offset < q.End(now.Partitions[p.Partition]) })
}
