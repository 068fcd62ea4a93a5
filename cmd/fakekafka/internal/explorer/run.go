package explorer

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/program"
	"github.com/fakekafka/fakekafka/external"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/search/judge"
)

// run is one run of the search.
type run struct {
	*shared
	t     testing.TB
	k     *fakekafka.Cluster
	first bool // it is the first run, which has no faults

	number      int
	dir, tlsDir string
	input       map[string]int64 // the records of each topic before the workers start
	loadRest    func() error     // see Config.Prepare
	started     atomic.Bool      // see noteStart
	output      tail
	workers     []*fakekafka.App

	shell      sync.Mutex      // held while a shell command runs
	shellAddrs func() []string // of the brokers
}

// Start begins a run. All functions that report to t are helpers, so that failures are
// grouped by their message and name no line of this package.
func (c command) Start(t testing.TB, k *fakekafka.Cluster) judge.Workload {
	t.Helper()
	return c.start(t, k, false)
}

func (c command) startLate(t testing.TB, k *fakekafka.Cluster) judge.Workload {
	t.Helper()
	return c.start(t, k, true)
}

func (c command) start(t testing.TB, k *fakekafka.Cluster, late bool) judge.Workload {
	t.Helper()
	r := &run{shared: c.shared, t: t, k: k, first: !c.learned.Load()}
	if !c.admit(r) {
		t.SkipNow()
	}
	t.Cleanup(func() {
		r.shell.Lock() // an abandoned run may still be ending its command
		defer r.shell.Unlock()
		_ = os.RemoveAll(r.dir) // close tries again
		c.release(r)
	})
	if err := r.prepare(late); err != nil {
		c.abort(abortError{err})
		t.SkipNow()
	}
	var finished atomic.Bool
	t.Cleanup(func() { // it runs after the workers have stopped
		t.Helper()
		if finished.Load() && !t.Failed() && !t.Skipped() {
			r.require(r.check())
			c.learned.Store(true)
		}
	})
	k.On(fakekafka.AnyAPI).Optional().Observe(r.noteStart)
	r.startAtInput()
	r.startWorkers()
	r.require(r.awaitStart())
	finished.Store(true)
	return workload{r}
}

// require ends the run if it has failed or the search is over.
func (r *run) require(err error) {
	r.t.Helper()
	if err == nil && r.ctx.Err() == nil {
		return
	}
	if err != nil && r.first {
		err = r.withEvidence(err)
	}
	defer r.crashWorkers()
	if r.ctx.Err() != nil {
		r.t.SkipNow()
	}
	r.t.Fatal(err)
}

func (r *run) prepare(late bool) error {
	if err := os.Mkdir(r.dir, 0o700); err != nil {
		return err
	}
	tlsDir := filepath.Join(r.dir, "tls")
	if written, err := r.WriteTLSFiles(r.k, tlsDir); err != nil {
		return err
	} else if written {
		r.tlsDir = tlsDir
	}
	rest, err := r.Prepare(r.k, late)
	if err != nil {
		return err
	}
	r.loadRest = rest
	if r.shellAddrs, err = r.fixed.shellAddrs(r.k); err != nil {
		return err
	}
	if err := r.runShell("setup", r.Setup); err != nil {
		return err
	}
	r.input = topicSizes(r.k)
	r.blindSpots.noteInput(r.k, r.input)
	return nil
}

func (r *run) check() error { return r.runShell("check", r.Check) }

func (r *run) startWorkers() {
	r.t.Helper()
	for i := range r.Instances {
		name := "worker"
		if r.Instances > 1 {
			name += "-" + strconv.Itoa(i+1)
		}
		r.workers = append(r.workers, r.k.Exec(name, r.command))
	}
}

// command returns the command of an incarnation.
func (r *run) command(p *fakekafka.Process) *exec.Cmd {
	proxies := slices.Clone(r.Proxies)
	for i, x := range proxies {
		var err error
		if proxies[i].Addr, err = external.Proxy(p, x.Name, x.Addr); err != nil && p.Context().Err() == nil {
			r.abort(abortError{fmt.Errorf("-proxy %s: %w", x.Name, err)})
			return &exec.Cmd{Err: err}
		}
	}
	vars := append(r.variables(p, p.Addrs(), proxies), variable{"instance", "FAKEKAFKA_INSTANCE", p.Name()})
	args := vars.expand(r.Command)
	if _, err := program.LookPath(args[0]); err != nil { // the supervisor's error would show a secret in the name
		err = r.cannotRun(err)
		r.abort(abortError{err})
		return &exec.Cmd{Err: err}
	}
	cmd := program.Command(args)
	cmd.Env = vars.environ()
	p.Cleanup(r.fixed.admit(p, &cmd.Env))
	output := &lineWriter{secrets: r.Secrets, emit: func(line string) {
		line = p.Name() + ": " + line
		r.output.add(line)
		r.t.Log(line)
		r.Log.Debug(line)
	}}
	p.Cleanup(func() {
		output.flush()
		if cmd.ProcessState != nil && cmd.ProcessState.ExitCode() > 0 {
			r.output.noteExit()
		}
	})
	cmd.Stdout, cmd.Stderr = output, output
	return cmd
}

func (r *run) crashWorkers() {
	for _, w := range r.workers {
		w.Crash()
	}
}

// kill ends the child processes of the run from outside, after the search's context has ended.
func (r *run) kill() {
	core.Of(r.k).Abort()
	r.shell.Lock()
	defer r.shell.Unlock()
}

// exited reports whether all workers have exited with status 0.
func (r *run) exited() bool {
	return !slices.ContainsFunc(r.workers, func(w *fakekafka.App) bool {
		if w.Process() != nil && w.Process().Context().Err() == nil {
			return true
		}
		ctx, cancel := context.WithTimeout(context.Background(), pollInterval)
		defer cancel()
		return w.Exited(ctx) != nil
	})
}

// topicSizes returns the number of offsets that each topic with records has used.
func topicSizes(k *fakekafka.Cluster) map[string]int64 {
	sizes := map[string]int64{}
	for _, topic := range k.Topics() {
		for _, p := range topic.Partitions {
			if !topic.Internal && topic.Name != schemas.Topic && p.EndOffset > 0 {
				sizes[topic.Name] += p.EndOffset
			}
		}
	}
	return sizes
}
