package clientcmd

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/schemaregistry"
)

func TestConsumeWarnsOfALengthPrefix(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("prices", 1), fakekafka.Topic("copy", 1))
	_, err := schemaregistry.Start(t, f.Cluster).Register("prices-value", "AVRO",
		`{"type":"bytes","logicalType":"decimal","precision":9,"scale":2}`)
	require.NoError(t, err)
	// These are 12.30 and -0.01 as 1c0acf7a wrote them, and 12.30 as later releases do.
	const id = "\x00\x00\x00\x00\x01"
	require.NoError(t, f.Topic("prices").Produce(fakekafka.V(id+"\x04\x04\xce"), fakekafka.KV(id+"\x02\xff", id+"\x04\xce")))

	out, notes, err := f.run(t, "", "consume prices")
	require.NoError(t, err)
	require.Equal(t, "2633.74\n12.30\n", out)
	require.Regexp(t, `^.* value at offset 0 .* length prefix.* 12\.30\n.* key at offset 1 .* length prefix.* -0\.01\n$`, notes)

	out, notes, err = f.run(t, "", "consume prices -raw -json")
	require.NoError(t, err)
	require.NotContains(t, out+notes, "length prefix")

	out, _, err = f.run(t, "", "consume prices -json")
	require.NoError(t, err)
	require.Regexp(t, `"value_decode_warning":"[^"]* 12\.30"}\n.*"key_decode_warning":"[^"]* -0\.01"`, out)
	_, _, err = f.run(t, strings.Repeat(out, 6), "produce copy -json")
	require.NoError(t, err)
	require.Equal(t, f.Topic("prices").Records()[0].Value, f.Topic("copy").Records()[0].Value)

	_, notes, err = f.run(t, "", "consume copy")
	require.NoError(t, err)
	require.Equal(t, 10, strings.Count(notes, "length prefix"))
	require.Equal(t, 1, strings.Count(notes, "more records are ambiguous"))
}

func TestJSONOnATerminalHasNoControlCharacters(t *testing.T) {
	t.Parallel()
	text := "é\x7f\u009b31m\u202e\U000e0001"
	quoted := `"` + text + `"`
	r := record{pair: pair{Key: &text, Value: &text}, Headers: []pair{{Key: &text, Value: &text}},
		KeyDecoded: quoted, ValueDecoded: "{" + quoted + ":\n1}", ValueWarning: text}
	printed := func(terminal bool) string {
		var out, notes strings.Builder
		p := newPrinter(Env{Stdout: &out, Stderr: &notes}, format{json: true})
		p.terminal = terminal
		require.NoError(t, p.print([]record{r}, nil))
		require.NotContains(t, notes.String(), "\u009b")
		return out.String()
	}
	require.Equal(t, 7, strings.Count(printed(false), text))
	require.Equal(t, 7, strings.Count(printed(true), `é\u007f\u009b31m\u202e\udb40\udc01`))
	require.JSONEq(t, printed(false), printed(true))
}
