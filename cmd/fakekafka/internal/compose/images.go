package compose

import (
	"path"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// image is what an image's name tells.
type image struct {
	role   role
	vendor dockerimage.Vendor
	tag    string
}

// companions are the images that accompany brokers, by patterns for the last two parts of a name.
var companions = map[role][]string{
	zooKeeperRole: {"*/zookeeper", "*/cp-zookeeper"},
	registryRole:  {"*/cp-schema-registry", "*/schema-registry", "*/karapace"},
	consoleRole: {
		"*/kafka-ui", "*/akhq", "*/kafdrop", "*/kowl", "*/kouncil", "*/kafka-manager", "*/cmak", "redpandadata/console",
		"vectorized/console", "*/cp-enterprise-control-center*",
	},
}

func parseImage(reference string) image {
	name, _, _ := strings.Cut(strings.ToLower(reference), "@")
	dir, base := path.Split(name)
	base, tag, _ := strings.Cut(base, ":")
	name = path.Base(dir) + "/" + base
	if vendor := dockerimage.VendorOf(name); vendor != dockerimage.AnyVendor {
		return image{brokerRole, vendor, tag}
	}
	for role, patterns := range companions {
		if config.Matches(name, patterns...) {
			return image{role: role, tag: tag}
		}
	}
	if _, version, ok := strings.Cut(tag, "-kafka-"); ok { // as in Strimzi's tags
		return image{tag: version}
	}
	return image{}
}

func (i image) isDebezium() bool { return i.vendor == dockerimage.Debezium }
func (i image) isRedpanda() bool { return i.vendor == dockerimage.Redpanda }

func (i image) defaults() dockerimage.ComposeDefaults { return i.vendor.Defaults().Compose }

// release returns the closest release of Apache Kafka that fakekafka has, or "" for the default one.
func (i image) release(usesZooKeeper bool) string {
	name, ok := dockerimage.Release(i.kafkaTag(), i.vendor.IsConfluent())
	switch {
	case i.vendor == dockerimage.Ubuntu && !ok:
		return ubuntuLatest
	case i.vendor == dockerimage.Wurstmeister: // its last image has 2.8.1
		return dockerimage.OldestRelease
	case i.isRedpanda():
		return dockerimage.RedpandaRelease
	case !ok && usesZooKeeper:
		return dockerimage.LastZooKeeperRelease
	}
	return name
}

// namesOtherRelease reports whether the tag names a release of Kafka other than version.
func (i image) namesOtherRelease(version string) bool {
	return !i.isRedpanda() && dockerimage.NamesOther(i.kafkaTag(), i.vendor.IsConfluent(), version)
}

// kafkaTag returns the tag in a form that starts with the version of Kafka or Confluent Platform.
func (i image) kafkaTag() string {
	if i.isDebezium() {
		return kafkaOfDebezium(i.tag)
	}
	if _, version, ok := strings.Cut(i.tag, "-"); ok && i.vendor == dockerimage.Wurstmeister { // after Scala's version
		return version
	}
	return i.tag
}
