package listener

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// This file parses the text forms of listeners: Kafka's settings, and the command's flag.

// List splits a comma-separated setting and drops empty entries.
func List(value string) []string {
	var entries []string
	for e := range strings.SplitSeq(value, ",") {
		if e = strings.TrimSpace(e); e != "" {
			entries = append(entries, e)
		}
	}
	return entries
}

// parseEntry parses NAME://ADDRESS. It does not check the address.
func parseEntry(text string) (s Spec, ok bool) {
	s.Name, s.Listen, _ = strings.Cut(text, "://")
	return s, s.Listen != ""
}

// ParseFlag parses NAME://HOST:PORT[,protocol=PROTOCOL][,advertise=HOST:PORT].
func ParseFlag(value string) (s Spec, ok bool) {
	fields := strings.Split(value, ",")
	s, ok = parseEntry(fields[0])
	for _, field := range fields[1:] {
		switch key, value, _ := strings.Cut(strings.TrimSpace(field), "="); {
		case key == "protocol" && value != "":
			s.Protocol = value
		case key == "advertise" && value != "":
			s.Advertise = value
		default:
			return s, false
		}
	}
	return s, ok
}

// Rebind changes each address in a list of listeners. It keeps malformed entries.
func Rebind(list string, change func(Addr) Addr) string {
	entries := List(list)
	for i, text := range entries {
		s, _ := parseEntry(text)
		if addr, err := ParseAddr(s.Listen); err == nil {
			entries[i] = s.Name + "://" + change(addr).String()
		}
	}
	return strings.Join(entries, ",")
}

// Declared returns the client listeners of broker settings. Unlike Resolve, it leaves the addresses
// as text, because they may have placeholders. Protocol is empty if there is no valid one.
func Declared(config map[string]string) ([]Spec, error) {
	specs, err := clientEntries(config, "listeners")
	advertised, _ := clientEntries(config, "advertised.listeners")
	protocols, _ := protocolMap(config["listener.security.protocol.map"])
	public := map[string]string{}
	for _, a := range advertised {
		public[a.Name] = a.Listen
	}
	for i, s := range specs {
		specs[i].Protocol, specs[i].Advertise = string(protocols.of(s.Name)), public[s.Name]
	}
	return specs, err
}

// clientEntries parses a setting with a list of listeners, and leaves out those of controllers. With
// an error, it returns the valid entries.
func clientEntries(config map[string]string, setting string) (specs []Spec, err error) {
	controllers := List(normalize(cmp.Or(config["controller.listener.names"], "CONTROLLER")))
	for _, text := range List(config[setting]) {
		s, ok := parseEntry(text)
		if s.Name = normalize(s.Name); !ok {
			err = cmp.Or(err, fmt.Errorf("%q is not NAME://HOST:PORT, such as PLAINTEXT://localhost:9092", text))
		} else if !slices.Contains(controllers, s.Name) {
			specs = append(specs, s)
		}
	}
	return specs, err
}

// protocols is the setting listener.security.protocol.map.
type protocols map[string]Protocol

// protocolMap returns the map even with an error. An invalid protocol is empty there.
func protocolMap(value string) (m protocols, first error) {
	m = protocols{}
	for _, entry := range List(value) {
		name, protocol, ok := strings.Cut(entry, ":")
		p, err := parseProtocol(protocol)
		if ok {
			m[normalize(name)] = p
		} else {
			err = fmt.Errorf("%q is not NAME:PROTOCOL", entry)
		}
		first = cmp.Or(first, err)
	}
	return m, first
}

// of returns the mapped protocol, or else the protocol that the listener is named after, or "".
func (m protocols) of(name string) Protocol {
	if p, ok := m[name]; ok {
		return p
	}
	own, _ := parseProtocol(name)
	return own
}
