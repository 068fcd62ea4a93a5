// Package compose reads a Compose file and describes the clusters that its Kafka services would
// serve to the host. It starts nothing.
//
// The package measures a project before compose-go loads it, because compose-go's own limits do not
// bound the work. MaxNodeVisits counts the nodes of one document as they are written, so it misses
// what variables, port ranges, extends, pre_start hooks and further documents multiply. The check
// for include cycles skips an include's override files. compose-go also reads the files of include
// and extends without a size limit, and has no callback for an include's env files. With its limits
// alone, a file of a few hundred bytes can exhaust the memory or never finish loading.
//
// The package also searches invalid YAML for the tab or no-break space at fault. The parser names
// neither, and fails only in the line after a no-break space.
package compose

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/settings"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/listener"
)

// Options says what to read.
type Options struct {
	Files     []string // later files override earlier ones; a directory stands for its Compose file
	Services  []string // if not empty, only the clusters of these services are served
	Environ   []string // for variables in the files
	FreePorts bool     // ignore the published ports
	Gateway   *Gateway // nil unless containers must reach the clusters
	HostOnly  bool     // the other services do not matter
	Log       *slog.Logger

	// What the command's flags override in every cluster.
	Settings settings.Set
	Flags    clusterspec.Spec
}

// Plan is what replaces the services of a Compose file.
type Plan struct {
	Clusters []*Cluster // in the order of the file; at least one
	Services []Service  // likewise
	Gateway  *Gateway   // from the options
	Override *Override  // nil without a gateway

	project *project
}

// Cluster is a set of brokers that share a quorum or a ZooKeeper.
type Cluster struct {
	Name string // that of its first broker service
	// Spec is what the services say apart from their settings, and with only hosts as addresses. Its
	// listeners are those that the host can reach, then those for containers only. Describe completes it.
	clusterspec.Spec
	Relays []Relay // empty without a gateway

	settings     settings.Set // without listeners, node IDs and racks
	image        settings.Image
	registryPort int32 // on the host; 0 for a free port
}

// Uses reports whether a listener's protocol includes "SSL" or "SASL".
func (c *Cluster) Uses(part string) bool {
	return slices.ContainsFunc(c.Listeners, func(l listener.Spec) bool { return strings.Contains(l.Protocol, part) })
}

// Status says what became of a service.
type Status string

// The statuses.
const (
	Replaced  Status = "replaced"
	NotNeeded Status = "not needed"
	Left      Status = "left to you"
)

// Service is one row of the plan's summary.
type Service struct {
	Name   string
	Status Status
	Detail string
}

// Load reads the files. The caller must close the plan after it has resolved the clusters' settings.
func Load(o Options) (_ *Plan, err error) {
	p, err := loadProject(o)
	if err != nil {
		return nil, err
	}
	plan := &Plan{project: p, Gateway: o.Gateway}
	p.containers = o.Gateway != nil
	defer func() {
		if err != nil {
			plan.Close()
		}
	}()
	if err := p.classify(); err != nil {
		return nil, err
	}
	if err := p.activate(o.Services); err != nil {
		return nil, err
	}
	groups := p.group()
	p.attach(groups)
	if groups, err = p.choose(groups, o.Services); err != nil {
		return nil, err
	}
	if len(o.Services) == 0 {
		p.warnOfUnknownBrokers(o.Log)
	}
	defer p.logMessages(o.Log) // they may explain an error
	if groups, err = p.keepServable(groups, o); err != nil {
		return nil, err
	}
	ports := hostPorts{free: o.FreePorts, others: p.filter(func(s *service) bool { return s.active && s.role == other })}
	for _, g := range groups {
		plan.Clusters = append(plan.Clusters, g.build(o, &ports))
	}
	if err := ports.resolve(); err != nil {
		return nil, err
	}
	if !o.HostOnly {
		if plan.Override, err = p.connect(o, plan.Clusters); err != nil {
			return nil, err
		}
	}
	for _, s := range p.services {
		plan.Services = append(plan.Services, s.summary())
	}
	return plan, nil
}

// Close removes the temporary files that hold the Compose file's inline configs.
func (p *Plan) Close() {
	if p.project.tempDir != "" {
		os.RemoveAll(p.project.tempDir)
	}
}

// serviceError names the service that is the cause of an error.
func serviceError(s *service, format string, args ...any) error {
	return errors.New("service " + s.Name + ": " + fmt.Sprintf(format, args...))
}
