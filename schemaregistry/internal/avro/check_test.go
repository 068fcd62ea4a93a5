package avro

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// events returns a union of records that differ only in the symbol of their second field. The first
// field has the type Header, which the first branch defines.
func events(branches int, header string) string {
	var all []string
	for i := range branches {
		symbol := fmt.Sprintf(`{"type":"enum","name":"E%d","symbols":["S%[1]d"]}`, i)
		all = append(all, record(fmt.Sprint("R", i), member("header", header), member("kind", symbol)))
		header = `"Header"`
	}
	return "[" + strings.Join(all, ",") + "]"
}

func TestRepeatedChoicesCountOnceTowardsTheLimit(t *testing.T) {
	header := record("Header", member("tags", `["null",`+intMap+`]`))
	s := mustParse(t, `{"type":"array","items":`+events(40, header)+`}`).(*schema)
	steps := func(tags string) int {
		item := `{"header":{"tags":{` + tags + `}},"kind":"S39"}`
		v, err := jsontree.Read("["+item+","+item+"]", maxDocumentDepth)
		require.NoError(t, err)
		c := newChecker(0)
		require.NoError(t, c.check(s.root, v, place{}))
		return c.steps
	}
	require.Equal(t, steps("")+2*5, steps(`"a":1,"b":1,"c":1,"d":1,"e":1`))
}
