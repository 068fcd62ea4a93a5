package console

import (
	"fmt"
	"io"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/display"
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
	JSON           bool // the log's format, in which errors and reports must be too
}

// Error prints the lines of an error.
func (o Output) Error(lines ...string) {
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
