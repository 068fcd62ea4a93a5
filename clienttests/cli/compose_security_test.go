//go:build long || e2e

package cli

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

// logins returns the mechanisms and passwords with which a user is accepted.
func (p *process) logins(user string) (accepted []string) {
	for _, password := range []string{"one", "two"} {
		auth := scram.Auth{User: user, Pass: password}
		for _, m := range []sasl.Mechanism{plain.Auth{User: user, Pass: password}.AsMechanism(), auth.AsSha256Mechanism(), auth.AsSha512Mechanism()} {
			if p.client(kgo.SASL(m), kgo.RequestRetries(0)).Ping(limited(p.t)) == nil {
				accepted = append(accepted, m.Name()+" "+password)
			}
		}
	}
	return accepted
}

// Apache Kafka 3.9.1 accepts the same logins after the same setup commands.
func TestPasswordPerSCRAMMechanism(t *testing.T) {
	t.Parallel()
	file := writeFile(t, "compose.yaml", `
services:
  kafka:
    image: apache/kafka:3.9.1
    ports: ["9092:9092"]
    environment:
      KAFKA_LISTENERS: SASL_PLAINTEXT://localhost:9092
      KAFKA_SASL_ENABLED_MECHANISMS: PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
  init:
    image: apache/kafka:3.9.1
    command:
      - sh
      - -c
      - |
        add() { kafka-configs.sh --alter --entity-type users --entity-name $$1 --add-config "$$2"; }
        add ann 'SCRAM-SHA-256=[password=one]'
        add ann 'SCRAM-SHA-512=[password=two]'
        add bob 'SCRAM-SHA-512=[password=two]'
`)
	for _, args := range [][]string{
		{"-compose", file},
		{"-user", "SCRAM-SHA-256=ann:one", "-user", "SCRAM-SHA-512=ann:two", "-user", "SCRAM-SHA-512=bob:two"},
	} {
		p := start(t, append(args, "-config", "connection.failed.authentication.delay.ms=0")...)
		require.Equal(t, []string{"SCRAM-SHA-256 one", "SCRAM-SHA-512 two"}, p.logins("ann"), args)
		require.Equal(t, []string{"SCRAM-SHA-512 two"}, p.logins("bob"), args)
		require.NotContains(t, p.log(), "different passwords")
	}
}

func TestRepeatedUserFlag(t *testing.T) {
	t.Parallel()
	p := start(t, "-user", "ann:one", "-user", "ann:two", "-config", "connection.failed.authentication.delay.ms=0")
	p.await("WARN", `-user gives "ann" different passwords`)
	require.Equal(t, []string{"PLAIN two", "SCRAM-SHA-256 two", "SCRAM-SHA-512 two"}, p.logins("ann"))
}

func TestComposeLeavesOutAnUnsupportedListener(t *testing.T) {
	t.Parallel()
	p := start(t, "-compose", writeFile(t, "compose.yaml", `
services:
  kafka:
    image: apache/kafka:4.1.0
    ports: ["9092:9092", "9094:9094"]
    environment:
      KAFKA_LISTENERS: SASL_PLAINTEXT://localhost:9094,PLAINTEXT://localhost:9092
      KAFKA_SASL_ENABLED_MECHANISMS: GSSAPI
`))
	p.await("WARN", "listener SASL_PLAINTEXT is not served", "Kerberos")
	require.Regexp(t, `broker 1 on localhost:\d+, as Kafka 4.1`, p.startup())
	p.roundTrip()
}
