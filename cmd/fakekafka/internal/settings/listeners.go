package settings

import (
	"cmp"
	"log/slog"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// The wurstmeister image replaces these with the output of a command.
const (
	hostPlaceholder = "_{HOSTNAME_COMMAND}"
	portPlaceholder = "_{PORT_COMMAND}"
)

// deriveListeners sets listeners and advertised.listeners where they follow from other settings:
// from the host names and ports that Kafka read before 3.0, or by the rules of an image.
func (s Set) deriveListeners() {
	maps.DeleteFunc(s, func(name string, e entry) bool {
		return e.implied && config.Matches(name, "listeners", "advertised.listeners")
	})
	derive := func(name, value string, from ...entry) {
		if e := cmp.Or(from...); e.value != "" && s.Get(name) == "" {
			e.value, e.implied, e.legacy = value, true, e != s["advertised.listeners"]
			s[name] = e
		}
	}
	host, port, advertised := s["host.name"], s["port"], s["advertised.listeners"]
	if strings.Contains(port.value, "://") { // Kubernetes sets KAFKA_PORT for a service named kafka
		port = entry{}
	}
	isVariable := advertised.files != nil && advertised.label == advertised.source
	// Only Bitnami's image does not bind the advertised ports.
	isBitnami := isVariable && advertised.files.bitnami && (!advertised.files.inferred || strings.HasPrefix(advertised.label, dockerimage.BitnamiPrefix))
	if isVariable && !isBitnami {
		derive("listeners", listener.Rebind(advertised.value, func(a listener.Addr) listener.Addr { return listener.Addr{Port: a.Port} }), advertised)
	}
	plaintext := func(host, port string) string {
		return "PLAINTEXT://" + net.JoinHostPort(strings.Trim(host, "[]"), cmp.Or(port, "9092"))
	}
	publicHost, publicPort := s["advertised.host.name"], s["advertised.port"]
	derive("listeners", plaintext(host.value, port.value), host, port, publicHost, publicPort)
	if isVariable {
		derive("listeners", plaintext("", ""), advertised)
	}
	if slices.ContainsFunc(listener.List(s.Get("listeners")), func(l string) bool { return strings.HasPrefix(l, "PLAINTEXT://") }) {
		address := plaintext(cmp.Or(publicHost.value, host.value), cmp.Or(publicPort.value, port.value))
		derive("advertised.listeners", address, publicHost, publicPort)
	}
}

// yieldTo adapts the listener that host names and ports describe to the flags, which decide its
// protocol and its port, or replace it.
func (s Set) yieldTo(f clusterspec.Spec, log *slog.Logger) {
	if !s["listeners"].legacy {
		return
	}
	if len(f.Listeners) > 0 {
		log.Warn(s["listeners"].label + " is ignored, because -listener sets the addresses")
	}
	name := listener.DefaultProtocol(f.TLS.On, f.UsesSASL())
	for _, setting := range []string{"listeners", "advertised.listeners"} {
		e := s[setting]
		if !e.legacy {
			continue
		}
		e.value = string(name) + strings.TrimPrefix(e.value, "PLAINTEXT")
		if setting == "advertised.listeners" && f.Listen != "" && s.Get("advertised.port") == "" {
			e.value = listener.Rebind(e.value, func(a listener.Addr) listener.Addr { return listener.Addr{Host: a.Host} })
		}
		if s[setting] = e; len(f.Listeners) > 0 {
			delete(s, setting)
		}
	}
}

// ReplacePlaceholders advertises localhost and the bound port where an image would run a command. It
// reports whether there was such a place.
func (s Set) ReplacePlaceholders() (changed bool) {
	for name, host := range map[string]string{"listeners": "", "advertised.listeners": "localhost"} {
		e := s[name]
		if value := strings.NewReplacer(hostPlaceholder, host, portPlaceholder, "0").Replace(e.value); value != e.value {
			e.value = value
			s[name], changed = e, true
		}
	}
	return changed
}

// Voters returns the number of controllers that the settings name.
func (s Set) Voters() int {
	return len(listener.List(cmp.Or(s.Get("controller.quorum.voters"), s.Get("controller.quorum.bootstrap.servers"))))
}

// UseFreePorts moves the listeners from files and variables to free loopback ports, keeping their
// names and protocols. It reports whether there were such settings.
func (s Set) UseFreePorts() (changed bool) {
	if e := s["listeners"]; e.source != "" {
		e.value = listener.Rebind(e.value, func(listener.Addr) listener.Addr { return listener.Addr{Host: "127.0.0.1"} })
		s["listeners"], changed = e, true
	}
	if s["advertised.listeners"].source != "" {
		delete(s, "advertised.listeners")
		changed = true
	}
	return changed
}

// BindLoopback moves the listeners that variables give no host to loopback. It does so only if every
// listener advertises loopback, and neither a setting nor a flag binds another address. It reports
// whether it has moved one.
func (s Set) BindLoopback(flags clusterspec.Spec) (changed bool) {
	e := s["listeners"]
	if isFromVariables := e.files != nil && !e.inFile; !isFromVariables {
		return false
	}
	// The flags decide the protocol and the port of a listener that has a legacy form.
	resolved := maps.Clone(s)
	resolved.yieldTo(flags, slog.New(slog.DiscardHandler))
	options := resolved.listenerOptions(nil, flags)
	options.Listen, options.Advertise = flags.Listen, flags.Advertise
	options.Config["advertised.listeners"] = resolved.Get("advertised.listeners")
	listeners, _ := listener.Resolve(options) // the broker reports an error
	hosts := map[string]string{}
	for i, l := range listeners {
		isFromFlag := i == 0 && flags.Listen != "" || i >= len(listeners)-len(flags.Listeners)
		switch {
		case l.Bind.Loopback() && (l.Advertise.Host == "" || l.Advertise.Loopback()):
		case l.Bind.Host != "" || isFromFlag || !l.Advertise.Loopback():
			return false
		case strings.HasPrefix(l.Advertise.Host, "127."):
			hosts[l.Name] = l.Advertise.Host
		default:
			hosts[l.Name] = "127.0.0.1" // the command also serves ::1 there
		}
	}
	entries := listener.List(e.value)
	for i, text := range entries {
		name, _, _ := strings.Cut(text, "://")
		if e.legacy && len(listeners) > 0 {
			name = listeners[0].Name
		}
		if host := hosts[strings.ToUpper(strings.TrimSpace(name))]; host != "" {
			entries[i] = listener.Rebind(text, func(a listener.Addr) listener.Addr { return listener.Addr{Host: host, Port: a.Port} })
		}
	}
	e.value = strings.Join(entries, ",")
	s["listeners"] = e
	return len(hosts) > 0
}

// Listeners returns the listeners of the settings, the named ones and those of the flags. It returns
// none if the broker will reject them.
func (s Set) Listeners(named []listener.Spec, flags clusterspec.Spec) []listener.Listener {
	listeners, _ := listener.Resolve(s.listenerOptions(named, flags))
	return listeners
}

func (s Set) listenerOptions(named []listener.Spec, flags clusterspec.Spec) listener.Options {
	values := map[string]string{}
	for _, name := range []string{"listeners", "listener.security.protocol.map", "controller.listener.names"} {
		if e, ok := s[name]; ok {
			values[name] = e.value
		}
	}
	return listener.Options{Config: values, Named: slices.Concat(named, flags.Listeners), TLS: flags.TLS.On, SASL: flags.UsesSASL()}
}

func listenerPrefix(name string) string { return "listener.name." + strings.ToLower(name) + "." }
