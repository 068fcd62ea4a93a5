//go:build (long || e2e) && unix

package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

func TestNoAdviceOnAnAddressThatTheCommandHas(t *testing.T) {
	t.Parallel()
	sendsHTTP := func(exitCode string) []string {
		return []string{"--", "sh", "-c", `"$0" consume -http "$KAFKA_BOOTSTRAP_SERVERS" t; exit ` + exitCode, binary.Path(t)}
	}
	for _, c := range []struct {
		flags  string
		worker []string
		want   string
	}{
		{"-out out", []string{"--", "true", "-brokers={brokers}"}, "its arguments had the brokers' addresses"},
		{"-out out", sendsHTTP("0"), "a broker rejected a connection"},
		{"-out out -tls", sendsHTTP("0"), "the files for TLS are in FAKEKAFKA_TLS_DIR"},
	} {
		stdout, stderr := ends(t, exploreCommand(t, strings.Fields(c.flags), c.worker), 2, c.want)
		require.NotContains(t, stdout+stderr, "does it read")
	}
	_, stderr := ends(t, command(t, nil, append([]string{"run"}, sendsHTTP("1")...)...), 1, "sent an HTTP request")
	require.NotContains(t, stderr, "does the command read")
}
