package explorecmd

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/cmdline"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorer"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Command is a parsed call of "fakekafka explore".
type Command struct {
	shared          *cmdline.Flags
	promises        promiseFlags
	proxies, faults cmdline.List
	replay          string
	config          explorer.Config // has the values that need no parsing
}

func (f *Command) sections() []cmdline.Section {
	return []cmdline.Section{
		cmdline.NewSection("Result", f.registerResult), cmdline.NewSection("Worker", f.registerWorker), cmdline.NewSection("Search", f.registerSearch),
	}
}

// Parse parses the arguments after "explore". shared has the flags before it.
func Parse(shared *cmdline.Flags, args []string) (f *Command, err error) {
	f = &Command{shared: shared}
	if f.config.Command, err = shared.Parse(args, f.sections()...); err != nil {
		return nil, fmt.Errorf("%w; see explore -help", err)
	}
	for _, g := range shared.Given {
		if reason := brokerOnlyFlags[g.Name]; reason != "" {
			return nil, fmt.Errorf("explore has no -%s: %s", g.Name, reason)
		}
	}
	if len(f.config.Command) == 0 {
		return nil, errors.New("explore needs a command, as in: fakekafka explore -load in=orders.jsonl -out out -- python3 worker.py")
	}
	return f, cmp.Or(f.checkFilledIn(), shared.Log.Resolve("info"))
}

// settingFlagNames maps the settings that a search mentions to their flags.
var settingFlagNames = map[string]string{
	"Scenario.CoreOnly": "-core", "Scenario.Faults": "-faults", "Scenario.HTMLReport": "-html",
	"Scenario.MaxFailures": "-max-failures", "Scenario.MaxRuns": "-max-runs", "Scenario.MaxTime": "-max-time",
	"Scenario.OutageLimit": "-outage-limit", "Scenario.Parallel": "-parallel", "Scenario.StallLimit": "-stall-limit",
	"Scenario.RunTimeout": "the time limit of a run", "Promise.ID": "-id", "Promise.DeadLetter": "-dead-letter", "WaitLimit": "-wait-limit",
}

// brokerOnlyFlags are the flags that explore rejects, with the reason.
var brokerOnlyFlags = map[string]string{
	"http": noPage, "http-token": noPage,
	"compose-containers": noContainers, "compose-gateway": noContainers,
	"fsync":         "each run has a temporary copy of the data directory",
	"max-memory":    "dropped records would look like lost ones",
	"tls-dir":       "each run has its own files, in $FAKEKAFKA_TLS_DIR",
	"required-acls": "use it with run",
}

const (
	noContainers = "it starts the worker on this machine"
	noPage       = "there is no web page; -html writes a report"

	maxInstances = 64
	maxParallel  = 1024
	maxDuration  = 1000 * time.Hour // so that sums of limits cannot overflow
)

func (f *Command) registerWorker(fs *flag.FlagSet) {
	c := &f.config
	c.Instances, c.StartLimit, c.WaitLimit, c.Settle = 1, 20*time.Second, 50*time.Second, 10*time.Second
	countFlag(fs, &c.Instances, maxInstances, "instances", "run this `number` of workers (default 1)")
	fs.Var(&f.proxies, "proxy", "also cause faults between the worker and a database or other server, `NAME=HOST:PORT`; the worker must connect to {proxy:NAME}; repeatable")
	cmdline.TextFlag(fs, &c.Setup, "setup", "run this shell `command` before each run, for example to empty a database")
	fs.BoolVar(&c.OffsetReset, "offset-reset", false, "after a restart, let the worker's auto.offset.reset decide where a group without a commit starts (default: at the first record)")
	durationFlag(fs, &c.StartLimit, "start-limit", "longest `duration` until the worker first consumes (default 20s)")
	durationFlag(fs, &c.WaitLimit, "wait-limit", "longest `duration` for the worker to catch up or stop, and for -setup and -check (default 50s)")
	durationFlag(fs, &c.Settle, "settle", "longest `duration` of the work that follows the last commit, such as emptying an outbox (default 10s)")
}

