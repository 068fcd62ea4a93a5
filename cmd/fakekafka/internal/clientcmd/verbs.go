package clientcmd

import (
	"context"
	"flag"
	"fmt"
	"slices"
	"strings"
)

// verb changes topics or groups, as in "fakekafka topics delete orders".
type verb struct {
	name  string
	usage string // what follows the name
	flags string // those that it takes besides the address, separated by spaces
	// check validates the flags and the names. It may be nil.
	check func(names []string) error
	run   func(ctx context.Context, in *inspection, name string) error
}

func (v *verb) takes(flag string) bool { return slices.Contains(strings.Fields(v.flags), flag) }

// verbNamed returns a verb of the command, or nil.
func (i *inspector) verbNamed(name string) *verb {
	if at := slices.IndexFunc(i.verbs, func(v verb) bool { return v.name == name }); at >= 0 {
		return &i.verbs[at]
	}
	return nil
}

func (i *inspector) usageOf(v *verb) string {
	return fmt.Sprintf("use: fakekafka %s %s %s", i.command, v.name, v.usage)
}

// checkFlags rejects the flags of other verbs. A flag such as -dry-run must never be ignored.
func (i *inspector) checkFlags() (err error) {
	i.flags.Visit(func(f *flag.Flag) {
		owner := slices.IndexFunc(i.verbs, func(v verb) bool { return v.takes(f.Name) })
		switch {
		case strings.HasPrefix(f.Name, "http"):
		case i.verb != nil && !i.verb.takes(f.Name):
			err = fmt.Errorf("%s has no -%s; %s", i.verb.name, f.Name, i.usageOf(i.verb))
		case i.verb == nil && f.Name != "json":
			err = fmt.Errorf("-%s needs a verb and a name; %s", f.Name, i.usageOf(&i.verbs[owner]))
		}
	})
	return err
}

// runVerb applies the verb to each name, even after a failure.
func (i *inspector) runVerb(ctx context.Context, in *inspection) (err error) {
	for _, name := range i.names {
		err = joinErrors(err, i.verb.run(ctx, in, name))
	}
	return err
}

// alias gives a flag a second name, which rpk has.
func alias(fs *flag.FlagSet, short, name string) {
	fs.Var(fs.Lookup(name).Value, short, "the same `value` as -"+name)
}
