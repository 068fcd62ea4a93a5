package main

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

func helpOf(t *testing.T, line string) string {
	var stdout, stderr strings.Builder
	require.Zero(t, run(t.Context(), strings.Fields(line), &stdout, &stderr), "%s: %s", line, &stderr)
	return stderr.String()
}

func TestEachSubcommandHasItsOwnHelp(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"run", "explore", "produce", "consume", "topics", "groups", "repair"} {
		for _, line := range []string{"NAME -h", "NAME --help", "help NAME", "-h NAME", "-port 0 -fsync help NAME"} {
			line = strings.ReplaceAll(line, "NAME", name)
			require.Regexp(t, "^fakekafka "+name+" ", helpOf(t, line), line)
		}
	}
	for line, want := range map[string]string{
		"-topic explore run -tls -h": "run", "produce run -h": "produce", "repair data -h": "repair",
		"-topic run -h": "is", "help": "is", "help nothing": "is",
	} {
		require.Regexp(t, "^fakekafka "+want+" ", helpOf(t, line), line)
	}
	help := helpOf(t, "run -h")
	require.Contains(t, help, "KAFKA_BOOTSTRAP_SERVERS")
	require.Contains(t, help, "\n  -topic ")
	require.NotContains(t, help, server.DefaultPageAddr)
}

func TestHelpShowsHowToReplayATopic(t *testing.T) {
	t.Parallel()
	_, line, _ := strings.Cut(helpOf(t, "-h"), "To replay the topic orders")
	_, line, _ = strings.Cut(line, "fakekafka ")
	line, _, _ = strings.Cut(line, "\n")

	k := fakekafka.Start(t, fakekafka.Topic("orders", 1))
	page, err := web.Listen(k, "127.0.0.1:0")
	require.NoError(t, err)
	defer page.Close()
	k.Topic("orders").Produce(fakekafka.V("a"))
	k.Group("billing").SetCommitted("orders", map[int32]int64{0: 1})
	require.Zero(t, run(t.Context(), strings.Fields(line+" -http "+page.URL()), t.Output(), t.Output()))
	k.Group("billing").RequireCommitted(t, "orders", 0, 0)
}
