package main

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/compose"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/console"
	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// composeFlags select the Kafka services of a Compose file.
type composeFlags struct {
	files, services list
	containers      bool
	gateway         string

	plan    *compose.Plan    // nil without -compose
	cluster *compose.Cluster // the one that these flags start
}

func (f *composeFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.files, "compose", "serve the Kafka services of this Compose `file`, or of the one in this directory, on their published ports; repeat it to add override files")
	fs.Var(&f.services, "compose-service", "serve only the cluster of this `service`, and enable its profile; repeatable or comma-separated")
	fs.BoolVar(&f.containers, "compose-containers", false, "also serve the services that stay in Docker, and write compose.fakekafka.yaml, which leads them here")
	textFlag(fs, &f.gateway, "compose-gateway", "like -compose-containers, on this IP `address` (default: that of docker0 on Linux, otherwise 127.0.0.1)")
}

// decidedByCompose are the flags whose values a Compose file has.
var decidedByCompose = []string{"brokers", "racks", "listener", "env"}

// loadCompose reads the files of -compose. It returns nil if there are none. The caller must close
// the plan when it has the options of its clusters.
func (f *flags) loadCompose(log *slog.Logger) (*compose.Plan, error) {
	if len(f.compose.files) == 0 {
		if i := slices.IndexFunc(f.given, func(g givenFlag) bool { return strings.HasPrefix(g.name, "compose-") }); i >= 0 {
			return nil, fmt.Errorf("-%s needs -compose", f.given[i].name)
		}
		return nil, nil
	}
	if err := f.checkComposeFlags(); err != nil {
		return nil, err
	}
	overrides, err := f.composeOverrides()
	if err != nil {
		return nil, err
	}
	gateway, err := f.findGateway()
	if err != nil {
		return nil, err
	}
	plan, err := compose.Load(compose.Options{
		Files: f.compose.files, Services: strings.Fields(strings.ReplaceAll(f.compose.services.String(), ",", " ")),
		Environ: os.Environ(), FreePorts: f.listeners.port != "", Gateway: gateway, HostOnly: f.explore != nil, Log: log,
		Version: f.cluster.version, Settings: overrides, Flags: f.securityInFlags(),
	})
	if err != nil {
		return nil, fmt.Errorf("-compose: %w", err)
	}
	return plan, nil
}

// clusterFlagsOf returns a copy of the flags for the i-th cluster of a Compose file.
func clusterFlagsOf(args []string, plan *compose.Plan, i int) *flags {
	own, _ := parseFlags(args) // it has succeeded before
	own.compose.plan, own.compose.cluster = plan, plan.Clusters[i]
	own.adoptCluster(i == 0)
	own.security.limitTo(plan.Clusters[i], plan)
	return own
}

// composeServers returns a server for each cluster of the file.
func (f *flags) composeServers(args []string, plan *compose.Plan, log *console.Log) (servers []*server, err error) {
	partitions := map[string]int{}
	for i, c := range plan.Clusters {
		own := clusterFlagsOf(args, plan, i)
		own.guard = f.guard
		s := &server{flags: own, log: log, logger: log.Logger}
		if len(plan.Clusters) > 1 {
			s.logger = log.With("cluster", c.Name)
		}
		if s.options, err = own.options(s.logger); err != nil {
			return nil, s.named(err)
		}
		servers = append(servers, s)
		for name, n := range own.topics.partitions {
			partitions[c.Name+"/"+name] = n
		}
	}
	return servers, checkPartitions(partitions)
}

func (f *flags) checkComposeFlags() error {
	for _, g := range f.given {
		if slices.Contains(decidedByCompose, g.name) {
			return fmt.Errorf("-compose cannot be combined with -%s, because the file decides that", g.name)
		}
	}
	l := f.listeners
	hasPort := func(addr string) bool {
		_, _, err := net.SplitHostPort(addr)
		return err == nil || addr != "" && strings.Trim(addr, "0123456789") == ""
	}
	if l.port != "" && l.port != "0" || hasPort(l.listen) || hasPort(l.advertise) {
		return errors.New("-compose takes the ports from the file; give -listen and -advertise only a host, or use -port 0 for free ports")
	}
	if _, err := os.Stat(filepath.Join(f.storage.dir, "format")); f.storage.dir != "" && err == nil {
		return fmt.Errorf("-compose keeps each cluster in a subdirectory, but -data-dir %s is itself a data directory; give another one", f.storage.dir)
	}
	return nil
}

