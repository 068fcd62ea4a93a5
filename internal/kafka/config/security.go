package config

import (
	"cmp"
	"slices"
)

// listenerConfigs lists the configs that take effect both with and without a listener prefix.
var listenerConfigs = []string{
	"connection.failed.authentication.delay.ms",
	"connections.max.reauth.ms",
	"sasl.enabled.mechanisms",
	"sasl.jaas.config",
	"sasl.server.max.receive.size",
	"ssl.client.auth",
	"ssl.enabled.protocols",
	"ssl.principal.mapping.rules",
}

// securityConfigs lists the other listener and authentication configs that take effect.
var securityConfigs = []string{
	"advertised.listeners",
	"broker.id",
	"controller.listener.names",
	"delegation.token.expiry.check.interval.ms",
	"delegation.token.expiry.time.ms",
	"delegation.token.max.lifetime.ms",
	"delegation.token.secret.key",
	"listener.security.protocol.map",
	"listeners",
}

func affectsListeners(name string) bool {
	if base, ok := cutListenerPrefix(name); ok {
		return slices.Contains(listenerConfigs, base)
	}
	return slices.Contains(listenerConfigs, name) || slices.Contains(securityConfigs, name)
}

// Redact returns the value of a broker config in a form that is safe to log.
func (c *Catalog) Redact(name, value string) string {
	if d := cmp.Or(c.brokerDef(name), brokerDef(name)); d != nil && d.typ == Password {
		return "[hidden]"
	}
	return value
}
