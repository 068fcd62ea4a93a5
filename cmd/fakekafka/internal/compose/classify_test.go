package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

func TestDebeziumAndUbuntuImages(t *testing.T) {
	const debezium, ubuntu = `image: "quay.io/debezium/kafka:2.7", `, `image: "ubuntu/kafka", `
	for name, c := range map[string]struct {
		file, want, warning string
		zooKeeper           bool
	}{
		"Debezium with ZooKeeper": {
			file: services(`zk: {image: debezium/zookeeper}`,
				`a: {`+debezium+`ports: ["9092:9092"], environment: {ZOOKEEPER_CONNECT: "zk:2181", CREATE_TOPICS: "t:3:2,u:1:1:compact"}}`,
				`b: {`+debezium+`command: start, ports: ["7:8"], environment: {ZOOKEEPER_CONNECT: "zk:2181", BROKER_ID: 5, KAFKA_BROKER_ID: 6, PORT: 8,`+
					` ADVERTISED_HOST_NAME: localhost, ADVERTISED_PORT: 7}}`,
				`init: {`+debezium+`command: create-topic -p 4 v, environment: {KAFKA_BROKER: "a:9092"}}`,
				`watch: {`+debezium+`command: watch-topic -a v}`),
			want: "a#1=9092 b#5=7 t:3:2 u:1:1 v:4:1", zooKeeper: true,
		},
		"Debezium with KRaft": {
			file: services(`c: {`+debezium+`environment: {CLUSTER_ID: x, NODE_ROLE: controller}}`,
				`k: {`+debezium+`ports: ["9092:9092"], environment: {CLUSTER_ID: x, NODE_ID: 2, NODE_ROLE: broker, KAFKA_CONTROLLER_QUORUM_VOTERS: "1@c:9093"}}`),
			want: "k#2=9092",
		},
		"Debezium with Kafka 4": {file: services(`k: {image: "quay.io/debezium/kafka:3.3", ports: ["9092:9092"]}`), want: "k#1=9092"},
		"Ubuntu": {
			file: services(`zookeeper: {image: ubuntu/zookeeper}`, `a: {`+ubuntu+`ports: ["9092:9092"]}`,
				`b: {`+ubuntu+`ports: ["7:7"], environment: {ZOOKEEPER_HOST: zookeeper}, command: /etc/kafka/server.properties --override broker.id=3 --override listeners=PLAINTEXT://:7}`),
			want: "a#0=9092 b#3=7", zooKeeper: true,
		},
		"Ubuntu with a mounted file": {
			file: services(`k: {` + ubuntu + `ports: ["7:7"], volumes: ["./own:/etc/kafka/server.properties"], environment: {KAFKA_BROKER_ID: 9, KAFKA_HEAP_OPTS: -Xmx1g}}`),
			want: "k#4=7", zooKeeper: true, warning: "image ignores KAFKA_BROKER_ID, and",
		},
	} {
		t.Run(name, func(t *testing.T) {
			plan, log, err := load(t, Options{}, c.file, "own", "broker.id=4\nlisteners=PLAINTEXT://:7")
			require.NoError(t, err)
			require.Equal(t, c.want, layout(plan))
			requireLogged(t, log, "WARN", c.warning)
			cluster := plan.Clusters[0]
			require.Equal(t, c.zooKeeper, cluster.settings.UsesZooKeeper(cluster.image, cluster.Version))
		})
	}
}

