package cmdline

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/compose"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
)

// composeFlags select the Kafka services of a Compose file.
type composeFlags struct {
	files, services List
	containers      bool
	gateway         string
}

func (f *composeFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.files, "compose", "serve the Kafka services of this Compose `file`, or of the one in this directory, on their published ports; repeat it to add override files")
	fs.Var(&f.services, "compose-service", "serve only the cluster of this `service`, and enable its profile; repeatable or comma-separated")
	fs.BoolVar(&f.containers, "compose-containers", false, "also serve the services that stay in Docker, and write compose.fakekafka.yaml, which leads them here")
	TextFlag(fs, &f.gateway, "compose-gateway", "like -compose-containers, on this IP `address` (default: that of docker0 on Linux, otherwise 127.0.0.1)")
}

// UsesCompose reports whether -compose is given.
func (f *Flags) UsesCompose() bool { return len(f.compose.files) > 0 }

// decidedByCompose are the flags whose values a Compose file has.
var decidedByCompose = []string{"brokers", "racks", "listener", "env"}

// loadCompose reads the files of -compose. The caller must close the plan.
func (f *Flags) loadCompose(flags clusterspec.Spec, mode Mode, log *slog.Logger) (*compose.Plan, error) {
	overrides, err := f.composeOverrides(log)
	if err != nil {
		return nil, err
	}
	gateway, err := f.findGateway()
	if err != nil {
		return nil, err
	}
	plan, err := compose.Load(compose.Options{
		Files: f.compose.files, Services: strings.Fields(strings.ReplaceAll(f.compose.services.String(), ",", " ")),
		Environ: os.Environ(), FreePorts: f.listeners.port != "", Gateway: gateway, HostOnly: mode == Search, Log: log,
		Settings: overrides, Flags: flags,
	})
	if err != nil {
		return nil, fmt.Errorf("-compose: %w", err)
	}
	if mode == Search && len(plan.Clusters) > 1 {
		plan.Close()
		var names []string
		for _, c := range plan.Clusters {
			names = append(names, c.Name)
		}
		return nil, fmt.Errorf("-compose: explore runs one cluster; select %s with -compose-service", strings.Join(names, " or "))
	}
	return plan, nil
}

// describeCompose returns the i-th cluster of a Compose file, and adapts what the flags say in c to it.
// Only the first cluster gets the addresses of -http and -schema-registry, and the ID of -cluster-id.
func (f *Flags) describeCompose(c *server.Config, plan *compose.Plan, i int) (clusterspec.Spec, error) {
	cluster, flags := plan.Clusters[i], &c.Spec
	onlyOthersUse := func(part string) bool {
		return !cluster.Uses(part) && slices.ContainsFunc(plan.Clusters, func(other *compose.Cluster) bool { return other.Uses(part) })
	}
	*flags = flags.Without(onlyOthersUse("SSL"), onlyOthersUse("SASL"))
	c.Name, c.DataDir, flags.Size = cluster.Name, subdirectory(c.DataDir, cluster.Name), len(cluster.Brokers)
	if len(plan.Clusters) > 1 {
		c.Log = c.Log.With("cluster", c.Name)
	}
	if i > 0 {
		flags.ID, flags.TLS.Dir = "", subdirectory(flags.TLS.Dir, c.Name)
		if c.Page.Addr != "off" {
			c.Page.Addr = onFreePort(c.Page.Addr)
		}
		if cluster.Registry.Source != "" {
			flags.Registry.Addr = ""
		} else if flags.Registry.Enabled() {
			flags.Registry.Addr = onFreePort(flags.Registry.Addr)
		}
	}
	spec, err := cluster.Describe(hostOf(f.listeners.listen), hostOf(f.listeners.advertise), *flags, c.Log)
	if i > 0 && c.DataDir == "" { // a data directory has its own ID
		sum := sha256.Sum256([]byte(c.Name))
		spec.ID = cmp.Or(spec.ID, base64.RawURLEncoding.EncodeToString(sum[:16]))
	}
	return spec, err
}

func (f *Flags) checkComposeFlags() error {
	isCompose := f.UsesCompose()
	for _, g := range f.Given {
		if !isCompose && strings.HasPrefix(g.Name, "compose-") {
			return fmt.Errorf("-%s needs -compose", g.Name)
		}
		if isCompose && slices.Contains(decidedByCompose, g.Name) {
			return fmt.Errorf("-compose cannot be combined with -%s, because the file decides that", g.Name)
		}
	}
	if !isCompose {
		return nil
	}
	l := f.listeners
	hasPort := func(addr string) bool {
		_, _, err := net.SplitHostPort(addr)
		return err == nil || isNumber(addr)
	}
	if l.port != "" && l.port != "0" || hasPort(l.listen) || hasPort(l.advertise) {
		return errors.New("-compose takes the ports from the file; give -listen and -advertise only a host, or use -port 0 for free ports")
	}
	if _, err := os.Stat(filepath.Join(f.server.DataDir, "format")); f.server.DataDir != "" && err == nil {
		return fmt.Errorf("-compose keeps each cluster in a subdirectory, but -data-dir %s is itself a data directory; give another one", f.server.DataDir)
	}
	return nil
}

// subdirectory returns the directory of a service in dir, or "" if dir is empty.
func subdirectory(dir, service string) string {
	if dir == "" {
		return ""
	} else if !filepath.IsLocal(service) || strings.ContainsAny(service, `/\`) || service == "." {
		service = fmt.Sprintf("%x", service)
	}
	return filepath.Join(dir, service)
}

func onFreePort(addr string) string {
	host, _, _ := net.SplitHostPort(cmp.Or(addr, FreePort))
	return net.JoinHostPort(host, "0")
}

// hostOf returns the host of -listen or -advertise, which have no port with -compose.
func hostOf(value string) string { return strings.Trim(value, "[] ") }

// composeOverrides returns the settings of -config-file and -config.
func (f *Flags) composeOverrides(log *slog.Logger) (settings.Set, error) {
	set := settings.Set{}
	if err := cmp.Or(f.settings.addFiles(set, log), f.settings.addPairs(set)); err != nil {
		return nil, err
	}
	for _, name := range []string{"listeners", "advertised.listeners", "listener.security.protocol.map", "node.id", "broker.id"} {
		if set.Get(name) != "" {
			return nil, fmt.Errorf("-compose cannot be combined with the setting %s, because the file decides that", name)
		}
	}
	return set, nil
}
