package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorer"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const exitInconclusive = 3

// runExplore runs "fakekafka explore" and returns its exit code.
func runExplore(ctx context.Context, f *flags, args []string, log *console.Log, stdout, stderr io.Writer) int {
	ctx, stop := signal.NotifyContext(ctx, endSignals()...)
	defer stop()
	var report *explore.Report
	config, err := f.exploreConfig(args, log)
	if err == nil {
		report, err = explorer.Search(ctx, config)
	}
	log.Flush()
	if report != nil {
		fmt.Fprintln(stdout, report)
	}
	switch {
	case ctx.Err() != nil && report == nil:
		printError(f, log, stderr, "interrupted before any fault was tried")
		return exitInconclusive
	case err != nil:
		printError(f, log, stderr, err.Error())
	}
	switch {
	case report != nil && len(report.Failures) > 0:
		return exitFailure
	case err != nil || report == nil:
		return exitUsage
	case report.Inconclusive: // the report says why
		return exitInconclusive
	case report.Passed == 0:
		printError(f, log, stderr, "inconclusive: no schedule ran with all of its faults, so nothing was tested")
		return exitInconclusive
	}
	return 0
}

// endSignals omits SIGHUP under nohup.
func endSignals() []os.Signal {
	if signal.Ignored(syscall.SIGHUP) {
		return []os.Signal{os.Interrupt, syscall.SIGTERM}
	}
	return []os.Signal{os.Interrupt, syscall.SIGTERM, syscall.SIGHUP}
}

// printError prints an error that may have several lines.
func printError(f *flags, log *console.Log, stderr io.Writer, text string) {
	text = strings.TrimPrefix(text, "fakekafka: ")
	if f.log.json {
		log.Error(text)
		return
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		lines[i] = display.OneLine(strings.ReplaceAll(line, "\t", "    "))
	}
	fmt.Fprintln(stderr, "fakekafka:", strings.Join(lines, "\n"))
}

func (f *flags) exploreConfig(args []string, log *console.Log) (explorer.Config, error) {
	c, err := f.explore.resolve()
	if err != nil {
		return c, err
	}
	f, opts, err := f.exploredCluster(args, log.Logger)
	if err != nil {
		return c, err
	}
	storage, err := f.storage.options()
	if err != nil {
		return c, err
	}
	c.Command, c.Log = f.command, log.Logger
	c.Scenario.Options, c.Scenario.Seed = slices.Concat(opts, storage), f.cluster.seed
	c.ReplayCommand = func(schedule string) string { return f.replayCommand(os.Args[0], schedule) }
	var first sync.Once
	c.Prepare = func(k *fakekafka.Cluster) error {
		return f.prepareRun(k, c.Scenario.Promises, func(topics []string, partitions int) {
			first.Do(func() {
				log.Info(fmt.Sprintf("the input gets %d partitions; -topic %s:N sets another number", partitions, topics[0]), "topics", strings.Join(topics, ","))
			})
		})
	}
	c.WriteTLSFiles = func(k *fakekafka.Cluster, dir string) (bool, error) {
		if !slices.ContainsFunc(k.Listeners(), usesTLS) {
			return false, nil
		}
		_, err := k.WriteTLSFiles(dir, f.security.client)
		return true, err
	}
	err = cmp.Or(requireDataDir(f.storage.dir), f.probe(&c, opts, log.Logger), prepareReportPath(c.Scenario.HTMLReport))
	return c, err
}

// prepareRun starts the schema registry and loads the input. It also creates the topics of the
// promises. It calls spread if it chooses the partitions of the input.
func (f *flags) prepareRun(k *fakekafka.Cluster, promises []explore.Promise, spread func(topics []string, partitions int)) error {
	var chosen layout
	prepare := func() error {
		if _, err := f.registry.start(k, f.registry.address(true)); err != nil || f.load.partitionsGiven {
			return err
		}
		chosen = f.load.spreadInput(k, slices.ContainsFunc(promises, needsOrder))
		for _, name := range chosen.topics {
			if _, err := (&topicLoad{partitions: chosen.partitions}).create(k.Topic(name)); err != nil {
				return err
			}
		}
		if len(chosen.topics) > 0 {
			spread(chosen.topics, chosen.partitions)
		}
		return nil
	}
	if err := f.load.appendTo(k, prepare, chosen.place); err != nil {
		return err
	}
	return createTopics(k, promises, cmp.Or(chosen.partitions, f.load.partitions))
}

// needsOrder reports whether a promise depends on the order of the input.
func needsOrder(p explore.Promise) bool {
	return p.Guarantee != explore.AtLeastOnce && p.Guarantee != explore.ExactlyOnce
}

// probe reports invalid options and records in terms of flags and files. Its cluster does not open
// the data directory, so it cannot judge the records for topics that are stored there. It also logs
// the warnings about settings, which the runs of the search do not show, and adapts c to fixed ports.
func (f *flags) probe(c *explorer.Config, opts []fakekafka.Option, log *slog.Logger) error {
	k, err := fakekafka.New(append(slices.Clip(opts), fakekafka.Logger(slog.New(warningsOnly{log.Handler()})))...)
	if err != nil {
		return inFlagTerms(err)
	}
	defer k.Close()
	if err := f.fixAddresses(c, k, log); err != nil || f.storage.dir != "" {
		return err
	}
	return c.Prepare(k)
}

// requireDataDir rejects a missing directory, which a search would take for an empty one.
func requireDataDir(path string) error {
	if path == "" {
		return nil
	}
	if info, err := os.Stat(path); err != nil {
		return fmt.Errorf("-data-dir: %w", err)
	} else if !info.IsDir() {
		return fmt.Errorf("-data-dir: %s is not a directory", path)
	}
	return nil
}

// prepareReportPath finds a mistake in -html before the search rather than after it.
func prepareReportPath(path string) error {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return fmt.Errorf("-html: %s is a directory; give the name of a file", path)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		return fmt.Errorf("-html: %w", err)
	}
	return nil
}
