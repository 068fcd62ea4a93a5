package promise_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/promise"
)

func reference(t *testing.T, id string, records ...fk.Record) *promise.Reference {
	identify, err := promise.ParseIdentity(id)
	require.NoError(t, err)
	ref, err := promise.NewReference(records, identify)
	require.NoError(t, err)
	return ref
}

// keyed makes records from words such as "a1": key a, value 1.
func keyed(words string) (records []fk.Record) {
	for w := range strings.FieldsSeq(words) {
		records = append(records, fk.KV(w[:1], w[1:]))
	}
	return records
}

func TestIdentities(t *testing.T) {
	for _, c := range []struct {
		id              string
		r, same, differ fk.Record
	}{
		{"", fk.KV("a", "1"), fk.KV("a", "1").With("trace", "x"), fk.KV("b", "1")},
		{"content", fk.V(`{"a":1,"b":2}`), fk.V(`{ "b":2, "a":1 }`), fk.V(`{"a":1,"b":3}`)},
		{"content", fk.Tombstone("a"), fk.Tombstone("a"), fk.KV("a", "")},
		{"key", fk.KV("a", "1"), fk.KV("a", "2"), fk.KV("b", "1")},
		{"header:id", fk.V("1").With("id", "7"), fk.V("2").With("id", "7"), fk.V("1")},
		{"json:id", fk.V(`{"id":9007199254740993}`), fk.V(`{"id":9007199254740993,"at":1}`), fk.V(`{"id":9007199254740992}`)},
		{"json:$.items[1].sku", fk.V(`{"items":[1,{"sku":"x"}]}`), fk.V(`{"items":[2,{"sku":"x"}]}`), fk.V(`{"items":[1]}`)},
	} {
		ref := reference(t, c.id, c.r)
		require.Empty(t, ref.Missing([]fk.Record{c.same})+ref.Surplus([]fk.Record{c.same}), c.id)
		require.NotEmpty(t, ref.Missing([]fk.Record{c.differ}), c.id)
		require.NotEmpty(t, ref.Surplus([]fk.Record{c.differ}), c.id)
	}
	for _, bad := range []string{"value", "header", "header:", "json:a..b", "key:a"} {
		_, err := promise.ParseIdentity(bad)
		require.Error(t, err, bad)
	}
}

func TestEqualRecordsAreCounted(t *testing.T) {
	ref := reference(t, "", keyed("a1 a1")...)
	require.Contains(t, ref.Missing(keyed("a1")), "(1 of 2)")
	require.Empty(t, ref.Missing(keyed("a1 a1 a1"))+ref.Surplus(keyed("a1 a1")))
	require.Contains(t, ref.Surplus(keyed("a1 a1 a1")), "(3 times instead of 2)")
}

func TestOrder(t *testing.T) {
	for ref, outputs := range map[string]map[string]bool{
		"a1 b1 a2 a3": {"b1 a1 a2 a3": true, "a1 a2 a1 a2 a3": true, "a1 a3": true, "a1 a9 a2": true, "a2 a1": false, "a1 a3 a2 a3": false},
		"a1 a2 a1":    {"a1 a2 a1": true, "a2 a1": false},
	} {
		for output, ordered := range outputs {
			require.Equal(t, ordered, reference(t, "", keyed(ref)...).Reordered(keyed(output)) == "", output)
		}
	}
	require.Empty(t, reference(t, "", fk.V("1"), fk.V("2")).Reordered([]fk.Record{fk.V("2"), fk.V("1")}))

	_, split := promise.SplitKey([]fk.Record{fk.KV("a", "1").On(0), fk.KV("b", "1").On(1), fk.V("1").On(0), fk.V("2").On(1)})
	require.False(t, split)
	_, split = promise.SplitKey([]fk.Record{fk.KV("a", "1").On(0), fk.KV("a", "2").On(1)})
	require.True(t, split)
}

func TestVariation(t *testing.T) {
	first := []fk.Record{fk.KV("x1", "same").With("id", "1"), fk.KV("x2", "same").With("id", "2")}
	ref := reference(t, "", first...)
	text, _ := ref.Variation([]fk.Record{first[1], first[0]})
	require.Empty(t, text)

	text, stable := ref.Variation([]fk.Record{first[0].WithKey("y1"), first[1].WithKey("y2")})
	require.Equal(t, "these fields vary:\n  - \"key\": \"x1\", then \"y1\"", text)
	require.Equal(t, []string{"header:id"}, stable)

	text, _ = ref.Variation(first[:1])
	require.Contains(t, text, "the first has 2 records and the second has 1")
}

func TestMessagesAreBounded(t *testing.T) {
	var records []fk.Record
	for i := range 100 {
		records = append(records, fk.V(strings.Repeat("x\n", 1000+i)))
	}
	text := reference(t, "", records...).Missing(nil)
	require.Equal(t, 11, strings.Count(text, "\n"))
	require.Less(t, len(text), 3000)
}
