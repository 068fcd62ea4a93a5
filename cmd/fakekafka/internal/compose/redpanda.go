package compose

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// redpanda is what a Redpanda node has beyond a Kafka broker.
type redpanda struct {
	properties    map[string]any    // of the node and of the cluster
	registryPorts []int32           // inside the container
	logins        map[string]string // the authentication_method of each listener
}

// redpandaListener is an entry of kafka_api or a similar property.
type redpandaListener struct {
	Name    string
	Address string
	Port    int32
	Login   string `yaml:"authentication_method"`

	TLS        bool   `yaml:"enabled"`
	Cert       string `yaml:"cert_file"`
	Key        string `yaml:"key_file"`
	CAs        string `yaml:"truststore_file"`
	ClientAuth bool   `yaml:"require_client_auth"`
}

// name returns the listener's name in Kafka's settings. In Redpanda, it may be empty.
func (l redpandaListener) name() string { return cmp.Or(strings.ToUpper(l.Name), "PLAINTEXT") }

func (s *service) readRedpanda(l launch) *node {
	n := &node{settings: settings.Set{}, id: noID, redpanda: &redpanda{properties: map[string]any{}, logins: map[string]string{}}}
	flags := parseArguments(l.args, "kafka-addr", "advertise-kafka-addr", "schema-registry-addr", "seeds", "s", "node-id", "set", "config")
	n.err = cmp.Or(s.envErr, s.readRedpandaProperties(n.redpanda, flags), s.readRedpandaNode(n, flags))
	if name, rest, ok := strings.Cut(s.env.Get("RP_BOOTSTRAP_USER"), ":"); ok {
		password, mechanism := rest, ""
		if i := strings.LastIndex(rest, ":SCRAM-SHA-"); i >= 0 {
			password, mechanism = rest[:i], rest[i+1:]
		}
		s.addUser(action{accounts: redpandaUser(name, password, mechanism)}, "RP_BOOTSTRAP_USER")
	}
	return n
}

// readRedpandaProperties reads the mounted files and the --set flags.
func (s *service) readRedpandaProperties(r *redpanda, flags arguments) error {
	var file struct {
		Redpanda map[string]any
		Registry struct {
			API any `yaml:"schema_registry_api"`
		} `yaml:"schema_registry"`
	}
	for path, into := range map[string]any{
		cmp.Or(flags.value("config"), "/etc/redpanda/redpanda.yaml"): &file, "/etc/redpanda/.bootstrap.yaml": &r.properties,
	} {
		if text, err := s.readFile(path); err == nil {
			if yaml.Unmarshal([]byte(text), into) != nil { // the error may quote a secret
				return fmt.Errorf("%s is not a YAML file with Redpanda's properties", path)
			}
		}
	}
	if r.properties == nil {
		r.properties = map[string]any{}
	}
	maps.Copy(r.properties, file.Redpanda)
	r.properties["schema_registry_api"] = file.Registry.API
	for _, pair := range flags.values("set") {
		key, value, _ := strings.Cut(pair, "=")
		if name, ok := strings.CutPrefix(key, "redpanda."); ok && strings.Contains(name, "kafka_api") && strings.ContainsAny(name, "[.") {
			return fmt.Errorf("cannot read --set %s; set the whole list, or mount a redpanda.yaml", key)
		} else if ok {
			r.properties[name] = parseYAMLValue(value)
		}
	}
	return nil
}

func parseYAMLValue(text string) (value any) {
	if yaml.Unmarshal([]byte(text), &value) != nil {
		return text
	}
	return value
}

// decode converts a property that may be a list or one element of it.
func decode[T any](r *redpanda, name string) (list []T, err error) {
	value := r.properties[name]
	if value == nil {
		return nil, nil
	} else if _, isList := value.([]any); !isList {
		value = []any{value}
	}
	data, err := yaml.Marshal(value)
	if err != nil || yaml.Unmarshal(data, &list) != nil {
		return nil, fmt.Errorf("the property %s has the wrong type", name)
	}
	return list, nil
}

func (r *redpanda) text(name string) string {
	if r.properties[name] == nil {
		return ""
	}
	return fmt.Sprint(r.properties[name])
}

