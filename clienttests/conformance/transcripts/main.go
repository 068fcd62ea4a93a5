// Command transcripts records scenarios from a Kafka broker and replays them over TCP.
//
//	transcripts fakekafka [flags] FILE|DIR...          replays each scenario on a new cmd/fakekafka
//	transcripts kafka [flags] FILE|DIR...              replays on Apache Kafka, started for each set of configs
//	transcripts replay [flags] BOOTSTRAP FILE|DIR...   replays on a running broker
//	transcripts record [flags] BOOTSTRAP FILE|DIR...   writes each "expect" from a running broker's responses
//
// Run it inside the repository. The mode fakekafka expects exactly the listed differences, and the
// others expect none. The exit status is 1 if a scenario failed, and 2 if none could be run.
package main

import (
	"cmp"
	"context"
	"errors"
	"flag"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
)

const usage = `usage: transcripts fakekafka|kafka [flags] FILE|DIR...
       transcripts replay|record [flags] BOOTSTRAP FILE|DIR...
run a mode with -h for its flags`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	context.AfterFunc(ctx, stop) // a second signal ends the program at once
	c := new(command)
	if err := cmp.Or(c.run(ctx, os.Args[1:]), ctx.Err()); err != nil {
		fmt.Fprintln(os.Stderr, "transcripts:", err)
		os.Exit(2)
	}
	fmt.Printf("%d passed, %d failed\n", c.passed, c.failed)
	if c.failed > 0 {
		os.Exit(1)
	}
}

// command holds the flags and the results of one invocation.
type command struct {
	dir     string // of the conformance module
	binary  string
	jobs    int
	verbose bool
	runner  runner // copied for each scenario

	mu             sync.Mutex
	passed, failed int
}

func (c *command) run(ctx context.Context, args []string) error {
	if len(args) == 0 || !slices.Contains([]string{"fakekafka", "kafka", "replay", "record"}, args[0]) {
		return errors.New(usage)
	}
	mode := args[0]
	flags := flag.NewFlagSet(mode, flag.ExitOnError)
	pattern := flags.String("run", "", "only the scenarios whose path below golden matches this `regexp`")
	noPeriodic := flags.Bool("no-periodic", false, "omit the scenarios that need periodic retention or compaction")
	flags.IntVar(&c.jobs, "p", 4, "scenarios at a time")
	flags.BoolVar(&c.verbose, "v", false, "print each response")
	switch mode {
	case "fakekafka":
		flags.StringVar(&c.binary, "binary", os.Getenv("FAKEKAFKA_BIN"), "the `path` of the command (default: $FAKEKAFKA_BIN, or a new build)")
		flags.BoolVar(&c.runner.defaultTimings, "default-timings", false, "run with the shortcuts, instead of -kafka-timings")
	case "replay":
		flags.DurationVar(&c.runner.untilLimit, "until-limit", 0, "limit the wait of each step that repeats a request")
		flags.BoolVar(&c.runner.anyForm, "anyform", false, "do not check the form of placeholders, such as member IDs")
	}
	flags.Parse(args[1:])
	paths, bootstrap := flags.Args(), ""
	if len(paths) > 0 && (mode == "replay" || mode == "record") {
		bootstrap, paths = paths[0], paths[1:]
	}
	if len(paths) == 0 {
		return errors.New(usage)
	}
	selected, err := regexp.Compile(*pattern)
	if err != nil {
		return err
	}
	dir, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}", "github.com/fakekafka/fakekafka/clienttests/conformance").Output()
	if err != nil {
		return fmt.Errorf("cannot find the conformance module; run this command in the repository: %w", err)
	}
	c.dir = strings.TrimSpace(string(dir))
	scenarios, err := loadScenarios(filepath.Join(c.dir, "golden"), paths...)
	if err != nil {
		return err
	}
	scenarios = slices.DeleteFunc(scenarios, func(sc *Scenario) bool {
		racks, _ := sc.cluster(false)
		if mode == "kafka" && racks != nil && selected.MatchString(sc.id) {
			fmt.Printf("skip %s: start.sh runs only one broker\n", sc.id)
			return true
		}
		return !selected.MatchString(sc.id) || *noPeriodic && sc.periodic()
	})

	switch {
	case len(scenarios) == 0:
		return errors.New("no scenario is selected")
	case mode == "fakekafka":
		return c.onFakekafka(ctx, scenarios)
	case mode == "kafka":
		return c.onKafka(ctx, scenarios)
	}
	c.runner.record = mode == "record"
	c.onBroker(ctx, bootstrap, c.jobs, scenarios)
	return nil
}

