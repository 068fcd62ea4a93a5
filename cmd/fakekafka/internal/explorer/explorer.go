// Package explorer is the search of "fakekafka explore". It turns a command line into the runs of a search:
// it starts the workers and the shell commands.
package explorer

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/program"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/shell"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Config describes a search.
type Config struct {
	// Scenario has the cluster, the promises and the budget. Search supplies its Command.
	Scenario search.Config

	Command      []string // of a worker; it may have placeholders
	Instances    int
	Proxies      []Proxy
	Setup, Check string // shell commands, or empty
	// FixedAddresses is set if the brokers or the schema registry have the same ports in each run.
	// Scenario.Parallel must then be 1.
	FixedAddresses bool
	// OffsetReset leaves a restarted worker to its own auto.offset.reset.
	OffsetReset bool

	// Prepare creates the topics and loads the input of a run. If late is set, it leaves a part to rest.
	Prepare func(k *fakekafka.Cluster, late bool) (rest func() error, _ error)
	// DivisibleInput is set if there may be such a part.
	DivisibleInput bool
	// WriteTLSFiles writes the clients' files into dir, and reports whether the cluster needs them.
	WriteTLSFiles func(k *fakekafka.Cluster, dir string) (bool, error)

	StartLimit time.Duration // for the first use of Kafka in the run without faults
	WaitLimit  time.Duration // for catching up, for stopping, and for each shell command
	Settle     time.Duration // for the work that follows the last commit

	// Secrets are hidden in the worker's command, and in the output of every child.
	Secrets textfmt.Secrets
	// ReplayCommand returns the command line that replays a schedule.
	ReplayCommand func(schedule string) []shell.Line
	// Notes are lines for the report about what these settings cannot show.
	Notes []string
	// Flags maps settings such as "Scenario.MaxTime" to their flags.
	Flags map[string]string
	Log   *slog.Logger
}

// Proxy is a server that the worker reaches through a proxy.
type Proxy struct{ Name, Addr string }

// shared is the state that the runs share.
type shared struct {
	Config
	ctx     context.Context
	abort   context.CancelCauseFunc
	dir     string          // holds the directories of the runs
	closing chan struct{}   // closed when the search has ended
	fixed   *fixedAddresses // nil without Config.FixedAddresses

	blindSpots blindSpots

	learned   atomic.Bool // the first run has passed
	hasHidden atomic.Bool // a replay command lacks a value

	mu       sync.Mutex
	runs     map[int]*run // in progress, by number
	admitted int
}

// abortError ends the search for a reason that is not a finding.
type abortError struct{ error }

// Search runs the search until it is complete or ctx ends. The report is nil if the run without
// faults did not pass. It can come with an error, if a later setup command failed. When Search
// returns, no child process and no temporary file is left.
func Search(ctx context.Context, c Config) (*report.Report, error) {
	if err := c.validate(); err != nil {
		return nil, err
	}
	s := &shared{Config: c, runs: map[int]*run{}, closing: make(chan struct{})}
	s.ctx, s.abort = context.WithCancelCause(ctx)
	var err error
	if s.dir, err = os.MkdirTemp("", "fakekafka-explore-"); err != nil {
		return nil, err
	}
	defer s.close()

	scenario := c.Scenario
	scenario.Name, scenario.Command = strings.Join(c.Secrets.HideCommand(c.Command), " "), command{s}
	scenario.Options = append(slices.Clone(scenario.Options), fakekafka.WaitLimit(c.WaitLimit), fakekafka.RestartOnError())
	scenario.SeparatesRuns = slices.ContainsFunc(c.Command, perRun.MatchString)
	if c.DivisibleInput {
		scenario.StartLate = command{s}.startLate
	}
	if c.FixedAddresses {
		s.fixed = newFixedAddresses(s)
		scenario.Options = append(scenario.Options, s.fixed.option())
	}
	// Every phase of a run has its own limit. This one is only a last resort.
	scenario.RunTimeout = 2*time.Minute + 4*c.StartLimit + 6*c.WaitLimit + c.Settle
	result, err := search.Run(s.ctx, scenario, command{s})
	if aborted := new(abortError); errors.As(context.Cause(s.ctx), aborted) {
		err = aborted.error
	}
	return result, err
}

func (c *Config) cannotRun(err error) error {
	return fmt.Errorf("cannot run the worker: %s", program.StartError(err, c.Secrets))
}

func (c *Config) validate() error {
	for _, arg := range c.Command {
		for _, m := range placeholder.FindAllStringSubmatch(arg, -1) {
			name, isProxy := strings.CutPrefix(strings.TrimSuffix(m[1], ":port"), "proxy:")
			if isProxy && !slices.ContainsFunc(c.Proxies, func(p Proxy) bool { return p.Name == name }) {
				return fmt.Errorf("the command has %s, but there is no -proxy %s=HOST:PORT", m[0], name)
			}
		}
	}
	if placeholder.MatchString(c.Command[0]) {
		return nil
	}
	if _, err := program.LookPath(c.Command[0]); err != nil {
		return c.cannotRun(err)
	}
	return nil
}

// close ends the runs that the search has abandoned.
func (s *shared) close() {
	s.abort(nil)
	close(s.closing)
	s.mu.Lock()
	runs := s.runs
	s.runs = nil
	s.mu.Unlock()
	for _, r := range runs {
		r.kill()
	}
	if err := os.RemoveAll(s.dir); err != nil {
		s.Log.Warn("cannot remove a temporary directory", "error", err)
	}
}

// admit gives a run a new path for its directory, and the lowest number that no other run has. It
// reports false after close.
func (s *shared) admit(r *run) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.runs == nil {
		return false
	}
	for r.number = 1; s.runs[r.number] != nil; {
		r.number++
	}
	s.admitted++
	s.runs[r.number], r.dir = r, filepath.Join(s.dir, strconv.Itoa(s.admitted))
	return true
}

func (s *shared) release(r *run) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.runs, r.number)
}
