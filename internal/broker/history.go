package broker

import (
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/groups"
	"github.com/fakekafka/fakekafka/internal/display"
)

// NoteEnd notes, for who reads a timeline, that the test ends: these holds are let go and all pauses lifted, so that what comes is not what the test saw. Where there are none it
// notes nothing. From off the loop.
func (in *injector) NoteEnd(how groups.EventKind, holds []string) {
	all := append(in.pauses.names(), holds...)
	if len(all) == 0 {
		return
	}
	all, more := display.First(all)
	in.Loop.Do(func() { in.Journal.Record(how, "", "let go are "+strings.Join(all, ", ")+more) })
}

// Now is the broker's time.
func (c *Cluster) Now() time.Time { return c.Clock.Now() }
