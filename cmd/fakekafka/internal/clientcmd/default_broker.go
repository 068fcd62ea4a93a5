package clientcmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/security/httpguard"
)

const probeTimeout = 5 * time.Second

// checkDefault returns an error if a Kafka client would reach another broker than the one at the
// default address of the HTTP API. That address belongs to whichever fakekafka started first.
func (c *client) checkDefault(ctx context.Context, env Env) error {
	if bootstrap := env.Getenv(bootstrapVariable); bootstrap != "" {
		if c.cluster.serves(bootstrap) {
			return nil
		}
		return fmt.Errorf("%s is %q, but the fakekafka at %s runs on %s; choose one: %s", bootstrapVariable, bootstrap, c.base, c.cluster.Brokers[0], addressAdvice)
	}
	for _, addr := range endpoints(env.DefaultBootstrap) {
		if c.cluster.serves(addr) {
			return nil
		}
		if isListening(ctx, addr) {
			return fmt.Errorf("clients use %s by default, where another program listens, but the fakekafka at %s runs on %s; "+
				"to use that fakekafka, add -http %[2]s; if %[1]s is a fakekafka too, %[4]s", env.DefaultBootstrap, c.base, c.cluster.Brokers[0], addressAdvice)
		}
	}
	return nil
}

// isListening reports whether a program listens on a loopback address. It sends no request, because
// a broker may require TLS or SASL.
func isListening(ctx context.Context, addr string) bool {
	conn, err := (&net.Dialer{Timeout: probeTimeout}).DialContext(ctx, "tcp", addr)
	if err == nil {
		conn.Close()
		return true
	}
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout() // a closed port rejects the connection at once
}

// serves reports whether a list of bootstrap servers names one of the cluster's listeners.
func (c cluster) serves(bootstrap string) bool {
	var own []string
	for _, addr := range slices.Concat(c.Addresses, c.BoundAddresses) {
		own = append(own, endpoints(addr)...)
	}
	for server := range strings.SplitSeq(bootstrap, ",") {
		if _, rest, hasProtocol := strings.Cut(server, "://"); hasProtocol {
			server = rest
		}
		if slices.ContainsFunc(endpoints(strings.TrimSpace(server)), func(addr string) bool { return slices.Contains(own, addr) }) {
			return true
		}
	}
	return false
}

// endpoints returns an address in a form that can be compared. For localhost and for a wildcard, it
// returns both loopback addresses.
func endpoints(addr string) []string {
	host := httpguard.Hostname(addr)
	ip, err := netip.ParseAddr(host)
	if isLocalName := err != nil && httpguard.IsLoopback(addr); isLocalName || ip.IsUnspecified() {
		return []string{net.JoinHostPort("127.0.0.1", port(addr)), net.JoinHostPort("::1", port(addr))}
	}
	return []string{net.JoinHostPort(host, port(addr))}
}

func port(addr string) string {
	_, port, _ := net.SplitHostPort(addr)
	return cmp.Or(port, "9092")
}
