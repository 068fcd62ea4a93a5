package compose

import (
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// load writes compose.yaml and further NAME, CONTENT pairs, and returns the plan and the warnings.
func load(t *testing.T, o Options, text string, files ...string) (*Plan, string, error) {
	t.Helper()
	dir := t.TempDir()
	for files = append(files, "compose.yaml", text); len(files) > 0; files = files[2:] {
		require.NoError(t, os.WriteFile(filepath.Join(dir, files[0]), []byte(files[1]), 0o600))
	}
	var log strings.Builder
	o.Files, o.Log = []string{dir}, slog.New(slog.NewTextHandler(&log, nil))
	plan, err := Load(o)
	if err == nil {
		t.Cleanup(plan.Close)
	}
	return plan, log.String(), err
}

// requireLogged checks that a line of a level has a text. With "", the level must not occur.
func requireLogged(t *testing.T, log, level, text string) {
	t.Helper()
	if text == "" {
		require.NotContains(t, log, "level="+level)
	} else {
		require.Regexp(t, "level="+level+".*"+regexp.QuoteMeta(text), log)
	}
}

// layout describes clusters as "SERVICE#ID=PORT,PORT ... | ...".
func layout(plan *Plan) string {
	var clusters []string
	for _, c := range plan.Clusters {
		var parts []string
		for _, b := range c.Brokers {
			var ports []string
			for _, l := range c.Listeners {
				ports = append(ports, fmt.Sprint(b.Ports[l.Name]))
			}
			parts = append(parts, fmt.Sprintf("%s#%d=%s", b.Source, b.ID, strings.Join(ports, ",")))
		}
		if r := c.Registry; r.Source != "" {
			parts = append(parts, fmt.Sprintf("registry:%s=%d", r.Source, c.registryPort))
		}
		for _, t := range c.Topics {
			parts = append(parts, fmt.Sprintf("%s:%d:%d", t.Name, *cmp.Or(t.Partitions, new(0)), *cmp.Or(t.Replicas, new(0))))
		}
		clusters = append(clusters, strings.Join(parts, " "))
	}
	return strings.Join(clusters, " | ")
}

// services joins lines of the form "NAME: {...}" to a Compose file.
func services(lines ...string) string { return "services:\n  " + strings.Join(lines, "\n  ") + "\n" }

const (
	twoListeners = `KAFKA_LISTENERS: "IN://:1,OUT://:2", KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: "IN:PLAINTEXT,OUT:PLAINTEXT"`
	behindProxy  = `KAFKA_ADVERTISED_LISTENERS: "IN://k:1,OUT://localhost:9092"`
	oneBroker    = `kafka: {image: apache/kafka, ports: ["9092:9092"]}`
)

func TestCreateTopicsWithOptions(t *testing.T) {
	plan, log, err := load(t, Options{}, services(`k: {image: wurstmeister/kafka, ports: ["9092:9092"], environment: {KAFKA_ZOOKEEPER_CONNECT: "z:1",`+
		` KAFKA_CREATE_TOPICS: "users:2:1:compact --config=retention.ms=60000,b:1:1"}}`))
	require.NoError(t, err)
	requireLogged(t, log, "WARN", "")
	require.Equal(t, "k#1001=9092 users:2:1 b:1:1", layout(plan))
	require.Equal(t, []string{"cleanup.policy=compact", "retention.ms=60000"}, plan.Clusters[0].Topics[0].Configs)
}

func onZooKeeper(name, connect string) string {
	return fmt.Sprintf(`%s: {image: bitnami/kafka:3.3, environment: {KAFKA_CFG_ZOOKEEPER_CONNECT: "%s"}}`, name, connect)
}

func TestLayouts(t *testing.T) {
	for name, c := range map[string]struct{ file, want, warning, note string }{
		"jobs": {
			file: "version: '3'\njobs: {report: {image: alpine, triggers: {manual: true}}}\n" + services(oneBroker),
			want: "kafka#1=9092",
		},
		"umask and service aliases": {
			file: services(oneBroker, `app: {image: alpine, umask: "0022", networks: {default: {use_service_name_alias: false}}}`),
			want: "kafka#1=9092",
		},
		"a pre_start hook with a container's attributes": {
			file: services(oneBroker, `app: {image: alpine, pre_start: [{command: [migrate], entrypoint: [sh, -c],`+
				` volumes: ["./migrations:/migrations"], env_file: [{path: app.env, required: false}]}]}`),
			want: "kafka#1=9092",
		},
		"setup through an IPv6 address": {
			file: "networks: {n: {}}\n" + services(`k: {image: apache/kafka, networks: {n: {ipv6_address: "fd00::2"}}}`, onZooKeeper("other", "z:1"),
				`init: {image: apache/kafka, networks: [n], command: "kafka-topics --create --topic t --bootstrap-server [fd00::2]:9092"}`),
			want: "k#1=9092 t:0:0 | other#1001=0", note: "has no published port",
		},
		"only published listeners": {
			file: services(`k: {image: apache/kafka, ports: ["7:2"], environment: {` + twoListeners + `, KAFKA_ADVERTISED_LISTENERS: "IN://k:1,OUT://localhost:7"}}`),
			want: "k#1=7",
		},
		"the host's listener comes first": {
			file: services(`k: {image: apache/kafka, ports: ["6:1", "7:2"], environment: {` + twoListeners + `, KAFKA_ADVERTISED_LISTENERS: "IN://k:1,OUT://localhost:7"}}`),
			want: "k#1=7,6",
		},
		"a listener for containers": {
			file: services(`k: {image: apache/kafka, ports: ["6:1"], environment: {` + twoListeners + `, KAFKA_ADVERTISED_LISTENERS: "IN://k:1,OUT://localhost:7"}}`),
			want: "k#1=6", note: "service k: listener IN advertises k:1, but it is served on localhost",
		},
		"one topic with two settings": {
			file: services(oneBroker, `init: {image: apache/kafka, command: [sh, -c, "kafka-topics --delete --topic t; if probe; then kafka-topics --create --topic t; else kafka-topics --create --topic t --partitions 2; fi"]}`),
			want: "kafka#1=9092 t:0:0", warning: "with different settings",
		},
		"no published port": {
			file: services(`k: {image: apache/kafka, environment: {` + twoListeners + `, KAFKA_ADVERTISED_LISTENERS: "IN://k:1,OUT://localhost:7"}}`),
			want: "k#1=7", note: "listener OUT has no published port",
		},
		"random port": {
			file: services(`k: {image: apache/kafka, ports: ["9092"]}`), want: "k#1=0", note: "has a random port",
		},
		"two published ports": {
			file: services(`k: {image: apache/kafka, ports: ["5:9092", "9092:9092"]}`), want: "k#1=9092", warning: "not served on its second port, 5",
		},
		"wrong advertised port": {
			file: services(`k: {image: apache/kafka, ports: ["5:9092"]}`), want: "k#1=5", warning: "advertises localhost:9092, but its published port is 5",
		},
		"host network": {file: services(`k: {image: apache/kafka, network_mode: host}`), want: "k#1=9092"},
		"network of another service": {
			file: services(`pod: {image: busybox, ports: ["9092:9092"]}`, `k: {image: apache/kafka, network_mode: "service:pod"}`), want: "k#1=9092",
		},
		"a published port wins over a wish": {
			file: services(`a: {image: apache/kafka}`, oneBroker), want: "a#1=0 | kafka#1=9092", warning: "port 9092, which service kafka publishes", note: "service a:",
		},
		"one ZooKeeper under three names": {
			file: services(`zk: {image: zookeeper, container_name: z2, networks: {default: {aliases: [z3]}}}`,
				onZooKeeper("a", "zk:2181"), onZooKeeper("b", "z2:2181"), onZooKeeper("c", "z3:2181")),
			want: "a#1001=9092 b#1002=0 c#1003=0", note: "no published port",
		},
		"two paths in one ZooKeeper": {
			file: services(`zk: {image: zookeeper}`, onZooKeeper("a", "zk:2181/a"), onZooKeeper("b", "zk:2181/b")),
			want: "a#1001=9092 | b#1001=0", note: "no published port",
		},
		"two servers of one ensemble": {
			file: services(`z1: {image: zookeeper, environment: {ZOO_SERVERS: "server.1=z1:2888:3888;2181 server.2=z2:2888:3888;2181"}}`,
				`z2: {image: zookeeper}`, onZooKeeper("a", "z1:2181"), onZooKeeper("b", "z2:2181")),
			want: "a#1001=9092 b#1002=0", note: "no published port",
		},
		"one ZooKeeper on the host's network": {
			file: services(`a: &k {image: confluentinc/cp-kafka, network_mode: host, environment: {KAFKA_ZOOKEEPER_CONNECT: "localhost:2181", KAFKA_LISTENERS: "PLAINTEXT://localhost:1"}}`,
				`b: {<<: *k, environment: {KAFKA_ZOOKEEPER_CONNECT: "127.0.0.1:2181", KAFKA_LISTENERS: "PLAINTEXT://localhost:2"}}`),
			want: "a#1001=1 b#1002=2",
		},
		"services that are no brokers": {
			warning: "add -compose-containers",
			file: services(`tools: {image: confluentinc/cp-kafka, tty: true}`, `off: {image: apache/kafka, scale: 0}`, oneBroker,
				`app: {build: ., environment: {KAFKA_LISTENERS: "PLAINTEXT://kafka:9092"}}`, `mirror: {image: confluentinc/cp-kafka, command: kafka-mirror-maker}`),
			want: "kafka#1=9092",
		},
		"a port of the user's own service": {
			file: services(oneBroker, `app: {image: app, ports: ["8081:80"]}`, `r: {image: bitnami/schema-registry}`),
			want: "kafka#1=9092 registry:r=0", warning: "publishes no port",
		},
		"an advertised port that a proxy publishes": {
			file: services(`k: {image: apache/kafka, environment: {`+twoListeners+`, `+behindProxy+`}}`, `proxy: {image: proxy, ports: ["9092:80"]}`),
			want: "k#1=0", warning: "listener OUT is not served on its advertised port 9092, which service proxy publishes", note: "OUT has no published port",
		},
		"a proxy beside a published listener": {
			file: services(`k: {image: apache/kafka, ports: ["9091:1"], environment: {`+twoListeners+`, `+behindProxy+`}}`, `proxy: {image: proxy, ports: ["9092:80"]}`),
			want: "k#1=9091", warning: "listener OUT is not served on its advertised port 9092, which service proxy publishes", note: "IN advertises k:1",
		},
		"a proxy that does not run, and other ports": {
			file: services(`k: {image: apache/kafka, environment: {`+twoListeners+`, `+behindProxy+`}}`,
				`proxy: {image: proxy, profiles: [chaos], ports: ["9092:80"]}`, `app: {image: app, ports: ["1:80", "9092:80/udp"]}`),
			want: "k#1=9092", note: "OUT has no published port",
		},
		"wurstmeister's topics": {
			file: services(`k: {image: wurstmeister/kafka, ports: ["9092:9092"], environment: {KAFKA_ZOOKEEPER_CONNECT: "z:1", KAFKA_CREATE_TOPICS: "a:2:1,big:1:3"}}`,
				`init: {image: wurstmeister/kafka, command: create-topics.sh, environment: {KAFKA_ZOOKEEPER_CONNECT: "z:1", KAFKA_CREATE_TOPICS: "b:3:1"}}`),
			want: "k#1001=9092 a:2:1 b:3:1", warning: `topic \"big\" is not created`, note: "advertises the container's name",
		},
		"a setting from a program": {
			file: services(`k: {image: apache/kafka, ports: ["9092:9092"], command: [sh, -c, "export KAFKA_NUM_PARTITIONS=$$(nproc); /etc/kafka/docker/run"]}`),
			want: "k#1=9092", warning: "num.partitions is not set",
		},
		"a command that edits the properties": {
			file: services(`k: {image: apache/kafka, ports: ["9092:9092"], command: [sh, -c, "echo a=b >> config/server.properties; /etc/kafka/docker/run"]}`),
			want: "k#1=9092", warning: "edits the broker's properties",
		},
		"dynamic quorum": {
			file: services(`a: {image: apache/kafka, ports: ["9092:9092"], environment: {KAFKA_NODE_ID: 2, KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: "c:9093"}}`,
				`b: {image: apache/kafka, ports: ["2:9092"], environment: {KAFKA_NODE_ID: 1, KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS: "c:9093"}}`,
				`c: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller}}`),
			want: "b#1=2 a#2=9092", warning: "published port is 2",
		},
		"start script with overrides": {
			file: services(`k: {image: strimzi/kafka, ports: ["7:7"], environment: {P: 7}, command: [sh, -c, "bin/kafka-server-start.sh config/server.properties --override listeners=PLAINTEXT://localhost:$$P --override broker.id=4"]}`),
			want: "k#4=7",
		},
		"variables that a script exports": {
			file: services(`k: {image: confluentinc/cp-kafka, ports: ["7:7"], command: [sh, -c, "export KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://$$(hostname):7; exec /etc/confluent/docker/run"]}`),
			want: "k#1=7", note: "advertises $(...):7",
		},
		"an application with the broker's variables": {
			file: services(`app: {build: ., environment: &e {KAFKA_LISTENERS: "PLAINTEXT://localhost:9092"}}`, `kafka: {image: my/own, ports: ["9092:9092"], environment: *e}`),
			want: "kafka#1=9092", warning: "service kafka: its image is not known",
		},
		"a setup service with the broker's variables": {
			file: services(`kafka: {image: apache/kafka, ports: ["9092:9092"], environment: &e {KAFKA_LISTENERS: "PLAINTEXT://localhost:9092"}}`,
				`init: {image: apache/kafka, environment: *e, command: "kafka-topics.sh --create --topic=a --bootstrap-server=kafka:9092"}`),
			want: "kafka#1=9092 a:0:0",
		},
		"topics from the broker's own commands": {
			file: services(`k: {image: apache/kafka, ports: ["9092:9092"], command: [sh, -c, "/etc/kafka/docker/run & kafka-topics --create --topic a --partitions 2 --bootstrap-server localhost:9092; wait"],` +
				` post_start: [{command: kafka-topics --create --topic b}], healthcheck: {test: kafka-topics --create --if-not-exists --topic c}}`),
			want: "k#1=9092 a:2:0 b:0:0 c:0:0",
		},
		"topics through ZooKeeper": {
			file: services(`zk: {image: zookeeper}`, onZooKeeper("a", "zk:2181/a"), onZooKeeper("b", "zk:2181/b"),
				`init: {image: bitnami/kafka, command: kafka-topics.sh --zookeeper zk:2181/b --create --topic t --replication-factor 1}`),
			want: "a#1001=9092 | b#1001=0 t:0:1", note: "no published port",
		},
		"topics for a cluster outside the file": {
			file: services(oneBroker, `init: {image: apache/kafka, command: kafka-topics.sh --bootstrap-server elsewhere:9092 --create --topic t}`),
			want: "kafka#1=9092", warning: "service init: cannot tell which cluster",
		},
		"too many replicas": {
			file: services(oneBroker, `init: {image: apache/kafka, command: kafka-topics.sh --create --topic t --replication-factor 3}`),
			want: "kafka#1=9092", warning: "needs 3 brokers",
		},
		"registry without a port": {
			file: services(oneBroker, `r: {image: bitnami/schema-registry, environment: {SCHEMA_REGISTRY_LISTENERS: "http://0.0.0.0:8085"}}`),
			want: "kafka#1=9092 registry:r=8085", warning: "service r: it publishes no port",
		},
		"Redpanda's defaults": {
			file: services(`r: {image: vectorized/redpanda, ports: ["9092:9092", "8081:8081"]}`), want: "r#0=9092 registry:r=8081",
		},
		"Redpanda with an entrypoint": {
			file: services(`r: {image: redpandadata/redpanda, ports: ["7:7"], entrypoint: [sh, -c, "rpk redpanda start --node-id 3 --kafka-addr=0.0.0.0:7"]}`), want: "r#3=7",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan, log, err := load(t, Options{}, c.file)
			require.NoError(t, err)
			require.Equal(t, c.want, layout(plan))
			requireLogged(t, log, "WARN", c.warning)
			requireLogged(t, log, "INFO", c.note)
		})
	}
}

