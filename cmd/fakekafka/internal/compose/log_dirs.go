package compose

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// This file finds the directory that DescribeLogDirs would report for a container.

// defaultLogDir returns the directory that the image's scripts choose for a node, or "".
func (s *service) defaultLogDir(n *node, l launch) string {
	if len(l.args) > 0 { // the command starts Kafka without those scripts
		return ""
	}
	d := s.image.vendor.Defaults()
	for name := range n.settings {
		if !config.IsInfrastructure(name) {
			return d.LogDir
		}
	}
	return cmp.Or(d.Compose.UnconfiguredLogDir, d.LogDir)
}

// logDirs returns log.dirs for one of the service's brokers. It returns "" if the settings that all
// brokers share decide.
func (s *service) logDirs(id int32, overrides settings.Set) string {
	own := s.node.settings
	if overrides.Get("log.dirs")+overrides.Get("log.dir") != "" {
		return ""
	} else if own.Get("log.dirs")+own.Get("log.dir") != "" {
		return own.Get("log.dirs")
	}
	host := cmp.Or(s.Hostname, s.Name) // Docker's default is random
	return strings.NewReplacer("$NODE_ID", fmt.Sprint(id), "$HOSTNAME", host).Replace(s.node.defaultLogDir)
}
