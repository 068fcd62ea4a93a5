package dockerimage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// The prefixes of the variables that hold settings.
const (
	Prefix        = "KAFKA_"
	BitnamiPrefix = "KAFKA_CFG_"
)

// OwnImageVariable is set in fakekafka's own image. The broker's ports may be published there, so it
// binds every interface even if it advertises only localhost.
const OwnImageVariable = "FAKEKAFKA_IN_IMAGE"

// Variables are the variables of a container, by name. An empty one counts as unset.
type Variables map[string]string

// ReadVariables parses pairs of the form NAME=VALUE. It omits the empty variables.
func ReadVariables(environ []string) Variables {
	v := Variables{}
	for _, pair := range environ {
		name, value, _ := strings.Cut(pair, "=")
		if v[name] = strings.TrimSpace(value); v[name] == "" {
			delete(v, name)
		}
	}
	return v
}

// Get returns the first of the variables that is set.
func (v Variables) Get(names ...string) (value string) {
	for _, name := range names {
		value = cmp.Or(value, strings.TrimSpace(v[name]))
	}
	return value
}

// Setting returns the first of the settings that is set under the prefix of any image.
func (v Variables) Setting(names ...string) (value string) {
	for _, name := range names {
		suffix := strings.ToUpper(strings.ReplaceAll(name, ".", "_"))
		value = cmp.Or(value, preferred(name, v.Get(Prefix+suffix), v.Get(BitnamiPrefix+suffix)))
	}
	return value
}

// preferred chooses between the forms KAFKA_ and KAFKA_CFG_ of a setting. Either may be empty.
func preferred(setting, plain, bitnami string) string {
	if slices.Contains(bitnamiAliases, setting) {
		return cmp.Or(plain, bitnami)
	}
	return cmp.Or(bitnami, plain)
}

var separators = strings.NewReplacer("___", "-", "__", "_", "_", ".")

// SettingName converts the name of a variable, without a prefix such as KAFKA_, to that of a setting.
func SettingName(variable string) string { return separators.Replace(strings.ToLower(variable)) }

// Settings returns, for each setting, the variable from which a vendor's image takes it. It also
// returns the variables that only another vendor's image would read.
func (v Variables) Settings(vendor Vendor) (variables map[string]string, ignored []string) {
	variables, prefixed, isBitnami := map[string]string{}, map[string]string{}, v.AreBitnami(vendor)
	for _, variable := range slices.Sorted(maps.Keys(v)) {
		suffix, ok := strings.CutPrefix(variable, Prefix)
		switch name := SettingName(suffix); {
		case !ok || v.Get(variable) == "":
		case isBitnami && strings.HasPrefix(variable, BitnamiPrefix):
			prefixed[bitnamiProtocols.Replace(SettingName(variable[len(BitnamiPrefix):]))] = variable
		case vendor == Bitnami && needsBitnamiPrefix(name):
			ignored = append(ignored, variable)
		default:
			variables[name] = variable
		}
	}
	for from, to := range bitnamiRenames {
		if old := variables[from]; isBitnami && old != "" {
			if delete(variables, from); variables[to] == "" || strings.HasPrefix(to, "client.") {
				variables[to] = old
			}
		}
	}
	for name, variable := range prefixed {
		variables[name] = preferred(name, variables[name], variable)
	}
	return variables, ignored
}

// AreBitnami reports whether the variables are read as in Bitnami's image.
func (v Variables) AreBitnami(vendor Vendor) bool {
	return vendor == Bitnami || vendor == AnyVendor && (v.StartBitnami() || v.hasAny("KAFKA_CLIENT_USERS*",
		"KAFKA_CLIENT_PASSWORDS*", "KAFKA_BROKER_USER", "KAFKA_CERTIFICATE_PASSWORD*", "KAFKA_TLS_TYPE", "KAFKA_TLS_CLIENT_AUTH"))
}

// StartBitnami reports whether there is a variable without which Bitnami's image starts no broker.
func (v Variables) StartBitnami() bool {
	return v.hasAny(BitnamiPrefix+"*", "BITNAMI_*", "ALLOW_PLAINTEXT_LISTENER", "KAFKA_ENABLE_KRAFT")
}

func (v Variables) hasAny(patterns ...string) bool {
	return slices.ContainsFunc(slices.Collect(maps.Keys(v)), func(name string) bool { return config.Matches(name, patterns...) })
}

func needsBitnamiPrefix(name string) bool {
	isSetting := config.For(nil).IsBrokerSetting(name) || config.IsLegacyAddress(name)
	return isSetting && !slices.Contains(bitnamiAliases, name) && !config.IsInfrastructure(name)
}

// bitnamiProtocols restores the names of listeners that are called after their protocol.
var bitnamiProtocols = strings.NewReplacer("sasl.plaintext", "sasl_plaintext", "sasl.ssl", "sasl_ssl")

// bitnamiAliases are the settings that the image also reads from KAFKA_NAME. That form wins.
var bitnamiAliases = []string{
	"advertised.listeners", "auto.create.topics.enable", "broker.id", "controller.quorum.voters", "default.replication.factor",
	"delete.topic.enable", "inter.broker.listener.name", "listener.security.protocol.map", "listeners", "log.dirs",
	"log.flush.interval.messages", "log.flush.interval.ms", "log.message.format.version", "log.retention.bytes",
	"log.retention.hours", "log.segment.bytes", "message.max.bytes", "node.id", "num.io.threads", "num.network.threads",
	"num.partitions", "num.recovery.threads.per.data.dir", "offsets.topic.replication.factor", "process.roles",
	"socket.receive.buffer.bytes", "socket.request.max.bytes", "socket.send.buffer.bytes",
	"ssl.endpoint.identification.algorithm", "transaction.state.log.min.isr", "transaction.state.log.replication.factor",
	"zookeeper.connect", "zookeeper.connection.timeout.ms",
}

// bitnamiRenames maps the names of the image's older variables to the present ones.
var bitnamiRenames = map[string]string{
	"logs.dirs": "log.dirs", "segment.bytes": "log.segment.bytes", "max.message.bytes": "message.max.bytes",
	"zookeeper.connect.timeout.ms": "zookeeper.connection.timeout.ms", "client.listener": "client.listener.name",
	"broker.user": "client.users", "broker.password": "client.passwords",
}
