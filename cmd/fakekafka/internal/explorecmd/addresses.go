package explorecmd

import (
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/cmd/fakekafka/internal/explorer"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/search/schedule"
)

// addressFaults give brokers ports that are neither in the flags nor in the worker's configuration.
var addressFaults = []schedule.Kind{schedule.ChangeAddress, schedule.AddBroker, schedule.RemoveBroker}

// fixAddresses adapts a search to the ports that the flags fix. k has the options of the search.
func (f *Command) fixAddresses(c *explorer.Config, spec *clusterspec.Spec, k *fakekafka.Cluster) error {
	s, brokers := &c.Scenario, core.Of(k).Embedded().Servers.FixedPorts()
	_, port, _ := net.SplitHostPort(spec.Registry.Addr)
	registry := strings.Trim(port, "0") != ""
	c.FixedAddresses = brokers || registry
	switch {
	case !brokers && f.shared.Advertises():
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
		s.Faults = schedule.Defaults()
	}
	all := len(s.Faults)
	s.Faults = slices.DeleteFunc(s.Faults, func(kind schedule.Kind) bool { return slices.Contains(addressFaults, kind) })
	const omitted = "change-address, add-broker and remove-broker do not apply to brokers with fixed ports"
	if len(s.Faults) == 0 {
		return errors.New("-faults: " + omitted)
	}
	if len(s.Faults) < all && len(k.Addrs()) > 1 {
		c.Notes = append(c.Notes, omitted)
	}
	return nil
}
