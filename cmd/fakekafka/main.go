// Command fakekafka runs a Kafka broker for local development, without Docker or Java.
//
//	fakekafka -topic orders:6
//	fakekafka -compose docker-compose.yml
//	fakekafka run -topic orders:6 -- pytest
//	fakekafka explore -load in=orders.jsonl -out out -- python3 worker.py
//
// See "fakekafka -help" and docs/cli.md.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/clientcmd"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorecmd"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/repaircmd"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/servecmd"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/internal/run/faketime"
)

func main() {
	if faketime.Enabled {
		fmt.Fprintln(os.Stderr, "fakekafka: the command cannot share the clock of the build tag faketime with its clients; build it without the tag")
		os.Exit(console.ExitUsage)
	}
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) // a closed log pipe must not end the broker
	os.Exit(run(context.Background(), os.Args[1:], os.Stdout, os.Stderr))
}

// run runs the command line and returns the exit code.
func run(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	f := new(cmdline.Flags)
	subcommand, err := parse(f, args)
	out := console.Output{Stdout: stdout, Stderr: stderr, Log: console.New(stderr, f.Log.Level, f.Log.JSON), JSON: f.Log.JSON}
	out.Secret = f.StraySecret()
	defer out.Log.Close()
	code := console.ExitUsage
	switch {
	case errors.Is(err, flag.ErrHelp):
		printHelp(stderr, args)
		return 0
	case err == nil && f.Version:
		fmt.Fprintln(stdout, versionLine())
		return 0
	case err == nil:
		code, err = subcommand(ctx, out)
	}
	if err != nil {
		out.Error(strings.TrimPrefix(strings.TrimSpace(err.Error()), "fakekafka: "))
		return cmp.Or(code, console.ExitFailure)
	}
	return code
}

// action runs a subcommand and returns its exit code. With an error, the code 0 stands for a failure.
type action func(context.Context, console.Output) (int, error)

// parse fills f and returns the subcommand. Flags may precede its name.
func parse(f *cmdline.Flags, args []string) (action, error) {
	var command []string
	serve := func(ctx context.Context, out console.Output) (int, error) { return servecmd.Run(ctx, f, command, out) }
	rest, err := f.Parse(args, f.Sections()...)
	if err != nil {
		return nil, fmt.Errorf("%w; see -help", err)
	} else if len(rest) == 0 {
		return serve, f.Log.Resolve("info")
	}
	switch name, client := rest[0], clientcmd.Lookup(rest[0]); {
	case name == "help":
		return nil, flag.ErrHelp
	case name == "run":
		if command, err = f.Parse(rest[1:]); err != nil {
			return nil, fmt.Errorf("%w; see -help", err)
		} else if len(command) == 0 {
			return nil, errors.New("run needs a command, as in: fakekafka run -- pytest")
		}
		return serve, f.Log.Resolve("warn")
	case name == "explore":
		c, err := explorecmd.Parse(f, rest[1:])
		return func(ctx context.Context, out console.Output) (int, error) { return c.Run(ctx, out), nil }, err
	case name == "repair" && len(f.Given) > 0:
		return nil, fmt.Errorf("repair has no -%s; see repair -help", f.Given[0].Name)
	case name == "repair":
		c := new(repaircmd.Command)
		return func(_ context.Context, out console.Output) (int, error) { return 0, c.Run(out.Stdout) }, c.Parse(rest[1:])
	case client != nil:
		return func(ctx context.Context, out console.Output) (int, error) {
			return 0, client.Run(ctx, clientcmd.Env{
				Stdin: os.Stdin, Stdout: out.Stdout, Stderr: out.Stderr, Getenv: os.Getenv,
				DefaultAddr: server.DefaultPageAddr, DefaultBootstrap: "localhost:" + server.DefaultPort,
			})
		}, client.Parse(slices.Concat(args[:len(args)-len(rest)], rest[1:]))
	}
	if f.StraySecret() != "" {
		err = fmt.Errorf("the argument after -%s is not a flag; repeat the flag for each value, and quote a value that has spaces", f.Given[len(f.Given)-1].Name)
	}
	return nil, cmp.Or(f.CheckSecrets(), err, unknownCommand(rest))
}

// unknownCommand returns the error for arguments that start with neither a flag nor a subcommand.
func unknownCommand(args []string) error {
	if hint := clientcmd.CommandHint(args); hint != "" {
		return fmt.Errorf("%q is not a flag or a subcommand; %s", args[0], hint)
	}
	return fmt.Errorf("%q is not a flag; see -help", args[0])
}

// printHelp prints the help of the subcommand in a command line that asks for help.
func printHelp(w io.Writer, args []string) {
	f := new(cmdline.Flags)
	rest, _ := f.Parse(args, f.Sections()...) // it stops after -help, or at the subcommand
	if rest = append(slices.Clip(rest), "", ""); rest[0] == "help" {
		rest = rest[1:]
	}
	switch name, client := rest[0], clientcmd.Lookup(rest[0]); {
	case client != nil:
		fmt.Fprint(w, client.Intro)
		client.Flags.VisitAll(func(f *flag.Flag) { cmdline.PrintFlag(w, f) })
	case name == "repair":
		fmt.Fprint(w, repaircmd.Help)
	case name == "explore":
		explorecmd.PrintHelp(w)
	case name == "run":
		servecmd.PrintHelp(w, cmdline.Run)
	default:
		servecmd.PrintHelp(w, cmdline.Serve)
	}
}
