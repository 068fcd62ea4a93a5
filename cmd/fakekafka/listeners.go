package main

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const (
	defaultListen = "127.0.0.1:9092"
	freePort      = "127.0.0.1:0"
)

// listenerFlags decide where clients reach the cluster.
type listenerFlags struct {
	named                   list
	listen, port, advertise string
}

func (f *listenerFlags) register(fs *flag.FlagSet) {
	fs.StringVar(&f.listen, "listen", "", "`address` of the first broker, HOST:PORT or PORT (default localhost:9092, or a free port with run)")
	fs.StringVar(&f.port, "port", "", "listen on this `port` of localhost; 0 picks a free port")
	fs.StringVar(&f.advertise, "advertise", "", "`address` that clients are told to connect to, HOST or HOST:PORT (default: the one that the broker listens on)")
	fs.Var(&f.named, "listener", "add a named `listener`, NAME://HOST:PORT, optionally followed by ,protocol=SASL_SSL and ,advertise=HOST:PORT; replaces the default listener; repeatable")
}

// address combines -listen and -port. It returns "" if neither is given.
func (f *listenerFlags) address() (string, error) {
	isNumber := func(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }
	listen, port := strings.TrimSpace(f.listen), strings.TrimSpace(f.port)
	if isNumber(listen) {
		listen = "127.0.0.1:" + listen
	}
	switch _, _, err := net.SplitHostPort(listen); {
	case strings.Contains(listen, "://"):
		return "", fmt.Errorf("-listen %s: use HOST:PORT, or use -listener for a named listener", listen)
	case port == "":
		return listen, nil
	case !isNumber(port):
		return "", fmt.Errorf("-port %s: give a number, or use -listen for HOST:PORT", port)
	case err == nil:
		return "", errors.New("-listen and -port both set the port; give one of them")
	}
	return net.JoinHostPort(cmp.Or(strings.Trim(listen, "[]"), "127.0.0.1"), port), nil
}

// options applies the default address only if there are no named listeners.
func (f *listenerFlags) options(settings map[string]string, useFreePort bool) ([]fakekafka.Option, error) {
	opts := []fakekafka.Option{fakekafka.DualStack()}
	switch addr, err := f.address(); {
	case err != nil:
		return nil, err
	case addr != "":
		opts = append(opts, fakekafka.Listen(addr))
	case len(f.named) == 0 && settings["listeners"] == "" && !useFreePort:
		opts = append(opts, fakekafka.Listen(defaultListen))
	}
	if f.advertise != "" {
		opts = append(opts, fakekafka.Advertise(f.advertise))
	}
	for _, value := range f.named {
		opt, ok := parseListener(value)
		if !ok {
			return nil, fmt.Errorf("-listener %q: give NAME://HOST:PORT[,protocol=PROTOCOL][,advertise=HOST:PORT], with one flag per listener", value)
		}
		opts = append(opts, opt)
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