func TestErrorsNameTheCause(t *testing.T) {
	inQuorum := func(name, rest string) string {
		return name + `: {image: apache/kafka, environment: {KAFKA_CONTROLLER_QUORUM_VOTERS: "1@a:9093", ` + rest + `}}`
	}
	for want, file := range map[string]string{
		"no service has a Kafka image":                    services(`db: {image: postgres}`),
		"service kafka: its image is empty":               services(`kafka: {image: "${UNSET}"}`),
		"service k: the image spotify/kafka is not known": services(`k: {image: spotify/kafka}`),
		"service k: its command does not start a broker":  services(`k: {image: apache/kafka, command: sleep infinity}`),
		"service c: it is only a controller":              services(`c: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: controller}}`),
		"service k: env file":                             services(`k: {image: apache/kafka, env_file: missing.env}`),
		`service a: the node ID "one"`:                    services(inQuorum("a", "KAFKA_NODE_ID: one")),
		"service b: it has the node ID 1 of a":            services(inQuorum("a", "KAFKA_NODE_ID: 1"), inQuorum("b", "KAFKA_NODE_ID: 1")),
		"service a: the listener X has no security":       services(inQuorum("a", `KAFKA_LISTENERS: "X://:1"`)),
		"service a: it has no listener for clients":       services(inQuorum("a", `KAFKA_LISTENERS: "CONTROLLER://:1"`)),
		"service k: its cluster has more than 1000":       services(`k: {image: apache/kafka, scale: 999999999}`),
		"kafka and b both publish port 9092":              services(oneBroker, `b: {image: apache/kafka, ports: ["9092:9092"]}`),
		"the brokers a, b are behind different profiles":  services(`a: {image: apache/kafka, profiles: [x]}`, `b: {image: apache/kafka, profiles: [y]}`),
		"enviroment":         services(`k: {image: apache/kafka, enviroment: {}}`),
		"set it":             services(`k: {image: "${UNSET:?set it}"}`),
		"server.properties":  services(`k: {image: apache/kafka, volumes: ["./gone:/mnt/shared/config/server.properties"]}`),
		"failed to parse":    "services: [",
		"empty compose file": "",
		"larger than 1 MiB":  strings.Repeat("#", maxFileBytes+1),
	} {
		_, _, err := load(t, Options{}, file)
		require.ErrorContains(t, err, want)
	}
}

