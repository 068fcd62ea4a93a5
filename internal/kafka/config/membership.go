package config

// AddBroker sets the static configs of a broker that joins the running cluster.
func (c *Cluster) AddBroker(id int32, own map[string]string) {
	c.start.PerBroker[id] = own
	c.onlyDefaults = c.onlyDefaults && len(own) == 0
	delete(c.values, id)
	delete(c.staticCache, id)
}

// ListenersChanged makes the next DescribeConfigs response for a broker show its current addresses.
func (c *Cluster) ListenersChanged(id int32) { delete(c.staticCache, id) }
