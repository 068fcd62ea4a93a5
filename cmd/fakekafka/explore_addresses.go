package main

import (
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorer"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// exploredCluster returns the flags and the options of the cluster of a search. With -compose, the
// flags are a copy that the file has completed.
func (f *flags) exploredCluster(args []string, log *slog.Logger) (*flags, []fakekafka.Option, error) {
	plan, err := f.loadCompose(log)
	if err != nil {
		return nil, nil, err
	}
	if plan != nil {
		defer plan.Close()
		if len(plan.Clusters) > 1 {
			var names []string
			for _, c := range plan.Clusters {
				names = append(names, c.Name)
			}
			return nil, nil, fmt.Errorf("-compose: explore runs one cluster; select %s with -compose-service", strings.Join(names, " or "))
		}
		f = clusterFlagsOf(args, plan, 0)
	}
	opts, err := f.clusterOptions(log)
	return f, opts, err
}

// addressFaults give brokers ports that are neither in the flags nor in the worker's configuration.
var addressFaults = []explore.Kind{explore.ChangeAddress, explore.AddBroker, explore.RemoveBroker}

// fixAddresses adapts a search to the ports that the flags fix. k has the options of the search.
func (f *flags) fixAddresses(c *explorer.Config, k *fakekafka.Cluster, log *slog.Logger) error {
	s, brokers := &c.Scenario, core.Of(k).Embedded().Servers.FixedPorts()
	advertises := func(listener string) bool { return strings.Contains(listener, "advertise=") }
	if s.Parallel > 1 && !brokers && f.registry.hasFixedPort() { // released versions accept this
		log.Warn("with -parallel, each start of the worker gets its own registry address, so it must read SCHEMA_REGISTRY_URL; -schema-registry 0 removes this warning")
		f.registry.addr = freePort
	}
	c.FixedAddresses = brokers || f.registry.hasFixedPort()
	switch {
	case !brokers && (f.listeners.advertise != "" || slices.ContainsFunc(f.listeners.named, advertises)):
		return errors.New("explore can advertise an address only for a fixed port; give one, as in -listen 9092")
	case !c.FixedAddresses:
		return nil
	case s.Parallel > 1:
		return fmt.Errorf("-parallel %d: runs cannot share a fixed port; omit -parallel, "+
			"or give the port 0 and let the worker read its addresses from the environment", s.Parallel)
	}
	if s.Parallel = 1; !brokers {
		return nil
	}
	if len(s.Faults) == 0 {
		s.Faults = explore.DefaultFaults()
	}
	all := len(s.Faults)
	s.Faults = slices.DeleteFunc(s.Faults, func(kind explore.Kind) bool { return slices.Contains(addressFaults, kind) })
	const omitted = "change-address, add-broker and remove-broker do not apply to brokers with fixed ports"
	if len(s.Faults) == 0 {
		return errors.New("-faults: " + omitted)
	}
	if len(s.Faults) < all && len(k.Addrs()) > 1 {
		c.Notes = append(c.Notes, omitted)
	}
	return nil
}