func TestErrorsQuoteNoValue(t *testing.T) {
	for _, file := range []string{`environment: {PASSWORD: "hunter2${x"}`, `env_file: quote.env`, `env_file: name.env`} {
		_, _, err := load(t, Options{}, services(`k: {image: apache/kafka, `+file+`}`), "quote.env", `PASSWORD="hunter2`, "name.env", "A!=hunter2")
		require.Error(t, err, file)
		require.NotContains(t, err.Error(), "hunter2")
	}
}

func TestSummary(t *testing.T) {
	plan, _, err := load(t, Options{}, services(`zk: {image: zookeeper}`, `app: {build: .}`,
		`c: {image: "", environment: {KAFKA_PROCESS_ROLES: controller}}`,
		`kafka: {image: "", environment: {KAFKA_PROCESS_ROLES: broker}, post_start: [{command: kafka-topics --create --topic t}]}`,
		`mirror: {image: apache/kafka, command: connect-mirror-maker.sh}`, `wait: {image: apache/kafka, command: kafka-topics.sh --list}`))
	require.NoError(t, err)
	require.Equal(t, []Service{
		{"zk", Left, "zookeeper"}, {"app", Left, "built from source"}, {"c", NotNeeded, "controller"}, {"kafka", Replaced, "topic t"},
		{"mirror", Left, "runs connect-mirror-maker"}, {"wait", NotNeeded, "it creates nothing"},
	}, plan.Services)
}

