package main

import (
	"strconv"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// servedBy asks a broker which versions of each API it serves.
func servedBy(addr string) (versions, error) {
	c, err := dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.close()
	q := kmsg.NewPtrApiVersionsRequest()
	r, err := c.call(q)
	if err != nil {
		return nil, err
	}
	served := versions{}
	for _, k := range r.(*kmsg.ApiVersionsResponse).ApiKeys {
		served[k.ApiKey] = [2]int16{k.MinVersion, k.MaxVersion}
	}
	return served, nil
}

// copiedConfigs are the broker configs that fakekafka copies from Kafka. These durations are long,
// unless Kafka was started for lifeArea or expiryArea.
var copiedConfigs = []string{"group.min.session.timeout.ms", "offsets.retention.check.interval.ms", "transaction.abort.timed.out.transaction.cleanup.interval.ms"}

// configsOf returns a broker's values of copiedConfigs.
func configsOf(addr string) (map[string]string, error) {
	c, err := dial(addr)
	if err != nil {
		return nil, err
	}
	defer c.close()
	metadata := kmsg.NewPtrMetadataRequest()
	metadata.Version, metadata.Topics = 4, []kmsg.MetadataRequestTopic{}
	m, err := c.call(metadata)
	if err != nil {
		return nil, err
	}
	q := kmsg.NewPtrDescribeConfigsRequest()
	q.Version = 4
	r := kmsg.NewDescribeConfigsRequestResource()
	r.ResourceType, r.ConfigNames = kmsg.ConfigResourceTypeBroker, copiedConfigs
	for _, b := range m.(*kmsg.MetadataResponse).Brokers {
		r.ResourceName = strconv.Itoa(int(b.NodeID))
	}
	q.Resources = append(q.Resources, r)
	a, err := c.call(q)
	if err != nil {
		return nil, err
	}
	found := map[string]string{}
	for _, resource := range a.(*kmsg.DescribeConfigsResponse).Resources {
		for _, entry := range resource.Configs {
			if entry.Value != nil {
				found[entry.Name] = *entry.Value
			}
		}
	}
	return found, nil
}
