package clientcmd

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const (
	pageSize = 1000
	// lastRequestTimeout bounds the request that may follow -timeout.
	lastRequestTimeout = 2 * time.Second
)

// reading is one run of a consumer.
type reading struct {
	*consumer
	env     Env
	client  *client
	topic   string
	printer *printer
	cursor  string // empty before the first page
	printed int64
	// hasWaited is set if a wait may have passed records after the cursor, such as those that do
	// not match.
	hasWaited bool

	snapshot   *snapshot // nil with -follow, and if one page has all records
	lost       []int32   // the partitions that have lost unread records
	unreadable string    // the records that it could not read when it began
}

// page is a response with records.
type page struct {
	Records      []record
	Next, Resume string
}

var errOtherRelease = errors.New("the running fakekafka is from another release than this command; restart it")

func (r *reading) remaining() int64 {
	if r.count == 0 {
		return math.MaxInt64
	}
	return r.count - r.printed
}

// read prints the records. With -follow it starts again after a reset, which makes all records new.
func (r *reading) read(ctx context.Context) error {
	for {
		err := r.readTopic(ctx)
		if !r.follow || statusOf(err) == 0 || !r.client.wasReset(ctx) {
			return err
		}
		r.env.note("the broker was reset; reading %s from its beginning", r.client.place(r.topic))
		r.start, r.cursor = nil, ""
	}
}

// gaps returns an error if the output lacks records that it should have.
func (r *reading) gaps(ctx context.Context) error {
	if r.follow { // it has read what has become readable since
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), lastRequestTimeout)
		defer cancel()
		if info, err := r.client.describe(ctx, r.topic); err == nil {
			r.unreadable = info.unreadable(r.partition)
		}
	}
	switch {
	case len(r.lost) > 0:
		return errors.New("the output is incomplete, because " + r.lossText(r.lost))
	case r.unreadable != "" && r.remaining() > 0:
		return errors.New("the output is incomplete, because " + r.unreadable)
	}
	return nil
}

func (r *reading) readTopic(ctx context.Context) error {
	if err := r.findTopic(ctx); err != nil {
		return err
	}
	for announced := false; r.remaining() > 0; {
		more, err := r.printPage(ctx, "records", url.Values{"limit": {fmt.Sprint(min(pageSize, r.remaining()))}})
		switch {
		case err != nil:
			return err
		case more || r.remaining() == 0:
			continue
		case !r.follow:
			r.explainEnd(ctx)
			return nil
		case !announced:
			announced = true
			r.env.note("waiting for new records in %s", r.client.place(r.topic))
			if r.unreadable != "" {
				r.env.note("warning: %s", r.unreadable)
			}
		}
		r.hasWaited = true
		_, err = r.printPage(ctx, "wait/records", url.Values{"timeout": {waitTimeout.String()}})
		if err != nil && statusOf(err) != http.StatusConflict { // a timeout, or a reset that the next page reports
			return err
		}
	}
	return nil
}

// findTopic checks that the topic exists. With -follow it waits for the topic's first record.
func (r *reading) findTopic(ctx context.Context) error {
	info, err := r.client.describe(ctx, r.topic)
	if r.unreadable = info.unreadable(r.partition); statusOf(err) != http.StatusNotFound {
		return err
	}
	if !r.follow {
		return fmt.Errorf("%s: %w", r.client.cluster.Brokers[0], err)
	}
	r.env.note("waiting for %s: %v", r.client.place(r.topic), err)
	if offset := r.start.Get("offset"); offset == "end" || lastRecords(offset) > 0 {
		r.start = nil // all its records are new
	}
	for {
		err := r.client.call(ctx, http.MethodGet, topicPath(r.topic)+"/wait/records?isolation=read_uncommitted&truncate=1&timeout="+waitTimeout.String(), nil, new(struct{}))
		if statusOf(err) != http.StatusConflict {
			return err
		}
		// A broker that is down after a failed reset has the same status as a timeout.
		if _, err := r.client.describe(ctx, r.topic); statusOf(err) != http.StatusNotFound {
			return err
		}
	}
}

// printPage prints the records that an endpoint returns, and reports whether more follow.
func (r *reading) printPage(ctx context.Context, endpoint string, q url.Values) (more bool, err error) {
	if r.cursor != "" {
		q.Set("cursor", r.cursor)
	} else {
		maps.Copy(q, r.start)
	}
	if r.partition != nil {
		q.Set("partition", strconv.Itoa(int(*r.partition)))
	}
	if !r.committed {
		q.Set("isolation", "read_uncommitted")
	}
	q.Set("search", r.search)
	q.Set("decoded", "text")
	if r.readable {
		q.Set("decoded", "readable")
	}
	var p page
	if err := r.client.call(ctx, http.MethodGet, topicPath(r.topic)+"/"+endpoint+"?"+q.Encode(), nil, &p); err != nil {
		return false, err
	}
	if p.Resume == "" {
		return false, errOtherRelease
	}
	needsLimit := !r.follow && (p.Next != "" || r.snapshot != nil)
	needsSubjects := r.format.json && len(p.Records) > 0 // a producer may have registered one meanwhile
	mayHaveLoss := r.cursor != "" && !r.hasWaited
	var info topicInfo
	if needsLimit || needsSubjects || mayHaveLoss {
		if info, err = r.client.describe(ctx, r.topic); err != nil {
			return false, err
		}
	}
	if mayHaveLoss {
		r.noteLoss(r.snapshot.lostBefore(&p, r.cursor, info))
	}
	if needsLimit {
		if err := r.limit(&p, info); err != nil {
			return false, err
		}
	}
	r.cursor, r.hasWaited, r.printed = p.Resume, false, r.printed+int64(len(p.Records))
	return p.Next != "", r.printer.print(p.Records, info.Subjects)
}

func (r *reading) noteLoss(partitions []int32) {
	if len(partitions) == 0 {
		return
	}
	if r.follow { // it may never end
		r.env.note("warning: %s", r.lossText(partitions))
	}
	r.lost = slices.Compact(slices.Sorted(slices.Values(append(r.lost, partitions...))))
}

func (r *reading) lossText(partitions []int32) string {
	return "records of " + partitionsOf(r.topic, partitions) + " were deleted or truncated before consume had read them"
}

// limit applies the snapshot to a page. It takes the snapshot after the first page, so that the end
// cannot precede a start such as "-from -3". Nothing has been printed by then.
func (r *reading) limit(p *page, now topicInfo) error {
	if r.snapshot == nil {
		r.snapshot = newSnapshot(now, r.committed)
	}
	return r.snapshot.advance(p)
}

// explainEnd says why the output may be shorter than the user expects.
func (r *reading) explainEnd(ctx context.Context) {
	if r.printed == 0 && r.unreadable == "" {
		r.env.note("found no records in %s", r.client.place(r.topic))
		if n := lastRecords(r.start.Get("offset")); n > 0 && r.search != "" {
			r.env.note("with this -from, the search covers only the last %s of each partition", textfmt.Count(int(n), "record"))
		}
	}
	if !r.committed {
		return
	}
	info, _ := r.client.describe(ctx, r.topic)
	for _, p := range info.Partitions {
		if p.Stable < p.End && (r.partition == nil || *r.partition == p.Partition) {
			r.env.note("an open transaction holds back the records from offset %d of %s-%d", p.Stable, r.topic, p.Partition)
			return
		}
	}
}