func TestUsersAndPropertiesOfSetupCommands(t *testing.T) {
	plan, log, err := load(t, Options{}, services(`r: {image: redpandadata/redpanda, ports: ["9092:9092"]}`,
		`init: {image: redpandadata/redpanda, entrypoint: [sh, -c, "rpk cluster config set enable_sasl true; rpk cluster config set log_retention_ms -1;`+
			` rpk cluster config set log_segment_size 1; rpk security user create app -p one"]}`,
		`k: {image: apache/kafka, ports: ["2:2"], environment: {KAFKA_LISTENERS: "SASL_PLAINTEXT://localhost:2"},`+
			` command: [sh, -c, "kafka-storage.sh format --add-scram 'SCRAM-SHA-256=[name=admin,password=two]'; /etc/kafka/docker/run"]}`),
		"compose.override.yaml", services(`init: {depends_on: [r]}`))
	require.NoError(t, err)
	redpanda, kafka := plan.Clusters[0], plan.Clusters[1]
	require.Equal(t, "SASL_PLAINTEXT", redpanda.Listeners[0].Protocol)
	require.Equal(t, "-1", redpanda.settings.Get("log.retention.ms"))
	require.Equal(t, "[{PLAIN app one} {SCRAM-SHA-256 app one}]", fmt.Sprint(redpanda.Users))
	require.Equal(t, "[{SCRAM-SHA-256 admin two}]", fmt.Sprint(kafka.Users))
	require.Contains(t, log, "the property log_segment_size has no effect")
}

