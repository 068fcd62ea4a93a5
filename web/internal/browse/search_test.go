package browse

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// inEachPart returns a record for each place in which a search can find data.
func inEachPart(data []byte) []Record {
	records := make([]Record, 6)
	records[0].Key = data
	records[1].Value = data
	records[2].Headers = []fakekafka.Header{{Key: string(data)}}
	records[3].Headers = []fakekafka.Header{{Value: data}}
	records[4].DecodedKey = &schemas.Decoded{JSON: data}
	records[5].DecodedValue = &schemas.Decoded{JSON: data}
	return records
}

func TestSearchResolvesJSONEscapes(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		data, text string
		found      bool
	}{
		{`{"team":"R\u0026D"}`, `"team":"r&d"`, true}, // Go's encoding/json
		{`{"Zo\u00eb": 1}`, "ZOË", true},              // Python's json
		{`"ZO\u00CB"`, "zoë", true},
		{`"\u0041da"`, "ada", true},
		{`"\ud83d\ude00!"`, "😀!", true},
		{`"\"\\\/\b\f\n\r\t"`, "\"\\/\b\f\n\r\t", true},
		{`"C:\\new\\Zo\u00eb"`, `C:\new\Zoë`, true},
		{`{"payload":"{\"name\": \"Zo\\u00eb\"}"}`, `"name": "Zoë"`, true},
		{`"\u0022Zo\\u00EB\u0022"`, "Zoë", true},
		{"\x00\xff" + `{"team":"R\u0026D`, "R&D", true},

		// The stored text matches too.
		{`"R\u0026D"`, `R\u0026D`, true},
		{`"a\nb"`, "nb", true},

		// An invalid escape does not hide its neighbors.
		{`"\ud83d\u0026"`, "&", true},
		{`"\u0026\ud83d\ude0`, "&", true},
		{`"\x\u12\u0026\`, `\x\u12&\`, true},

		{`"R\\u0026D"`, "R&D", false},
		{`R\u0026D`, "R&D", false},
		{`"R\U0026D"`, "R&D", false},
		{`"R\u+026D"`, "R&D", false},
		{`"\ude00\ud83d"`, "😀", false},
	} {
		data, s := []byte(c.data), newSearch(c.text)
		for part, r := range inEachPart(data) {
			require.Equal(t, c.found, s.matches(&r), "%q in part %d: %s", c.text, part, c.data)
		}
		require.Equal(t, c.data, string(data), "the record shares the log's memory")
	}
}

// Each pass over this value resolves to the same escapes again, so unlimited passes would take
// quadratic time.
func TestSearchLimitsNesting(t *testing.T) {
	t.Parallel()
	var value strings.Builder
	for depth := range 100 {
		value.WriteString(`\` + strings.Repeat("u005c", depth) + `"`)
	}
	value.WriteString(`\` + strings.Repeat("u005c", 50) + "u0026")
	require.False(t, newSearch("&").in([]byte(value.String())))
}

func FuzzSearchFindsMarshaledText(f *testing.F) {
	f.Add("<R&D>\u2028\x00\\u0026\"")
	f.Fuzz(func(t *testing.T, text string) {
		data := []byte(text)
		newSearch("absent").in(data)
		if !utf8.ValidString(text) {
			return
		}
		for range 3 {
			data, _ = json.Marshal(string(data))
			require.True(t, newSearch(text).in(data), "%s", data)
		}
	})
}
