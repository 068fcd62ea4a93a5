// Package httpguard has the checks that keep other machines, and other sites in the user's browser,
// away from the HTTP API and the schema registry.
package httpguard

import (
	"net/http"
	"net/netip"
	"net/url"
	"strings"
)

// Hostname returns the host of HOST or HOST:PORT in lower case.
func Hostname(hostPort string) string { return strings.ToLower((&url.URL{Host: hostPort}).Hostname()) }

// IsLoopback reports whether a Host header or a remote address names this machine. Checking the
// Host header stops DNS rebinding.
func IsLoopback(hostPort string) bool {
	host := Hostname(hostPort)
	if ip, err := netip.ParseAddr(host); err == nil {
		return ip.IsLoopback()
	}
	return host == "localhost" || strings.HasSuffix(host, ".localhost")
}

// SameOrigin reports whether a request has no Origin header, or that of the server.
func SameOrigin(r *http.Request) bool {
	origin := r.Header.Get("Origin")
	return origin == "" || strings.EqualFold(origin, "http://"+r.Host) || strings.EqualFold(origin, "https://"+r.Host)
}

// FromOtherSite reports whether a browser says that another site caused the request. It covers
// images and links, which carry no Origin.
func FromOtherSite(r *http.Request) bool {
	site := r.Header.Get("Sec-Fetch-Site")
	return site == "cross-site" || site == "same-site"
}
