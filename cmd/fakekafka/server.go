package main

import (
	"cmp"
	"fmt"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/display"
	"github.com/fakekafka/fakekafka/schemaregistry"
	"github.com/fakekafka/fakekafka/web"
)

// server is the running cluster with its web page and its log.
type server struct {
	flags   *flags
	options []fakekafka.Option
	log     *console.Log
	logger  *slog.Logger // writes to log, and names the cluster if there are several
	others  []*server    // the further clusters of a Compose file; set only on the first

	// mu guards the fields below against a reset. The goroutine that calls start holds it until
	// close, except during allowingResets.
	mu               sync.Mutex
	successor        fakekafka.Option // gives a new cluster the addresses and the CA of the first one
	wasReset, closed bool

	cluster       *fakekafka.Cluster
	page          *web.Server              // nil if it is off
	registry      *schemaregistry.Registry // likewise
	tlsFiles      fakekafka.TLSFiles
	stopFollowing func()
	cleanups      []func()
}

// newServer reads the files that the flags name, and returns the server for the first cluster.
func (f *flags) newServer(args []string, log *console.Log) (*server, error) {
	f.guard = newMemoryGuard(log.Logger)
	plan, err := f.loadCompose(log.Logger)
	if err != nil {
		return nil, err
	}
	if plan != nil {
		defer plan.Close()
		servers, err := f.composeServers(args, plan, log)
		if err != nil {
			return nil, err
		}
		servers[0].others = servers[1:]
		return servers[0], nil
	}
	opts, err := f.options(log.Logger)
	return &server{flags: f, options: opts, log: log, logger: log.Logger}, err
}

func (s *server) all() []*server { return append([]*server{s}, s.others...) }

// named adds the name of the cluster's service to an error.
func (s *server) named(err error) error {
	if c := s.flags.compose.cluster; c != nil {
		return fmt.Errorf("service %s: %s", c.Name, strings.TrimPrefix(err.Error(), "fakekafka: "))
	}
	return err
}

// start returns when clients can connect. The caller must call close, even after an error.
func (s *server) start() (err error) {
	s.mu.Lock()
	f := s.flags
	if s.cluster, err = fakekafka.New(s.options...); err != nil {
		return inFlagTerms(err)
	}
	var removeFiles func()
	s.tlsFiles, removeFiles, err = f.security.writeFiles(s.cluster)
	s.cleanups = append(s.cleanups, func() { s.cluster.Close() }, removeFiles)
	if err != nil {
		return err
	}
	if s.successor, err = core.Of(s.cluster).Successor(); err != nil {
		return err
	}
	if err := s.populate(); err != nil {
		return err
	}
	if err := s.startRelays(); err != nil {
		return err
	}
	if s.page, err = f.page.start(s.cluster, slog.NewLogLogger(s.log.Handler(), slog.LevelWarn).Writer()); err != nil {
		return err
	}
	if s.page != nil {
		s.cleanups = append(s.cleanups, func() { s.page.Close() })
	}
	s.stopFollowing = console.Follow(s.cluster, s.logger)
	s.cleanups = append(s.cleanups, func() { s.stopFollowing() })
	s.log.Flush()
	return nil
}

// populate starts the registry of a new cluster and loads its records.
func (s *server) populate() error {
	f := s.flags
	core.Of(s.cluster).Reset = s.reset
	startRegistry := func() error {
		registry, err := f.registry.start(s.cluster, s.registryAddress())
		s.registry = cmp.Or(registry, s.registry) // after a failed reset, the next one needs the port
		return err
	}
	return f.load.apply(s.cluster, f.storage.dir, startRegistry, s.logger)
}

func (s *server) close() {
	defer s.mu.Unlock()
	s.closed = true
	for _, cleanup := range slices.Backward(s.cleanups) {
		cleanup()
	}
}

func (s *server) printRequiredACLs(w io.Writer) {
	for _, each := range s.all() {
		each.flags.security.acls.printRequired(w, each.cluster)
	}
}

// printAddresses prints the addresses that the ready line does not have.
func (s *server) printAddresses(w io.Writer) {
	k := s.cluster
	if len(k.Addrs()) > 1 {
		fmt.Fprintf(w, "brokers: %s\n", strings.Join(k.Addrs(), " "))
	}
	printListeners(w, k, s.tlsFiles)
	if s.page != nil {
		s.flags.page.announce(w, s.page)
	}
	if s.registry != nil {
		fmt.Fprintf(w, "schema registry: %s\n", s.registry.URL())
	}
}

// announce prints the ready line and the addresses. Scripts read up to the first blank line.
func (s *server) announce(w io.Writer) {
	k, f := s.cluster, s.flags
	fmt.Fprintf(w, "fakekafka ready on %s\n", k.Bootstrap())
	s.printAddresses(w)
	for _, other := range s.others {
		fmt.Fprintf(w, "\ncluster %s ready on %s\n", display.OneLine(other.flags.compose.cluster.Name), other.cluster.Bootstrap())
		other.printAddresses(w)
	}
	s.printComposeTable(w)
	storage := "Data is kept only with -data-dir."
	if f.storage.dir != "" && len(s.others) > 0 {
		storage = "Data is kept in subdirectories of " + filepath.Dir(f.storage.dir) + "."
	} else if f.storage.dir != "" {
		storage = "Data is kept in " + f.storage.dir + "."
	}
	s.printTryIt(w)
	fmt.Fprintf(w, "Press Ctrl-C to stop. %s\n", storage)
}
