package compose

import (
	"cmp"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"regexp"
	"slices"
	"strings"
)

// This file reports the services that may be brokers, but that fakekafka cannot identify as such.

const kafkaPort = 9092

// brokerName matches "kafka" and "kafka-broker-2", but not "kafka-exporter".
var brokerName = regexp.MustCompile(`(?i)^(kafka|redpanda|fast-data-dev)([-_]?(broker|server|cluster))?[-_]?\d*$`)

// looksLikeBroker reports whether a service without a role has a broker's name or port, and is
// neither a client nor a proxy of a known broker.
func (s *service) looksLikeBroker() bool {
	if s.role != other {
		return false
	}
	port := s.brokerPort()
	hasPort := port == kafkaPort || (port != 0 && s.isNamedLikeBroker())
	isClient := slices.ContainsFunc(s.dependencies(), func(d *service) bool { return d.role == brokerRole })
	return (s.hasBrokerName() || (hasPort && !isClient)) && !slices.ContainsFunc(s.project.services, s.isInFrontOf)
}

// hasBrokerName reports whether the service or its image has a name that only a broker would have.
// An image with another command may just run Kafka's tools.
func (s *service) hasBrokerName() bool {
	image, _, _ := strings.Cut(path.Base(s.Image), ":")
	return brokerName.MatchString(s.Name) || (brokerName.MatchString(image) && len(s.Entrypoint)+len(s.Command) == 0)
}

// brokerPort returns a published port of the container that is usual for Kafka, or 0.
func (s *service) brokerPort() (found uint32) {
	for _, p := range s.Ports {
		if p.Target == kafkaPort {
			return kafkaPort
		} else if n := p.Target % 10_000; n >= kafkaPort && n <= kafkaPort+2 { // such as 9094 and 29092
			found = cmp.Or(found, p.Target)
		}
	}
	return found
}

// isInFrontOf reports whether the service publishes a port for a broker, as a proxy does.
func (s *service) isInFrontOf(broker *service) bool {
	return broker.active && broker.node != nil && slices.ContainsFunc(broker.node.endpoints, func(e endpoint) bool {
		isProxied := e.isForHost() && len(broker.published(e.port)) == 0 && s.publishes(e.advertised.port)
		return broker.network() == s || (isProxied && !brokerName.MatchString(s.Name))
	})
}

// whyNoBroker says why the service does not count as a broker, and what would change that.
func (s *service) whyNoBroker() string {
	cause := "the image " + s.Image + " is not known"
	switch {
	case s.envErr != nil:
		return s.envErr.Error()
	case s.Image == "" && s.Build != nil:
		cause = "it is built from source"
	case s.Image == "":
		cause = "its image is empty"
	}
	change := fmt.Sprint("the variable KAFKA_LISTENERS=PLAINTEXT://:", cmp.Or(s.brokerPort(), kafkaPort))
	// An application can share the variables of a broker, so they do not always identify one.
	switch {
	case strings.Contains(s.Name+s.Image, "redpanda"):
		change = "the image redpandadata/redpanda"
	case s.hasBrokerVariables():
		change = "the image apache/kafka"
	case !s.isNamedLikeBroker():
		change = "the image apache/kafka and " + change
	}
	return cause + "; to serve it anyway, give it " + change + " in an override file (see docs/replace-container.md)"
}

// warnOfUnknownBrokers comes before the other warnings about services, because tests that find no
// broker often skip themselves.
func (p *project) warnOfUnknownBrokers(log *slog.Logger) {
	for _, s := range p.filter(func(s *service) bool { return s.active && s.looksLikeBroker() }) {
		log.Warn("service " + s.Name + ": it may be a broker, but it is not served: " + s.whyNoBroker())
	}
}

func (p *project) noBrokerError() error {
	if likely := p.filter((*service).looksLikeBroker); len(likely) > 0 {
		s := likely[max(0, slices.IndexFunc(likely, (*service).hasBrokerName))]
		return serviceError(s, "%s", s.whyNoBroker())
	}
	for _, s := range p.services {
		switch {
		case s.role == controllerRole:
			return serviceError(s, "it is only a controller, and no service is a broker")
		case s.role == setupRole:
			return serviceError(s, "its command does not start a broker, and no other service is one")
		case s.role == other && s.isNamedLikeBroker():
			return serviceError(s, "%s", s.whyNoBroker())
		}
	}
	return errors.New("no service has a Kafka image of Apache, Confluent, Bitnami, Debezium, Ubuntu, wurstmeister or Redpanda")
}
