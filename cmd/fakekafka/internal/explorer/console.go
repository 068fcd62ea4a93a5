package explorer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/internal/core"
)

// console implements core.Console.
type console struct {
	s   *search
	err error // why the search ended early
}

// search runs on its own goroutine, which Fatal may end.
func (c *console) search(scenario explore.Scenario) (report *explore.Report, _ error) {
	scenario.Options = slices.Insert(scenario.Options, 0, core.Set(func(o *core.Options) { o.Console = c }))
	var wg sync.WaitGroup
	wg.Go(func() { report = explore.Search(nil, scenario) })
	wg.Wait()
	return report, c.err
}

func (c *console) Progress(line string)                 { c.s.Log.Info(line) }
func (c *console) Schedule() string                     { return c.s.Replay }
func (c *console) ReplayCommand(schedule string) string { return c.s.ReplayCommand(schedule) }
func (c *console) Setting(name string) string           { return cmp.Or(c.s.Flags[name], name) }

func (c *console) Notes() []string { return slices.Concat(c.s.Notes, c.s.blindSpots.notes()) }

func (c *console) Name() string             { return strings.Join(c.s.Command, " ") }
func (c *console) Context() context.Context { return c.s.ctx }
func (c *console) Helper()                  {}

func (c *console) Log(args ...any) { c.s.Log.Info(sprint(args)) }

func (c *console) Fatal(args ...any) {
	c.err = errors.New(sprint(args))
	runtime.Goexit()
}

func (c *console) Skip(args ...any)                  { c.Fatal(args...) }
func (c *console) Logf(format string, args ...any)   { c.Log(fmt.Sprintf(format, args...)) }
func (c *console) Fatalf(format string, args ...any) { c.Fatal(fmt.Sprintf(format, args...)) }

func sprint(args []any) string {
	return strings.TrimPrefix(strings.TrimSpace(fmt.Sprintln(args...)), "explore: ")
}
