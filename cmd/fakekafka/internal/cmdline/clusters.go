package cmdline

import (
	"cmp"
	"errors"
	"log/slog"
	"os"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/compose"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/load"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

// Mode is the use of the clusters, which decides some defaults.
type Mode int

// The modes.
const (
	Serve  Mode = iota // the default ports are fixed
	Run                // the default ports are free ones
	Search             // likewise, and there is one cluster and no memory guard
)

// Clusters reads the files that the flags name, and returns the configuration of each cluster. The
// plan is nil without -compose.
func (f *Flags) Clusters(mode Mode, log *slog.Logger) (clusters []server.Config, plan *compose.Plan, err error) {
	if mode != Search {
		f.load.Guard = newMemoryGuard(log)
	}
	given, err := f.describe(mode, log)
	if err != nil {
		return nil, nil, err
	}
	count := 1
	if f.UsesCompose() {
		if plan, err = f.loadCompose(given.Spec, mode, log); err != nil {
			return nil, nil, err
		}
		defer plan.Close()
		count = len(plan.Clusters)
	}
	f.cluster.warnOfMaxMemory(max(count, 1), f.load.Guard, log)
	partitions := map[string]int{}
	for i := range count {
		c, base := given, clusterspec.Spec{}
		if plan == nil {
			base, err = f.describeSettings(c.Spec, mode != Serve, log)
		} else {
			base, err = f.describeCompose(&c, plan, i)
		}
		if c.Spec = base.Merge(c.Spec); err == nil {
			err = f.complete(&c, mode)
		}
		if err != nil {
			return nil, nil, c.Named(err)
		}
		clusters = append(clusters, c)
		for topic, n := range c.Spec.Partitions() {
			partitions[c.Name+"/"+topic] = n
		}
	}
	return clusters, plan, clusterspec.CheckPartitions(partitions)
}

// describe returns what the flags alone say.
func (f *Flags) describe(mode Mode, log *slog.Logger) (server.Config, error) {
	for _, name := range f.repeated {
		text := "-" + name + " is given more than once, and only the last value is used"
		if name == "listen" || name == "port" || name == "advertise" {
			text += "; use -listener for several addresses"
		}
		log.Warn(text)
	}
	c := f.server
	c.Spec, c.Log = f.spec, log
	c.Page.Token = strings.TrimSpace(cmp.Or(c.Page.Token, os.Getenv(core.TokenVariable)))
	if mode == Run {
		c.Page.Addr = cmp.Or(c.Page.Addr, FreePort)
	}
	spec := &c.Spec
	err := cmp.Or(f.checkComposeFlags(), f.CheckSecrets(), f.addTopics(spec), f.cluster.addTo(spec),
		f.security.addUsers(spec), f.addACLs(spec), f.security.addTLS(&spec.TLS))
	if !f.UsesCompose() { // otherwise the flags have only hosts, for describeCompose
		err = cmp.Or(err, f.listeners.addTo(spec))
	}
	if c.Fsync && c.DataDir == "" {
		err = cmp.Or(err, errors.New("-fsync needs -data-dir"))
	}
	warnOfReplacedPasswords(spec.Users, log)
	return c, err
}

// complete checks a merged cluster, adds the registry's default address, and reads the records.
func (f *Flags) complete(c *server.Config, mode Mode) (err error) {
	if err := c.Spec.Validate(); err != nil {
		return err
	}
	warnOfReplication(c.Spec, c.Log)
	if r := &c.Spec.Registry; r.Enabled() && r.Addr == "" {
		if r.Addr = FreePort; mode == Serve {
			r.Addr = defaultRegistry
		}
	}
	c.Input, err = load.Read(f.load, c.Spec, c.Log)
	return err
}
