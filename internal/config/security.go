package config

import "slices"

// listenerSettings take effect with and without the prefix of a listener.
var listenerSettings = []string{
	"connection.failed.authentication.delay.ms",
	"connections.max.reauth.ms",
	"sasl.enabled.mechanisms",
	"sasl.jaas.config",
	"sasl.server.max.receive.size",
	"ssl.client.auth",
	"ssl.enabled.protocols",
	"ssl.principal.mapping.rules",
}

// securitySettings are the other settings of listeners and authentication that take effect.
var securitySettings = []string{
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
	if base, ok := listenerSetting(name); ok {
		return slices.Contains(listenerSettings, base)
	}
	return slices.Contains(listenerSettings, name) || slices.Contains(securitySettings, name)
}

// Redact returns the value of a broker setting as it may be logged.
func Redact(name, value string) string {
	if d := brokerDef(name); d != nil && d.typ == Password {
		return "[hidden]"
	}
	return value
}