func (f *Command) registerResult(fs *flag.FlagSet) {
	f.promises.register(fs)
	cmdline.TextFlag(fs, &f.config.Check, "check", "shell `command` that must succeed at the end of each run; it may run several times")
}

func (f *Command) registerSearch(fs *flag.FlagSet) {
	s := &f.config.Scenario
	const unlimited = 1<<31 - 1
	fs.BoolVar(&s.CoreOnly, "core", false, "stop after the core: the faults that most often lose data")
	durationFlag(fs, &s.MaxTime, "max-time", "start no schedule after this `duration` (default 2m, or as long as the core takes)")
	countFlag(fs, &s.MaxRuns, unlimited, "max-runs", "start no schedule after this `number` of runs")
	countFlag(fs, &s.MaxFailures, unlimited, "max-failures", "stop after this `number` of different failures")
	countFlag(fs, &s.Parallel, maxParallel, "parallel", "execute this `number` of runs at once; they must share nothing (default up to 16; 1 with a fixed port, -proxy, -setup or -check)")
	fs.Var(&f.faults, "faults", "comma-separated `kinds` of fault, such as crash-after or default,second-instance")
	durationFlag(fs, &s.StallLimit, "stall-limit", "longest `duration` that a stalled side effect waits for a commit (default 6s, or longer than the worker's commit interval)")
	durationFlag(fs, &s.OutageLimit, "outage-limit", "longest `duration` of an outage (default 35s, or longer than two of the worker's commit intervals)")
	cmdline.TextFlag(fs, &f.replay, "replay", "run only this `schedule`, as a failure prints it")
	cmdline.TextFlag(fs, &s.HTMLReport, "html", "write a report with timelines and charts to this `file`")
}

func countFlag(fs *flag.FlagSet, n *int, limit int, name, usage string) {
	fs.Func(name, usage, func(s string) (err error) {
		if *n, err = strconv.Atoi(strings.TrimSpace(s)); err != nil || *n < 1 || *n > limit {
			return fmt.Errorf("give a number from 1 to %d", limit)
		}
		return nil
	})
}

func durationFlag(fs *flag.FlagSet, d *time.Duration, name, usage string) {
	fs.Func(name, usage, func(s string) (err error) {
		if *d, err = time.ParseDuration(strings.TrimSpace(s)); err != nil || *d < time.Millisecond || *d > maxDuration {
			return errors.New("give a duration from 1ms to 1000h, such as 30s or 5m")
		}
		return nil
	})
}

// resolveOwn validates the flags and returns their part of the search's configuration.
func (f *Command) resolveOwn() (c explorer.Config, err error) {
	c = f.config
	c.Flags = settingFlagNames
	var promisesErr, proxiesErr, faultsErr error
	c.Scenario.Promises, promisesErr = f.promises.resolve()
	c.Proxies, proxiesErr = parseProxies(f.proxies)
	c.Scenario.Faults, faultsErr = parseFaults(f.faults)
	if err := cmp.Or(promisesErr, proxiesErr, faultsErr); err != nil {
		return c, err
	}
	if len(c.Scenario.Promises) == 0 && c.Check == "" {
		return c, errors.New("explore needs a result to verify: give -out TOPIC, -check COMMAND or both")
	}
	if f.replay != "" {
		if c.Scenario.Replay, err = schedule.Parse(f.replay); err != nil {
			return c, fmt.Errorf("-replay: %s", strings.TrimPrefix(err.Error(), "explore: "))
		}
	}
	return c, nil
}

var proxyName = regexp.MustCompile(`^[A-Za-z][\w-]{0,63}$`)

