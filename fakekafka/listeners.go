package fakekafka

import (
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// SecurityProtocol is the security protocol of a listener, by Kafka's name.
type SecurityProtocol string

// The security protocols. Kafka calls TLS "SSL".
const (
	Plaintext     SecurityProtocol = "PLAINTEXT"
	SSL           SecurityProtocol = "SSL"
	SASLPlaintext SecurityProtocol = "SASL_PLAINTEXT"
	SASLSSL       SecurityProtocol = "SASL_SSL"
)

// ListenerConfig configures a [Listener]. Ports are those of the first broker; each further broker
// uses the next port, or a larger step if listeners would then share a port.
type ListenerConfig struct {
	// Protocol defaults to the listener's entry in listener.security.protocol.map, then to its name
	// if that is a protocol, then to what [TLS], [User] and [OAuthBearer] ask for.
	Protocol SecurityProtocol
	// Listen is the HOST:PORT to bind. Default "127.0.0.1:0", a free port.
	Listen string
	// Advertise is the HOST or HOST:PORT that clients are told. Default: the bound address.
	Advertise string
}

// Listener gives every broker a named listener. Responses name the addresses of the listener that
// the client used.
//
// Named listeners replace the default one. [Cluster.Bootstrap], [Cluster.Addrs], [Listen] and
// [Advertise] refer to the first; [Cluster.Listener] returns the addresses of any.
//
//go:noinline
func Listener(name string, c ListenerConfig) Option {
	return embeddedOnly("Listener", core.Set(func(o *core.Options) {
		o.Broker.Listeners = append(o.Broker.Listeners, listener.Spec{
			Name:      name,
			Protocol:  string(c.Protocol),
			Listen:    c.Listen,
			Advertise: c.Advertise,
		})
	}))
}

// ListenerInfo describes a listener of a running cluster.
type ListenerInfo struct {
	Name     string
	Protocol SecurityProtocol
	// Addrs are the advertised addresses of all brokers, in the order of their node IDs.
	Addrs []string
	// BoundAddrs are the addresses of the sockets, to which a proxy must forward.
	BoundAddrs []string
}

// Bootstrap returns the advertised address of the first broker.
func (l ListenerInfo) Bootstrap() string {
	if len(l.Addrs) == 0 {
		return ""
	}
	return l.Addrs[0]
}

// Listeners returns the client listeners in the order in which they were given.
func (k *Cluster) Listeners() []ListenerInfo {
	var all []ListenerInfo
	for _, l := range k.embeddedNow().Servers.Listeners() {
		all = append(all, ListenerInfo{l.Name, SecurityProtocol(l.Protocol), l.Addrs(), l.BoundAddrs()})
	}
	return all
}

// Listener returns the listener with this name, ignoring case. For an unknown name it returns the
// zero value and, under [Start], fails the test.
func (k *Cluster) Listener(name string) ListenerInfo {
	k.helper.Helper()
	var names []string
	for _, l := range k.Listeners() {
		if strings.EqualFold(l.Name, name) {
			return l
		}
		names = append(names, l.Name)
	}
	err := fmt.Errorf("no such listener; the listeners are %s", strings.Join(names, ", "))
	_ = k.reportError(fmt.Sprintf("Listener(%q)", name), err)
	return ListenerInfo{}
}

// ClusterID sets the cluster ID that clients see. Default: a UUID drawn from the [Seed].
//
//go:noinline
func ClusterID(id string) Option {
	return embeddedOnly("ClusterID", core.Option(func(o *core.Options) error {
		isText := utf8.ValidString(id) && !strings.ContainsFunc(id, unicode.IsControl)
		if id == "" || len(id) > 255 || !isText {
			return fmt.Errorf("ClusterID(%q): give 1 to 255 bytes of text, such as MkU3OEVBNTcwNTJENDM2Qk", id)
		}
		o.Broker.ClusterID = id
		return nil
	}))
}

// ClusterID returns the cluster ID that clients see.
func (k *Cluster) ClusterID() string { return k.embeddedNow().Meta.ClusterID }

// NodeIDs returns the node IDs of the current brokers in ascending order. Unless [Broker] sets them,
// IDs start at the setting node.id, by default 1.
func (k *Cluster) NodeIDs() []int {
	var ids []int
	for _, server := range k.embeddedNow().Servers.All() {
		ids = append(ids, int(server.ID))
	}
	return ids
}