func (c *command) onFakekafka(ctx context.Context, scenarios []*Scenario) error {
	known, err := readDifferences(c.dir, c.runner.defaultTimings, true)
	if err != nil {
		return err
	}
	if c.binary == "" {
		tmp, err := os.MkdirTemp("", "transcripts-")
		if err != nil {
			return err
		}
		defer os.RemoveAll(tmp)
		c.binary = filepath.Join(tmp, "fakekafka.exe") // Windows requires the extension
		build := exec.CommandContext(ctx, "go", "-C", filepath.Join(c.dir, "..", ".."), "build", "-o", c.binary, "./cmd/fakekafka")
		if out, err := build.CombinedOutput(); err != nil {
			return fmt.Errorf("build cmd/fakekafka: %w\n%s", err, out)
		}
	}
	c.each(ctx, c.jobs, scenarios, func(r runner) error { return replayOnFakekafka(ctx, c.binary, r, known) })
	return nil
}

// onKafka starts one broker for all scenarios with an equal release and equal configs, because a
// start takes seconds.
func (c *command) onKafka(ctx context.Context, scenarios []*Scenario) error {
	groups := map[string][]*Scenario{}
	for _, sc := range scenarios {
		_, config := sc.cluster(false)
		key := strings.TrimSpace(sc.Release + " " + strings.Join(settings(config), " "))
		groups[key] = append(groups[key], sc)
	}
	for _, key := range slices.Sorted(maps.Keys(groups)) {
		fmt.Println("starting Apache Kafka:", key)
		first := groups[key][0]
		_, config := first.cluster(false)
		jobs := c.jobs
		if config["max.incremental.fetch.session.cache.slots"] != "" {
			jobs = 1 // the scenarios would compete for the slots
		}
		err := withKafka(ctx, filepath.Join(c.dir, "apache-kafka", "start.sh"), first.Release, settings(config), func(addr string) {
			c.onBroker(ctx, addr, jobs, groups[key])
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// onBroker records or replays the scenarios on one running broker.
func (c *command) onBroker(ctx context.Context, addr string, jobs int, scenarios []*Scenario) {
	c.each(ctx, jobs, scenarios, func(r runner) error {
		r.bootstrap, r.dialContext, r.runID = addr, dialTCP, randHex(4)
		if err := r.replay(nil); err != nil || !r.record {
			return err
		}
		return r.sc.save()
	})
}

// each calls play for the scenarios, jobs at a time, and prints and counts the results.
func (c *command) each(ctx context.Context, jobs int, scenarios []*Scenario, play func(runner) error) {
	var running errgroup.Group
	running.SetLimit(max(jobs, 1))
	for _, sc := range scenarios {
		running.Go(func() error {
			if ctx.Err() != nil {
				return nil
			}
			var out strings.Builder
			r := c.runner
			r.sc = sc
			if c.verbose {
				r.trace = &out
			}
			start := time.Now()
			status, count := "ok", &c.passed
			if err := play(r); err != nil {
				status, count = "FAIL", &c.failed
				fmt.Fprintf(&out, "  %v\n", err)
			}
			c.mu.Lock()
			defer c.mu.Unlock()
			*count++
			fmt.Printf("%-4s %-72s %6d ms\n%s", status, sc.id, time.Since(start).Milliseconds(), &out)
			return nil
		})
	}
	running.Wait()
}
