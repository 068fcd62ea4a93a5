// Package servecmd implements "fakekafka" without a subcommand, and "fakekafka run".
package servecmd

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/compose"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// session is the servers of one call of the command.
type session struct {
	console.Output
	flags   *cmdline.Flags
	servers []*server.Server // at least one
	plan    *compose.Plan    // nil without -compose; its clusters are in the order of the servers

	stopRelays []func()
}

// Run serves the clusters until ctx ends or a signal arrives. If there is a command, it serves them
// until that exits. It returns the exit code.
func Run(ctx context.Context, f *cmdline.Flags, command []string, out console.Output) (int, error) {
	mode := cmdline.Serve
	if command != nil {
		mode = cmdline.Run
	}
	if f.UsesCompose() {
		out.Log.HoldHarmless()
	}
	configs, plan, err := f.Clusters(mode, out.Log.Logger)
	if err != nil {
		return console.ExitUsage, err
	}
	// From here on a signal leads to an orderly exit, so it cannot interrupt -load halfway.
	signals := make(chan os.Signal, 8)
	signal.Notify(signals, os.Interrupt, syscall.SIGTERM)
	defer signal.Stop(signals)

	s := &session{Output: out, flags: f, plan: plan}
	for _, c := range configs {
		started, err := server.Start(c)
		if err != nil {
			return s.abandon(c.Named(err))
		}
		defer started.Close()
		s.servers = append(s.servers, started)
	}
	err = s.serveContainers()
	for _, stop := range s.stopRelays {
		defer stop()
	}
	if err != nil {
		return s.abandon(err)
	}
	s.Log.Flush()
	code := 0
	if command != nil {
		if code, err = s.runCommand(command, signals); err != nil {
			return code, err
		}
	} else {
		s.announce()
		select {
		case <-signals:
		case <-ctx.Done():
		}
	}
	for _, each := range s.servers {
		each.PrintRequiredACLs(s.Stdout)
	}
	return code, nil
}

// abandon undoes the start of the servers, and returns the exit code for its error.
func (s *session) abandon(err error) (int, error) {
	for _, each := range s.servers {
		each.Abandon()
	}
	if textfmt.IsMalformed(err) {
		return console.ExitUsage, err
	}
	return console.ExitFailure, err
}
