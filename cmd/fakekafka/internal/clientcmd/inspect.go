package clientcmd

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// inspector is "fakekafka topics" or "fakekafka groups".
type inspector struct {
	command  string
	list     func(context.Context, *inspection) error
	describe func(ctx context.Context, in *inspection, name string) error
	verbs    []verb

	flags *flag.FlagSet
	json  bool
	verb  *verb    // nil to list or describe
	names []string // after the verb
}

func (i *inspector) register(fs *flag.FlagSet) {
	i.flags = fs
	fs.BoolVar(&i.json, "json", false, "print one JSON object instead of tables; a verb that prints no table rejects it")
}

func (i *inspector) check(args []string) (name string, _ error) {
	if len(args) > 1 { // a verb alone is the name of a topic or a group
		i.verb, i.names = i.verbNamed(args[0]), args[1:]
	}
	switch {
	case slices.Contains(args, ""):
		return "", fmt.Errorf("the name is empty; %s", usageHint(i.command, args[0]))
	case len(args) > 1 && i.verb == nil:
		return "", fmt.Errorf("%s takes at most one name; %s", i.command, usageHint(i.command, args[0]))
	case len(args) == 1:
		name = args[0]
	}
	if err := i.checkFlags(); err != nil || i.verb == nil || i.verb.check == nil {
		return name, err
	}
	return "", i.verb.check(i.names)
}

func (i *inspector) run(ctx context.Context, env Env, c *client, name string) (err error) {
	in := &inspection{client: c, env: env, json: i.json, fields: map[string]json.RawMessage{}}
	switch {
	case i.verb != nil:
		err = i.runVerb(ctx, in)
	case name == "":
		err = i.list(ctx, in)
	default:
		err = i.describe(ctx, in, name)
	}
	// A word such as "list" is also a valid name, so it counts as a verb only after the lookup.
	if hint := verbHint(i.command, name); hint != "" && statusOf(err) == http.StatusNotFound {
		return fmt.Errorf("none of the %s on %s is named %q; %s", i.command, c.cluster.Brokers[0], name, hint)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", c.cluster.Brokers[0], err)
	}
	if i.json {
		err = in.printJSON()
	} else {
		err = in.printTables()
	}
	if in.warning != "" {
		env.note("%s", in.warning)
	}
	if isBrokenPipe(err) { // as under "head"
		return nil
	}
	return err
}

// inspection collects the output of one run of an inspector, in both formats.
type inspection struct {
	client  *client
	env     Env
	json    bool
	fields  map[string]json.RawMessage // of all responses
	tables  tables
	note    string // follows the tables, on standard error
	warning string // the same, but it also follows JSON
}

// get decodes a response, and adds its fields to the JSON output.
func (in *inspection) get(ctx context.Context, path string, into any) error {
	var response json.RawMessage
	if err := in.client.call(ctx, http.MethodGet, path, nil, &response); err != nil {
		return err
	}
	if err := json.Unmarshal(response, &in.fields); err != nil {
		return err
	}
	return json.Unmarshal(response, into)
}

// named returns a topic or a group with its broker, so that users see which cluster they have changed.
func (in *inspection) named(kind, name string) string {
	return in.client.place(fmt.Sprintf("%s %q", kind, display.Bounded(name)))
}

func (in *inspection) printJSON() error {
	text, err := json.Marshal(in.fields)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(in.env.Stdout, "%s\n", display.JSONLine(text))
	return err
}

func (in *inspection) printTables() error {
	err := in.tables.print(in.env.Stdout)
	if err == nil && in.note != "" {
		in.env.note("%s", in.note)
	}
	return err
}
