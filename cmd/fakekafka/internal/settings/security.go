package settings

import (
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/certs"
)

// Flags is what the command's flags add to the settings.
type Flags struct {
	Listeners   []listener.Spec // only their names and protocols matter
	TLS, SASL   bool            // a flag asks for it
	MutualTLS   bool
	Address     bool     // a flag sets the first listener's address
	Users       []string // whose passwords flags set for all mechanisms
	SCRAMUsers  []string // whose passwords flags set for one SCRAM mechanism
	Certificate bool     // a flag replaces the key stores
	ClientCAs   bool     // a flag replaces the trust stores
	// Lenient makes a store or JAAS file that cannot be read a warning. -env and -config-file must
	// start without them, as they did in earlier releases.
	Lenient bool
}

// Security is what the files and variables that settings refer to add to a broker.
type Security struct {
	Users    map[string]string         // passwords by name, for every listener and mechanism
	Accounts []authn.Account           // each replaces the password of one mechanism
	TLS      map[string]certs.Identity // by the name of the listener
}

// TakeSecurity reads the key stores, JAAS files and passwords that the listeners need, and no others.
// It removes the settings that name them, and adds those that a JAAS file stands for.
func (s Set) TakeSecurity(image Image, log *slog.Logger) (result Security, err error) {
	listeners := s.Listeners(image.Flags)
	if s["listeners"].legacy || !slices.ContainsFunc(s.Listeners(Flags{}), func(l listener.Listener) bool { return l.Protocol.TLS() }) {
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
	if result.TLS, err = s.takeStores(secured(listener.Protocol.TLS, "ssl.*"), image.Flags, log); err != nil {
		return result, err
	}
	if result.Users, result.Accounts, err = s.takeUsers(secured(listener.Protocol.SASL, "sasl.*"), image, log); err != nil {
		return result, err
	}
	maps.DeleteFunc(s, func(name string, e entry) bool {
		return e.implied && (e.unused || !config.Matches(name, "*listeners", "*ssl.client.auth"))
	})
	return result, nil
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
