package explorecmd

import (
	"fmt"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// replayCommand returns the command line of this search with -replay added and its secrets hidden.
// It omits -html, so that a replay does not replace the report of the search.
func (f *Command) replayCommand(program, schedule string, known textfmt.Secrets) []shell.Line {
	if strings.Contains(program, "go-build") { // go run removes its binary
		program = "fakekafka"
	}
	args := []string{"explore"}
	for _, g := range f.shared.Given {
		switch public, secret := g.CutSecret(); {
		case g.Name == "replay" || g.Name == "html":
		case secret != "":
			args = append(args, "-"+g.Name, public+textfmt.Hidden)
		case g.Name == "setup" || g.Name == "check":
			args = append(args, "-"+g.Name, known.HideScript(g.Value))
		case !g.IsBool:
			args = append(args, "-"+g.Name, textfmt.HideSecrets(g.Value))
		case g.Value == "true":
			args = append(args, "-"+g.Name)
		default:
			args = append(args, "-"+g.Name+"="+g.Value)
		}
	}
	args = slices.Concat(args, []string{"-replay", schedule, "--"}, known.HideCommand(f.config.Command))
	return shell.Lines(func(sh shell.Shell) string { return sh.Command(program, args...) })
}

// secrets returns what the output of the children must not show. That excludes the names of the
// topics, which a worker may get in a variable. The report shows them anyway.
func (f *Command) secrets(spec clusterspec.Spec) textfmt.Secrets {
	values := textfmt.CommandSecrets(f.config.Command, f.config.Setup, f.config.Check)
	for _, g := range f.shared.Given {
		if slices.Contains([]string{"topic", "load", "out", "dead-letter"}, g.Name) {
			names := strings.FieldsFunc(g.Value, func(r rune) bool { return strings.ContainsRune(",:=", r) })
			values = slices.DeleteFunc(values, func(v string) bool { return slices.Contains(names, v) })
		}
	}
	return textfmt.NewSecrets(append(values, f.shared.Secrets(spec)...)...)
}

// checkFilledIn rejects a replay command that still lacks a secret. Its worker would fail to log in.
func (f *Command) checkFilledIn() error {
	const advice = "%s has " + textfmt.Hidden + ", which a replay command prints in place of each value that may be a secret; write the value there, or add the -replay flag to your own command"
	isHidden := func(arg string) bool { return strings.Contains(arg, textfmt.Hidden) }
	for _, g := range f.shared.Given {
		if isHidden(g.Value) {
			return fmt.Errorf(advice, "-"+g.Name)
		}
	}
	if slices.ContainsFunc(f.config.Command, isHidden) {
		return fmt.Errorf(advice, "the worker's command")
	}
	return nil
}