func (s *service) readRedpandaNode(n *node, flags arguments) (err error) {
	r := n.redpanda
	var errs []error
	// A flag overrides a variable, which overrides the file.
	listeners := func(flag, variable, property string, port int32) (all []redpandaListener) {
		for _, entry := range listener.List(cmp.Or(strings.Join(flags.values(flag), ","), s.env.Get(variable))) {
			entry, login, _ := strings.Cut(entry, "|")
			name, _, named := strings.Cut(entry, "://")
			if !named {
				name = ""
			}
			at := parseAddress(entry)
			all = append(all, redpandaListener{Name: name, Address: at.host, Port: cmp.Or(at.port, port), Login: login})
		}
		if len(all) == 0 {
			all, err = decode[redpandaListener](r, property)
			errs = append(errs, err)
		}
		return all
	}
	bound := listeners("kafka-addr", "REDPANDA_KAFKA_ADDRESS", "kafka_api", 9092)
	if len(bound) == 0 {
		bound = []redpandaListener{{Port: 9092}}
	}
	advertised := listeners("advertise-kafka-addr", "REDPANDA_ADVERTISE_KAFKA_ADDRESS", "advertised_kafka_api", 9092)
	for _, l := range bound {
		e := endpoint{name: l.name(), protocol: "PLAINTEXT", port: l.Port, advertised: address{"127.0.0.1", l.Port}}
		if i := slices.IndexFunc(advertised, func(a redpandaListener) bool { return a.name() == l.name() }); i >= 0 {
			e.advertised = address{advertised[i].Address, advertised[i].Port}
		}
		n.endpoints, r.logins[e.name] = append(n.endpoints, e), l.Login
	}
	r.registryPorts = []int32{defaultRegistryPort}
	if apis := listeners("schema-registry-addr", "REDPANDA_SCHEMA_REGISTRY_ADDRESS", "schema_registry_api", defaultRegistryPort); len(apis) > 0 {
		r.registryPorts = nil
		for _, api := range apis {
			r.registryPorts = append(r.registryPorts, api.Port)
		}
	}
	n.peers = parseAddresses(cmp.Or(strings.Join(flags.values("seeds", "s"), ","), s.env.Get("REDPANDA_SEEDS")))
	seeds, seedsErr := decode[struct{ Host redpandaListener }](r, "seed_servers")
	for _, seed := range seeds {
		n.peers = append(n.peers, address{host: seed.Host.Address})
	}
	n.rack = r.text("rack")
	n.defaultLogDir = cmp.Or(r.text("data_directory"), s.image.vendor.Defaults().LogDir)
	n.id, err = parseID(cmp.Or(flags.value("node-id"), r.text("node_id")))
	return cmp.Or(errors.Join(errs...), seedsErr, err, s.readRedpandaTLS(n))
}

// readRedpandaTLS converts kafka_api_tls to Kafka's settings for PEM stores.
func (s *service) readRedpandaTLS(n *node) error {
	configs, err := decode[redpandaListener](n.redpanda, "kafka_api_tls")
	for _, c := range configs {
		i := slices.IndexFunc(n.endpoints, func(e endpoint) bool { return e.name == c.name() })
		if i < 0 || !c.TLS {
			continue
		}
		n.endpoints[i].protocol = "SSL"
		put := func(name, value string) {
			n.settings.Put(settings.Container{}, "listener.name."+strings.ToLower(c.name())+".ssl."+name, value, "kafka_api_tls")
		}
		put("keystore.type", "PEM")
		files := map[string]string{"keystore.certificate.chain": c.Cert, "keystore.key": c.Key}
		if c.ClientAuth {
			put("client.auth", "required")
			put("truststore.type", "PEM")
			files["truststore.certificates"] = c.CAs
		}
		for _, name := range slices.Sorted(maps.Keys(files)) {
			text, err := s.readFile(files[name])
			if err != nil {
				n.endpoints[i].err = fmt.Errorf("kafka_api_tls: %w", err)
				break
			}
			put(name, text)
		}
	}
	return err
}

// applyRedpanda converts the cluster properties of a node, which setup commands may have changed.
func (n *node) applyRedpanda() error {
	r := n.redpanda
	put := func(name, value, property string) { n.settings.Put(settings.Container{}, name, value, property) }
	allListeners, usesSASL := r.text("enable_sasl") == "true", false
	for i, e := range n.endpoints {
		if login := r.logins[e.name]; login == "sasl" || login == "" && allListeners {
			n.endpoints[i].protocol, usesSASL = "SASL_"+e.protocol, true
		}
	}
	superUsers, usersErr := decode[string](r, "superusers")
	mechanisms, mechanismsErr := decode[string](r, "sasl_mechanisms")
	if usesSASL {
		list := cmp.Or(strings.Join(mechanisms, ","), "SCRAM")
		put("sasl.enabled.mechanisms", strings.Replace(list, "SCRAM", "SCRAM-SHA-256,SCRAM-SHA-512", 1), "sasl_mechanisms")
	}
	dockerimage.FromRedpanda(r.text, superUsers, put)
	return cmp.Or(usersErr, mechanismsErr)
}

// isRedpandaProperty reports whether applyRedpanda reads a property.
func isRedpandaProperty(name string) bool {
	return dockerimage.RedpandaSettings[name] != "" || slices.Contains([]string{"enable_sasl", "superusers", "sasl_mechanisms", "kafka_enable_authorization"}, name)
}
