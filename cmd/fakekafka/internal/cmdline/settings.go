package cmdline

import (
	"cmp"
	"flag"
	"fmt"
	"log/slog"
	"net"
	"os"
	"slices"
	"strconv"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// settingFlags name the sources of Kafka's broker settings.
type settingFlags struct {
	files, pairs List
	env          bool
}

func (f *settingFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.pairs, "config", "set a broker setting, `KEY=VALUE`; overrides -env and -config-file; repeatable")
	fs.Var(&f.files, "config-file", "read broker settings from a server.properties `file`; repeatable")
	fs.BoolVar(&f.env, "env", false, "read broker settings from KAFKA_* and KAFKA_CFG_* variables, as Kafka's container images do; overrides -config-file")
}

// read returns the settings of -config-file, -env and -config. Each overrides those before it.
func (f *settingFlags) read(log *slog.Logger) (set settings.Set, image settings.Image, err error) {
	set = settings.Set{}
	if err := f.addFiles(set, log); err != nil {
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
	return set, image, nil
}

// addFiles adds the settings of -config-file.
func (f *settingFlags) addFiles(set settings.Set, log *slog.Logger) error {
	for _, path := range f.files {
		if err := set.AddFile(path); err != nil {
			return fmt.Errorf("-config-file %s: %w", path, err)
		}
	}
	for _, text := range set.SyntaxWarnings() {
		log.Warn(text)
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

// describeSettings returns the cluster of -config-file, -env and -config.
func (f *Flags) describeSettings(flags clusterspec.Spec, freePorts bool, log *slog.Logger) (clusterspec.Spec, error) {
	set, image, err := f.settings.read(log)
	if err != nil {
		return flags, err
	}
	if listeners := set.Listeners(nil, flags); freePorts && set.UseFreePorts() {
		warnOfFreePorts(listeners, flags.Listen, log)
	}
	f.checkContainer(set, freePorts, log)
	if os.Getenv(dockerimage.OwnImageVariable) == "" && set.BindLoopback(flags) {
		log.Info("the settings advertise only loopback, so the broker listens only there; " +
			"in a container with published ports, give the listeners the host 0.0.0.0, as in KAFKA_LISTENERS=PLAINTEXT://0.0.0.0:9092")
	}
	image.Lenient, image.HasDataDir = true, f.server.DataDir != ""
	spec, err := set.Describe(clusterspec.Spec{}, image, flags, log)
	if !freePorts && len(flags.Listeners) == 0 && spec.Settings["listeners"].Value == "" {
		spec.Listen = defaultListen
	}
	return spec, err
}

// warnOfFreePorts warns if the listeners of the settings lose their addresses in a way that clients
// notice. listen is the address that the flags give the first listener, or "".
func warnOfFreePorts(listeners []listener.Listener, listen string, log *slog.Logger) {
	if listen == "" {
		log.Warn("run ignores the addresses in listeners and advertised.listeners, and so does explore; use -listen for a fixed address")
		return
	}
	_, port, _ := net.SplitHostPort(listen)
	for _, l := range listeners {
		if first := listeners[0]; l.Protocol != first.Protocol && fmt.Sprint(first.Bind.Port) != port {
			log.Warn(fmt.Sprintf("port %s serves the first listener, %s, with %s; if clients expect %s there, put %s first in the listeners",
				port, first.Name, first.Protocol, l.Protocol, l.Name))
			return
		}
	}
}

// checkContainer warns if the settings describe one node of a larger cluster, or if -env leaves the
// broker unreachable from outside its container.
func (f *Flags) checkContainer(set settings.Set, freePorts bool, log *slog.Logger) {
	if n := set.Voters(); n > 1 && f.spec.Size == 1 {
		log.Warn(fmt.Sprintf("the settings name %d controllers, but each fakekafka process is a separate cluster; "+
			"run only one, with -brokers %[1]d or with -compose FILE", n))
	}
	if !f.settings.env || freePorts || f.listeners.listen != "" || len(f.listeners.named) > 0 {
		return
	}
	isOpen := func(l listener.Listener) bool { return !l.Bind.Loopback() }
	listeners := set.Listeners(nil, clusterspec.Spec{})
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