func TestSelection(t *testing.T) {
	file := services(oneBroker, `b: {image: apache/kafka, profiles: [second], ports: ["2:9092"]}`,
		`init: {image: apache/kafka, profiles: [second], command: kafka-topics --create --topic t --bootstrap-server b:9092}`,
		`broken: {image: apache/kafka, profiles: [third], environment: {KAFKA_NODE_ID: x}}`,
		`app: {image: app, depends_on: [kafka]}`, `db: {image: postgres}`)
	for want, o := range map[string][]Options{
		"kafka#1=9092":               {{}, {Services: []string{"app"}}, {Services: []string{"kafka"}, Environ: []string{"COMPOSE_PROFILES=second,third"}}},
		"b#1=2 t:0:0":                {{Services: []string{"b"}}, {Services: []string{"init"}}},
		"kafka#1=9092 | b#1=2 t:0:0": {{Services: []string{"b", "kafka"}}, {Environ: []string{"COMPOSE_PROFILES=second"}}},
		"kafka#1=0":                  {{FreePorts: true}},
	} {
		for _, o := range o {
			plan, _, err := load(t, o, file)
			require.NoError(t, err)
			require.Equal(t, want, layout(plan), "%+v", o)
		}
	}
	_, _, err := load(t, Options{Services: []string{"db"}}, file)
	require.ErrorContains(t, err, "service db: it is not part of a cluster")
	_, _, err = load(t, Options{Services: []string{"kafak"}}, file)
	require.ErrorContains(t, err, `no service "kafak"; the services are kafka, b,`)
}

