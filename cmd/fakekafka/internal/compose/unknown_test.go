package compose

import (
	"testing"

	"github.com/stretchr/testify/require"
)

const knownBroker = `second: {image: apache/kafka, ports: ["9192:9092"]}`

func TestUnknownBrokerIsReportedAndCanBeServed(t *testing.T) {
	const variable, setVariable = "the variable KAFKA_LISTENERS=PLAINTEXT://:9092", `environment: ["KAFKA_LISTENERS=PLAINTEXT://:9092"]`
	for _, c := range []struct{ name, service, advice, override string }{
		{"kafka", `image: lensesio/fast-data-dev, ports: ["3030:3030", "9092:9092"]`, variable, setVariable},
		{"kafka-2", `build: .`, variable, setVariable},
		{"kafka-cluster", `image: own, network_mode: host`, variable, setVariable},
		{"redpanda", `image: own, command: redpanda start --node-id 1`, "the image redpandadata/redpanda", "image: redpandadata/redpanda"},
		{"queue", `image: spotify/kafka`, variable, setVariable},
		{"broker", `image: own, command: /start, ports: ["9092:29092"]`, "the variable KAFKA_LISTENERS=PLAINTEXT://:29092", `environment: ["KAFKA_LISTENERS=PLAINTEXT://:29092"]`},
		{"events", `image: own, ports: ["9092:9092"]`, "the image apache/kafka and " + variable, "image: apache/kafka, " + setVariable},
		{"stream", `image: own, ports: ["9092:9092"], ` + setVariable, "the image apache/kafka", "image: apache/kafka"},
	} {
		t.Run(c.name, func(t *testing.T) {
			file, advice := services(c.name+": {"+c.service+"}", knownBroker), "give it "+c.advice+" in an override file"
			plan, log, err := load(t, Options{}, file)
			require.NoError(t, err)
			require.Equal(t, "second#1=9192", layout(plan))
			require.Regexp(t, `\A.*level=WARN msg="service `+c.name+`: it may be a broker, but it is not served.*`+advice, log)

			_, _, err = load(t, Options{Services: []string{c.name}}, file)
			require.ErrorContains(t, err, advice)

			plan, log, err = load(t, Options{}, file, "compose.override.yaml", services(c.name+": {"+c.override+"}"))
			require.NoError(t, err)
			require.Equal(t, c.name+"#1=9092 | second#1=9192", layout(plan))
			require.NotContains(t, log, "not served")
		})
	}
}

func TestOtherServicesDoNotLookLikeBrokers(t *testing.T) {
	_, log, err := load(t, Options{}, services(knownBroker,
		`kafka-exporter: {image: danielqsj/kafka-exporter, ports: ["9308:9308"]}`,
		`kafka-consumer: {build: .}`,
		`orders: {build: ., ports: ["8080:9092"], depends_on: [second]}`,
		`broker: {image: rabbitmq, ports: ["5672:5672"]}`,
		`alerts: {image: prom/alertmanager, ports: ["9093:9093"]}`,
		`metrics: {image: prom/prometheus, ports: ["19092:9090"]}`,
		`tools: {image: spotify/kafka, command: sleep infinity}`,
		`kafka: {image: own, profiles: [other]}`,
		`pod: {image: pause, ports: ["9292:9092"]}`, `inside: {image: apache/kafka, network_mode: "service:pod"}`,
		`proxy: {image: toxiproxy, ports: ["9092:9092"]}`, `k: {image: apache/kafka, environment: {`+twoListeners+`, `+behindProxy+`}}`))
	require.NoError(t, err)
	require.NotContains(t, log, "may be a broker")
}

func TestErrorNamesTheLikeliestBroker(t *testing.T) {
	_, _, err := load(t, Options{}, services(`kafka-consumer: {build: ., ports: ["8080:9092"]}`, `init: {image: apache/kafka, command: "true"}`,
		`lenses: {image: lensesio/fast-data-dev, ports: ["9092:9092"]}`))
	require.ErrorContains(t, err, "service lenses: the image lensesio/fast-data-dev is not known")
}

func TestWorkflowIsNotAComposeFile(t *testing.T) {
	for _, job := range []string{
		`{runs-on: "${{ matrix.os }}", services: {kafka: {image: "apache/kafka:${{ matrix.kafka }}", ports: ["${{ env.PORT }}:9092"]}}}`,
		`{runs-on: ubuntu-latest, steps: [{run: make}]}`,
		`{uses: ./.github/workflows/test.yml}`,
	} {
		for _, name := range []string{"test", "build"} { // a service of version 1 can also have "build"
			_, _, err := load(t, Options{}, "name: CI\non: push\njobs: {"+name+": "+job+"}")
			require.ErrorContains(t, err, "is a GitHub Actions workflow, not a Compose file; to replace its Kafka service, see docs/replace-container.md")
		}
	}
}
