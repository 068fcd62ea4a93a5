package settings

import (
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// adviceFor completes a sentence about a setting that a flag replaces. It returns "" for others.
func adviceFor(name string, e entry) string {
	switch {
	case e.advice != "":
		return e.advice
	case config.Matches(name, "log.dir", "log.dirs"):
		return "is not used for storage; use -data-dir to keep data across restarts"
	case config.Matches(name, "log.flush.interval.*"):
		return "is ignored; use -fsync with -data-dir"
	case config.Matches(name, "port", "host.name"):
		return "is ignored; use -listen"
	case config.Matches(name, "advertised.port", "advertised.host.name"):
		return "is ignored; use -advertise"
	}
	return ""
}

// oldAuthorizers are the predecessors of the standard authorizer.
var oldAuthorizers = []string{"kafka.security.authorizer.AclAuthorizer", "kafka.security.auth.SimpleAclAuthorizer"}

const standardAuthorizer = "org.apache.kafka.metadata.authorizer.StandardAuthorizer"

// defaultClasses are the classes that some Kafka release uses if their setting is missing.
var defaultClasses = []string{
	"auth.DefaultPrincipalBuilder", "authenticator.DefaultKafkaPrincipalBuilder", "ssl.DefaultSslEngineFactory",
	"authenticator.SaslServerCallbackHandler", "plain.internals.PlainServerCallbackHandler", "scram.internals.ScramServerCallbackHandler",
	"oauthbearer.internals.unsecured.OAuthBearerUnsecuredValidatorCallbackHandler",
}

// isHarmlessClass reports whether a setting names a class that Kafka would use anyway, or one with
// which the broker only logs in to other brokers.
func isHarmlessClass(name, value string) bool {
	class, ok := strings.CutPrefix(strings.TrimSpace(value), "org.apache.kafka.common.security.")
	return ok && strings.HasSuffix(name, ".class") && slices.Contains(defaultClasses, class) ||
		config.Matches(name, "*sasl.login.class", "*sasl.login.callback.handler.class", "*sasl.client.callback.handler.class")
}
