// Package server runs one cluster of the command with its schema registry, its web page and its log.
// It owns their start, reset and close.
//
// A reset replaces the cluster with a new one that has the same ports and CA; see
// core.Cluster.Successor.
package server

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/web"
)

// DefaultPort is the port of the first broker, and the one that Kafka clients use at their defaults.
const DefaultPort = "9092"

// Config is everything that a server needs.
type Config struct {
	Name         string // of the Compose service, or ""
	Spec         clusterspec.Spec
	Input        *load.Input
	DataDir      string
	Fsync        bool
	Page         Page
	TLSClient    string   // the name in the generated client certificate
	RequiredACLs []string // the principals whose needs PrintRequiredACLs prints
	Log          *slog.Logger
}

// Named adds the name of the Compose service to an error.
func (c Config) Named(err error) error {
	if c.Name == "" {
		return err
	}
	return textfmt.Reword(err, fmt.Sprintf("service %s: %s", c.Name, strings.TrimPrefix(err.Error(), "fakekafka: ")))
}

// ClusterOptions returns the options that a server and a search share.
func (c Config) ClusterOptions() []fakekafka.Option {
	wording := core.Set(func(o *core.Options) { o.Broker.Audience = textfmt.ForAnyLanguage })
	return append(c.Spec.Options(), c.Input.Option(), wording)
}

// Options returns the options of a server's cluster.
func (c Config) Options() []fakekafka.Option {
	// The command's clients are other processes, which a busy machine starts far more than 20 ms apart.
	// So a new classic group waits longer for further members than in the library.
	opts := append(c.ClusterOptions(), fakekafka.Logger(c.Log), core.Set(func(o *core.Options) {
		o.Broker.InitialDelay, o.Broker.Guard = 300*time.Millisecond, c.Input.Guard
	}))
	if c.DataDir != "" {
		opts = append(opts, fakekafka.DataDir(c.DataDir))
	}
	if c.Fsync {
		opts = append(opts, fakekafka.Fsync())
	}
	return opts
}

// Server is a running cluster. Its exported fields do not change after Start.
type Server struct {
	Config
	Web         *web.Server        // nil if the page is off
	RegistryURL *url.URL           // nil without a schema registry
	TLSFiles    fakekafka.TLSFiles // empty without a TLS listener

	tempDir   string           // has the TLS files if no flag names a directory
	successor fakekafka.Option // gives a new cluster the addresses and the CA of the first one

	mu               sync.Mutex // a reset holds it, and replaces the fields below
	cluster          *fakekafka.Cluster
	stopFollowing    func()
	needed           map[string]fakekafka.ACLList // by principal, in all clusters since the start
	schemaRecords    int64                        // in the registry's topic, after the files were registered
	beforeRegistry   map[string]int64             // each topic's records before the registry started
	wasReset, closed bool
}

// Start returns when clients can connect.
func Start(c Config) (*Server, error) {
	k, err := NewCluster(c.Options())
	if err != nil {
		return nil, err
	}
	s := &Server{Config: c, cluster: k, stopFollowing: func() {}}
	if err := s.start(); err != nil {
		s.Abandon()
		return nil, err
	}
	return s, nil
}

func (s *Server) start() (err error) {
	s.mu.Lock() // the page accepts a reset as soon as it listens
	defer s.mu.Unlock()
	if UsesTLS(s.cluster) {
		if s.Spec.TLS.Dir == "" {
			if s.tempDir, err = os.MkdirTemp("", "fakekafka-tls-"); err != nil {
				return fmt.Errorf("%w; give -tls-dir", err)
			}
		}
		if s.TLSFiles, err = s.cluster.WriteTLSFiles(cmp.Or(s.Spec.TLS.Dir, s.tempDir), s.TLSClient); err != nil {
			return err
		}
	}
	if s.successor, err = core.Of(s.cluster).Successor(); err != nil {
		return err
	}
	if err := s.populate(); err != nil {
		return err
	}
	s.Web, err = s.Page.start(s.cluster, s.Log)
	return err
}

// UsesTLS reports whether a cluster has a listener with TLS.
func UsesTLS(k *fakekafka.Cluster) bool {
	return slices.ContainsFunc(k.Listeners(), func(l fakekafka.ListenerInfo) bool { return listener.Protocol(l.Protocol).TLS() })
}

// populate starts the registry of a new cluster, loads its records, and then logs its events.
func (s *Server) populate() error {
	core.Of(s.cluster).Reset = s.reset
	if err := s.Input.Apply(s.cluster, s.DataDir, s.startRegistry, s.Log); err != nil {
		return err
	}
	WarnOfSubjects(s.cluster, s.Log)
	s.stopFollowing = console.Follow(s.cluster, s.Log)
	return nil
}

// Cluster returns the current cluster. A reset may close it at any time, but keeps its addresses.
func (s *Server) Cluster() *fakekafka.Cluster {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cluster
}

// Finish ends resets and the logging of events, so that the caller can report on the last cluster.
// It reports whether there was a reset.
func (s *Server) Finish() (wasReset bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.closed = true
	s.stopFollowing()
	return s.wasReset
}

// Close stops the server and removes its temporary files.
func (s *Server) Close() {
	s.Finish()
	if s.Web != nil {
		s.Web.Close()
	}
	os.RemoveAll(s.tempDir)
	s.Cluster().Close()
}
