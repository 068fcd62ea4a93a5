package compose

import (
	"cmp"
	"fmt"
	"math"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const defaultRegistryPort = 8081

func (s *service) attachRegistry(groups []*group) {
	if strings.EqualFold(s.env.Get("KARAPACE_KARAPACE_REST"), "true") || strings.Contains(strings.Join(s.commandLine(), " "), "rest") {
		s.role = other // Karapace's image is also a REST proxy
		return
	}
	servers := s.env.Get("SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS", "SCHEMA_REGISTRY_KAFKA_BROKERS", "KARAPACE_BOOTSTRAP_URI")
	zooKeeper := ""
	if servers == "" {
		zooKeeper = s.env.Get("SCHEMA_REGISTRY_KAFKASTORE_CONNECTION_URL")
	}
	switch g := s.clusterAt(groups, servers, zooKeeper); {
	case s.envErr != nil:
		s.warn("it is not served: %v", s.envErr)
	case g == nil:
		s.warn("it is not served, because its Kafka address names no cluster of this file")
	case g.registry != nil:
		s.warn("it is not served, because its cluster already has the registry %s", g.registry.Name)
	default:
		g.registry, s.group = s, g
	}
}

// addRegistry adds the registry service of a cluster, or else Redpanda's own registry if its port is
// published.
func (g *group) addRegistry(c *Cluster, ports *hostPorts) {
	r, grant := &c.Registry, func(port int32) { c.registryPort = port }
	if s := g.registry; s != nil {
		r.Source, r.AllowInvalidAvro = s.Name, new(s.allowsInvalidAvro())
		r.Compatibility = s.env.Get("SCHEMA_REGISTRY_SCHEMA_COMPATIBILITY_LEVEL", "SCHEMA_REGISTRY_AVRO_COMPATIBILITY_LEVEL", "KARAPACE_COMPATIBILITY")
		ports.want(s, s.registryPort(), grant)
		return
	}
	for _, s := range g.brokers {
		if s.node.redpanda == nil {
			continue
		}
		for _, inside := range s.node.redpanda.registryPorts {
			if found := s.published(inside); len(found) > 0 && r.Source != "" {
				s.warn("a cluster's schema registry has one port, so port %d is not served", found[0].number)
			} else if len(found) > 0 {
				r.Source = s.Name
				ports.want(s, found[0], grant)
			}
		}
	}
	if s := g.brokers[0]; r.Source == "" && s.node.redpanda != nil && s.project.containers {
		r.Source = s.Name
	}
}

// allowsInvalidAvro reports whether a registry accepts invalid defaults and namespaces. Confluent's
// rejects them since 8.0.5 and 8.1.2.
func (s *service) allowsInvalidAvro() bool {
	if validates, err := strconv.ParseBool(s.env.Get("SCHEMA_REGISTRY_SCHEMA_VALIDATE_NEW_SCHEMAS")); err == nil && !validates {
		return true
	} else if strings.EqualFold(s.env.Get("SCHEMA_REGISTRY_SCHEMA_PROVIDERS_AVRO_VALIDATE_DEFAULTS"), "true") {
		return false
	} else if strings.Contains(strings.ToLower(s.Image), "karapace") {
		return true
	}
	major, minor, patch := math.MaxInt, math.MaxInt, math.MaxInt // a part that the tag lacks is the newest
	_, _ = fmt.Sscanf(s.image.tag, "%d.%d.%d", &major, &minor, &patch)
	return major < 8 || major == 8 && (minor == 0 && patch < 5 || minor == 1 && patch < 2)
}

// registryNames returns the host names that containers may have in their requests to a registry.
func (s *service) registryNames() []string {
	names := s.names()
	for _, other := range s.project.services {
		names = append(names, other.linkedAs(s)...)
	}
	return names
}

// registryAddresses returns where a registry listens in its container. There is at least one.
func (s *service) registryAddresses() []address {
	port, _ := strconv.ParseUint(s.env.Get("SCHEMA_REGISTRY_PORT", "KARAPACE_PORT"), 10, 16)
	return append(parseAddresses(s.env.Get("SCHEMA_REGISTRY_LISTENERS")), address{port: cmp.Or(int32(port), defaultRegistryPort)})
}

func (s *service) registryPort() hostPort {
	if s.env.Get("SCHEMA_REGISTRY_AUTHENTICATION_METHOD", "KARAPACE_REGISTRY_AUTHFILE", "KARAPACE_SASL_OAUTHBEARER_JWKS_ENDPOINT_URL") != "" {
		s.warn("its authentication is not read; use -schema-registry-user")
	}
	if strings.Contains(s.env.Get("SCHEMA_REGISTRY_LISTENERS"), "https://") || s.env.Get("KARAPACE_SERVER_TLS_CERTFILE") != "" {
		s.warn("it is served with HTTP, not HTTPS")
	}
	inside := s.registryAddresses()
	for _, at := range inside {
		if found := s.published(at.port); len(found) > 0 {
			return found[0]
		}
	}
	s.warnHarmless(textfmt.Unpublished, s.Name, "it publishes no port, but it is served on localhost")
	return hostPort{number: inside[0].port}
}
