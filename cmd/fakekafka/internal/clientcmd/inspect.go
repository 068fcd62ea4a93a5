package clientcmd

import (
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"net/http"

	"github.com/fakekafka/fakekafka/internal/text/display"
)

// inspector is "fakekafka topics" or "fakekafka groups".
type inspector struct {
	command  string
	list     func(context.Context, *inspection) error
	describe func(ctx context.Context, in *inspection, name string) error
	json     bool
}

func (i *inspector) register(fs *flag.FlagSet) {
	fs.BoolVar(&i.json, "json", false, "print one JSON object instead of tables")
}

func (i *inspector) check(args []string) (string, error) {
	switch {
	case len(args) == 0:
		return "", nil
	case len(args) > 1:
		return "", fmt.Errorf("%s takes at most one name; %s", i.command, usageHint(i.command, args[0]))
	case args[0] == "":
		return "", fmt.Errorf("the name is empty; %s", usageHint(i.command, ""))
	}
	return args[0], nil
}

func (i *inspector) run(ctx context.Context, env Env, c *client, name string) (err error) {
	in := &inspection{client: c, env: env, json: i.json, fields: map[string]json.RawMessage{}}
	if name == "" {
		err = i.list(ctx, in)
	} else {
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
