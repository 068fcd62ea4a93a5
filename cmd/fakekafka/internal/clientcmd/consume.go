package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"math"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const consumeIntro = `fakekafka consume prints the records of a topic of a running fakekafka, and
stops at the end that it found at its start. It joins no group and commits
nothing. It fails if it cannot read all of them, as after a broker's stop.
Records of the schema registry's serializers are printed as JSON.

Usage:
  fakekafka consume [flags] TOPIC

Examples:
  fakekafka consume orders
  fakekafka consume orders -from -3
  fakekafka consume orders -follow -from 5m -key-separator ' '
  fakekafka consume orders -follow -count 1 -timeout 30s -search o-17
  fakekafka consume orders -json > orders.jsonl

Flags:
`

const pageSize = 1000

// consumer is "fakekafka consume".
type consumer struct {
	follow    bool
	count     int64 // 0 for no limit
	timeout   time.Duration
	start     url.Values // the parameter offset or time
	partition *int32
	committed bool
	search    string
	readable  bool
	format    format
}

func (c *consumer) register(fs *flag.FlagSet) {
	fs.BoolVar(&c.follow, "follow", false, "wait for new records instead of stopping at the end")
	positiveFlag(fs, &c.count, "count", "stop after this `number` of records")
	fs.Func("timeout", "stop after this `duration`; with -count, wait that long for the records, and then fail", func(value string) (err error) {
		if c.timeout, err = time.ParseDuration(value); err != nil || c.timeout <= 0 {
			return errors.New("expected a duration such as 30s")
		}
		return nil
	})
	fs.Func("from", "`start` in each partition: beginning, end (implies -follow), an offset, -N for the last N records, a time such as 2026-01-02T15:04:05Z, or an age such as 10m (default beginning)", func(value string) (err error) {
		c.start, err = parseStart(value, time.Now())
		return err
	})
	partitionFlag(fs, &c.partition, "read only the partition with this `number`")
	fs.BoolVar(&c.committed, "committed", false, "read as with isolation.level=read_committed")
	fs.StringVar(&c.search, "search", "", "print only records with this `text` in the key, the value or a header")
	fs.BoolVar(&c.format.json, "json", false, "print whole records as JSON Lines, which produce -json and -load read")
	separatorFlag(fs, &c.format.separator, "print the key and this `text` before each value")
	fs.BoolVar(&c.format.raw, "raw", false, "do not decode the records")
	fs.BoolVar(&c.readable, "readable", false, "print the dates, times and decimals of decoded records in their usual notation")
}

// parseStart converts the value of -from to a parameter of the HTTP API.
func parseStart(value string, now time.Time) (url.Values, error) {
	if lastRecords(value) > 0 {
		return url.Values{"offset": {value}}, nil
	}
	switch p, ok := parsePosition(value, now); {
	case !ok:
		return nil, errors.New("expected beginning, end, an offset, -N for the last N records, " + timeForms)
	case p.offset >= 1e12:
		return nil, notATime(time.UnixMilli(p.offset))
	case p.kind == atEnd:
		return url.Values{"offset": {"end"}}, nil
	case p.kind == atOffset:
		return url.Values{"offset": {value}}, nil
	case p.kind == atTime:
		return url.Values{"time": {fmt.Sprint(p.time.UnixMilli())}}, nil
	}
	return nil, nil
}

// lastRecords returns N for the offset -N, and 0 for any other.
func lastRecords(offset string) int64 {
	n, err := strconv.ParseInt(offset, 10, 64)
	if err != nil {
		return 0
	}
	return max(-n, 0)
}

func (c *consumer) check(args []string) (string, error) {
	return checkTopic("consume", args, c.checkRest)
}

// checkRest validates the flags and the arguments after the topic.
func (c *consumer) checkRest(args []string) error {
	switch {
	case len(args) > 0:
		return errors.New("consume takes one topic; to save its records, use: fakekafka consume -json TOPIC > FILE")
	case c.format.json && c.format.separator != "":
		return errors.New("give either -json or -key-separator")
	case c.format.raw && c.readable:
		return errors.New("give either -raw or -readable")
	}
	c.follow = c.follow || c.start.Get("offset") == "end" || c.count > 0 && c.timeout > 0
	return nil
}

var errOutputClosed = errors.New("the output is closed")

func (c *consumer) run(ctx context.Context, env Env, client *client, topic string) error {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	onPipeClosed(env.Stdout, func() { cancel(errOutputClosed) })
	if c.timeout > 0 {
		var stop func()
		ctx, stop = context.WithTimeout(ctx, c.timeout)
		defer stop()
	}
	r := &reading{consumer: c, env: env, client: client, topic: topic, printer: newPrinter(env, c.format)}
	switch err := r.read(ctx); {
	case isBrokenPipe(err) || context.Cause(ctx) == errOutputClosed: // as under "head"
		return nil
	case err == nil:
	case ctx.Err() != context.DeadlineExceeded:
		return err
	case c.count > 0:
		return joinErrors(fmt.Errorf("found %d of %s in %s within %s", r.printed, textfmt.Count(int(c.count), "record"), client.place(topic), c.timeout), r.gaps(ctx))
	case !c.follow:
		return fmt.Errorf("did not reach the end of %s within %s", client.place(topic), c.timeout)
	}
	return r.gaps(ctx)
}

// reading is one run of a consumer.
type reading struct {
	*consumer
	env     Env
	client  *client
	topic   string
	printer *printer
	cursor  string // empty before the first page
	printed int64

	snapshot   *snapshot // nil with -follow, and if one page has all records
	loss       string    // the first one that the snapshot has found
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
		info, _ := r.client.describe(context.WithoutCancel(ctx), r.topic)
		r.unreadable = info.unreadable(r.partition)
	}
	switch {
	case r.loss != "":
		return fmt.Errorf("the output is incomplete, because %s while consume was reading", r.loss)
	case r.unreadable != "" && r.remaining() > 0:
		return fmt.Errorf("the output is incomplete, because %s", r.unreadable)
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
	var info topicInfo
	if needsLimit || needsSubjects {
		if info, err = r.client.describe(ctx, r.topic); err != nil {
			return false, err
		}
	}
	if needsLimit {
		if err := r.limit(&p, info); err != nil {
			return false, err
		}
	}
	r.cursor, r.printed = p.Resume, r.printed+int64(len(p.Records))
	return p.Next != "", r.printer.print(p.Records, info.Subjects)
}

// limit applies the snapshot to a page. It takes the snapshot after the first page, so that the end
// cannot precede a start such as "-from -3". Nothing has been printed by then.
func (r *reading) limit(p *page, now topicInfo) error {
	if r.snapshot == nil {
		r.snapshot = newSnapshot(now, r.committed)
	}
	r.loss = cmp.Or(r.loss, r.snapshot.loss(p, now))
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
