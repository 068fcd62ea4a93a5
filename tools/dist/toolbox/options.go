package main

import (
	"flag"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// arity says how many values an option takes.
type arity int

const (
	noValue arity = iota
	oneValue
	manyValues // one value each time, and it can be repeated
)

// options holds the values of the given options by name.
type options map[string][]string

func (o options) has(name string) bool { return o[name] != nil }

func (o options) get(name string) string {
	if !o.has(name) {
		return ""
	}
	return o[name][0]
}

// parseOptions parses a command line as Kafka's tools do: an option starts with one or two dashes,
// its name can be shortened while it is unique, and its value follows "=" or is the next argument.
// It also returns the arguments that are not options.
func parseOptions(known map[string]arity, args []string, stdout io.Writer) (o options, rest []string, err error) {
	names := slices.Sorted(maps.Keys(known))
	supported := "fakekafka's version of this tool has the options --" + strings.Join(names, ", --")
	o = options{}
	for i := 0; i < len(args); i++ {
		if !strings.HasPrefix(args[i], "-") {
			rest = append(rest, args[i])
			continue
		}
		given, value, hasValue := strings.Cut(args[i], "=")
		name := strings.TrimPrefix(given[1:], "-")
		if _, ok := known[name]; !ok {
			matches := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return !strings.HasPrefix(n, name) })
			switch {
			case name == "help" || name == "h":
				fmt.Fprintln(stdout, supported)
				return nil, nil, flag.ErrHelp
			case name == "z" || strings.HasPrefix(name, "zookeeper"):
				return nil, nil, fmt.Errorf("%s is not supported, because fakekafka has no ZooKeeper; give the broker's address", given)
			case len(matches) != 1:
				return nil, nil, fmt.Errorf("%s is not supported; %s", given, supported)
			}
			name = matches[0]
		}
		switch {
		case known[name] == noValue && hasValue:
			return nil, nil, fmt.Errorf("--%s takes no value", name)
		case known[name] == oneValue && o.has(name):
			return nil, nil, fmt.Errorf("--%s can be given only once", name)
		case known[name] != noValue && !hasValue:
			if i++; i == len(args) || strings.HasPrefix(args[i], "--") {
				return nil, nil, fmt.Errorf("--%s needs a value", name)
			}
			value = args[i]
		}
		o[name] = append(o[name], value)
	}
	return o, rest, nil
}

// warnIgnored reports stray arguments. Kafka's tools ignore them, so health checks such as
// ["CMD", "kafka-topics", "--list", ..., "||", "exit 1"] exist and pass.
func warnIgnored(stderr io.Writer, args []string) {
	if len(args) > 0 {
		fmt.Fprintf(stderr, "warning: ignoring the arguments %q\n", textfmt.Secrets(nil).HideCommand(args))
	}
}
