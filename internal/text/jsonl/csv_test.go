package jsonl

import (
	"bytes"
	"compress/gzip"
	"errors"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/stretchr/testify/require"
)

func TestCSVIsNamed(t *testing.T) {
	const commas, semicolons, tabs = "CSV, not JSON; .* --icsv --ojsonl", "semicolons.* --ifs semicolon ", "TSV.* --ifs tab "
	for text, want := range map[string]string{
		"id,total\no-1,12.5\n":                  commas,
		"id,total":                              commas,
		"\ufeffid,total\r\no-1,12.5\r\n":        commas,
		"\n\n\"id\", \"a;b;c\"\r\"o-1\", \"x\"": commas,
		"1,2\n3,4\n":                            commas,
		",id\n0,o-1\n":                          commas,
		"#,id\n0,o-1\n":                         commas,
		"id;total, net;n\no-1;12,5;1\n":         semicolons,
		"\"id\";\"gr\xf6\xdfe\"\n":              semicolons,
		"id\ttotal\n":                           tabs,
		"\xff\xfea\x00\t\x00b\x00\n\x00":        tabs,
		"id|total\n":                            "--ifs pipe ",
		"Orders of March\nid,total\n":           "invalid character 'O'.* if the input is CSV, .*mlr",
	} {
		for _, format := range []string{"", "envelopes", "events"} {
			records, _, err := readAll(t, text, format)
			require.Regexp(t, `^line \d.*`+want, err, "%q", text)
			require.Empty(t, records)
		}
	}
}

func TestOtherInputIsNotCalledCSV(t *testing.T) {
	for _, text := range []string{
		`{"a":1,"b":x}`, "[a,b]", `"a,b"`, "# a, b", "// a, b", "k\t{\"a\":1,\"b\":2}", "PK\x03\x04,\x00", "{\"value\":1}\na,b",
	} {
		_, _, err := readAll(t, text, "")
		require.Error(t, err, text)
		require.NotContains(t, err.Error(), "looks like", text)
	}
	records, _, err := readAll(t, "\"a,b\"\n1\n", "events")
	require.NoError(t, err)
	require.Len(t, records, 2)
}

func TestReadErrorInTheFirstLineIsKept(t *testing.T) {
	_, err := NewReader(iotest.TimeoutReader(strings.NewReader("12")), Options{Format: Format{Shape: Events}}).Next()
	require.ErrorIs(t, err, iotest.ErrTimeout)
}

func TestTitlesAndCompressionAreNamed(t *testing.T) {
	const record, title = `{"value":"a"}`, "text above its JSON; remove the lines before"
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, err := w.Write([]byte(record))
	require.NoError(t, errors.Join(err, w.Close()))
	for text, want := range map[string]string{
		"Orders of March\n" + record:                title,
		"Orders, March\r\n\r\nBy: Ada\r\n" + record: title,
		"# Orders\n[\n" + record + "\n]":            title,
		"// Orders\n{\n\"value\": 1\n}":             title,
		compressed.String():                         "compressed with gzip",
		"PK\x03\x04,\x00":                           "compressed with zip",
		"Obj\x01\x04\x14avro.codec":                 "binary data",
	} {
		_, err := NewReader(strings.NewReader(text), Options{}).Next()
		require.ErrorContains(t, err, want)
		require.NotContains(t, err.Error(), "CSV")
	}
}
