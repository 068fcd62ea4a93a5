package jsonl

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

// requireHint requires an error with the line, the start of its text, and the hint.
func requireHint(t *testing.T, err error, line int, text string) {
	t.Helper()
	require.Regexp(t, fmt.Sprintf(`^line %d\b`, line), err)
	require.ErrorContains(t, err, fmt.Sprintf("%#q; %s", text[:min(len(text), maxQuoted)], hint))
}

func TestOtherFormatsAreRejectedAtTheFirstLine(t *testing.T) {
	const record = `{"value":"a"}`
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write([]byte(record))
	require.NoError(t, errors.Join(err, w.Close()))
	for _, text := range []string{
		// CSV
		"id,total\no-1,12.5\n", "id,total", "1,2\n3,4\n", ",id\n0,o-1\n", "#,id\n0,o-1\n", "id\ttotal\n", "id|total\n",
		"id;total, net;n\no-1;12,5;1\n", "\"id\";\"gr\xf6\xdfe\"\n", "a|b|c", `a,b,{"c":1}`, "2026-01-02,5\n",
		// keys and values
		`1|{"city": "a"}`, `o-1:{"a":1,"b":2}`, `shop:1::{"a":1}`, "k\t{\"a\":1,\"b\":2}", `"ada",[1,2]`,
		`ada = {"a":1}`, `ada {"a":1}`, "ada:hello", "ada|hello world", "ada\thello",
		// titles and comments
		"Orders of March\nid,total\n", "Orders of March\n" + record, "Orders, March\r\n\r\nBy: Ada\r\n" + record,
		"# Orders\n[\n" + record + "\n]", "// Orders\n{\n\"value\": 1\n}", "# a, b", "// a, b", "# a:b", "2026 orders\n" + record,
		// binary data
		compressed.String(), "PK\x03\x04,\x00", "Obj\x01\x04\x14avro.codec",
		`{"a":1,"b":x}`, strings.Repeat("long ", 100),
	} {
		for _, format := range []string{"", "envelopes", "events"} {
			records, _, err := readAll(t, text, format)
			requireHint(t, err, 1, strings.FieldsFunc(text, func(c rune) bool { return c == '\r' || c == '\n' })[0])
			require.Empty(t, records)
		}
	}
}

func TestErrorShowsTheLine(t *testing.T) {
	const record = `{"value":1}`
	for _, c := range []struct {
		input         string
		records, line int
		text          string
	}{
		{"\ufeffid,total\r\no-1,12.5\r\n", 0, 1, "id,total"},
		{"\n\n\"id\", \"a;b;c\"\r\"o-1\", \"x\"", 0, 3, `"id", "a;b;c"`},
		{"\xff\xfea\x00\t\x00b\x00\n\x00", 0, 1, "a\tb"},
		{"[a,b]", 0, 1, "a,b]"},
		{`{"id":3}|{"id":4}`, 1, 1, `|{"id":4}`},
		{record + ",", 1, 1, ","},
		{record + record, 1, 1, record},
		{"[" + record + "] x", 1, 1, "x"},
		{record + "\na,b", 1, 2, "a,b"},
		{"[\n" + record + ",\n]", 1, 3, "]"},
		{"\ufeff" + record + "\n\ufeff" + record, 1, 2, "\ufeff" + record},
		{record + "\u00a0\n" + record, 1, 1, "\u00a0"},
		{record + "\n\f\n" + record, 1, 2, "\f"},
	} {
		for _, format := range []string{"", "events"} {
			records, _, err := readAll(t, c.input, format)
			requireHint(t, err, c.line, c.text)
			require.Len(t, records, c.records)
		}
	}
}

func TestScalarsAreRecordsOnlyAsEvents(t *testing.T) {
	for _, text := range []string{"\"a,b\"\n1\n", "\"a:b\" \r\n1"} {
		_, _, err := readAll(t, text, "")
		require.ErrorContains(t, err, "line 1: expected a JSON object")
		records, _, err := readAll(t, text, "events")
		require.NoError(t, err)
		require.Len(t, records, 2)
	}
}

func TestReadErrorsAreKept(t *testing.T) {
	events := Options{Format: Format{Shape: Events}}
	_, err := NewReader(iotest.TimeoutReader(strings.NewReader("12")), events).Next()
	require.ErrorIs(t, err, iotest.ErrTimeout)

	// A truncated gzip stream returns this error, which must not pass for the end of the input.
	for _, text := range []string{"1234", "   ", "[  ", `{"a":`} {
		_, err := NewReader(io.MultiReader(strings.NewReader(text), iotest.ErrReader(io.ErrUnexpectedEOF)), events).Next()
		require.Equal(t, &LineError{Line: 1, Err: io.ErrUnexpectedEOF}, err, text)
	}
}

// repeated is input that repeats a byte without an end.
type repeated byte

func (c repeated) Read(p []byte) (int, error) {
	return copy(p, bytes.Repeat([]byte{byte(c)}, len(p))), nil
}

func TestLimitAppliesToEachValue(t *testing.T) {
	long.Only(t)
	s := newScanner(io.MultiReader(
		strings.NewReader("[1,\n\""), io.LimitReader(repeated('x'), maxValue-2), strings.NewReader("\",\n{\"a\":"), repeated('1')))
	for _, size := range []int{1, maxValue} {
		value, err := s.next()
		require.NoError(t, err)
		require.Equal(t, size, len(value))
	}
	_, err := s.next()
	require.EqualError(t, err, "line 3: longer than 128 MiB")
}
