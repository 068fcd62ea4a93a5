package servecmd

import (
	"fmt"
	"io"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
)

const helpIntro = `fakekafka is a Kafka broker for local development and tests.

Usage:
  fakekafka [flags]                 Run a broker on localhost:9092 until Ctrl-C.
  fakekafka run [flags] -- COMMAND  Run COMMAND against a broker on a free port,
                                    with KAFKA_BOOTSTRAP_SERVERS set. See
                                    "fakekafka run -help".
  fakekafka explore [flags] -- COMMAND
                                    Find the crash or other fault that makes
                                    COMMAND lose or duplicate records. See
                                    "fakekafka explore -help".
  fakekafka produce TOPIC           Write standard input to a running broker.
  fakekafka consume TOPIC           Print its records.
  fakekafka topics [NAME]           Show its topics, offsets and configs.
  fakekafka topics create|add-partitions|empty|delete NAME
                                    Change a topic.
  fakekafka groups [NAME]           Show its groups, members and lag.
  fakekafka groups seek NAME -to start|end|OFFSET|TIME
                                    Reset a group's offsets.
  fakekafka groups delete NAME      Delete a group.
  fakekafka repair [-dry-run] DIR   Make a damaged data directory usable again.

Each subcommand has its own -help.

Examples:
  fakekafka -topic orders:6 -fast-restart
  fakekafka -topic orders:6 -load orders.jsonl -data-dir .kafka
  fakekafka -schema-registry 8081 -schema orders.avsc -load orders.jsonl
  fakekafka -compose docker-compose.yml
  fakekafka run -topic orders -- pytest
  fakekafka explore -load in=orders.jsonl -out out -- python3 worker.py

To replay the topic orders, stop the consumers of its group billing, run this,
and start them again:
  fakekafka groups seek billing -to start -topic orders
`

const runIntro = `fakekafka run starts a broker on a free port, runs a command, and stops the
broker when the command exits. If the command fails, it prints the end of the
timeline and the likely mistakes.

Usage:
  fakekafka run [flags] -- COMMAND

Examples:
  fakekafka run -topic orders:6 -- pytest
  fakekafka run -schema orders.avsc -load orders.jsonl -- npm test

COMMAND gets these variables:
  KAFKA_BOOTSTRAP_SERVERS    the brokers' addresses
  FAKEKAFKA_HTTP_URL         the URL of the HTTP API; unset with -http off
  FAKEKAFKA_HTTP_TOKEN       its token
  FAKEKAFKA_TLS_DIR          with TLS, the directory of the clients' PEM files
  SCHEMA_REGISTRY_URL        with a schema registry, its URL
  FAKEKAFKA_BOOTSTRAP_NAME   with -compose, the addresses of the cluster NAME

The exit code is that of COMMAND, or 126 if it is not executable, 127 if it is
not found, and 128+N if signal N kills it.
`

// runUsage replaces the descriptions of flags that have another default with run.
var runUsage = map[string]string{
	"listen":    "`address` of the first broker, HOST:PORT or PORT (default: a free port)",
	"http":      "`address` or port of the web page and the HTTP API, or off (default: a free port)",
	"log-level": "lowest `level` to log on standard error: debug, info, warn or error (default warn)",
}

// PrintHelp prints the help of the command, or of "fakekafka run".
func PrintHelp(w io.Writer, mode cmdline.Mode) {
	intro, usage := helpIntro, map[string]string(nil)
	if mode == cmdline.Run {
		intro, usage = runIntro, runUsage
	}
	fmt.Fprint(w, intro)
	cmdline.PrintSections(w, new(cmdline.Flags).Sections(), usage, nil)
}
