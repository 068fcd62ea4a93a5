package broker

import (
	"errors"
	"fmt"
	"math"
	"net"
	"strconv"
	"strings"
	"time"

	"github.com/fakekafka/fakekafka/internal/broker/transport"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// resolveNodeIDs returns the IDs of the initial brokers in ascending order.
func (o *Options) resolveNodeIDs() ([]int32, error) {
	if len(o.Nodes) > 0 {
		if o.Config["node.id"] != "" || o.Config["broker.id"] != "" {
			return nil, errors.New("the Broker option sets node IDs; omit the configs node.id and broker.id")
		}
		return sorted.Keys(o.Nodes), nil
	}
	first, err := o.firstNodeID()
	ids := make([]int32, o.Brokers)
	for i := range ids {
		ids[i] = first + int32(i)
	}
	return ids, err
}

// firstNodeID returns the config node.id or its synonym broker.id, by default 1.
func (o *Options) firstNodeID() (int32, error) {
	first, set := int64(1), false
	for _, name := range []string{"node.id", "broker.id"} {
		value, ok := o.Config[name]
		if value = strings.TrimSpace(value); !ok || name == "broker.id" && value == "-1" {
			continue
		}
		id, err := strconv.ParseInt(value, 10, 32)
		if last := math.MaxInt32 - int64(o.Brokers) + 1; err != nil || id < 0 || id > last {
			return 0, fmt.Errorf("config %s=%s: give a number from 0 to %d", name, value, last)
		}
		if set && id != first {
			return 0, errors.New("config node.id and broker.id must be equal")
		}
		first, set = id, true
	}
	return int32(first), nil
}

// newRealm resolves the listeners and their security. The realm uses c only once clients connect.
func (c *Cluster) newRealm() (*authn.Realm, error) {
	o, security := &c.options, c.options.Security
	listeners, err := listener.Resolve(listener.Options{
		Named: o.Listeners, Listen: o.Listen, Advertise: o.Advertise, Config: o.Config,
		TLS: security.TLS, SASL: security.SASL(), Brokers: o.Brokers,
	})
	if err != nil {
		return nil, err
	}
	if o.ListenAll {
		for i := range listeners {
			listeners[i].Bind = listeners[0].Bind
		}
	}
	security.Release = o.Release
	for _, bind := range o.Nodes {
		if bind != nil {
			security.Binds = append(security.Binds, *bind)
		}
	}
	if security.Validator != nil {
		security.Validator = c.guardValidator(security.Validator)
	}
	return authn.NewRealm(security, listeners, o.Config, func() int64 { return c.Clock.NowMillis() })
}

// ShareListeners sets Sharing. See [transport.Sharing] for the functions.
func (o *Options) ShareListeners(identify func(net.Conn) (handle any, ok bool), bindFailed func(error)) {
	o.Sharing = &transport.Sharing{Identify: identify, BindFailed: bindFailed}
}

// guardValidator runs a validator as a callback, so that a panic fails the test and the login.
func (c *Cluster) guardValidator(validate sasl.Validator) sasl.Validator {
	return func(token string, extensions map[string]string) (user string, expires time.Time, err error) {
		err = errors.New("the validator did not return")
		c.Runner.RunCallback("the OAuthBearer validator", func() func() {
			u, at, e := validate(token, extensions)
			return func() { user, expires, err = u, at, e }
		})
		return user, expires, err
	}
}