// adoptCluster fills in the flags that the cluster implies. Only the first cluster of a file gets
// the addresses of -http and -schema-registry, and the ID of -cluster-id.
func (f *flags) adoptCluster(first bool) {
	c := f.compose.cluster
	f.cluster.brokers, f.cluster.version = len(c.Brokers), c.Version
	if f.storage.dir != "" {
		f.storage.dir = filepath.Join(f.storage.dir, subdirectory(c.Name))
	}
	if !first {
		f.cluster.id, f.repeated = "", nil
		if f.storage.dir == "" { // a data directory has its own ID
			sum := sha256.Sum256([]byte(c.Name))
			c.Image.ClusterID = cmp.Or(c.Image.ClusterID, base64.RawURLEncoding.EncodeToString(sum[:16]))
		}
		if f.page.addr != "off" {
			f.page.addr = onFreePort(f.page.addr)
		}
		if f.registry.enabled() {
			f.registry.addr = onFreePort(f.registry.addr)
		}
		if f.security.dir != "" {
			f.security.dir = filepath.Join(f.security.dir, subdirectory(c.Name))
		}
	}
	if r := c.Registry; r != nil {
		if !first || f.registry.addr == "" {
			f.registry.addr = net.JoinHostPort(f.listeners.composeHost(), strconv.Itoa(int(r.Port)))
		}
		f.registry.level = cmp.Or(f.registry.level, r.Compatibility)
		f.registry.hosts = append(f.registry.hosts, r.Names...)
		if !slices.ContainsFunc(f.given, func(g givenFlag) bool { return g.name == "schema-allow-invalid-avro" }) {
			f.registry.allowInvalidAvro = r.AllowsInvalidAvro
		}
		if f.listeners.listen != "" { // for containers that reach this machine
			f.registry.hosts = append(f.registry.hosts, cmp.Or(f.listeners.advertise, "host.docker.internal"))
		}
	}
}

// limitTo drops the flags for TLS or SASL if only other clusters of the file have such a listener.
func (f *securityFlags) limitTo(c *compose.Cluster, plan *compose.Plan) {
	onlyOthersUse := func(part string) bool {
		uses := func(c *compose.Cluster) bool { return c.Uses(part) }
		return !uses(c) && slices.ContainsFunc(plan.Clusters, uses)
	}
	if onlyOthersUse("SSL") {
		f.tls, f.mutual, f.cert, f.key, f.clientCA, f.dir = false, false, "", "", "", ""
	}
	if onlyOthersUse("SASL") {
		f.oauth, f.users, f.tokens = false, nil, nil
	}
}

// subdirectory returns a safe file name for a service.
func subdirectory(service string) string {
	if filepath.IsLocal(service) && !strings.ContainsAny(service, `/\`) && service != "." {
		return service
	}
	return fmt.Sprintf("%x", service)
}

func onFreePort(addr string) string {
	host, _, _ := net.SplitHostPort(cmp.Or(addr, freePort))
	return net.JoinHostPort(host, "0")
}

// composeHost returns the host that the services of a Compose file bind.
func (f *listenerFlags) composeHost() string {
	return cmp.Or(strings.Trim(f.listen, "[] "), "127.0.0.1")
}

// composeOverrides returns the settings of -config-file and -config.
func (f *flags) composeOverrides() (settings.Set, error) {
	set := settings.Set{}
	if err := cmp.Or(f.settings.addFiles(set), f.settings.addPairs(set)); err != nil {
		return nil, err
	}
	for _, name := range []string{"listeners", "advertised.listeners", "listener.security.protocol.map", "node.id", "broker.id"} {
		if set.Get(name) != "" {
			return nil, fmt.Errorf("-compose cannot be combined with the setting %s, because the file decides that", name)
		}
	}
	return set, nil
}

// composeSettings returns the cluster's settings with its listeners.
func (f *flags) composeSettings() settings.Set {
	c := f.compose.cluster
	var bound, advertised, protocols []string
	for _, l := range c.Listeners {
		host := l.Host
		if f.listeners.listen != "" {
			host = "" // the address by which a client connects
		}
		bound = append(bound, l.Name+"://"+net.JoinHostPort(f.listeners.composeHost(), "0"))
		advertised = append(advertised, l.Name+"://"+net.JoinHostPort(cmp.Or(strings.Trim(f.listeners.advertise, "[] "), host), "0"))
		protocols = append(protocols, l.Name+":"+l.Protocol)
	}
	all := maps.Clone(c.Settings)
	for name, values := range map[string][]string{"listeners": bound, "advertised.listeners": advertised, "listener.security.protocol.map": protocols} {
		all.Put(name, strings.Join(values, ","), "the Compose file")
	}
	return all
}

// brokerOptions returns the IDs, racks and ports of the cluster's brokers.
func (f *composeFlags) brokerOptions() []fakekafka.Option {
	opts, ports := []fakekafka.Option{fakekafka.DualStack()}, map[int32]map[string]int32{}
	var racks []string
	for _, b := range f.cluster.Brokers {
		opts, racks, ports[b.ID] = append(opts, fakekafka.Broker(int(b.ID), "")), append(racks, b.Rack), b.Ports
	}
	return append(opts, fakekafka.Racks(racks...), core.Set(func(o *core.Options) { o.Broker.Ports, o.Broker.Mirrors = ports, f.cluster.Inside }))
}

// topics returns the topics of the file's setup commands.
func (f *composeFlags) topics(partitions int) (specs []topicSpec) {
	if f.cluster == nil {
		return nil
	}
	for _, t := range f.cluster.Topics {
		spec := topicSpec{name: t.Name, counts: []int{cmp.Or(t.Partitions, partitions)}}
		if t.Replicas > 0 {
			spec.counts = append(spec.counts, t.Replicas)
		}
		for _, name := range slices.Sorted(maps.Keys(t.Configs)) {
			spec.configs = append(spec.configs, name+"="+t.Configs[name])
		}
		specs = append(specs, spec)
	}
	return specs
}
