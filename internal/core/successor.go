package core

import "github.com/fakekafka/fakekafka/internal/kafka/listener"

// Successor returns an option for a cluster that replaces c after c has closed. The new cluster
// binds the ports that c has now and uses the same CA, so clients keep their settings.
func (c *Cluster) Successor() (option func(*Target) error, err error) {
	b := c.Embedded()
	ports := map[int32]map[string]int32{}
	var chosen []int32
	for i, server := range b.Servers.All() {
		ports[server.ID] = map[string]int32{}
		for _, l := range b.Servers.Listeners() {
			addr, err := listener.ParseAddr(l.BoundAddrs()[i])
			if err != nil {
				return nil, err
			}
			ports[server.ID][l.Name] = addr.Port
			if b.Servers.Ports.IsAdopted(addr.Port) {
				chosen = append(chosen, addr.Port)
			}
		}
	}
	var ca []byte
	if store := b.Security.Realm.Certs; store != nil {
		ca, err = store.ExportCA()
	}
	return Set(func(o *Options) {
		o.Broker.Ports, o.Broker.ChosenPorts, o.Broker.Security.CA = ports, chosen, ca
		o.Broker.Security.CADir = "" // c has already saved the CA there
	}), err
}
