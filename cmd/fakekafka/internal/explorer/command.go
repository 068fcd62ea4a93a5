package explorer

import (
	"cmp"
	"slices"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/cputime"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

// command implements search.Command and search.Reporter.
type command struct{ *shared }

func (c command) Progress(line string) { c.Log.Info(line) }
func (c command) Notice(line string)   { c.Log.Info(line) }

func (c command) ReplayCommand(schedule string) []shell.Line { return c.Config.ReplayCommand(schedule) }
func (c command) Setting(name string) string                 { return cmp.Or(c.Flags[name], name) }

func (c command) Notes() []string { return slices.Concat(c.Config.Notes, c.blindSpots.notes()) }

// Isolated takes a proxy, a setup or a check as evidence of a server or a file that all runs use.
func (c command) Isolated() (cpu time.Duration, ok bool) {
	_, cpu = cputime.Used()
	return cpu, len(c.Proxies) == 0 && c.Setup == "" && c.Check == ""
}
