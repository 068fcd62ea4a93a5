package web

import (
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/stretchr/testify/require"
)

// testRepeatedParameters repeats each query parameter in the specification.
func testRepeatedParameters(t *testing.T, b *broker) {
	b.post("groups/g/offsets", `{"to":"earliest","topic":"orders"}`)
	hold := b.post("faults", `{"api":"DeleteTopics","action":"hold"}`).Get("id").Raw
	names := strings.NewReplacer("{topic}", "orders", "{group}", "g", "{id}", hold, "{transaction}", "tx")
	bodies := map[string]string{
		"waitMatches": `{"records":[{}]}`, "checkMatches": `{"records":[{}]}`,
		"waitAssignment": `{"assignment":{}}`, "checkAssignment": `{"assignment":{}}`,
	}
	for path, item := range specification.Paths.Map() {
		for method, operation := range item.Operations() {
			for _, parameter := range slices.Concat(item.Parameters, operation.Parameters) {
				if parameter.Value.In != openapi3.ParameterInQuery || parameter.Value.Name == "timeout" {
					continue
				}
				name, want := parameter.Value.Name, " once; send one request for each value"
				if parameter.Value.Schema.Value.Type.Is(openapi3.TypeArray) {
					want = " once, as a comma-separated list"
				}
				target := names.Replace(path) + "?" + name + "=1&" + name + "=2"
				require.Contains(t, b.send(400, method, target, bodies[operation.OperationID]), "give "+name+want, target)
			}
		}
	}

	b.produceTo(0, 2)
	for _, query := range []string{"lag=2&lag=2", "lag=2&lag=", "lag=2&only=orders&only=orders"} {
		b.passes("groups/g/check/lag?"+query, "")
	}
	b.fails("groups/g/check/lag?lag=1&lag=1", "", "a lag of 1")
	for _, query := range []string{"lag=&lag=2", "lag=2&lag=2&lag=1"} {
		require.Contains(t, b.send(400, "GET", "groups/g/check/lag?"+query, ""), "give lag once")
	}

	// A test's helper may append its default timeout. The first one applies.
	b.send(200, "GET", "groups/g/wait/lag?max=2&timeout=1m&timeout=1h", "")
	require.Contains(t, b.send(400, "GET", "groups/g/wait/lag?max=2&timeout=1h&timeout=1m", ""), "at most 10m")
}
