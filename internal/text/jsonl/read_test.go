package jsonl

import (
	"bytes"
	"encoding/json"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

// readAll reads text at once and byte by byte, and requires the same result.
func readAll(t *testing.T, text, words string) (records []Record, warnings []string, err error) {
	t.Helper()
	var format Format
	if words != "" {
		require.NoError(t, format.Set(words))
	}
	read := func(input io.Reader) (records []Record, warnings []string, _ error) {
		r := NewReader(input, Options{Format: format, Warn: func(text string) { warnings = append(warnings, text) }})
		for {
			record, err := r.Next()
			if err == io.EOF {
				return records, warnings, nil
			} else if err != nil {
				return records, warnings, err
			}
			records = append(records, record)
		}
	}
	records, warnings, err = read(strings.NewReader(text))
	slowRecords, _, slowErr := read(iotest.OneByteReader(strings.NewReader(text)))
	require.Equal(t, records, slowRecords)
	require.Equal(t, err, slowErr)
	return records, warnings, err
}

var asJSON = Form{IsJSON: true}

func TestLayouts(t *testing.T) {
	const a, b = `{"key":"a","value":{"s":"} \"[","n":[1,{"m":2}]}}`, `{"value":"b\\"}`
	indent := func(text string) string {
		var out bytes.Buffer
		require.NoError(t, json.Indent(&out, []byte(text), "", "  "))
		return out.String()
	}
	for name, c := range map[string]struct {
		text  string
		lines [2]int
	}{
		"lines":          {a + "\n" + b, [2]int{1, 2}},
		"CRs before LF":  {a + "\r\r\n" + b, [2]int{1, 2}},
		"indented":       {indent(a) + "\n" + indent(b) + "\n", [2]int{1, 13}},
		"indented, CRLF": {strings.ReplaceAll(indent(a)+"\n"+indent(b), "\n", "\r\n"), [2]int{1, 13}},
		"indented, CR":   {strings.ReplaceAll(indent(a)+"\n"+indent(b), "\n", "\r"), [2]int{1, 13}},
		"array":          {"[" + a + "," + b + "]", [2]int{1, 1}},
		"indented array": {indent("[" + a + "," + b + "]"), [2]int{2, 14}},
		"several arrays": {"[" + a + "]\n[]\n[" + b + "]\n", [2]int{1, 3}},
		"UTF-16BE array": {"\xfe\xff\x00" + strings.Join(strings.Split("["+a+",\n"+b+"]", ""), "\x00"), [2]int{1, 2}},
	} {
		records, warnings, err := readAll(t, c.text, "")
		require.NoError(t, err, name)
		require.Empty(t, warnings, name)
		element := map[string]int{"array": 2}[name]
		require.Equal(t, []Record{
			{Key: []byte("a"), Value: []byte(`{"s":"} \"[","n":[1,{"m":2}]}`), ValueForm: asJSON, Line: c.lines[0]},
			{Value: []byte(`b\`), Line: c.lines[1], Element: element},
		}, records, name)
	}
}

// blocked fails the test where a pipe would block.
type blocked struct{ t *testing.T }

func (b blocked) Read([]byte) (int, error) {
	b.t.Fatal("the reader waits for more input")
	return 0, nil
}

func TestNextDoesNotWaitForMoreInput(t *testing.T) {
	next := func(text string) (Record, error) {
		return NewReader(io.MultiReader(strings.NewReader(text), blocked{t}), Options{}).Next()
	}
	const object = `{"value":"a"}`
	for _, text := range []string{object, "[" + object, "{\n\"value\": \"a\"\n}", "\xff\xfe" + strings.Join(strings.Split(object, ""), "\x00") + "\x00"} {
		r, err := next(text)
		require.NoError(t, err)
		require.Equal(t, "a", string(r.Value))
	}
	for _, text := range []string{"{\"value\":\"a\n", "{\"value\":1\n" + object, "hello\n"} {
		_, err := next(text)
		require.ErrorContains(t, err, "line 1")
	}
}

func TestErrors(t *testing.T) {
	const good = `{"value":"a"}` + "\n"
	for _, c := range []struct{ text, format, want string }{
		{good + `{"value":` + "\n" + good + good, "", `line 2: invalid character '{' after object key:value pair on line 4`},
		{good + "{\n\"key\": 1\n\"value\": 2\n}", "", "line 2: invalid character '\"' after object key:value pair on line 4"},
		{good + "{\"value\":\"a\tb\"}\n", "", `line 2, byte 12: invalid character '\t' in string`},
		{good + `{"value":x}`, "", "line 2, byte 10: invalid character 'x'"},
		{good + `{"value":“x”}`, "", "line 2, byte 10: invalid character '“'"},
		{good + "[\n" + good, "", "line 2: the input ends inside the array"},
		{"[" + good + good + "]", "", `line 2: expected "," or "]"`},
		{`[{"value":"a"},{"value":x}]`, "", "line 1, element 2: invalid character 'x'"},
		{`[{"value":"a"},{"value":"b"},{}]`, "", `line 1, element 3: the field "value" is missing`},
		{`{"value":"a","partition":1.5}`, "", "expected an integer"},
		{"[" + good + ",\n]", "", `line 3: expected another element after ","`},
		{"[,]", "", "line 1"},
		{"]", "", "line 1"},
		{"\xff", "", "line 1"},
		{`{"value":` + strings.Repeat("[", 20000) + strings.Repeat("]", 20000) + "}", "", "exceeded max depth"},
		{`{"id":1,"value":2}`, "", `field "id": unknown in an envelope, but "value" suggests one; correct the field, or use -load-format events`},
		{`{"Key":"k","Value":"v"}`, "", "-load-format events"},
		{`{"key":"k","vaule":"v"}`, "", `field "vaule": unknown`},
		{`{"vaule":"v"}` + "\n" + good, "", "line 2: this object is an envelope, but the first one is an event"},
		{good + `{"id":1}`, "", "for plain events use -load-format events"},
		{`{"id":1}`, "envelopes", `field "id": unknown`},
		{`"text"`, "", "-load-format events"},
		{"{\"id\":\"caf\xe9\"}", "events", "invalid UTF-8"},
		{`{"id":1}`, "key:id.x", `no field "id.x"`},
		{`{"key":"k","partition":0}`, "", `"value" is missing`},
		{`{"topic":"t","value_size":3,"timestamp":1,"partition":0,"offset":0}`, "", "--meta-only"},
		{`{"value":"a","timestamp":1760000000.5}`, "", "looks like seconds; -load-format seconds"},
		{`{"value":"a","timestamp":"1760000000"}`, "", "looks like seconds; -load-format seconds"},
		{`{"value":"a","timestamp":1760000000000}`, "seconds", "too large"},
	} {
		_, _, err := readAll(t, c.text, c.format)
		require.ErrorContains(t, err, c.want)
	}
}

func TestWarningsNameTheDecidingWord(t *testing.T) {
	for _, c := range []struct{ line, want, word, before, after string }{
		{`{"id": "o-1", "timestamp": 5}`, `no "value"`, "events", `{"id":"o-1","timestamp":5}`, `{"id":"o-1","timestamp":5}`},
		{`{"ts":5,"value":21.5}`, "an envelope or an event", "events", "21.5", `{"ts":5,"value":21.5}`},
		{`{"ts":5,"broker":"north","value":1}`, "an envelope or an event", "events", "1", `{"ts":5,"broker":"north","value":1}`},
		{`{"key":"k","tstype":"local","value":"on"}`, "an envelope or an event", "envelopes", "on", "on"},
		{`{"offset":3,"value":"on"}`, "an envelope or an event", "events", "on", `{"offset":3,"value":"on"}`},
		{`{"partition":0,"offset":3,"value":1}`, "an envelope or an event", "envelopes", "1", "1"},
		{`{"broker":"north","payload":"on"}`, "an envelope or an event", "envelopes", "on", "on"},
		{`{"topic":"a","payload":"on"}`, "an envelope or an event", "envelopes", "on", "on"},
		{`{"topic":"a","partition":0,"offset":7,"timestamp":1760000000000}`, "no key and no value", "envelopes", "", ""},
		{`{"value":"a","timestamp":1760000000}`, "looks like seconds", "seconds", "a", "a"},
		{`{"value":"a","timestamp":1760000000}`, "year 1970", "milliseconds", "a", "a"},
		{`{"value":"a","timestamp":1760000000000000}`, "looks like microseconds", "microseconds", "a", "a"},
		{`{"value":"\u0000\ufffd"}`, `"value" has replacement`, "lossy", "\x00\ufffd", "\x00\ufffd"},
		{`{"value":"a","headers":[{"key":"h","value":"\ufffd"}]}`, `"headers" has replacement`, "lossy", "a", "a"},
	} {
		text := c.line + "\n" + c.line
		records, warnings, err := readAll(t, text, "")
		require.NoError(t, err)
		require.Equal(t, c.before, string(records[1].Value))
		require.Len(t, warnings, 1, c.line)
		require.Regexp(t, "^line 1: .*"+c.want+".*-load-format "+c.word, warnings[0])

		records, warnings, err = readAll(t, text, c.word)
		require.NoError(t, err)
		require.Equal(t, c.after, string(records[1].Value))
		require.Empty(t, warnings, c.line)
	}
}

func TestEnvelopesGetNoWarning(t *testing.T) {
	for _, line := range []string{
		`{"topic":"t","partition":0,"offset":3,"tstype":"create","ts":1760000000000,"broker":1,"key":null,"payload":"1"}`,
		`{"topic":"t","value":"1","timestamp":1760000000000,"partition":0,"offset":3}`,
		`{"key":"k","offset":3,"value":1}`, `{"partition":1,"value":1}`, `{"value":"1"}`,
	} {
		records, warnings, err := readAll(t, line, "")
		require.NoError(t, err)
		require.Empty(t, warnings, line)
		require.Equal(t, "1", string(records[0].Value))
	}
}

func TestEvents(t *testing.T) {
	records, _, err := readAll(t, `[{"user": {"id": 7}, "value": 1}, {"user.id": "ada"}, {"user": {"id": null}}]`, "key:user.id")
	require.NoError(t, err)
	require.Equal(t, []Record{
		{Key: []byte("7"), Value: []byte(`{"user":{"id":7},"value":1}`), ValueForm: asJSON, Line: 1},
		{Key: []byte("ada"), Value: []byte(`{"user.id":"ada"}`), ValueForm: asJSON, Line: 1, Element: 2},
		{Value: []byte(`{"user":{"id":null}}`), ValueForm: asJSON, Line: 1, Element: 3},
	}, records)

	records, warnings, err := readAll(t, "\"a\"\n[[1, 2]]\n[3]\nnull", "events")
	require.NoError(t, err)
	require.Equal(t, []Record{
		{Value: []byte("a"), Line: 1}, {Value: []byte("[1,2]"), ValueForm: asJSON, Line: 2}, {Value: []byte("3"), ValueForm: asJSON, Line: 3}, {Line: 4},
	}, records)
	require.Len(t, warnings, 1)
	require.Contains(t, warnings[0], "line 3: the input has several arrays")
}

// rpk omits a null value and prints an empty one.
func TestRpkTombstone(t *testing.T) {
	const rest = `"timestamp":1760000000000,"partition":0,"offset":0}` + "\n"
	records, warnings, err := readAll(t, `{"topic":"t","key":"a",`+rest+`{"topic":"t",`+rest+`{"topic":"t","value":"",`+rest, "")
	require.NoError(t, err)
	require.Empty(t, warnings)
	require.Equal(t, "a", string(records[0].Key))
	require.Equal(t, [][]byte{nil, nil, {}}, [][]byte{records[0].Value, records[1].Value, records[2].Value})
}

func TestTimestampForms(t *testing.T) {
	for format, texts := range map[string][]string{
		"": {
			`1700000000123`, `"2023-11-14T22:13:20.123Z"`, `"2023-11-14 23:13:20.123+01:00"`, `"1700000000123"`, `1.700000000123e12`,
			`"2023-11-14T22:13:20.123+0000"`, `"2023-11-14T16:43:20,123-0530"`, `"2023-11-14 23:13:20.123456+01"`, `"2023-11-14t22:13:20.123z"`,
			`"2023-11-14 22:13:20.123 UTC"`, `"2023-11-14 23:13:20.123 +0100 CET"`, `"2023-11-14T23:13:20.123+01:00[Europe/Paris]"`,
		},
		"seconds":      {`1700000000.123`, `"2023-11-14T22:13:20.123Z"`},
		"microseconds": {`1700000000123999`},
		"nanoseconds":  {`1700000000123999999`},
	} {
		for _, text := range texts {
			records, warnings, err := readAll(t, `{"value":"a","timestamp":`+text+"}", format)
			require.NoError(t, err)
			require.Empty(t, warnings, text)
			require.Equal(t, int64(1700000000123), records[0].Timestamp.UnixMilli(), text)
		}
	}
	// A time without an offset is ambiguous.
	for _, text := range []string{`"2023-11-14 22:13:20"`, `"2023-11-14 22:13:20 CST"`, `"2023-11-14 22:13:20 GMT +0200"`, `"20231114"`, `"NaN"`, `1e400`, `true`, `{}`} {
		_, _, err := readAll(t, `{"value":"a","timestamp":`+text+"}", "")
		require.ErrorContains(t, err, "RFC 3339", text)
	}
}

func TestPartitionForms(t *testing.T) {
	for _, text := range []string{`10`, `10.0`, `"10"`} {
		records, _, err := readAll(t, `{"value":"a","partition":`+text+"}", "")
		require.NoError(t, err)
		require.Equal(t, new(int32(10)), records[0].Partition)
	}
}

func TestFormatWords(t *testing.T) {
	var f Format
	require.NoError(t, f.Set("events, key:a.b,seconds"))
	require.Equal(t, "key:a.b,seconds", f.String())
	require.NoError(t, f.Set("envelopes,lossy"))
	require.Equal(t, "envelopes,seconds,lossy", f.String())
	for _, words := range []string{"", "json", "key:", "envelopes,events", "key:a,envelopes", "key:a,key:b", "seconds,nanoseconds"} {
		require.Error(t, f.Set(words), words)
	}
}

// FuzzReader compares the parts that take JSON apart with encoding/json.
func FuzzReader(f *testing.F) {
	for _, seed := range []string{
		`"\ud83d\ude00\ud83d\u0041\ude00\/\b\f\n\r\t\"\\"`, `{ "a" : [ 1 , true , { "b" : null } ] , "c d":-1e3}`,
		`[{"value":1,"headers":[{"key":"a","value":2}]},{"value_base64":"AA==","ts":1}]`,
		"{\"a\":\"<\u2028\u2029\\u2028\\u00e9\",\"a\":1.50}",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		_, _, _ = readAll(t, text, "")
		_, _, _ = readAll(t, text, "key:a.b")
		var want bytes.Buffer
		if json.Compact(&want, []byte(text)) != nil || strings.ToValidUTF8(text, "") != text {
			return
		}
		records, _, err := readAll(t, `{"value":`+text+`,"key":`+text+"}", "")
		if err != nil {
			require.ErrorContains(t, err, "exceeded max depth")
			return
		}
		wantText := want.String()
		if c := wantText[0]; c == '"' || c == 'n' {
			wantText = ""
			require.NoError(t, json.Unmarshal([]byte(text), &wantText))
		}
		require.Equal(t, wantText, string(records[0].Value))
		require.Equal(t, wantText, string(records[0].Key))
		if line, err := records[0].MarshalJSON(); err == nil { // it fails beyond the limit of nesting
			again, _, err := readAll(t, string(line), "envelopes")
			require.NoError(t, err)
			require.Equal(t, records, again)
		}
	})
}