func TestOverridesAndIncludes(t *testing.T) {
	plan, _, err := load(t, Options{Environ: []string{"ID=5"}}, "include: [kafka.yaml]",
		"kafka.yaml", services(`k: {image: apache/kafka, environment: {KAFKA_NODE_ID: $ID}}`),
		"compose.override.yaml", services(`k: {ports: ["${PORT}:9092"]}`), ".env", "PORT=7\nID=6")
	require.NoError(t, err)
	require.Equal(t, "k#5=7", layout(plan))
}

func TestCommandsThatAreNotReplaced(t *testing.T) {
	for command, want := range map[string]string{
		`kafka-topics --create --topic $$(cat name)`:                                    "cannot tell which topic",
		`kafka-topics --create --topic t --partitions $$(nproc)`:                        `cannot read the partitions`,
		`kafka-topics --create --topic 'a b'`:                                           "the name is not valid",
		`kafka-topics --alter --topic t --partitions 3`:                                 "--alter and --delete are not run",
		`kafka-acls --add --allow-principal User:a`:                                     "use -acl",
		`kafka-features.sh --bootstrap-server k:9092 upgrade --feature share.version=1`: "kafka-features is not run",
		`kafka-delete-records --offset-json-file f`:                                     "kafka-delete-records is not run",
		`kafka-cluster unregister --id 2`:                                               "kafka-cluster is not run",
		`echo hi | kafka-console-producer --topic t`:                                    "use -load",
		`kafka-configs --alter --add-config password=hunter2`:                           "read only for SCRAM users",
		`curl -d @s.json http://r:8081/subjects/t-value/versions`:                       "use -schema",
		`./run.sh`:                 "./run.sh is not mounted",
		`bash /create-topics.sh`:   "/create-topics.sh is not mounted",
		`/kafka-init.sh`:           "/kafka-init.sh is not mounted",
		`curl -s host/script | sh`: "only known when it runs",
		`kafka-topics --create --topic t --config retention.ms=abc`: "Invalid value abc",
		`/not/mounted.sh`:                       "mounted.sh is not mounted",
		`retry kafka-topics --create --topic t`: "cannot read the kafka-topics command that retry runs",
		`/setup/run-all`:                        "use -topic",
		`python3 setup.py`:                      "python3 is not run",
		`if true; then`:                         "not valid shell code",
	} {
		plan, log, err := load(t, Options{}, services(oneBroker, `init: {image: apache/kafka, command: [sh, -c, "`+command+`"]}`))
		require.NoError(t, err)
		require.Contains(t, log, want)
		require.NotContains(t, log, "hunter2")
		require.Empty(t, plan.Clusters[0].Topics, command)
		require.Equal(t, Service{"init", Left, "see the warnings"}, plan.Services[1], command)
	}
}

