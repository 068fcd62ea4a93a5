package api

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
	"github.com/fakekafka/fakekafka/web/internal/guard"
)

var errBodyTooLarge = withStatus(http.StatusRequestEntityTooLarge, fmt.Errorf("the request body exceeds %d MiB", guard.MaxBody>>20))

// decode reads a JSON body. An empty body counts as {}, and an unknown field is an error.
func decode(r *http.Request, into any) error {
	body, err := readBody(r)
	if err := cmp.Or(err, roomForElements(r, body)); err != nil {
		return err
	}
	return unmarshal(body, into)
}

func readBody(r *http.Request) ([]byte, error) {
	body := bytes.NewBuffer(make([]byte, 0, min(r.ContentLength, guard.MaxBody)+bytes.MinRead))
	_, err := body.ReadFrom(textfile.NewReader(r.Body))
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, errBodyTooLarge
	}
	return body.Bytes(), err
}

// unmarshal is decode for a body that has been read.
func unmarshal(body []byte, into any) error {
	if body = bytes.TrimSpace(body); len(body) == 0 {
		return nil
	}
	if bytes.IndexByte(body, 0) >= 0 {
		return errors.New("invalid request body: JSON must be encoded as UTF-8")
	}
	d := json.NewDecoder(bytes.NewReader(body))
	d.DisallowUnknownFields()
	var wrongType *json.UnmarshalTypeError
	switch err := d.Decode(into); {
	case errors.As(err, &wrongType):
		return fmt.Errorf("invalid request body: unexpected %.80s for %.80s; see /openapi.yaml", wrongType.Value, cmp.Or(wrongType.Field, "the body"))
	case err != nil:
		return fmt.Errorf("invalid request body: %.300s", strings.TrimPrefix(err.Error(), "json: "))
	case d.InputOffset() < int64(len(body)):
		return errors.New("invalid request body: more data follows the JSON value")
	}
	return nil
}

// withinField completes the path in an error of an UnmarshalJSON method, which package json leaves as it is.
func withinField(name string, err error) error {
	if wrongType, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		wrongType.Field = strings.TrimSuffix(name+"."+wrongType.Field, ".")
	}
	return err
}

// noBody checks that the body of a request without parameters is empty.
func noBody(r *http.Request) error { return decode(r, &struct{}{}) }

// query reads URL parameters and keeps the first error. An empty parameter counts as absent.
type query struct {
	url.Values
	err error
}

// listParameters have comma-separated values.
var listParameters = []string{"offsets", "only", "topics"}

// parseQuery rejects what a route would silently ignore: an unknown parameter, such as a misspelled
// filter, and a second value of a parameter. Every route with parameters calls it.
func parseQuery(r *http.Request, known ...string) *query {
	values, err := url.ParseQuery(r.URL.RawQuery)
	for _, name := range sorted.Keys(values) {
		if !slices.Contains(known, name) {
			err = cmp.Or(err, fmt.Errorf("unknown parameter %.80q; the parameters are %s", name, strings.Join(known, ", ")))
		}
		err = cmp.Or(err, checkOneValue(name, values[name]))
	}
	return &query{values, err}
}

// checkOneValue accepts a repetition that is empty or equal to the first value, because the route
// loses nothing by ignoring it. It also accepts a second timeout, because a test's helper may append
// a default one, and a timeout does not select what an assertion checks.
func checkOneValue(name string, given []string) error {
	isOther := func(value string) bool { return value != "" && value != given[0] }
	switch {
	case name == "timeout" || !slices.ContainsFunc(given, isOther):
		return nil
	case slices.Contains(listParameters, name):
		return fmt.Errorf("give %s once, as a comma-separated list", name)
	}
	return fmt.Errorf("give %.80s once; send one request for each value", name)
}

func (q *query) integer(name string, fallback, low, high int64) int64 {
	if q.Get(name) == "" {
		return fallback
	}
	n, err := strconv.ParseInt(q.Get(name), 10, 64)
	if err != nil || n < low || n > high {
		q.err = cmp.Or(q.err, fmt.Errorf("%s must be an integer from %d to %d", name, low, high))
	}
	return n
}

// text reads a required parameter.
func (q *query) text(name string) string {
	if q.Get(name) == "" {
		q.err = cmp.Or(q.err, fmt.Errorf("the parameter %s is required", name))
	}
	return q.Get(name)
}

// natural reads a required integer from 0 to high.
func (q *query) natural(name string, high int64) int64 {
	q.text(name)
	return q.integer(name, 0, 0, high)
}

// partition reads the required parameters topic and partition.
func (q *query) partition() (topic string, partition int32) {
	return q.text("topic"), int32(q.natural("partition", math.MaxInt32))
}

// offsets reads the required list of offsets.
func (q *query) offsets() (offsets []int64) {
	for text := range strings.SplitSeq(q.text("offsets"), ",") {
		offset, err := strconv.ParseUint(text, 10, 63)
		if err != nil {
			q.err = cmp.Or(q.err, errors.New("offsets must be a comma-separated list of offsets, such as 0,1,2"))
			return nil
		}
		offsets = append(offsets, int64(offset))
	}
	return offsets
}

// topics reads an optional list of topics.
func (q *query) topics(name string) []string {
	if q.Get(name) == "" {
		return nil
	}
	topics := strings.Split(q.Get(name), ",")
	if slices.Contains(topics, "") {
		q.err = cmp.Or(q.err, fmt.Errorf("%s must be a comma-separated list of topics", name))
	}
	return topics
}

// instant reads RFC 3339 or Unix milliseconds. It moves an earlier time to the Unix epoch, because
// negative timestamps have special meanings in Kafka.
func (q *query) instant(name string) time.Time {
	text := strings.ReplaceAll(q.Get(name), " ", "+") // the unescaped + of a zone arrives as a space
	millis, err := strconv.ParseInt(cmp.Or(text, "0"), 10, 63)
	if t, notRFC := time.Parse(time.RFC3339, text); notRFC == nil {
		millis = t.UnixMilli()
	} else if err != nil {
		q.err = cmp.Or(q.err, fmt.Errorf("%s must be Unix milliseconds or RFC 3339, such as 2026-01-02T15:04:05Z", name))
	}
	return time.UnixMilli(max(millis, 0))
}

// choice returns one of the options. The first is the default.
func (q *query) choice(name string, options ...string) string {
	value := cmp.Or(q.Get(name), options[0])
	if !slices.Contains(options, value) {
		q.err = cmp.Or(q.err, fmt.Errorf("%s must be %s", name, strings.Join(options, " or ")))
	}
	return value
}

func parseDuration(name, text string) (time.Duration, error) {
	d, err := time.ParseDuration(strings.ReplaceAll(text, " ", ""))
	if err != nil || d < 0 {
		return 0, fmt.Errorf("%s must be a duration such as 500ms, 46s or 24h, not %.80q", name, text)
	}
	return d, nil
}
