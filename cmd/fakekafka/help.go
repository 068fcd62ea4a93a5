package main

import (
	"flag"
	"fmt"
	"io"
	"strings"
)

const helpIntro = `fakekafka is a Kafka broker for local development and tests.

Usage:
  fakekafka [flags]                 Run a broker on localhost:9092 until Ctrl-C.
  fakekafka run [flags] -- COMMAND  Run COMMAND against a broker on a free port,
                                    with KAFKA_BOOTSTRAP_SERVERS set.

Examples:
  fakekafka -topic orders:6 -load orders.jsonl -data-dir .kafka
  fakekafka -config-file server.properties
  fakekafka run -topic orders -- pytest
`

const helpIndent, helpWidth = 28, 80

func printHelp(w io.Writer) {
	fmt.Fprint(w, helpIntro)
	for _, s := range new(flags).sections() {
		fmt.Fprintf(w, "\n%s:\n", s.title)
		s.VisitAll(func(f *flag.Flag) { printFlag(w, f) })
	}
}

func printFlag(w io.Writer, f *flag.Flag) {
	arg, usage := flag.UnquoteUsage(f)
	if f.DefValue != "" && f.DefValue != "false" {
		usage += " (default " + f.DefValue + ")"
	}
	line := fmt.Sprintf("%-*s", helpIndent, "  -"+f.Name+" "+strings.ToUpper(arg))
	for word := range strings.FieldsSeq(usage) {
		if len(line) > helpIndent && len(line)+1+len(word) > helpWidth {
			fmt.Fprintln(w, line)
			line = strings.Repeat(" ", helpIndent)
		}
		line += " " + word
	}
	fmt.Fprintln(w, line)
}
