package compose

import (
	"cmp"
	"log/slog"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Describe returns all that the file says about the cluster. Its services bind the host listen, or
// loopback if that is empty. A host in advertise replaces the advertised ones. flags is what the caller
// will merge over the result.
func (c *Cluster) Describe(listen, advertise string, flags clusterspec.Spec, log *slog.Logger) (clusterspec.Spec, error) {
	bind := func(port int32) string { return listener.Addr{Host: cmp.Or(listen, "127.0.0.1"), Port: port}.String() }
	base, protocols := c.Spec, []string{}
	base.Listeners = nil
	for _, l := range c.Listeners {
		if listen != "" {
			l.Advertise = "" // the address by which a client connects
		}
		l.Listen, l.Advertise = bind(0), cmp.Or(advertise, l.Advertise)
		base.Listeners, protocols = append(base.Listeners, l), append(protocols, l.Name+":"+l.Protocol)
	}
	if r := &base.Registry; r.Source != "" {
		if r.Addr = bind(c.registryPort); listen != "" { // for containers that reach this machine
			r.Hosts = append(slices.Clip(r.Hosts), cmp.Or(advertise, "host.docker.internal"))
		}
	}
	// Only DescribeConfigs needs this setting, because the listeners have their protocols.
	base.Settings = map[string]clusterspec.Setting{"listener.security.protocol.map": {Value: strings.Join(protocols, ",")}}
	return c.settings.Describe(base, c.image, flags, log)
}
