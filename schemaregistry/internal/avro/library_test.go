package avro

import (
	"encoding/binary"
	"encoding/hex"
	"fmt"
	"math/rand/v2"
	"strconv"
	"testing"

	"github.com/stretchr/testify/require"
	library "github.com/twmb/avro"
)

func TestDecimalsAgreeWithTheLibrary(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	for size := range 40 {
		for _, scale := range []int{0, 1, 18, 100} {
			data := make([]byte, size)
			_, _ = random.Read(data)
			text, err := appendDecimal(nil, &node{precision: 100, scale: scale}, data)
			require.NoError(t, err)
			require.Equal(t, library.RatFromBytes(data, scale).FloatString(scale), string(text), "%x", data)
		}
	}
}

// requireLibraryAgrees requires that the library reads a payload and writes the same bytes again.
func requireLibraryAgrees(t *testing.T, s *schema, payload []byte) {
	if s.root.kind == "bytes" {
		payload = append(binary.AppendVarint(nil, int64(len(payload))), payload...)
	}
	compiled := compile(t, s.root)
	var value any
	rest, err := compiled.Decode(payload, &value, library.TaggedUnions())
	require.NoError(t, err)
	require.Empty(t, rest)
	again, err := compiled.Encode(value)
	require.NoError(t, err)
	require.Equal(t, hex.EncodeToString(again), hex.EncodeToString(payload))
}

// compile gives the library a schema with the same binary encoding as root, and nothing else. It
// includes the referenced types under generated names, so two versions of one type do not clash.
// A map becomes a list of entries, because the library writes a Go map in random order.
func compile(t *testing.T, root *node) *library.Schema {
	w := wireWriter{names: map[*node]string{}}
	w.node(root)
	compiled, err := library.Parse(string(w.out))
	require.NoError(t, err)
	return compiled
}

func wireField(i int) string { return "f" + strconv.Itoa(i) }

// wireLabel returns the name that selects n as a branch of a union.
func wireLabel(names map[*node]string, n *node) string {
	if name, ok := names[n]; ok {
		return name
	}
	return n.kind
}

type wireWriter struct {
	names map[*node]string
	out   []byte
}

func (w *wireWriter) printf(text string, args ...any) { w.out = fmt.Appendf(w.out, text, args...) }

// list writes an array of n items.
func (w *wireWriter) list(n int, item func(i int)) {
	w.printf("[")
	for i := range n {
		if i > 0 {
			w.printf(",")
		}
		item(i)
	}
	w.printf("]")
}

func (w *wireWriter) node(n *node) {
	switch {
	case w.names[n] != "" || primitives[n.kind]:
		w.printf("%q", wireLabel(w.names, n))
	case n.kind == "union":
		w.list(len(n.branches), func(i int) { w.node(n.branches[i]) })
	case n.kind == "array":
		w.printf(`{"type":"array","items":`)
		w.node(n.element)
		w.printf("}")
	default:
		w.definition(n)
	}
}

func (w *wireWriter) definition(n *node) {
	name := "T" + strconv.Itoa(len(w.names))
	w.names[n] = name
	w.printf(`{"name":%q,`, name)
	switch n.kind {
	case "fixed":
		w.printf(`"type":"fixed","size":%d`, n.size)
	case "enum":
		w.printf(`"type":"enum","symbols":`)
		w.list(max(len(n.symbols), 1), func(i int) { w.printf(`"s%d"`, i) })
	case "record":
		w.printf(`"type":"record","fields":`)
		w.list(len(n.fields), func(i int) {
			w.printf(`{"name":%q,"type":`, wireField(i))
			w.node(n.fields[i].typ)
			w.printf("}")
		})
	case "map":
		w.printf(`"type":"record","fields":[{"name":"entries","type":{"type":"array","items":`)
		w.printf(`{"name":"%sEntry","type":"record","fields":[{"name":"key","type":"string"},{"name":"value","type":`, name)
		w.node(n.element)
		w.printf("}]}}}]")
	}
	w.printf("}")
}
