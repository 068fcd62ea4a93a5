package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/recordcmd"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
)

// flags is the parsed command line.
type flags struct {
	compose   composeFlags
	topics    topicFlags
	load      loadFlags
	storage   storageFlags
	listeners listenerFlags
	settings  settingFlags
	cluster   clusterFlags
	security  securityFlags
	page      httpFlags
	registry  registryFlags
	log       logFlags
	version   bool

	explore  *exploreFlags      // of "fakekafka explore"; otherwise nil
	repair   *repairFlags       // of "fakekafka repair"; otherwise nil
	records  *recordcmd.Command // of "fakekafka produce" and "fakekafka consume"; otherwise nil
	command  []string           // of "fakekafka run" and "fakekafka explore"; otherwise nil
	given    []givenFlag
	repeated []string // single-valued flags that were given more than once

	guard *memguard.Guard // of a broker; nil in a search
}

// section is a group of flags in the help.
type section struct {
	title string
	*flag.FlagSet
}

func group(title string, registers ...func(*flag.FlagSet)) section {
	fs := flag.NewFlagSet(title, flag.ContinueOnError)
	for _, register := range registers {
		register(fs)
	}
	return section{title, fs}
}

func (f *exploreFlags) sections() []section {
	return []section{group("Result", f.registerResult), group("Worker", f.registerWorker), group("Search", f.registerSearch)}
}

func (f *flags) sections() []section {
	return []section{
		group("Compose file", f.compose.register),
		group("Topics and data", f.topics.register, f.load.register, f.storage.register),
		group("Addresses", f.listeners.register, f.page.register),
		group("Schema registry", f.registry.register),
		group("Kafka settings", f.settings.register),
		group("Cluster", f.cluster.register),
		group("Security", f.security.register),
		group("Output", f.log.register, func(fs *flag.FlagSet) {
			fs.BoolVar(&f.version, "version", false, "print the version and exit")
		}),
	}
}

// parseFlags returns flags even with an error, so that it is reported in the requested format.
func parseFlags(args []string) (*flags, error) {
	f := new(flags)
	fs := flag.NewFlagSet("fakekafka", flag.ContinueOnError)
	fs.SetOutput(io.Discard)
	fs.Usage = func() {}
	for _, s := range f.sections() {
		s.VisitAll(func(fl *flag.Flag) { f.add(fs, fl) })
	}
	if err := fs.Parse(args); err != nil {
		return f, fmt.Errorf("%w; see -help", err)
	}
	switch {
	case fs.NArg() == 0:
		return f, f.log.resolve("info")
	case fs.Arg(0) == "help":
		return f, flag.ErrHelp
	case recordcmd.Lookup(fs.Arg(0)) != nil:
		return f, f.parseRecords(args, fs.NArg())
	case fs.Arg(0) == "explore":
		return f, f.parseExplore(fs)
	case fs.Arg(0) == "repair":
		return f, f.parseRepair(fs.Args()[1:])
	case fs.Arg(0) != "run":
		_, err := f.security.options() // first, because a stray argument may be a password
		return f, cmp.Or(err, fmt.Errorf("%q is not a flag; see -help", fs.Arg(0)))
	}
	if err := fs.Parse(fs.Args()[1:]); err != nil {
		return f, fmt.Errorf("%w; see -help", err)
	}
	if f.command = fs.Args(); len(f.command) == 0 {
		return f, errors.New("run needs a command, as in: fakekafka run -- pytest")
	}
	f.page.addr = cmp.Or(f.page.addr, freePort)
	return f, f.log.resolve("warn")
}

// parseExplore parses the arguments after "explore".
func (f *flags) parseExplore(fs *flag.FlagSet) error {
	f.explore = new(exploreFlags)
	for _, s := range f.explore.sections() {
		s.VisitAll(func(fl *flag.Flag) { f.add(fs, fl) })
	}
	if err := fs.Parse(fs.Args()[1:]); err != nil {
		return fmt.Errorf("%w; see explore -help", err)
	}
	for _, g := range f.given {
		if reason := brokerOnlyFlags[g.name]; reason != "" {
			return fmt.Errorf("explore has no -%s: %s", g.name, reason)
		}
	}
	if f.command = fs.Args(); len(f.command) == 0 {
		return errors.New("explore needs a command, as in: fakekafka explore -load in=orders.jsonl -out out -- python3 worker.py")
	}
	return f.log.resolve("info")
}

// add defines a flag in fs. It records each use, and notes if a second value replaces the first.
func (f *flags) add(fs *flag.FlagSet, fl *flag.Flag) {
	_, isList := fl.Value.(*list)
	_, isBool := fl.Value.(interface{ IsBoolFlag() bool })
	define, times := fs.Func, 0
	if isBool {
		define = fs.BoolFunc
	}
	define(fl.Name, "", func(value string) error {
		f.given = append(f.given, givenFlag{fl.Name, value, isBool})
		if times++; times == 2 && !isList && !isBool {
			f.repeated = append(f.repeated, fl.Name)
		}
		return fl.Value.Set(value)
	})
}

// options reads the files that the flags name and returns the cluster's options.
func (f *flags) options(log *slog.Logger) ([]fakekafka.Option, error) {
	opts, err := f.clusterOptions(log)
	storage, storageErr := f.storage.options()
	return append(slices.Concat(opts, storage), fakekafka.Logger(log), longerInitialDelay(), f.guardOption(log)), cmp.Or(err, storageErr)
}

// clusterOptions is options without the data directory, the log, the longer initial delay and the
// memory guard.
func (f *flags) clusterOptions(log *slog.Logger) ([]fakekafka.Option, error) {
	for _, name := range f.repeated {
		text := "-" + name + " is given more than once, and only the last value is used"
		if name == "listen" || name == "port" || name == "advertise" {
			text += "; use -listener for several addresses"
		}
		log.Warn(text)
	}
	f.security.warnOfReplacedPasswords(log)
	set, image, err := f.readSettings(log)
	if err != nil {
		return nil, err
	}
	image.Flags = f.securityInFlags()
	set.YieldTo(image.Flags, log)
	f.checkContainer(set, log)
	values, configs, err := resolveSettings(set, image, f.cluster.version, log)
	if err != nil {
		return nil, err
	}
	f.security.settings = values
	f.cluster.checkReplication(values, f.compose.cluster != nil, log)
	topics, topicsErr := f.topics.options(image.Topics, f.compose.topics(defaultPartitions(values)), defaultPartitions(values))
	cluster, clusterErr := f.cluster.options()
	security, securityErr := f.security.options()
	listeners, listenersErr := f.addressOptions(values)
	if err := cmp.Or(topicsErr, clusterErr, securityErr, listenersErr); err != nil {
		return nil, err
	}
	opts := slices.Concat(configs, topics, cluster, security, listeners)
	f.load.partitionsGiven, f.load.guard = values["num.partitions"] != "", f.guard
	return append(opts, f.load.option()), f.load.read(defaultPartitions(values), log)
}

func (f *flags) readSettings(log *slog.Logger) (settings.Set, settings.Image, error) {
	if c := f.compose.cluster; c != nil {
		return f.composeSettings(), c.Image, nil
	}
	return f.settings.read(f.command != nil, log)
}

func (f *flags) addressOptions(values map[string]string) ([]fakekafka.Option, error) {
	if f.compose.cluster != nil {
		return f.compose.brokerOptions(), nil
	}
	return f.listeners.options(values, f.command != nil)
}

// list is a flag that may be given several times.
type list []string

func (l *list) String() string     { return strings.Join(*l, ",") }
func (l *list) Set(s string) error { *l = append(*l, s); return nil }
