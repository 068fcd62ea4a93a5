package compose

import (
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strings"
)

// This file finds the uses of ipv4_address and ipv6_address. The override can lead only names to
// this machine, so nothing responds at the fixed address of a replaced service.

var (
	ipv4Like = regexp.MustCompile(`\d+(\.\d+)+`)
	ipv6Like = regexp.MustCompile(`(?i)[\da-f]*:[\da-f]*:[\da-f:]+`)
)

// fixedAddress is an address that the file gives to a service.
type fixedAddress struct {
	ip      netip.Addr
	network string
	owner   *service
}

// fixedUse is a fixed address in the settings of another service.
type fixedUse struct {
	fixedAddress
	user  *service
	alias string // the name that extra_hosts gives it; "" if it is used directly
}

func (s *service) fixedAddresses() (all []fixedAddress) {
	networks := s.network().Networks
	for _, name := range slices.Sorted(maps.Keys(networks)) {
		if n := networks[name]; n != nil {
			for _, ip := range ipsIn(n.Ipv4Address, n.Ipv6Address) {
				all = append(all, fixedAddress{ip, name, s})
			}
		}
	}
	return all
}

// ipsIn returns the IP addresses in the texts, each once.
func ipsIn(texts ...string) (ips []netip.Addr) {
	text := strings.Join(texts, " ")
	for _, word := range slices.Concat(ipv4Like.FindAllString(text, -1), ipv6Like.FindAllString(text, -1)) {
		if ip, err := netip.ParseAddr(word); err == nil {
			ips = append(ips, ip)
		}
	}
	slices.SortFunc(ips, netip.Addr.Compare)
	return slices.Compact(ips)
}

// reaches reports whether the service could connect to the address with Docker.
func (s *service) reaches(a fixedAddress) bool {
	_, isMember := s.network().Networks[a.network]
	return s != a.owner && (isMember || s.NetworkMode == "host")
}

// ownTexts returns the service's variables and commands.
func (s *service) ownTexts() []string {
	texts := slices.Concat(slices.Collect(maps.Values(s.env)), s.Entrypoint, s.Command)
	if s.HealthCheck != nil {
		texts = append(texts, s.HealthCheck.Test...)
	}
	for _, hook := range s.PostStart {
		texts = append(texts, hook.Command...)
	}
	for _, hook := range s.hooks {
		texts = append(texts, hook.ownTexts()...)
	}
	return texts
}

// fixedUses returns the uses of the active services' fixed addresses.
func (p *project) fixedUses() (uses []fixedUse) {
	byIP := map[netip.Addr][]fixedAddress{}
	for _, s := range p.filter(func(s *service) bool { return s.active }) {
		for _, a := range s.fixedAddresses() {
			byIP[a.ip] = append(byIP[a.ip], a)
		}
	}
	if len(byIP) == 0 {
		return nil
	}
	inConfig := map[string][]netip.Addr{} // many services can share a large one
	for name, config := range p.model.Configs {
		inConfig[name] = slices.DeleteFunc(ipsIn(config.Content), func(ip netip.Addr) bool { return byIP[ip] == nil })
	}
	for _, s := range p.filter((*service).starts) {
		add := func(alias string, ips []netip.Addr) {
			for _, ip := range ips {
				for _, a := range byIP[ip] {
					if s.reaches(a) {
						uses = append(uses, fixedUse{a, s, alias})
					}
				}
			}
		}
		add("", ipsIn(s.ownTexts()...))
		for _, c := range s.Configs {
			add("", inConfig[c.Source])
		}
		for _, alias := range slices.Sorted(maps.Keys(s.ExtraHosts)) {
			add(alias, ipsIn(s.ExtraHosts[alias]...))
		}
	}
	return uses
}

// warnOfFixedAddresses warns where a remaining container may dial a replaced service's fixed address.
func (p *project) warnOfFixedAddresses() {
	for _, u := range p.fixedUses() {
		if !u.owner.isServed() || u.user.isRemoved() {
			continue
		}
		advice := "use the name " + u.owner.network().Name
		if u.user.NetworkMode == "host" {
			advice = "use its address on localhost"
		} else if u.alias != "" {
			advice = "in extra_hosts, map " + u.alias + " to host-gateway"
		}
		u.user.warn("it cannot reach %s, the fixed address of %s; %s instead", u.ip, u.owner.Name, advice)
	}

	// Clients usually bootstrap from the advertised address, which may be in a file that is not read.
	remaining := p.filter(func(s *service) bool { return s.starts() && !s.isRemoved() })
	for _, s := range p.filter(func(s *service) bool { return s.isServed() && s.node != nil }) {
		for _, a := range s.fixedAddresses() {
			for _, e := range s.node.endpoints {
				at, usable := s.insideAddress(e.name)
				if usable && slices.Contains(ipsIn(e.advertised.host), a.ip) && slices.ContainsFunc(remaining, func(r *service) bool { return r.reaches(a) }) {
					s.warn("containers cannot reach %s, which listener %s advertises; they must use %s", a.ip, e.name, at)
				}
			}
		}
	}
}
