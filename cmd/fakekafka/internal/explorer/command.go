package explorer

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/run/cputime"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// command implements search.Command and search.Reporter.
type command struct{ *shared }

func (c command) Progress(line string) { c.Log.Info(line) }
func (c command) Notice(line string)   { c.Log.Info(line) }

func (c command) Setting(name string) string { return cmp.Or(c.Flags[name], name) }

func (c command) ReplayCommand(schedule string) []shell.Line {
	lines := c.Config.ReplayCommand(schedule)
	if strings.Contains(lines[0].Text, textfmt.Hidden) {
		c.hasHidden.Store(true)
	}
	return lines
}

func (c command) Notes() []string {
	notes := slices.Concat(c.Config.Notes, c.blindSpots.notes())
	if c.hasHidden.Load() {
		notes = append(notes, textfmt.Hidden+" stands for text that may have a secret; to replay a failure, add its -replay flag to your own command")
	}
	return notes
}

// Isolated takes a proxy, a setup or a check as evidence of a server or a file that all runs use.
func (c command) Isolated() (cpu time.Duration, ok bool) {
	_, cpu = cputime.Used()
	return cpu, len(c.Proxies) == 0 && c.Setup == "" && c.Check == ""
}
