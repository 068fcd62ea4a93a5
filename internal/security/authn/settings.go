package authn

import (
	"slices"
	"strings"
)

// listenerSettings are the settings that a listener reads. Others never affect authentication.
var listenerSettings = []string{
	"connection.failed.authentication.delay.ms", "connections.max.reauth.ms", "sasl.enabled.mechanisms", "sasl.jaas.config",
	"sasl.server.max.receive.size", "ssl.client.auth", "ssl.enabled.protocols", "ssl.principal.mapping.rules",
}

// settings are the broker settings as one listener sees them.
type settings struct {
	config map[string]string
	prefix string          // "listener.name.NAME."
	used   map[string]bool // the full names that take effect; all listeners share it
}

// find returns the first of the names that is set, with or without the listener's prefix. key is
// the full name, or "".
func (s settings) find(names ...string) (key, value string) {
	for _, name := range names {
		for _, key := range []string{s.prefix + name, name} {
			if value, ok := s.config[key]; ok {
				return key, strings.TrimSpace(value)
			}
		}
	}
	return "", ""
}

// use is find for a setting that always takes effect.
func (s settings) use(names ...string) string {
	key, value := s.find(names...)
	s.useIf(true, key)
	return value
}

func (s settings) useIf(effective bool, key string) {
	s.used[key] = s.used[key] || effective
}

// ignoredSettings returns the listener settings that are set and take effect on no listener.
func ignoredSettings(config map[string]string, used map[string]bool) (keys []string) {
	for key := range config {
		if !used[key] && slices.ContainsFunc(listenerSettings, func(name string) bool { return strings.HasSuffix("."+key, "."+name) }) {
			keys = append(keys, key)
		}
	}
	return keys
}

// PrefixedForms returns the names that a setting needs on the SASL_SSL listeners that ignore it for
// lack of their prefix.
func (r *Realm) PrefixedForms(setting string) []string { return r.prefixed[setting] }

// Unused reports whether a setting belongs to a protocol, mechanism or listener that the cluster
// lacks, or is overridden on every listener.
func (r *Realm) Unused(setting string) bool {
	if slices.Contains(r.ignored, setting) {
		return true
	}
	name := ""
	if rest, ok := strings.CutPrefix(setting, "listener.name."); ok {
		name, setting, _ = strings.Cut(rest, ".")
	}
	needsTLS := strings.HasPrefix(setting, "ssl.")
	needsSASL := strings.Contains(setting, "sasl.") || strings.HasSuffix(setting, ".reauth.ms")
	return !r.Any(func(p *Policy) bool {
		return (name == "" || name == strings.ToLower(p.Name)) && (!needsTLS || p.Protocol.TLS()) && (!needsSASL || p.Protocol.SASL())
	})
}