// parseProxies does not repeat a value in its errors, because a URL there may have a password.
func parseProxies(values []string) (proxies []explorer.Proxy, _ error) {
	var taken []string
	for _, value := range values {
		name, addr, _ := strings.Cut(strings.TrimSpace(value), "=")
		_, port, _ := net.SplitHostPort(addr)
		if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 || !proxyName.MatchString(name) || strings.ContainsAny(addr, "/@") {
			return nil, errors.New("-proxy: give NAME=HOST:PORT, such as db=localhost:5432")
		}
		variable := explorer.ProxyVariable(name)
		if slices.Contains(taken, variable) || slices.Contains(taken, variable+"_PORT") {
			return nil, fmt.Errorf("-proxy %s: another proxy has the same environment variable; choose another name", name)
		}
		taken = append(taken, variable, variable+"_PORT")
		proxies = append(proxies, explorer.Proxy{Name: name, Addr: addr})
	}
	return proxies, nil
}

// parseFaults leaves it to the search to reject an unknown kind, because it can list the known ones.
func parseFaults(values []string) (kinds []schedule.Kind, _ error) {
	for _, value := range values {
		for _, name := range textfmt.SplitTrimmed(strings.ToLower(value), ",") {
			named := []schedule.Kind{schedule.Kind(name)}
			switch name {
			case "":
				return nil, fmt.Errorf("-faults %q: a kind is empty", value)
			case "default":
				named = schedule.Defaults()
			}
			for _, kind := range named {
				if !slices.Contains(kinds, kind) {
					kinds = append(kinds, kind)
				}
			}
		}
	}
	return kinds, nil
}

const exploreIntro = `fakekafka explore runs a worker many times, with a crash, outage or rebalance at
each of its steps, and prints the smallest schedule that breaks its result.

Usage:
  fakekafka explore [flags] -- COMMAND

Example:
  fakekafka explore -load in=orders.jsonl -out out -promise at-least-once \
      -- python3 worker.py

COMMAND gets these placeholders in its arguments, and these variables:
  {brokers}          KAFKA_BOOTSTRAP_SERVERS    the brokers' addresses
  {proxy:NAME}       FAKEKAFKA_PROXY_NAME       the address of a -proxy
  {proxy:NAME:port}  FAKEKAFKA_PROXY_NAME_PORT  its port
  {run}              FAKEKAFKA_RUN              a small number, unique among runs
  {dir}              FAKEKAFKA_RUN_DIR          the run's temporary directory
  {tls-dir}          FAKEKAFKA_TLS_DIR          with TLS, the clients' PEM files
  {schema-registry}  SCHEMA_REGISTRY_URL        with -schema-registry, its URL
  {instance}         FAKEKAFKA_INSTANCE         the worker's name
The -setup and -check commands get the variables, except for the last one.

Exit codes: 0 pass, 1 failure, 2 usage error or failure without any fault,
3 inconclusive.
`

// exploreUsage replaces the descriptions of flags that have another effect with explore.
var exploreUsage = map[string]string{
	"data-dir":        "start each run with a copy of this data `directory`",
	"seed":            "choose the random combinations of faults, and the cluster's IDs, with this `number` (default 1)",
	"schema-registry": "start a schema registry in each run, on this `address` or port; 0 chooses a free port, and any other makes the runs serial",
	"listen":          "`address` of the first broker, HOST:PORT or PORT, for a worker that has it in its configuration; the runs are then serial",
	"compose":         "run the Kafka cluster of this Compose `file`, or of the one in this directory, on its published ports; the runs are then serial; repeat it to add override files",
	"brokers":         "`number` of brokers; faults that move partitions need at least 2",
	"log-level":       "lowest `level` to log on standard error: debug adds the worker's output, and warn hides the progress (default info)",
}

// PrintHelp prints the help of the subcommand.
func PrintHelp(w io.Writer) {
	fmt.Fprint(w, exploreIntro)
	cmdline.PrintSections(w, append(new(Command).sections(), new(cmdline.Flags).Sections()...), exploreUsage, brokerOnlyFlags)
}
