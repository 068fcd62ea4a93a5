// Package repaircmd implements "fakekafka repair".
package repaircmd

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"path/filepath"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/internal/broker/datadir/repair"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Help is the help of the subcommand.
const Help = `fakekafka repair makes a damaged data directory usable again. It keeps all intact
records at their offsets and prints what is lost. It deletes nothing: each file
that it replaces is kept in DIR/set-aside.

Usage:
  fakekafka repair [-dry-run] DIR

  -dry-run                   print what a repair would do, and change nothing
`

// Command holds the arguments of "fakekafka repair".
type Command struct {
	dir    string
	dryRun bool
}

// Parse parses the arguments after "repair". Flags may also follow the directory.
func (f *Command) Parse(args []string) error {
	fs := flag.NewFlagSet("repair", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.BoolVar(&f.dryRun, "dry-run", false, "")
	err := console.ParseFlags(fs, args)
	if f.dir = fs.Arg(0); err == nil && fs.NArg() > 0 {
		err = console.ParseFlags(fs, fs.Args()[1:])
	}
	if err != nil {
		return fmt.Errorf("%w; see repair -help", err)
	}
	if f.dir == "" || fs.NArg() > 0 {
		return errors.New("repair needs one data directory, as in: fakekafka repair .kafka-data")
	}
	return nil
}

// Run repairs the directory and prints what it has found.
func (f *Command) Run(stdout io.Writer) error {
	report, err := repair.Run(f.dir, f.dryRun)
	if err != nil {
		return fmt.Errorf("data directory %s: %w", f.dir, err)
	}
	say := func(text string) { fmt.Fprintln(stdout, display.OneLine(text)) }
	if len(report.SetAside) == 0 {
		say("The directory has no damage. Nothing was changed.")
		return nil
	}
	for _, finding := range report.Findings {
		say(finding)
	}
	heading, result := "The original files are now in ", "The directory is repaired."
	if f.dryRun {
		heading, result = "A repair would set these files aside in ", "Nothing was changed. Run the command without -dry-run to repair the directory."
	}
	fmt.Fprintln(stdout)
	say(heading + filepath.Join(f.dir, report.Folder) + ":")
	for _, name := range report.SetAside {
		fmt.Fprintln(stdout, " ", name)
	}
	say(result)
	return nil
}
