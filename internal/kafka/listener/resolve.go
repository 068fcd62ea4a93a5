package listener

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// MaxListeners bounds the client listeners of one broker.
const MaxListeners = 64

// Spec is a named listener as an option gives it. Every field but Name may be empty.
type Spec struct {
	Name, Protocol, Listen, Advertise string
}

// Options is everything that decides which listeners a cluster has.
type Options struct {
	Named             []Spec
	Listen, Advertise string            // override the addresses of the first listener
	Config            map[string]string // broker settings
	TLS, SASL         bool              // an option asks for it
	Brokers           int
}

// Resolve returns the client listeners: those of the setting "listeners", then the named ones.
// If there are none, it returns one listener that is named after its protocol.
func Resolve(o Options) ([]Listener, error) {
	protocols, err := protocolMap(o.Config["listener.security.protocol.map"])
	if err != nil {
		return nil, fmt.Errorf("config listener.security.protocol.map: %w", err)
	}
	specs, err := o.configured(protocols)
	if err != nil {
		return nil, fmt.Errorf("config listeners: %w", err)
	}
	specs = append(specs, o.Named...)
	if len(specs) == 0 {
		specs = []Spec{{Name: string(DefaultProtocol(o.TLS, o.SASL))}}
	}
	if len(specs) > MaxListeners {
		return nil, fmt.Errorf("%d listeners are given; the limit is %d", len(specs), MaxListeners)
	}
	listeners := make([]Listener, len(specs))
	for i, s := range specs {
		if listeners[i], err = o.build(s, protocols); err != nil {
			return nil, fmt.Errorf("listener %q: %w", s.Name, err)
		}
	}
	if err := o.advertise(listeners); err != nil {
		return nil, fmt.Errorf("config advertised.listeners: %w", err)
	}
	if o.Listen != "" {
		if listeners[0].Bind, err = ParseAddr(o.Listen); err != nil {
			return nil, fmt.Errorf("listen: %w", err)
		}
	}
	if o.Advertise != "" {
		if listeners[0].Advertise, err = ParseAdvertised(o.Advertise); err != nil {
			return nil, fmt.Errorf("advertise %q: %w", o.Advertise, err)
		}
	}
	if err := o.check(listeners); err != nil {
		return nil, err
	}
	setTLSAlternatives(listeners)
	return listeners, spread(listeners, max(o.Brokers, 1))
}

func setTLSAlternatives(listeners []Listener) {
	first := slices.IndexFunc(listeners, func(l Listener) bool { return l.Protocol.TLS() })
	for i, l := range listeners {
		if first >= 0 && !l.Protocol.TLS() {
			listeners[i].tlsAlternative = listeners[first].Name
		}
	}
}

// DefaultProtocol returns the protocol of a listener that names none.
func DefaultProtocol(tls, sasl bool) Protocol {
	switch {
	case tls && sasl:
		return SASLSSL
	case tls:
		return SSL
	case sasl:
		return SASLPlaintext
	}
	return Plaintext
}

func (o Options) configured(m protocols) ([]Spec, error) {
	specs, err := clientEntries(o.Config, "listeners")
	if err != nil {
		return nil, err
	}
	if _, set := o.Config["listeners"]; set && len(specs)+len(o.Named) == 0 {
		return nil, errors.New("it has no listener for clients")
	}
	for _, s := range specs {
		if m.of(s.Name) == "" {
			return nil, fmt.Errorf("%q has no security protocol; add an entry such as %q to listener.security.protocol.map", s.Name, s.Name+":PLAINTEXT")
		}
	}
	return specs, nil
}

func (o Options) build(s Spec, m protocols) (l Listener, err error) {
	l.Name = normalize(s.Name)
	if l.Name == "" || strings.Trim(l.Name, "ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-") != "" {
		return l, errors.New("a name consists of letters, digits, '_' and '-'")
	}
	if l.Protocol, err = parseProtocol(cmp.Or(s.Protocol, string(m.of(l.Name)), string(DefaultProtocol(o.TLS, o.SASL)))); err != nil {
		return l, err
	}
	if l.Bind, err = ParseAddr(cmp.Or(s.Listen, "127.0.0.1:0")); err != nil {
		return l, err
	}
	if s.Advertise != "" {
		if l.Advertise, err = ParseAdvertised(s.Advertise); err != nil {
			return l, fmt.Errorf("advertise %q: %w", s.Advertise, err)
		}
	}
	return l, nil
}

// advertise applies advertised.listeners to the listeners that have no advertised address yet.
func (o Options) advertise(listeners []Listener) error {
	specs, err := clientEntries(o.Config, "advertised.listeners")
	if err != nil {
		return err
	}
	var seen [MaxListeners]bool
	for _, s := range specs {
		i, err := Index(listeners, s.Name)
		if err != nil {
			return fmt.Errorf("%w; add it to the setting listeners", err)
		}
		a, err := ParseAddr(s.Listen)
		switch {
		case err != nil:
			return err
		case seen[i]:
			return fmt.Errorf("%s is given twice", s.Name)
		case a.Host != "" && a.Wildcard():
			return fmt.Errorf("clients cannot connect to %s; give a host name, or leave the host empty", a)
		}
		seen[i] = true
		listeners[i].Advertise = cmp.Or(listeners[i].Advertise, a)
	}
	return nil
}

func (o Options) check(listeners []Listener) error {
	var tls, sasl bool
	for i, l := range listeners {
		tls, sasl = tls || l.Protocol.TLS(), sasl || l.Protocol.SASL()
		for _, other := range listeners[:i] {
			if other.Name == l.Name {
				return fmt.Errorf("listener %s is given twice", l.Name)
			}
			if overlap(other.Bind, l.Bind, 1, 1) {
				return fmt.Errorf("listeners %s (%s) and %s (%s) need the same port", other.Name, other.Bind, l.Name, l.Bind)
			}
		}
	}
	if o.TLS && !tls {
		return errors.New("TLS is set up, but no listener uses it; give one the protocol SSL or SASL_SSL")
	}
	if o.SASL && !sasl {
		return errors.New("SASL is set up, but no listener uses it; give one the protocol SASL_PLAINTEXT or SASL_SSL")
	}
	return nil
}

// spread gives all listeners the smallest gap with which no two of their brokers share a port.
func spread(listeners []Listener, brokers int) error {
	collide := func(step int) bool {
		for i, l := range listeners {
			if slices.ContainsFunc(listeners[:i], func(other Listener) bool { return overlap(other.Bind, l.Bind, step, brokers) }) {
				return true
			}
		}
		return false
	}
	step := 1
	for collide(step) { // ends, because no two listeners start at the same port
		step++
	}
	for i, l := range listeners {
		port := int(max(l.Bind.Port, l.Advertise.Port))
		if last := port + (brokers-1)*step; port != 0 && last > 65535 {
			return fmt.Errorf("listen: %d brokers from port %d on need ports up to %d", brokers, port, last)
		}
		listeners[i].Gap = int32(step - 1)
	}
	return nil
}

// overlap reports whether the n ports from a and the n ports from b collide, at this step.
func overlap(a, b Addr, step, n int) bool {
	sameHost := a.Host == b.Host || a.Wildcard() || b.Wildcard()
	distance := int(max(a.Port-b.Port, b.Port-a.Port))
	return sameHost && a.Port != 0 && b.Port != 0 && distance%step == 0 && distance/step < n
}
