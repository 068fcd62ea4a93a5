package redpanda

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// The cluster properties that dockerimage.RedpandaSettings lacks and that are read here.
const (
	authorization     = "kafka_enable_authorization"
	adminAuth         = "admin_api_require_auth"
	offsetsPartitions = "group_topic_partitions"
)

// defaultSettings are Redpanda's defaults where they differ from Kafka's.
var defaultSettings = map[string]string{
	"node.id":                                  "0",
	"auto.create.topics.enable":                "false",
	"group.max.session.timeout.ms":             "300000",
	"message.max.bytes":                        "1048576",
	"offsets.topic.num.partitions":             "16",
	"offsets.topic.replication.factor":         "1",
	"transaction.state.log.min.isr":            "1",
	"transaction.state.log.replication.factor": "1",
}

// unneeded matches the properties that make no difference to a Kafka client.
var unneeded = []string{
	"data_transforms_*", "storage_min_free_bytes", "topic_partitions_per_shard", "topic_memory_per_partition", "topic_fds_per_partition",
	"log_segment_size_min", "write_caching_default", "fetch_reads_debounce_timeout", "enable_metrics_reporter",
}

func (o *options) build(s standin.Setup) (standin.Server, error) {
	if err := o.readEnv(s.Env); err != nil {
		return standin.Server{}, err
	}
	opts, err := o.brokerOptions(s)
	if err != nil {
		return standin.Server{}, err
	}
	k, err := s.NewCluster(opts)
	if err != nil {
		return standin.Server{}, err
	}
	users := &users{cluster: k, superusers: o.superusers}
	for name, password := range o.users {
		if err := users.create(name, password); err != nil {
			k.Close()
			return standin.Server{}, fmt.Errorf("user %q: %w", name, err)
		}
	}
	registry := &registry{cluster: k}
	handlers := map[uint16]http.Handler{registryPort: registry, adminPort: adminAPI(k, users, o.isOn(adminAuth))}
	if o.registryAuth {
		handlers[registryPort] = users.require(registry, false)
	}
	return standin.Server{Cluster: k, Handlers: handlers, TLS: o.tls, Ready: []string{"Successfully started Redpanda!"}, Close: registry.close}, nil
}

func (o *options) isOn(property string) bool {
	on, _ := strconv.ParseBool(o.properties[property])
	return on
}

// readEnv adds the bootstrap user, and rejects the other variables that Redpanda reads.
func (o *options) readEnv(env map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		switch {
		case name == "RP_BOOTSTRAP_USER":
			user, password, _ := strings.Cut(strings.TrimSuffix(env[name], ":"+mechanism), ":")
			if password == "" || strings.Contains(password, ":") {
				return fmt.Errorf("%s: give USER:PASSWORD, optionally followed by :%s", name, mechanism)
			}
			o.users[user] = password
		case standin.Matches(name, "REDPANDA_*_ADDRESS", "REDPANDA_SEEDS"):
			return fmt.Errorf("%s: the container has one broker on localhost; use fakekafka.Start with the options Listener and Brokers", name)
		}
	}
	return nil
}

func (o *options) brokerOptions(s standin.Setup) ([]fakekafka.Option, error) {
	settings, err := o.settings()
	if err != nil {
		return nil, err
	}
	opts := []fakekafka.Option{fakekafka.Version(dockerimage.RedpandaRelease), fakekafka.ImmediateAutoCreate()}
	protocol := fakekafka.Plaintext
	if o.tls != nil {
		protocol, opts = fakekafka.SSL, append(opts, fakekafka.TLS(o.tls))
	}
	if o.sasl {
		protocol, settings["sasl.enabled.mechanisms"] = "SASL_"+protocol, mechanism
	}
	if o.isOn(authorization) {
		opts = append(opts, fakekafka.SuperUsers(o.superusers...))
	}
	for name, value := range settings {
		opts = append(opts, fakekafka.Config(name, value))
	}
	return append(opts, fakekafka.Listener("external", fakekafka.ListenerConfig{Protocol: protocol, Listen: s.Listen, Advertise: standin.Host})), nil
}

// settings converts the cluster properties to Kafka's settings.
func (o *options) settings() (map[string]string, error) {
	settings := maps.Clone(defaultSettings)
	for _, property := range slices.Sorted(maps.Keys(o.properties)) {
		switch name, value := dockerimage.RedpandaSettings[property], o.properties[property]; {
		case name != "":
			settings[name] = value
		case property == offsetsPartitions:
			settings["offsets.topic.num.partitions"] = value
		case property == authorization, property == adminAuth:
			if value != "true" && value != "false" {
				return nil, fmt.Errorf("WithBootstrapConfig(%q, %q): give true or false", property, value)
			}
		case standin.Matches(property, "enable_idempotence", "enable_transactions") && value == "true":
		case !standin.Matches(property, unneeded...):
			supported := append(slices.Sorted(maps.Keys(dockerimage.RedpandaSettings)), authorization, adminAuth, offsetsPartitions)
			return nil, fmt.Errorf("WithBootstrapConfig(%q): fakekafka cannot apply this property; use fakekafka.Start with the option Config, or one of %s",
				property, strings.Join(supported, ", "))
		}
	}
	return settings, nil
}