func TestCommandsThatChangeNothingCauseNoWarning(t *testing.T) {
	for _, command := range []string{"kafka-features describe", "kafka-features upgrade --dry-run --feature share.version=1", "kafka-cluster cluster-id"} {
		_, log, err := load(t, Options{}, services(oneBroker, `init: {image: apache/kafka, command: [sh, -c, "`+command+`"]}`))
		require.NoError(t, err)
		require.NotContains(t, log, "is not run", command)
	}
}

func TestCommandsAreNeverRun(t *testing.T) {
	marker := filepath.ToSlash(filepath.Join(t.TempDir(), "ran"))
	_, _, err := load(t, Options{}, services(`k: {image: wurstmeister/kafka, environment: {HOSTNAME_COMMAND: "touch `+marker+`"}}`,
		`init: {image: apache/kafka, command: [sh, -c, "touch `+marker+`; echo $$(touch `+marker+`) > `+marker+`"]}`))
	require.NoError(t, err)
	require.NoFileExists(t, marker)
}

func TestBrokersWithDifferentSettings(t *testing.T) {
	broker := func(name, rest string) string {
		return name + `: {image: apache/kafka, environment: {KAFKA_CONTROLLER_QUORUM_VOTERS: "1@a:9093", ` + rest + `}}`
	}
	plan, log, err := load(t, Options{}, services(broker("a", "KAFKA_NUM_PARTITIONS: 2, KAFKA_JMX_PORT: 1"),
		broker("b", "KAFKA_NUM_PARTITIONS: 3, KAFKA_JMX_PORT: 2, KAFKA_LOG_RETENTION_HOURS: 1")))
	require.NoError(t, err)
	require.Contains(t, log, `service b: all brokers share their settings, so it gets another broker's num.partitions"`)
	require.Contains(t, log, `service a: all brokers share their settings, so it gets another broker's log.retention.hours"`)
	require.Equal(t, "2", plan.Clusters[0].settings.Get("num.partitions"))
	require.Equal(t, "1", plan.Clusters[0].settings.Get("log.retention.hours"))
}

