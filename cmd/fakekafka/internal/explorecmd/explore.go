// Package explorecmd implements "fakekafka explore". It turns the flags into a search of package explorer.
package explorecmd

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorer"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/search/judge"
	"github.com/fakekafka/fakekafka/internal/search/report"
	"github.com/fakekafka/fakekafka/internal/text/shell"
)

const exitInconclusive = 3

// Run runs the search and returns the exit code.
func (f *Command) Run(ctx context.Context, out console.Output) int {
	ctx, stop := signal.NotifyContext(ctx, endSignals()...)
	defer stop()
	var result *report.Report
	if f.shared.UsesCompose() {
		out.Log.HoldHarmless()
	}
	config, err := f.resolve(out.Log.Logger)
	out.Log.Flush()
	if err == nil {
		result, err = explorer.Search(ctx, config)
	}
	out.Log.Flush()
	if result != nil {
		fmt.Fprintln(out.Stdout, result)
	}
	switch {
	case ctx.Err() != nil && result == nil:
		out.Error("interrupted before any fault was tried")
		return exitInconclusive
	case err != nil:
		text := strings.TrimPrefix(err.Error(), "fakekafka: ")
		out.Error(strings.Split(strings.ReplaceAll(text, "\t", "    "), "\n")...)
	}
	switch {
	case result != nil && len(result.Failures) > 0:
		return console.ExitFailure
	case err != nil || result == nil:
		return console.ExitUsage
	case result.Inconclusive: // the report says why
		return exitInconclusive
	case result.Passed == 0:
		out.Error("inconclusive: no schedule ran with all of its faults, so nothing was tested")
		return exitInconclusive
	case ctx.Err() != nil || len(config.Scenario.Replay) > 0: // they may have omitted the runs that need a proxy
		return 0
	}
	if err := config.UnusedProxy(result); err != nil {
		out.Error(err.Error())
		return console.ExitUsage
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

// resolve reads the files that the flags name, and returns the search.
func (f *Command) resolve(log *slog.Logger) (explorer.Config, error) {
	c, err := f.resolveOwn()
	if err != nil {
		return c, err
	}
	clusters, _, err := f.shared.Clusters(cmdline.Search, log)
	if err != nil {
		return c, err
	}
	cluster := &clusters[0]
	c.Log, c.Scenario.Options, c.Scenario.Seed = log, cluster.ClusterOptions(), f.shared.Seed
	if cluster.DataDir != "" {
		c.Scenario.Options = append(c.Scenario.Options, fakekafka.DataDir(cluster.DataDir))
	}
	c.Secrets = f.secrets(cluster.Spec)
	c.ReplayCommand = func(schedule string) []shell.Line { return f.replayCommand(os.Args[0], schedule, c.Secrets) }
	c.Prepare, c.DivisibleInput = preparer(cluster, c.Scenario.Promises), cluster.Input.Divisible()
	c.WriteTLSFiles = func(k *fakekafka.Cluster, dir string) (bool, error) {
		if !server.UsesTLS(k) {
			return false, nil
		}
		_, err := k.WriteTLSFiles(dir, cluster.TLSClient)
		return true, err
	}
	err = cmp.Or(requireDataDir(cluster.DataDir), f.probe(&c, cluster), prepareReportPath(c.Scenario.HTMLReport))
	return c, err
}

// preparer returns the function that starts a run's schema registry, loads its input, and creates the
// topics of the promises.
func preparer(c *server.Config, promises []judge.Promise) func(*fakekafka.Cluster, bool) (func() error, error) {
	var first sync.Once
	report := func(topics []string, partitions int) {
		first.Do(func() {
			c.Log.Info(fmt.Sprintf("the input gets %d partitions; -topic %s:N sets another number", partitions, topics[0]), "topics", strings.Join(topics, ","))
		})
	}
	return func(k *fakekafka.Cluster, late bool) (func() error, error) {
		var rest *load.Late
		if late {
			rest = new(load.Late)
		}
		partitions, err := c.Input.AppendSpread(k, rest, slices.ContainsFunc(promises, needsOrder), func() error {
			_, err := server.StartRegistry(k, c.Spec.Registry)
			return err
		}, report)
		if err != nil {
			return nil, err
		}
		return rest.Produce, createTopics(k, promises, partitions)
	}
}

// needsOrder reports whether a promise depends on the order of the input.
func needsOrder(p judge.Promise) bool {
	return p.Guarantee != judge.AtLeastOnce && p.Guarantee != judge.ExactlyOnce
}

// probe reports invalid options and records in terms of flags and files. Its cluster does not open
// the data directory, so it cannot judge the records for topics that are stored there. It also logs
// the warnings about settings, which the runs of the search do not show, and adapts c to fixed ports.
func (f *Command) probe(c *explorer.Config, cluster *server.Config) error {
	k, err := server.NewCluster(append(cluster.ClusterOptions(), fakekafka.Logger(slog.New(warningsOnly{cluster.Log.Handler()}))))
	if err != nil {
		return err
	}
	defer k.Close()
	if err := f.fixAddresses(c, &cluster.Spec, k); err != nil || cluster.DataDir != "" {
		return err
	}
	_, err = c.Prepare(k, false)
	server.WarnOfSubjects(k, cluster.Log)
	return err
}

// warningsOnly drops the records below the warning level.
type warningsOnly struct{ slog.Handler }

func (h warningsOnly) Enabled(ctx context.Context, level slog.Level) bool {
	return level >= slog.LevelWarn && h.Handler.Enabled(ctx, level)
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
