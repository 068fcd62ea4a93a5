package compose

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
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

// addLogDirs gives each broker its own log.dirs, unless a flag sets a directory for all.
func (g *group) addLogDirs(c *Cluster, overrides settings.Set) {
	if setsLogDir(overrides) {
		return
	}
	r, _ := release.Find(c.Version) // nil for the default release
	for i, b := range c.Brokers {
		dirs := g.brokers[0].project.byName[b.Source].logDirs(b.ID)
		// Only DescribeLogDirs reads the value, so an invalid one does not keep the cluster from starting.
		if _, err := config.For(r).Check("log.dirs", dirs); err == nil {
			c.Brokers[i].LogDirs = dirs
		}
	}
}

func setsLogDir(s settings.Set) bool { return s.Get("log.dirs")+s.Get("log.dir") != "" }

// logDirs returns log.dirs for one of the service's brokers. It returns "" if the settings that all
// brokers share decide.
func (s *service) logDirs(id int32) string {
	if setsLogDir(s.node.settings) {
		return s.node.settings.Get("log.dirs")
	}
	host := cmp.Or(s.Hostname, s.Name) // Docker's default is random
	return strings.NewReplacer("$NODE_ID", fmt.Sprint(id), "$HOSTNAME", host).Replace(s.node.defaultLogDir)
}
