// Package listener turns options and Kafka's listener settings into the listeners that a broker
// opens, and recognizes clients that use the wrong protocol on one. It opens no socket.
package listener

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"unicode"
)

// Protocol is a security protocol, by Kafka's name.
type Protocol string

// The security protocols.
const (
	Plaintext     Protocol = "PLAINTEXT"
	SSL           Protocol = "SSL"
	SASLPlaintext Protocol = "SASL_PLAINTEXT"
	SASLSSL       Protocol = "SASL_SSL"
)

// TLS reports whether connections are encrypted.
func (p Protocol) TLS() bool { return p == SSL || p == SASLSSL }

// SASL reports whether clients must authenticate with SASL.
func (p Protocol) SASL() bool { return p == SASLPlaintext || p == SASLSSL }

func parseProtocol(s string) (Protocol, error) {
	p := Protocol(normalize(s))
	if p != Plaintext && !p.TLS() && !p.SASL() {
		return "", fmt.Errorf("%q is not a security protocol; use PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", s)
	}
	return p, nil
}

// normalize returns the canonical form of a listener or protocol name. Kafka ignores their case.
func normalize(name string) string { return strings.ToUpper(strings.TrimSpace(name)) }

// Addr is a host and a port.
type Addr struct {
	Host string
	Port int32
}

// ParseAddr parses HOST:PORT. The host may be empty.
func ParseAddr(s string) (Addr, error) {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return Addr{}, fmt.Errorf("%q is not HOST:PORT: %w", s, err)
	}
	n, err := strconv.ParseUint(port, 10, 16)
	if err != nil {
		return Addr{}, fmt.Errorf("%q is not HOST:PORT: port %q is not a number from 0 to 65535", s, port)
	}
	if !validHost(host) {
		return Addr{}, fmt.Errorf("%q is not HOST:PORT: %q is not a host name or an IP address", s, host)
	}
	return Addr{host, int32(n)}, nil
}

// ParseAdvertised parses HOST or HOST:PORT. Without a port, Port is 0.
func ParseAdvertised(s string) (Addr, error) {
	if s != "" && validHost(s) {
		return Addr{Host: s}, nil
	}
	a, err := ParseAddr(s)
	if err != nil {
		return Addr{}, errors.New("give a host name or an address, with or without a port, such as kafka.local or localhost:29092")
	}
	return a, nil
}

func validHost(host string) bool {
	if strings.Contains(host, ":") {
		if _, err := netip.ParseAddr(host); err != nil {
			return false
		}
	}
	return len(host) <= 255 && !strings.ContainsFunc(host, func(r rune) bool {
		return strings.ContainsRune(" /[],\"'", r) || !unicode.IsPrint(r)
	})
}

func (a Addr) String() string { return net.JoinHostPort(a.Host, strconv.Itoa(int(a.Port))) }

// Wildcard reports whether the host means every address of the machine.
func (a Addr) Wildcard() bool {
	ip, err := netip.ParseAddr(a.Host)
	return a.Host == "" || err == nil && ip.IsUnspecified()
}

// Loopback reports whether only this machine can reach the host.
func (a Addr) Loopback() bool {
	ip, err := netip.ParseAddr(a.Host)
	return strings.EqualFold(a.Host, "localhost") || err == nil && ip.IsLoopback()
}

// offset adds n to a fixed port.
func (a Addr) offset(n int32) Addr {
	if a.Port != 0 {
		a.Port += n
	}
	return a
}

// Listener is one client listener. Its addresses are those of the first broker; each further
// broker uses the next port after a gap.
type Listener struct {
	Name      string
	Protocol  Protocol
	Bind      Addr  // port 0: a free port
	Advertise Addr  // empty host, port 0: those of the socket
	Gap       int32 // the number of ports between two brokers, which other listeners may use

	tlsAlternative string // the name of a listener that uses TLS, if this one does not
}

// ForBroker returns the listener of the i-th broker, counted from 0.
func (l Listener) ForBroker(i int) Listener {
	n := int32(i) * (1 + l.Gap)
	l.Bind, l.Advertise = l.Bind.offset(n), l.Advertise.offset(n)
	return l
}

// Endpoint is the address that responses name for one listener of one broker.
type Endpoint struct {
	Addr
	// AnyHost is set for a wildcard listener without an advertised host. Responses then name the
	// address by which the client connected, and Host is only a fallback.
	AnyHost bool
}

// Endpoint returns what the listener advertises. Bind must be the address of the open socket.
func (l Listener) Endpoint() Endpoint {
	e := Endpoint{Addr: l.Advertise}
	if e.Port == 0 {
		e.Port = l.Bind.Port
	}
	if e.Host == "" {
		e.Host = l.Bind.Host
		if l.Bind.Wildcard() {
			e.Host, e.AnyHost = "127.0.0.1", true
		}
	}
	return e
}

// Index returns the position of the named listener.
func Index(listeners []Listener, name string) (int, error) {
	var names []string
	for i, l := range listeners {
		if l.Name == normalize(name) {
			return i, nil
		}
		names = append(names, l.Name)
	}
	return 0, fmt.Errorf("there is no listener %q; the listeners are %s", name, strings.Join(names, ", "))
}
