package main

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// givenFlag is one use of a flag on the command line.
type givenFlag struct {
	name, value string
	isBool      bool
}

// replayCommand returns the command line of this search with -replay added, for a POSIX shell. It
// omits -html, so that a replay does not replace the report of the search.
func (f *flags) replayCommand(program, schedule string) string {
	if strings.Contains(program, "go-build") { // go run removes its binary
		program = "fakekafka"
	}
	args := []string{program, "explore"}
	for _, g := range f.given {
		switch {
		case g.name == "replay" || g.name == "html":
		case !g.isBool:
			args = append(args, "-"+g.name, g.value)
		case g.value == "true":
			args = append(args, "-"+g.name)
		default:
			args = append(args, "-"+g.name+"="+g.value)
		}
	}
	args = slices.Concat(args, []string{"-replay", schedule, "--"}, f.command)
	for i, arg := range args {
		args[i] = textfmt.ShellWord(arg)
	}
	return strings.Join(args, " ")
}