func TestHostPath(t *testing.T) {
	plan, _, err := load(t, Options{}, services(`k: {image: apache/kafka, working_dir: /etc, volumes: [".:/etc/kafka", "./other:/etc/kafka/b", "data:/var/lib"], secrets: [s]}`)+
		"secrets: {s: {environment: SECRET}}\nvolumes: {data: {}}", ".env", "SECRET=inline")
	require.NoError(t, err)
	s, dir := plan.project.services[0], plan.project.model.WorkingDir
	for inside, want := range map[string]string{"/etc/kafka/a/x": "a/x", "/etc/kafka/b/x": "other/x", "/etc/kafka/bb": "bb", "kafka/a": "a"} {
		got, err := s.hostPath(inside)
		require.NoError(t, err)
		require.Equal(t, filepath.Join(dir, want), got)
	}
	for inside, want := range map[string]string{"/var/lib/x": "is in the volume data", "/etc/kafka/../passwd": "/etc/passwd is not mounted"} {
		_, err := s.hostPath(inside)
		require.ErrorContains(t, err, want)
	}
	path, err := s.hostPath("/run/secrets/s")
	require.NoError(t, err)
	content, err := os.ReadFile(path)
	require.NoError(t, err)
	require.Equal(t, "inline", string(content))
	plan.Close()
	require.NoFileExists(t, path)
}

func TestReleaseOfImage(t *testing.T) {
	for reference, want := range map[string]string{
		"apache/kafka": "", "apache/kafka:3.7.0": "3.7", "mirror.example:5000/apache/kafka:4.0.0@sha256:00": "4.0", "apache/kafka:9.9.9": "",
		"bitnami/kafka:3": "3.9", "bitnami/kafka:4": "", "bitnami/kafka:2.4.1-debian-10-r0": "2.8",
		"confluentinc/cp-kafka:5.5.0": "2.8", "confluentinc/cp-kafka:6.2.1": "2.8", "confluentinc/cp-server:7.5.3": "3.5",
		"debezium/kafka:0.10": "2.8", "debezium/kafka:1.9.7.Final": "3.2", "quay.io/debezium/kafka:2.7": "3.7", "quay.io/debezium/kafka:3.3": "4.1",
		"quay.io/debezium/kafka:9.0": "", "ubuntu/kafka": "3.1", "ubuntu/kafka:3.6-22.04_edge": "3.6",
		"confluentinc/cp-kafka:8.1.0": "4.1", "confluentinc/cp-kafka:latest": "", "wurstmeister/kafka:2.13-2.7.0": "2.8",
	} {
		require.Equal(t, brokerRole, parseImage(reference).role, reference)
		require.Equal(t, want, parseImage(reference).release(false), reference)
	}
	require.Equal(t, "3.9", parseImage("confluentinc/cp-kafka:latest").release(true))
}
