package explorecmd

import (
	"fmt"
	"io"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
)

const exploreIntro = `fakekafka explore runs a worker many times, with a crash, outage or rebalance at
each of its steps, and prints the smallest schedule that breaks its result.

Usage:
  fakekafka explore [flags] -- COMMAND

Example:
  fakekafka explore -load in=orders.jsonl -out out -promise at-least-once \
      -- python3 worker.py

COMMAND gets these placeholders in its arguments, and these variables:
  {brokers}          KAFKA_BOOTSTRAP_SERVERS    the brokers' addresses
  {proxy:NAME}       FAKEKAFKA_PROXY_NAME       the address of a -proxy
  {proxy:NAME:port}  FAKEKAFKA_PROXY_NAME_PORT  its port
  {run}              FAKEKAFKA_RUN              a small number, unique among runs
  {dir}              FAKEKAFKA_RUN_DIR          the run's temporary directory
  {tls-dir}          FAKEKAFKA_TLS_DIR          with TLS, the clients' PEM files
  {schema-registry}  SCHEMA_REGISTRY_URL        with -schema-registry, its URL
  {instance}         FAKEKAFKA_INSTANCE         the worker's name
The -setup and -check commands get the variables, except for the last one.

Exit codes: 0 pass, 1 failure, 2 usage error or failure without any fault,
3 inconclusive.
`

// exploreUsage replaces the descriptions of flags that have another effect with explore.
var exploreUsage = map[string]string{
	"data-dir":        "start each run with a copy of this data `directory`",
	"seed":            "choose the random combinations of faults, and the cluster's IDs, with this `number` (default 1)",
	"schema-registry": "start a schema registry in each run, on this `address` or port; 0 chooses a free port, and any other makes the runs serial",
	"listen":          "`address` of the first broker, HOST:PORT or PORT, for a worker that has it in its configuration; the runs are then serial",
	"compose":         "run the Kafka cluster of this Compose `file`, or of the one in this directory, on its published ports; the runs are then serial; repeat it to add override files",
	"brokers":         "`number` of brokers; faults that move partitions need at least 2",
	"log-level":       "lowest `level` to log on standard error: debug adds the worker's output, and warn hides the progress (default info)",
}

// PrintHelp prints the help of the subcommand.
func PrintHelp(w io.Writer) {
	fmt.Fprint(w, exploreIntro)
	cmdline.PrintSections(w, append(new(Command).sections(), new(cmdline.Flags).Sections()...), exploreUsage, brokerOnlyFlags)
}
