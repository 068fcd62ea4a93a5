package console

import (
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// The exit codes that all subcommands share.
const (
	ExitFailure = 1
	ExitUsage   = 2
)

// Output is where a subcommand writes.
type Output struct {
	Stdout, Stderr io.Writer
	Log            *Log
	JSON           bool   // the log's format, in which errors and reports must be too
	Secret         string // an argument that errors must not repeat, or ""
}

// Error prints the lines of an error, without the secrets in them.
func (o Output) Error(lines ...string) {
	for i, line := range lines {
		lines[i] = textfmt.HideSecrets(o.hideArgument(line))
	}
	if o.JSON {
		o.Log.Error(strings.Join(lines, "\n"))
		return
	}
	o.Log.Flush()
	for i, line := range lines {
		lines[i] = display.OneLine(line)
	}
	fmt.Fprintln(o.Stderr, "fakekafka:", strings.Join(lines, "\n"))
}

func (o Output) hideArgument(line string) string {
	if o.Secret == "" {
		return line
	}
	line = strings.ReplaceAll(line, strconv.Quote(o.Secret), textfmt.Hidden)
	// Errors quote an argument unless they take it for a path. Any other secret may be a common word.
	if strings.ContainsAny(o.Secret, `/\`) {
		line = strings.ReplaceAll(line, o.Secret, textfmt.Hidden)
	}
	return line
}
