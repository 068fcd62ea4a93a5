package cmdline

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/server"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

const (
	defaultListen   = "127.0.0.1:" + server.DefaultPort
	defaultRegistry = "127.0.0.1:8081"
	// FreePort is the address of a free port on loopback.
	FreePort = "127.0.0.1:0"
)

// listenerFlags decide where clients reach the cluster.
type listenerFlags struct {
	named                   List
	listen, port, advertise string
}

func (f *listenerFlags) register(fs *flag.FlagSet) {
	fs.StringVar(&f.listen, "listen", "", "`address` of the first broker, HOST:PORT or PORT (default localhost:9092, or a free port with run)")
	fs.StringVar(&f.port, "port", "", "listen on this `port` of localhost; 0 picks a free port")
	fs.StringVar(&f.advertise, "advertise", "", "`address` that clients are told to connect to, HOST or HOST:PORT (default: the one that the broker listens on)")
	fs.Var(&f.named, "listener", "add a named `listener`, NAME://HOST:PORT, optionally followed by ,protocol=SASL_SSL and ,advertise=HOST:PORT; replaces the default listener; repeatable")
}

func isNumber(s string) bool { return s != "" && strings.Trim(s, "0123456789") == "" }

// address combines -listen and -port. It returns "" if neither is given.
func (f *listenerFlags) address() (string, error) {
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

func (f *listenerFlags) addTo(spec *clusterspec.Spec) (err error) {
	for _, value := range f.named {
		l, ok := listener.ParseFlag(value)
		if !ok {
			return fmt.Errorf("-listener %q: give NAME://HOST:PORT[,protocol=PROTOCOL][,advertise=HOST:PORT], with one flag per listener", value)
		}
		spec.Listeners = append(spec.Listeners, l)
	}
	spec.Advertise = f.advertise
	spec.Listen, err = f.address()
	return err
}

// Advertises reports whether a flag sets an advertised address.
func (f *Flags) Advertises() bool {
	return f.listeners.advertise != "" || slices.ContainsFunc(f.listeners.named, func(value string) bool {
		l, _ := listener.ParseFlag(value)
		return l.Advertise != ""
	})
}

func (f *Flags) registerPage(fs *flag.FlagSet) {
	fs.Func("http", "`address` or port of the web page and the HTTP API, or off (default "+server.DefaultPageAddr+", or a free port if that is taken)", f.setPageAddr)
	fs.StringVar(&f.server.Page.Token, "http-token", "", "`token` that the HTTP API requires (default $"+core.TokenVariable+"; generated if the address is not loopback or the broker requires authentication)")
}

func (f *Flags) setPageAddr(value string) (err error) {
	if f.server.Page.Addr != "" {
		return errors.New("-http can be given only once")
	}
	if strings.EqualFold(strings.TrimSpace(value), "off") {
		f.server.Page.Addr = "off"
	} else if f.server.Page.Addr, err = parseHTTPAddr(value); err != nil {
		return errors.New("expected HOST:PORT, a port, or off")
	}
	return nil
}

// parseHTTPAddr converts HOST:PORT, its URL, or a port on loopback to HOST:PORT.
func parseHTTPAddr(value string) (string, error) {
	addr := strings.TrimSuffix(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(value)), "http://"), "/")
	if !strings.Contains(addr, ":") {
		addr = "127.0.0.1:" + addr
	}
	if strings.Contains(addr, "@") {
		return "", errors.New("the address has a user")
	}
	_, port, _ := net.SplitHostPort(addr)
	_, err := strconv.ParseUint(port, 10, 16)
	return addr, err
}
