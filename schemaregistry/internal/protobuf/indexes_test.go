package protobuf

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// javaText is canonical, and has a map in the form that Java's serializer sends.
const javaText = `syntax = "proto3";
package shop;

message M {
  repeated .shop.M.StockEntry stock = 1 [(rules).max = 9];
  message Before {
  }
  message StockEntry {
    option map_entry = true;
    string key = 1;
    .shop.M.After value = 2;
  }
  message After {
    int32 n = 1;
  }
}
`

func TestExplicitEntryKeepsItsPlace(t *testing.T) {
	java := mustParse(t, javaText)
	require.Equal(t, javaText, java.Canonical())
	requireRoundTrip(t, java, "", `{"stock":{"a":{"n":1}}}`)
	payload, err := java.Encode([]byte("{}"), "After", format.NoLimit)
	require.NoError(t, err)
	require.Equal(t, fromHex(t, "04 00 04"), payload)

	// As in Confluent's registry, only normalization makes the two notations equal.
	short := mustParse(t, proto3+`message M { message Before {} map<string, After> stock = 1 [(rules).max = 9]; message After { int32 n = 1; } }`)
	require.NotContains(t, short.Canonical(), "StockEntry")
	require.Equal(t, short.Canonical(), java.Normalized())
	require.Equal(t, short.Outline(), java.Outline())
	require.Empty(t, findings(java, short)+findings(short, java))

	// Python's and JavaScript's serializers send a descriptor.
	require.Equal(t, strings.Replace(javaText, " [(rules).max = 9]", "", 1), mustParse(t, short.Serialized()).Canonical())
	last := mustParse(t, proto3+"message M { message N {} map<string, N> m = 1; } message O {}")
	require.Equal(t, last.Canonical(), mustParse(t, last.Serialized()).Canonical())
}

func TestExplicitEntriesInEverySyntax(t *testing.T) {
	for _, text := range []string{
		proto2 + "message M { message O { map<int32, E> m = 1; message N {} } } enum E { Z = 0; }",
		`edition = "2023"; message M { map<string, int32> m = 1 [features.utf8_validation = NONE]; message N {} }`,
	} {
		short := mustParse(t, text)
		explicit := mustParse(t, short.Serialized()).Canonical()
		require.Contains(t, explicit, "message MEntry")
		require.Equal(t, explicit, mustParse(t, explicit).Canonical())
		require.Equal(t, short.Serialized(), mustParse(t, explicit).Serialized())
	}
	mixed := mustParse(t, proto3+`message M { message BEntry { option map_entry = true; bool key = 1; bool value = 2; }
		message N {} map<bool, bool> a = 1; repeated BEntry b = 2; }`)
	require.Regexp(t, `(?s)message BEntry.*message N.*map<bool, bool> a`, mixed.Canonical())

	// The name of this entry would exceed the limit.
	long := mustParse(t, proto3+"message M { map<bool, bool> "+strings.Repeat("m", maxNameBytes)+" = 1; message N {} }")
	require.Equal(t, long.Canonical(), mustParse(t, long.Serialized()).Canonical())
}

func TestIndexesOfEverySerializer(t *testing.T) {
	s := mustParse(t, proto3+`message M { map<int32, int32> a = 1; map<int32, int32> b = 2;
		message Text { string text = 1; } message Count { int32 count = 1; }
		message Flag { bool flag = 2; map<int32, int32> m = 3; message In { int32 in = 1; } message Out { int32 out = 2; } } }`)
	for _, c := range []struct{ writer, payload, message, want string }{
		{"Java", "04 00 04 0a0178", "Text", `{"text":"x"}`},
		{"Java", "04 00 06 0801", "Count", `{"count":1}`},
		{"Java", "06 00 08 02 0801", "Flag.In", `{"in":1}`},
		{"Java with a newer class", "04 00 04 0a0178 7801", "Text", `{"text":"x","@unknown":"eAE="}`},
		{"Java with nothing set", "04 00 04", "Text", `{"text":""}`},
		{"JavaScript", "04 00 00 0a0178", "Text", `{"text":"x"}`},
		{"JavaScript", "04 00 02 0801", "Count", `{"count":1}`},
		{"JavaScript", "04 00 04 1001", "Flag", `{"flag":true,"m":{}}`},
		{"JavaScript", "06 00 04 02 1001", "Flag.Out", `{"out":1}`},
		{"Go with Text between the maps", "04 00 02 0a0178", "Text", `{"text":"x"}`},
		{"Go with Count between the maps", "04 00 04 0801", "Count", `{"count":1}`},
	} {
		decoded, err := s.Decode(fromHex(t, c.payload))
		require.NoError(t, err, c.writer)
		require.Equal(t, c.want, string(decoded), c.writer)
		require.Equal(t, "shop.M."+c.message, s.TypeName(fromHex(t, c.payload)), c.writer)
	}
}