func TestImageThatRunsAnotherCommand(t *testing.T) {
	const (
		kafka    = `image: apache/kafka, ports: ["8083:8083"], environment: {KAFKA_LISTENERS: "PLAINTEXT://:9092"}, `
		registry = `image: confluentinc/cp-schema-registry, ports: ["8081:8081"], `
	)
	for service, want := range map[string]string{
		kafka + `command: /opt/kafka/bin/connect-distributed.sh c.properties`:                 "left to you: runs connect-distributed",
		kafka + `command: [sh, -c, "sleep 5; bin/connect-mirror-maker.sh m.properties"]`:      "left to you: runs connect-mirror-maker",
		kafka + `command: kafka-console-consumer.sh --topic t`:                                "left to you: runs kafka-console-consumer",
		kafka + `command: sleep infinity`:                                                     "left to you: runs sleep",
		kafka + `command: sleep 1d`:                                                           "left to you: runs sleep",
		kafka + `entrypoint: tail -f /dev/null`:                                               "left to you: runs tail",
		kafka + `command: bash, tty: true`:                                                    "left to you: runs a shell",
		kafka + `command: [sh, -c, "while true; do sleep 1; done"]`:                           "left to you: runs a loop",
		kafka + `command: [sh, -c, "kafka-topics --create --topic t; sleep infinity"]`:        "left to you: runs sleep; replaced: topic t",
		kafka + `command: [sh, -c, "/own/start & sleep infinity"]`:                            "replaced: ",
		kafka + `command: kafka-run-class.sh kafka.Kafka /opt/kafka/config/server.properties`: "replaced: ",
		`image: apache/kafka, command: sleep 10`:                                              "not needed: it creates nothing",
		`image: redpandadata/redpanda, command: topic consume t`:                              "left to you: runs rpk",
		registry + `command: kafka-avro-console-consumer --topic t`:                           "left to you: runs kafka-avro-console-consumer",
		registry + `command: sleep infinity`:                                                  "left to you: runs sleep",
		registry + `command: kafka-avro-console-producer --topic t`:                           "left to you: see the warnings",
		registry + `command: [sh, -c, "sleep 5; /etc/confluent/docker/run"]`:                  "replaced: ",
		registry + `command: /own/start.sh`:                                                   "replaced: ",
		`image: confluentinc/cp-schema-registry, command: /own/register.sh`:                   "left to you: confluentinc/cp-schema-registry",
		`image: aiven/karapace, entrypoint: [bash, /opt/karapace/start.sh, registry]`:         "replaced: ",
		`image: aiven/karapace, command: python3 -m karapace`:                                 "replaced: ",
	} {
		plan, _, err := load(t, Options{}, services(oneBroker, `s: {`+service+`}`))
		require.NoError(t, err)
		require.Equal(t, want, string(plan.Services[1].Status)+": "+plan.Services[1].Detail, service)
	}
}

func TestSetupServicesThatCannotBeRead(t *testing.T) {
	const warning = "it probably creates topics, but its commands cannot be read; use -topic"
	for service, want := range map[string]bool{
		`create-topics: {build: ./setup}`:                                   true,
		`kafka_init: {image: own/tools}`:                                    true,
		`setup: {build: ., depends_on: [kafka]}`:                            true,
		`x: {image: deviceinsight/kafkactl, command: create topic t}`:       true,
		`x: {build: ., command: "npm run topics:create"}`:                   true,
		`x: {image: "segment/topicctl:v1", command: apply t.yaml}`:          true,
		`app: {build: ., depends_on: [kafka]}`:                              false,
		`topic-consumer: {build: ., depends_on: [kafka]}`:                   false,
		`kafka-topics: {image: own/viewer, ports: ["80:80"]}`:               false,
		`kafka-connect-init: {image: curlimages/curl}`:                      false,
		`setup: {build: ., depends_on: [kafka, db]}`:                        false,
		`init-topics: {build: ., command: kafka-topics --create --topic t}`: false,
	} {
		_, log, err := load(t, Options{}, services(`kafka: {image: apache/kafka, ports: ["9092:9092"], depends_on: [kafka-setup]}`,
			`kafka-setup: {image: busybox, command: chown 1000 /data}`, `db: {image: postgres}`, service))
		require.NoError(t, err)
		if want {
			requireLogged(t, log, "WARN", warning)
		} else {
			require.NotContains(t, log, warning, service)
		}
	}
}

func TestSetupServiceThatIdlesAfterItsWork(t *testing.T) {
	summary := func(o Options, rest string) (row, log string) {
		setup := `s: {image: apache/kafka, depends_on: [kafka], command: [sh, -c, "kafka-topics --create --topic t; ` + rest + `"]}`
		plan, log, err := load(t, o, services(crossedPorts, setup))
		require.NoError(t, err)
		return string(plan.Services[1].Status) + ": " + plan.Services[1].Detail, log
	}
	for _, idle := range []string{"sleep infinity", "sleep 1d", "tail -f /dev/null", "while true; do sleep 1; done"} {
		row, log := summary(Options{}, idle)
		require.Equal(t, "replaced: topic t", row, idle)
		require.NotContains(t, log, "-compose-containers", idle)

		row, _ = summary(onGateway(false), idle)
		require.Contains(t, row, "left to you", idle)
	}
	for _, busy := range []string{"connect-distributed c.properties & sleep infinity", "/own/start & sleep infinity", "kafka-acls --add; sleep infinity"} {
		row, _ := summary(Options{}, busy)
		require.Contains(t, row, "left to you", busy)
	}
}
