package dockerimage

import "github.com/fakekafka/fakekafka/internal/kafka/config"

// Vendor says whose startup scripts configure a container.
type Vendor int

// The vendors of broker images.
const (
	AnyVendor Vendor = iota // infer the vendor from the variables
	Apache
	Confluent
	Bitnami
	Wurstmeister
	Debezium
	Ubuntu
	ConfluentLocal
	Redpanda
)

// Defaults describes what a vendor's image does unless its user configures something else.
//
// fakekafka replaces an image in three ways, and the last three fields hold what differs between
// them. Users' tests and volumes depend on each of these values, so they cannot be unified.
type Defaults struct {
	Names []string // patterns for the last two parts of the image's name, so that mirrors match
	// LogDir is log.dirs, or "" for Kafka's default. $NODE_ID and $HOSTNAME stand for the broker's.
	LogDir string
	// ImmediateAutoCreate says that the Metadata response that creates a topic also describes it.
	ImmediateAutoCreate bool

	Compose        ComposeDefaults
	Image          ImageDefaults
	Testcontainers TestcontainersDefaults
}

// ComposeDefaults apply under the flag -compose. All other settings have Kafka's defaults, so
// topics are created automatically, also for Redpanda. Only -data-dir stores data.
type ComposeDefaults struct {
	StartsUnconfigured bool   // the image starts a broker without any variable
	UnconfiguredLogDir string // replaces LogDir if no variable or file has a setting
	Variables          Variables
	Advertised         string // advertised.listeners, if listeners is not set either
	PropertiesFile     string // where the image reads server.properties, if not in the usual places
	IDsFromZero        bool   // otherwise node IDs start at 1, or at 1001 with ZooKeeper
}

// ImageDefaults apply in fakekafka's own image, which stores its data in LogDir. The image uses
// Bitnami's row for Bitnami's variables, and otherwise Confluent's.
type ImageDefaults struct {
	// Advertise is the advertised host if nothing names a listener. If it is empty, a client gets
	// the address by which it connected.
	Advertise string
}

// TestcontainersDefaults apply in the packages of clients/testcontainers, which store no data.
// Package kafka uses Confluent's row for every image, because Testcontainers' module runs only the
// scripts that all of Confluent's images share.
type TestcontainersDefaults struct {
	Variables Variables         // which options and Inspect see
	Settings  map[string]string // by Kafka's names
	// ColdStart fails the first FindCoordinator request for a group. Some tests pass only because
	// of that: a kafka-go reader then waits 5 s, and its topic exists by the time it joins.
	ColdStart bool
}

var defaults = [...]Defaults{
	Apache: {
		Names: []string{"apache/kafka", "apache/kafka-native"},
		Compose: ComposeDefaults{
			StartsUnconfigured: true, UnconfiguredLogDir: "/tmp/kraft-combined-logs", Advertised: "PLAINTEXT://localhost:9092",
		},
	},
	Confluent: {
		Names:  []string{"*/cp-kafka", "*/cp-server", "*/cp-enterprise-kafka"},
		LogDir: "/var/lib/kafka/data",
		Image:  ImageDefaults{Advertise: "localhost"},
		Testcontainers: TestcontainersDefaults{ColdStart: true, Variables: Variables{
			"KAFKA_NODE_ID":                                  "1",
			"KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS":         "0",
			"KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS":             "1",
			"KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR":         "1",
			"KAFKA_TRANSACTION_STATE_LOG_MIN_ISR":            "1",
			"KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR": "1",
		}},
	},
	ConfluentLocal: {
		Names:  []string{"*/confluent-local"},
		LogDir: "/tmp/kraft-combined-logs",
		Compose: ComposeDefaults{StartsUnconfigured: true, Variables: Variables{
			"KAFKA_LISTENERS":                      "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://0.0.0.0:9092",
			"KAFKA_ADVERTISED_LISTENERS":           "PLAINTEXT://localhost:29092,PLAINTEXT_HOST://localhost:9092",
			"KAFKA_LISTENER_SECURITY_PROTOCOL_MAP": "PLAINTEXT:PLAINTEXT,PLAINTEXT_HOST:PLAINTEXT",
		}},
	},
	Bitnami: {
		Names:  []string{"bitnami*/kafka", "*/bitnami-kafka"},
		LogDir: "/bitnami/kafka/data",
	},
	Wurstmeister: {
		Names:  []string{"wurstmeister/kafka"},
		LogDir: "/kafka/kafka-logs-$HOSTNAME",
	},
	Debezium: {
		Names:   []string{"debezium/kafka"},
		LogDir:  "/kafka/data/$NODE_ID",
		Compose: ComposeDefaults{StartsUnconfigured: true, PropertiesFile: "/kafka/config/server.properties"},
	},
	Ubuntu: {
		Names:   []string{"ubuntu/kafka"},
		Compose: ComposeDefaults{StartsUnconfigured: true, PropertiesFile: "/etc/kafka/server.properties"},
	},
	Redpanda: {
		Names:               []string{"*/redpanda", "*/redpanda-nightly", "*/redpanda-unstable"},
		LogDir:              "/var/lib/redpanda/data",
		ImmediateAutoCreate: true,
		Compose:             ComposeDefaults{StartsUnconfigured: true, IDsFromZero: true},
		Testcontainers: TestcontainersDefaults{Settings: map[string]string{
			"node.id":                                  "0",
			"auto.create.topics.enable":                "false",
			"group.max.session.timeout.ms":             "300000",
			"message.max.bytes":                        "1048576",
			"offsets.topic.num.partitions":             "16",
			"offsets.topic.replication.factor":         "1",
			"transaction.state.log.min.isr":            "1",
			"transaction.state.log.replication.factor": "1",
		}},
	},
}

// Defaults returns the vendor's defaults. The caller must not modify their maps.
func (v Vendor) Defaults() Defaults { return defaults[v] }

// IsConfluent reports whether the image's tags are versions of Confluent Platform.
func (v Vendor) IsConfluent() bool { return v == Confluent || v == ConfluentLocal }

// VendorOf returns the vendor of an image with a name such as "apache/kafka", or else AnyVendor.
func VendorOf(name string) Vendor {
	for v, d := range defaults {
		if config.Matches(name, d.Names...) {
			return Vendor(v)
		}
	}
	return AnyVendor
}
