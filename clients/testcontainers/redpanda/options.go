package redpanda

import (
	"crypto/tls"
	"fmt"
	"slices"

	"github.com/testcontainers/testcontainers-go"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/fakekafka"
)

// Option is an option of [Run] that is specific to Redpanda.
type Option func(*options) error

type options struct {
	users        map[string]string // passwords by name
	superusers   []string
	properties   map[string]string // Redpanda's cluster properties
	sasl         bool
	registryAuth bool
	tls          *tls.Config
}

// Customize makes an Option a testcontainers.ContainerCustomizer. It leaves the request unchanged.
func (Option) Customize(*testcontainers.GenericContainerRequest) error { return nil }

func set(change func(*options)) Option {
	return func(o *options) error {
		change(o)
		return nil
	}
}

// WithNewServiceAccount adds a user for SCRAM-SHA-256 and for HTTP basic authentication.
func WithNewServiceAccount(username, password string) Option {
	return set(func(o *options) { o.users[username] = password })
}

// WithSuperusers names the users that need no ACL and may use a protected admin API.
func WithSuperusers(superusers ...string) Option {
	return set(func(o *options) { o.superusers = slices.Clone(superusers) })
}

// WithEnableSASL requires Kafka clients to log in with SCRAM-SHA-256.
func WithEnableSASL() Option { return set(func(o *options) { o.sasl = true }) }

// WithEnableKafkaAuthorization allows a client only what an ACL allows, unless it is a superuser.
func WithEnableKafkaAuthorization() Option { return WithBootstrapConfig(authorization, true) }

// WithEnableSchemaRegistryHTTPBasicAuth requires a user's password for the schema registry.
func WithEnableSchemaRegistryHTTPBasicAuth() Option {
	return set(func(o *options) { o.registryAuth = true })
}

// WithAdminAPIAuthentication requires a superuser's password for creating users.
func WithAdminAPIAuthentication() Option { return WithBootstrapConfig(adminAuth, true) }

// WithAutoCreateTopics lets clients create topics by asking for their metadata. The default is off.
func WithAutoCreateTopics() Option { return WithBootstrapConfig("auto_create_topics_enabled", true) }

// WithTLS serves the broker, the schema registry and the admin API over TLS, with a certificate and
// its key in PEM format.
func WithTLS(cert, key []byte) Option {
	return func(o *options) error {
		pair, err := tls.X509KeyPair(cert, key)
		if err != nil {
			return fmt.Errorf("WithTLS: %w", err)
		}
		o.tls = &tls.Config{Certificates: []tls.Certificate{pair}}
		return nil
	}
}

// WithBootstrapConfig sets one of Redpanda's cluster properties. [Run] returns an error for a
// property that fakekafka cannot apply, and lists those that it can.
func WithBootstrapConfig(cfg string, val any) Option {
	return set(func(o *options) { o.properties[cfg] = fmt.Sprint(val) })
}

// WithFakekafka passes fakekafka's own options, such as [fakekafka.KafkaTimings], to the cluster.
// They take precedence over Redpanda's defaults and properties. [Run] returns an error for an option
// that changes the broker's address or adds brokers. Testcontainers' module lacks this option.
func WithFakekafka(opts ...fakekafka.Option) testcontainers.ContainerCustomizer {
	return standin.Options(opts)
}

// WithListener makes [Run] return an error, because such a listener serves a Docker network.
func WithListener(lis string) Option {
	return func(*options) error { return fmt.Errorf("WithListener(%q): %w", lis, standin.ErrNetwork) }
}

// WithEnableWasmTransform is accepted, but the admin API rejects the deployment of a transform.
func WithEnableWasmTransform() Option { return WithBootstrapConfig("data_transforms_enabled", true) }

// HTTPProxyAuthMethod names a way to log in to Redpanda's HTTP proxy.
type HTTPProxyAuthMethod string

// The values for [WithHTTPProxyAuthMethod].
const (
	HTTPProxyAuthMethodNone      HTTPProxyAuthMethod = "none"
	HTTPProxyAuthMethodHTTPBasic HTTPProxyAuthMethod = "http_basic"
	HTTPProxyAuthMethodOIDC      HTTPProxyAuthMethod = "oidc"
)

// WithHTTPProxyAuthMethod is accepted, but [Container.HTTPProxyAddress] returns an error.
func WithHTTPProxyAuthMethod(method HTTPProxyAuthMethod) Option { return set(func(*options) {}) }
