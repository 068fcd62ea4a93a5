package config

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// checkClientMetrics validates the complete set of configs of a client metrics subscription.
func checkClientMetrics(configs map[string]string) *Error {
	names := sorted.Keys(configs)
	for _, name := range names {
		if clientMetricsDefs().byName[name] == nil {
			return &Error{invalidRequest, "Unknown client metrics configuration: " + name}
		}
	}
	for _, name := range names {
		v, err := clientMetricsDefs().byName[name].parse(configs[name])
		if err != nil {
			return &Error{invalidConfig, err.Error()}
		}
		switch name {
		case "interval.ms":
			if v.num < 100 || v.num > 3600000 {
				return &Error{invalidRequest, fmt.Sprintf("Invalid value %d for interval.ms, interval must be between 100 and 3600000 (1 hour)", v.num)}
			}
		case "match":
			for _, pattern := range v.list {
				if !isClientMatch(pattern) {
					return &Error{invalidConfig, "Illegal client matching pattern: " + pattern}
				}
			}
		}
	}
	return nil
}

// isClientMatch reports whether pattern has the form name=regexp, where name is a client attribute
// that Kafka supports.
func isClientMatch(pattern string) bool {
	parts := strings.Split(pattern, "=")
	if len(parts) != 2 {
		return false
	}
	switch strings.TrimSpace(parts[0]) {
	case "client_instance_id", "client_id", "client_software_name", "client_software_version", "client_source_address", "client_source_port":
	default:
		return false
	}
	expression := strings.TrimSpace(parts[1])
	_, err := regexp.Compile(expression)
	return expression != "" && err == nil
}
