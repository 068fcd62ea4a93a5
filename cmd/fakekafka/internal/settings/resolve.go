package settings

import (
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// resolve returns the settings for a broker of a Kafka release, or of the default one if version is
// "". It logs the names of the others, but never their values, which may be secret. It warns only
// about those that a client could miss.
func (s Set) resolve(version string, d *description) map[string]clusterspec.Setting {
	r, _ := release.Find(version) // nil for the default release; the broker reports an unknown one
	catalog, log := config.For(r), d.log
	values := map[string]clusterspec.Setting{}
	var unused, missing []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		e := s[name]
		if name == "authorizer.class.name" && slices.Contains(oldAuthorizers, e.value) {
			e.value = standardAuthorizer
		}
		setting := clusterspec.Setting{Value: e.value, Source: e.source}
		noEffect, err := catalog.Check(name, e.value)
		switch known, advice := catalog.IsBrokerSetting(name), adviceFor(name, e); {
		case e.source != "" && config.IsLegacyAddress(name): // deriveListeners has read it
		case e.unused || known && isHarmlessClass(name, e.value):
			unused = append(unused, e.label)
		case name == "zookeeper.connect" && s.UsesZooKeeper(Image{}, version):
			log.Info(e.label + " is set, so topics are auto-created as in ZooKeeper mode; no ZooKeeper is contacted")
		case config.Matches(name, "log.dir", "log.dirs"):
			if err == nil { // DescribeLogDirs reports it
				values[name] = setting
			}
			if !d.HasDataDir {
				log.Info(e.label + " is not used for storage; use -data-dir to keep data across restarts")
			}
		case advice != "":
			switch text := e.label + " " + advice; {
			case config.IsHarmless(name) || (e.advice != "" && config.IsHarmless(settingOf(e.label))):
				log.Info(text)
			case e.asInImage:
				log.WarnContext(textfmt.IgnoredSetting.About(e.label), text)
			default:
				log.Warn(text)
			}
		case catalog.Ignores(name):
			values[name] = setting // the broker warns about it
		case !known && config.IsInfrastructure(name):
			unused = append(unused, e.label)
		case e.source == "":
			values[name] = setting
		case !known && e.files != nil && e.files.inferred: // the scripts of an unknown image may read it
			log.Warn("ignored "+err.Error(), "source", e.source)
		case !known: // Kafka also starts in this case
			log.WarnContext(textfmt.IgnoredSetting.About(e.label), "ignored "+err.Error(), "source", e.source)
		case noEffect && config.IsHarmless(name):
			unused = append(unused, e.label)
		case noEffect:
			missing = append(missing, e.label)
		default:
			values[name] = setting
		}
	}
	if len(unused) > 0 {
		log.Info("ignored settings that have no effect in fakekafka: " + strings.Join(unused, ", "))
	}
	if len(missing) > 0 {
		log.Warn("ignored settings that fakekafka does not implement: " + strings.Join(missing, ", "))
	}
	return values
}

// settingOf returns the setting that a variable of any image stands for.
func settingOf(variable string) string {
	return dockerimage.SettingName(strings.TrimPrefix(strings.TrimPrefix(variable, dockerimage.BitnamiPrefix), dockerimage.Prefix))
}

// adviceFor completes a sentence about a setting that a flag replaces. It returns "" for others.
func adviceFor(name string, e entry) string {
	switch {
	case e.advice != "":
		return e.advice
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
