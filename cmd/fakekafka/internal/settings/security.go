package settings

import (
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// takeSecurity reads the key stores, JAAS files and passwords that the listeners need, and no others.
// It removes the settings that name them, and adds those that a JAAS file stands for.
func (s Set) takeSecurity(d *description) (err error) {
	listeners, own := s.Listeners(d.spec.Listeners, d.flags), s.Listeners(d.spec.Listeners, clusterspec.Spec{})
	if s["listeners"].legacy || !slices.ContainsFunc(own, func(l listener.Listener) bool { return l.Protocol.TLS() }) {
		// Any TLS comes from a flag, to which the image's defaults do not apply.
		maps.DeleteFunc(s, func(name string, e entry) bool { return e.source == bitnamiSource && strings.HasPrefix(name, "ssl.") })
	}
	s.dropOtherListeners(listeners)
	secured := func(uses func(listener.Protocol) bool, patterns ...string) []listener.Listener {
		some := slices.DeleteFunc(slices.Clone(listeners), func(l listener.Listener) bool { return !uses(l.Protocol) })
		for name, e := range s {
			if len(some) == 0 && e.files != nil && config.Matches(name, patterns...) {
				e.unused = true
				s[name] = e
			}
		}
		return some
	}
	if d.spec.Stores, err = s.takeStores(secured(listener.Protocol.TLS, "ssl.*"), d); err != nil {
		return err
	}
	if err := s.takeUsers(secured(listener.Protocol.SASL, "sasl.*"), d); err != nil {
		return err
	}
	maps.DeleteFunc(s, func(name string, e entry) bool {
		return e.implied && (e.unused || !config.Matches(name, "*listeners", "*ssl.client.auth"))
	})
	return nil
}

// dropOtherListeners removes a container's settings for the listeners that are not served, such as
// those of controllers. A misspelled name stays, and gets its warning.
func (s Set) dropOtherListeners(listeners []listener.Listener) {
	maps.DeleteFunc(s, func(name string, e entry) bool {
		return e.files != nil && strings.HasPrefix(name, "listener.name.") && isBrokerSetting(name) &&
			!slices.ContainsFunc(listeners, func(l listener.Listener) bool { return strings.HasPrefix(name, listenerPrefix(l.Name)) })
	})
}

// find returns the listener's own value of a setting, or else the common one.
func (s Set) find(l listener.Listener, name string) entry {
	if e, ok := s[listenerPrefix(l.Name)+name]; ok {
		return e
	}
	return s[name]
}
