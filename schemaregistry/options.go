package schemaregistry

import (
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/security/httpguard"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// Option configures [Start] or [New].
type Option func(*options) error

type options struct {
	address string
	store   store.Options
	hosts   []string
	users   map[string]string // passwords by name
}

const freePort = "127.0.0.1:0"

func collect(opts []Option) (options, error) {
	o := options{address: freePort, store: store.Options{DefaultLevel: store.Backward}, users: map[string]string{}}
	for _, opt := range opts {
		if opt == nil {
			return o, errors.New("an option is nil")
		}
		if err := opt(&o); err != nil {
			return o, err
		}
	}
	return o, nil
}

// Listen sets the address, such as "127.0.0.1:8081". The default is a free port on loopback.
//
//go:noinline
func Listen(address string) Option {
	return func(o *options) error {
		if o.address = address; !strings.Contains(address, ":") {
			return fmt.Errorf("the address %q is not HOST:PORT", address)
		}
		return nil
	}
}

// Compatibility sets the level that applies until a client sets another: NONE, BACKWARD, FORWARD or
// FULL, or one of the last three followed by _TRANSITIVE. The default is BACKWARD.
//
//go:noinline
func Compatibility(level string) Option {
	return func(o *options) (err error) {
		o.store.DefaultLevel, err = store.ParseLevel(level)
		return err
	}
}

// AllowInvalidAvro accepts new Avro schemas with invalid defaults, invalid namespaces or names beyond
// ASCII, as Confluent's registry did before release 8.0.5. A request that normalizes its schema
// still needs valid defaults.
//
//go:noinline
func AllowInvalidAvro() Option {
	return func(o *options) error {
		o.store.AllowInvalidAvro = true
		return nil
	}
}

var hostName = regexp.MustCompile(`^[a-z0-9_.-]+$|^[0-9a-f]*:[0-9a-f:.]+$`)

// AllowHosts accepts requests for more host names, such as "schema-registry". By default the Host
// header must name loopback or the address given to [Listen], which keeps web sites from reaching
// the registry through the user's browser.
//
//go:noinline
func AllowHosts(names ...string) Option {
	return func(o *options) error {
		for _, name := range names {
			host := httpguard.Hostname(name)
			if !hostName.MatchString(host) {
				return fmt.Errorf("%q is not a host name, such as schema-registry", name)
			}
			o.hosts = append(o.hosts, host)
		}
		return nil
	}
}

// BasicAuth requires HTTP basic authentication, and adds a user. Repeat it for more users. An
// authenticated request may use any host name.
//
//go:noinline
func BasicAuth(user, password string) Option {
	return func(o *options) error {
		if user == "" || password == "" || strings.Contains(user, ":") {
			return errors.New("basic authentication needs a user name without a colon, and a password")
		}
		o.users[user] = password
		return nil
	}
}
