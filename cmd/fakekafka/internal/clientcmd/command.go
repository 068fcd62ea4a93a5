// Package clientcmd implements the subcommands produce, consume, topics and groups. They use the
// HTTP API of a running fakekafka, so they need no Kafka client and no TLS or SASL settings.
package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

// Env is what a command gets from its process.
type Env struct {
	Stdin          io.Reader
	Stdout, Stderr io.Writer
	Getenv         func(name string) string
	// DefaultAddr is the HOST:PORT of the HTTP API if no flag or variable names one.
	DefaultAddr string
	// DefaultBootstrap is the HOST:PORT to which a Kafka client connects at its defaults.
	DefaultBootstrap string
}

// note prints a line on standard error.
func (e Env) note(format string, args ...any) {
	fmt.Fprintln(e.Stderr, "fakekafka:", display.OneLine(fmt.Sprintf(format, args...)))
}

// action is the part in which the commands differ.
type action interface {
	register(fs *flag.FlagSet)
	// check validates the flags and the other arguments, and returns the topic or group to run on.
	check(args []string) (name string, err error)
	run(ctx context.Context, env Env, c *client, name string) error
}

// Command is a subcommand with its flags.
type Command struct {
	Intro string // the help above the flags
	Flags *flag.FlagSet

	action action
	target target
	name   string // of the topic or group
}

// Lookup returns the command with a name, or nil.
func Lookup(name string) *Command {
	c := &Command{Flags: flag.NewFlagSet(name, flag.ContinueOnError)}
	switch name {
	case "produce":
		c.Intro, c.action = produceIntro, new(producer)
	case "consume":
		c.Intro, c.action = consumeIntro, new(consumer)
	case "topics":
		c.Intro, c.action = topicsIntro, &inspector{command: name, list: listTopics, describe: describeTopic, verbs: topicVerbs(c.Flags)}
	case "groups":
		c.Intro, c.action = groupsIntro, &inspector{command: name, list: listGroups, describe: describeGroup, verbs: groupVerbs(c.Flags)}
	default:
		return nil
	}
	c.Flags.SetOutput(io.Discard)
	c.action.register(c.Flags)
	c.target.register(c.Flags)
	return c
}

// Parse reads the arguments, in which flags may also follow the name. It returns [flag.ErrHelp] if
// they ask for help.
func (c *Command) Parse(args []string) (err error) {
	var positional []string
	for len(args) > 0 {
		if err := console.ParseFlags(c.Flags, args); err != nil {
			if hint := c.flagHint(err); hint != "" {
				err = fmt.Errorf("%w; %s", err, hint)
			}
			return fmt.Errorf("%w; see %s -help", err, c.Flags.Name())
		}
		if args = c.Flags.Args(); len(args) > 0 {
			positional, args = append(positional, args[0]), args[1:]
		}
	}
	c.name, err = c.action.check(positional)
	return err
}

// checkTopic returns the topic in a command's first argument, and passes the others to checkRest.
func checkTopic(command string, args []string, checkRest func([]string) error) (string, error) {
	switch {
	case len(args) == 0 || args[0] == "":
		return "", fmt.Errorf("%s needs a topic, as in: fakekafka %[1]s orders", command)
	case args[0] == "." || args[0] == "..":
		return "", fmt.Errorf("%q is not a valid topic name", args[0])
	}
	return args[0], checkRest(args[1:])
}

// Run runs the command after Parse.
func (c *Command) Run(ctx context.Context, env Env) error {
	client, err := c.target.connect(ctx, env)
	if err != nil {
		return err
	}
	defer client.http.CloseIdleConnections()
	return c.action.run(ctx, env, client, c.name)
}

// partitionFlag defines -partition, which sets *p.
func partitionFlag(fs *flag.FlagSet, p **int32, usage string) {
	fs.Func("partition", usage, func(value string) error {
		n, ok := parseCount(value, 32)
		if !ok {
			return errors.New("expected a number, counted from 0")
		}
		*p = new(int32(n))
		return nil
	})
}

// positiveFlag defines a flag for a number of 1 or more.
func positiveFlag(fs *flag.FlagSet, n *int64, name, usage string) {
	fs.Func(name, usage, func(value string) error {
		var ok bool
		if *n, ok = parseCount(value, 64); !ok || *n == 0 {
			return errors.New("expected a number of 1 or more")
		}
		return nil
	})
}

// separatorFlag defines -key-separator. It accepts \t, because a tab is hard to type in a shell.
func separatorFlag(fs *flag.FlagSet, separator *string, usage string) {
	fs.Func("key-separator", usage, func(value string) error {
		if *separator = strings.ReplaceAll(value, `\t`, "\t"); value == "" {
			return errors.New("it must not be empty")
		}
		return nil
	})
}

// parseCount parses a decimal integer that is not negative and fits a signed type of that size.
func parseCount(text string, bits int) (int64, bool) {
	n, err := strconv.ParseInt(text, 10, bits)
	return n, err == nil && n >= 0
}

// joinErrors is [errors.Join] for one line.
func joinErrors(first, second error) error {
	if first == nil || second == nil {
		return cmp.Or(first, second)
	}
	return fmt.Errorf("%w; %w", first, second)
}
