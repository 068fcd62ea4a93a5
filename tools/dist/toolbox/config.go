package main

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"

	"github.com/fakekafka/fakekafka/internal/security/jaas"
	"github.com/fakekafka/fakekafka/internal/text/properties"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

const (
	defaultTimeout = time.Minute // Java's default.api.timeout.ms
	maxFileMiB     = 1
)

// clientConfig is what the tools use of a Java client's properties. Like Java's admin client, they
// ignore the properties that do not concern them.
type clientConfig struct {
	options []kgo.Opt
	timeout time.Duration
}

// readClientConfig reads the file of --command-config. Without a path it returns the defaults.
func readClientConfig(path string) (c clientConfig, err error) {
	values := map[string]string{}
	if path != "" {
		if values, err = readProperties(path); err != nil {
			return c, err
		}
	}
	c = clientConfig{[]kgo.Opt{kgo.ClientID(cmp.Or(values["client.id"], "adminclient-1"))}, defaultTimeout}
	if text := values["default.api.timeout.ms"]; text != "" {
		ms, err := strconv.ParseUint(text, 10, 31)
		if err != nil {
			return c, fmt.Errorf("default.api.timeout.ms=%s is not a number of milliseconds", text)
		}
		c.timeout = time.Duration(ms) * time.Millisecond
	}
	protocol := strings.ToUpper(cmp.Or(values["security.protocol"], "PLAINTEXT"))
	transport, usesSASL := strings.CutPrefix(protocol, "SASL_")
	switch transport {
	case "PLAINTEXT":
	case "SSL":
		config, err := tlsConfig(values)
		if err != nil {
			return c, err
		}
		c.options = append(c.options, kgo.DialTLSConfig(config))
	default:
		return c, fmt.Errorf("security.protocol=%s: give PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL", protocol)
	}
	if usesSASL {
		mechanism, err := saslMechanism(values)
		if err != nil {
			return c, err
		}
		c.options = append(c.options, kgo.SASL(mechanism))
	}
	return c, nil
}

func readProperties(path string) (map[string]string, error) {
	text, err := textfile.ReadText(path, maxFileMiB)
	if err != nil {
		return nil, err
	}
	all, err := properties.Parse(text)
	values := map[string]string{}
	for _, p := range all {
		values[p.Name] = strings.TrimSpace(p.Value)
	}
	return values, err
}

func saslMechanism(values map[string]string) (sasl.Mechanism, error) {
	login, err := jaas.ParseConfig(values["sasl.jaas.config"])
	user, password := login.Options["username"], login.Options["password"]
	var mechanism sasl.Mechanism
	switch name := cmp.Or(values["sasl.mechanism"], "GSSAPI"); name { // Java's default
	case "PLAIN":
		mechanism = plain.Auth{User: user, Pass: password}.AsMechanism()
	case "SCRAM-SHA-256":
		mechanism = scram.Auth{User: user, Pass: password}.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		mechanism = scram.Auth{User: user, Pass: password}.AsSha512Mechanism()
	default:
		return nil, fmt.Errorf("sasl.mechanism=%s is not supported; give PLAIN, SCRAM-SHA-256 or SCRAM-SHA-512", name)
	}
	if err != nil && values["sasl.jaas.config"] != "" {
		return nil, fmt.Errorf("sasl.jaas.config: %w", err)
	}
	if user == "" || password == "" {
		return nil, errors.New("sasl.jaas.config needs a username and a password")
	}
	return mechanism, nil
}
