package fakekafka_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

func TestDumpAndLoadKeepEveryByte(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("from", 2), fk.Topic("to", 2))
	binary := []byte{0, 0xff, '\n', 0xc3}
	require.NoError(t, k.Topic("from").Produce(
		fk.KV("ada", "<ü>").With("a", "1").On(0).At(time.UnixMilli(1700000000123)),
		fk.KV("", ""), fk.Tombstone("gone"), fk.V("null"), fk.V("{ \"a\":\r\n1 }\u2028"),
		fk.Record{Key: binary, Value: binary, Headers: []fk.Header{{Key: "h", Value: binary}, {Key: "h"}, {Value: []byte{}}}}.On(1),
	))
	var dump bytes.Buffer
	require.NoError(t, k.Topic("from").Dump(&dump))
	require.Contains(t, dump.String(), `{"partition":0,"offset":0,"timestamp":"2023-11-14T22:13:20.123Z","key":"ada","value":"<ü>","headers":[{"key":"a","value":"1"}]}`+"\n")
	require.Contains(t, dump.String(), `"value_base64":"AP8Kww=="`)
	path := filepath.Join(t.TempDir(), "dump.jsonl")
	require.NoError(t, os.WriteFile(path, dump.Bytes(), 0o600))
	require.NoError(t, k.Topic("to").LoadFile(path))
	require.Equal(t, k.Topic("from").Records(), k.Topic("to").Records())
}

func TestLoadAcceptsFilesAsSaved(t *testing.T) {
	t.Parallel()
	const a, b = `{"key":"a","value":{"n": 1.0},"headers":{"z":"1","y":"2"}}`, `{"value":"\ud83d\ude00"}`
	for name, text := range map[string]string{
		"no final newline": a + "\n" + b,
		"BOM and CRLF":     "\ufeff" + a + "\r\n\r\n \t\r\n" + b + "\r\n",
		"CR":               a + "\r" + b + "\r",
		"UTF-16":           "\xff\xfe" + strings.Join(strings.Split(a+"\r\n"+b, ""), "\x00") + "\x00",
	} {
		topic := topicWith(t)
		require.NoError(t, topic.Load(strings.NewReader(text)), name)
		topic.RequireRecords(t, fk.InOrder(fk.KV("a", `{"n":1.0}`).With("z", "1").With("y", "2"), fk.V("😀")))
		topic.RequireNoMore(t)
	}
}

func TestLoadReadsKcatOutput(t *testing.T) {
	t.Parallel()
	topic := topicWith(t)
	require.NoError(t, topic.Load(strings.NewReader(
		`{"topic":"prod","partition":0,"offset":7,"tstype":"create","ts":1700000000123,"broker":1,"headers":["a","1","b",null],"key":null,"payload":"\u0000`+"\xff"+`\n\\`+"\xc3"+`"}`)))
	topic.RequireRecords(t, fk.InOrder(fk.Record{
		Value: []byte("\x00\xff\n\\\xc3"), Headers: []fk.Header{{Key: "a", Value: []byte("1")}, {Key: "b"}}, Timestamp: time.UnixMilli(1700000000123),
	}))
}

func TestLoadRejectsBadLineAndLoadsNothing(t *testing.T) {
	t.Parallel()
	k, err := fk.New(fk.Topic("o", 2, fk.With("cleanup.policy", "compact"), fk.With("max.message.bytes", "1000")))
	require.NoError(t, err)
	defer k.Close()
	const good = `{"topic":"o","partition":0,"key":"k","value":"v"}` + "\r\n\r\n"
	for line, want := range map[string]string{
		`{"value":`:                        "one complete JSON object",
		`{"value":1} {"value":2}`:          "one complete JSON object",
		`{"value":"no key","partition":1}`: "the topic rejects the record: a compacted topic requires a record key",
		`{"key":1,"value":"` + strings.Repeat("x", 1000) + `"}`: "the topic rejects the record",
		`[1]`:                                  "expected a JSON object",
		`null`:                                 "expected a JSON object",
		`{"key":"k"}`:                          `"value" is missing`,
		`{"vaule":1}`:                          `field "vaule": unknown`,
		`{"value":1,"value_base64":""}`:        "repeats",
		`{"value_base64":"*"}`:                 "base64",
		`{"value":1,"partition":2}`:            "has no partition 2",
		`{"value":1,"partition":-1}`:           "0 or more",
		`{"value":1,"timestamp":"01/02/2024"}`: "RFC 3339",
		`{"value":1,"headers":["a"]}`:          `field "headers"`,
		`{"value":1,"topic":"other"}`:          "one file per topic",
		"{\"value\":\"caf\xe9\"}":              "invalid UTF-8",
	} {
		err := k.Topic("o").Load(strings.NewReader(good + line))
		require.ErrorContains(t, err, "line 3", line)
		require.ErrorContains(t, err, want)
	}
	require.ErrorIs(t, k.Topic("o").Load(io.MultiReader(strings.NewReader(good), iotest.ErrReader(io.ErrClosedPipe))), io.ErrClosedPipe)
	require.ErrorIs(t, k.Topic("o").LoadFile(filepath.Join(t.TempDir(), "none")), os.ErrNotExist)
	require.Empty(t, k.Topic("o").Records())
}
