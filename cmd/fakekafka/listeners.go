package main

import (
	"flag"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// listenerFlags are the flags that decide where and as what the cluster appears to clients.
type listenerFlags struct {
	named              list
	clusterID, version string
}

func (f *listenerFlags) register(fs *flag.FlagSet) {
	fs.Var(&f.named, "listener", "a named listener, `NAME://HOST:PORT`[,protocol=SASL_SSL][,advertise=HOST:PORT]; repeatable; replaces the default listener")
	fs.StringVar(&f.clusterID, "cluster-id", "", "the cluster `ID` that clients see (default: random)")
	fs.StringVar(&f.version, "kafka-version", "", "serve the API versions of this Apache Kafka `release`, from 2.8 to 4.3 (default 4.3)")
}

// options also applies -listen, whose default yields to named listeners.
func (f *listenerFlags) options(fs *flag.FlagSet, settings map[string]string) (opts []fakekafka.Option, err error) {
	useListen := len(f.named) == 0 && settings["listeners"] == ""
	fs.Visit(func(given *flag.Flag) { useListen = useListen || given.Name == "listen" })
	if useListen {
		opts = append(opts, fakekafka.Listen(fs.Lookup("listen").Value.String()))
	}
	for _, value := range f.named {
		opt, ok := parseListener(value)
		if !ok {
			return nil, fmt.Errorf("-listener %q: give NAME://HOST:PORT[,protocol=PROTOCOL][,advertise=HOST:PORT], with one flag per listener", value)
		}
		opts = append(opts, opt)
	}
	if f.clusterID != "" {
		opts = append(opts, fakekafka.ClusterID(f.clusterID))
	}
	if f.version != "" {
		opts = append(opts, fakekafka.Version(f.version))
	}
	return opts, nil
}

func parseListener(value string) (fakekafka.Option, bool) {
	fields := strings.Split(value, ",")
	name, addr, ok := strings.Cut(fields[0], "://")
	c := fakekafka.ListenerConfig{Listen: addr}
	for _, field := range fields[1:] {
		switch key, value, _ := strings.Cut(strings.TrimSpace(field), "="); {
		case key == "protocol" && value != "":
			c.Protocol = fakekafka.SecurityProtocol(value)
		case key == "advertise" && value != "":
			c.Advertise = value
		default:
			return nil, false
		}
	}
	return fakekafka.Listener(name, c), ok && addr != ""
}

// printListeners lists the listeners, unless the ready line already says everything.
func printListeners(w io.Writer, k *fakekafka.Cluster, files fakekafka.TLSFiles) {
	all := k.Listeners()
	if len(all) == 1 && all[0].Protocol == fakekafka.Plaintext {
		return
	}
	for _, l := range all {
		fmt.Fprintf(w, "listener %s (%s): %s\n", l.Name, l.Protocol, strings.Join(l.Addrs, " "))
	}
	if files.CA != "" {
		fmt.Fprintf(w, "TLS files for clients: %s\n", filepath.Dir(files.CA))
	}
}
