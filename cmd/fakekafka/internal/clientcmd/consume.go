package clientcmd

import (
	"context"
	"errors"
	"flag"
	"fmt"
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
