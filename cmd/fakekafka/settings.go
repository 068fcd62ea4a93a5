package main

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"maps"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// settingFlags name the sources of Kafka's broker settings.
type settingFlags struct {
	files, pairs list
	env          bool
}

func (f *settingFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.pairs, "config", "set a broker setting, `KEY=VALUE`; overrides -env and -config-file; repeatable")
	fs.Var(&f.files, "config-file", "read broker settings from a server.properties `file`; repeatable")
	fs.BoolVar(&f.env, "env", false, "read broker settings from KAFKA_* and KAFKA_CFG_* variables, as Kafka's container images do; overrides -config-file")
}

// read returns the settings of -config-file, -env and -config. Each overrides those before it.
func (f *settingFlags) read(freePorts bool, log *slog.Logger) (set settings.Set, image settings.Image, err error) {
	set = settings.Set{}
	if err := f.addFiles(set); err != nil {
		return nil, image, err
	}
	if len(f.files) > 0 {
		set.AddJavaOptions(os.Getenv)
	}
	if f.env {
		if image, err = set.AddContainer(settings.Container{Environ: os.Environ()}); err != nil {
			return nil, image, err
		}
		if set.ReplacePlaceholders() {
			log.Warn("HOSTNAME_COMMAND and PORT_COMMAND are not run, so the broker advertises localhost and the port that it listens on; use -advertise to change that")
		}
	} else if name := settings.ImageVariable(os.Environ()); name != "" {
		log.Warn(name + " is set, but KAFKA_* variables are read only with -env")
	}
	if err := f.addPairs(set); err != nil {
		return nil, image, err
	}
	if freePorts && set.UseFreePorts() {
		log.Warn("run ignores the addresses in listeners and advertised.listeners, and so does explore; use -listen for a fixed address")
	}
	return set, image, nil
}

// addFiles adds the settings of -config-file.
func (f *settingFlags) addFiles(set settings.Set) error {
	for _, path := range f.files {
		if err := set.AddFile(path); err != nil {
			return fmt.Errorf("-config-file %s: %w", path, err)
		}
	}
	return nil
}

// addPairs adds the settings of -config.
func (f *settingFlags) addPairs(set settings.Set) error {
	for _, pair := range f.pairs {
		if err := set.AddFlag(pair); err != nil {
			return fmt.Errorf("-config %w", err)
		}
	}
	return nil
}

// resolveSettings returns the broker's settings, and the options for them, for users, key stores
// and the cluster ID.
func resolveSettings(set settings.Set, image settings.Image, version string, log *slog.Logger) (map[string]string, []fakekafka.Option, error) {
	set, zooKeeper := maps.Clone(set), set.UsesZooKeeper(image, version)
	security, err := set.TakeSecurity(image, log)
	if err != nil {
		return nil, nil, err
	}
	values, err := set.Resolve(version, log)
	if err != nil {
		return nil, nil, err
	}
	opts := []fakekafka.Option{core.Set(func(o *core.Options) { o.Broker.Security.ListenerTLS, o.Broker.ZooKeeper = security.TLS, &zooKeeper })}
	for name, value := range values {
		opts = append(opts, fakekafka.Config(name, value))
	}
	if image.ClusterID != "" {
		opts = append(opts, fakekafka.ClusterID(image.ClusterID))
	}
	for name, password := range security.Users {
		opts = append(opts, fakekafka.User(name, password))
	}
	for _, a := range security.Accounts {
		opts = append(opts, accountOption(a))
	}
	return values, opts, nil
}

// securityInFlags returns what the flags for listeners, TLS and SASL add to the settings.
func (f *flags) securityInFlags() settings.Flags {
	s := &f.security
	given := settings.Flags{
		SASL:      s.oauth || len(s.users)+len(s.tokens) > 0,
		MutualTLS: s.mutual || s.clientCA != "", Certificate: s.cert != "", ClientCAs: s.clientCA != "",
		Lenient: len(f.compose.files) == 0, Address: f.listeners.listen+f.listeners.port != "",
	}
	for _, user := range s.users {
		if a := parseUser(user); a.Mechanism == "" {
			given.Users = append(given.Users, a.User)
		} else {
			given.SCRAMUsers = append(given.SCRAMUsers, a.User)
		}
	}
	given.TLS = s.tls || given.MutualTLS || given.Certificate || s.dir != ""
	for _, value := range f.listeners.named {
		name, _, _ := strings.Cut(value, "://")
		_, protocol, _ := strings.Cut(value, "protocol=")
		protocol, _, _ = strings.Cut(protocol, ",")
		given.Listeners = append(given.Listeners, listener.Spec{Name: name, Protocol: protocol})
	}
	return given
}

// checkContainer warns if the settings describe one node of a larger cluster, or if -env leaves the
// broker unreachable from outside its container.
func (f *flags) checkContainer(set settings.Set, log *slog.Logger) {
	if n := set.Voters(); n > 1 && f.cluster.brokers == 1 {
		log.Warn(fmt.Sprintf("the settings name %d controllers, but each fakekafka process is a separate cluster; "+
			"run only one, with -brokers %[1]d or with -compose FILE", n))
	}
	if !f.settings.env || f.command != nil || f.listeners.listen != "" || len(f.listeners.named) > 0 {
		return
	}
	isOpen := func(l listener.Listener) bool {
		ip := net.ParseIP(l.Bind.Host)
		return l.Bind.Host != "localhost" && !ip.IsLoopback()
	}
	listeners := set.Listeners(settings.Flags{})
	if len(listeners) > 0 && f.listeners.port != "" {
		listeners[0].Bind.Host = "localhost"
	}
	if len(listeners) > 0 && !slices.ContainsFunc(listeners, isOpen) {
		listen := "0.0.0.0"
		if f.listeners.port == "" {
			listen += ":" + strconv.Itoa(int(cmp.Or(listeners[0].Bind.Port, 9092)))
		}
		log.Warn("the broker listens only on localhost, so other containers and published ports cannot reach it; add -listen " + listen)
	}
}

// defaultPartitions returns num.partitions. The broker reports an invalid value.
func defaultPartitions(values map[string]string) int {
	n, _ := strconv.Atoi(strings.TrimSpace(values["num.partitions"]))
	return max(n, 1)
}
