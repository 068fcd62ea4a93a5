package main

import (
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNearlyMatchingSubjectGetsAWarning(t *testing.T) {
	t.Parallel()
	const advice = "-schema refund-request-value=FILE"
	schema, seed := file(t, "refund_request.avsc", idSchema), file(t, "refund-request.jsonl", `{"value":{"id":1}}`)
	for arg, warns := range map[string]bool{schema: true, "refund-request-value=" + schema: false} {
		c := start(t, "-port", "0", "-http", "0", "-schema-registry", "0", "-schema", arg, "-load", seed)
		c.ready(t)
		line, err := c.stdout.ReadString('\n')
		require.NoError(t, err)
		var notes strings.Builder
		page := strings.TrimPrefix(line, "web page and HTTP API: ")
		require.Zero(t, run(t.Context(), []string{"produce", "refund-request", "-json", seed, "-http", page}, io.Discard, &notes), &notes)
		c.finish()
		require.Equal(t, warns, strings.Contains(notes.String(), advice), &notes)
		require.Equal(t, warns, strings.Contains(c.stderr.String(), advice), c.stderr)
		require.Equal(t, !warns, strings.Contains(c.stderr.String(), "subject=refund-request-value"), c.stderr)
	}
}
