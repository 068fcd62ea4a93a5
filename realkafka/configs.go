package realkafka

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"
)

type topicConfig = kmsg.DescribeConfigsResponseResourceConfig

// describeConfigs returns some configs of a topic by name, as one broker knows them.
func describeConfigs(ctx context.Context, from kmsg.Requestor, topic string, names ...string) (map[string]topicConfig, error) {
	req := kmsg.NewPtrDescribeConfigsRequest()
	req.Resources = []kmsg.DescribeConfigsRequestResource{{ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic, ConfigNames: names}}
	resp, err := req.RequestWith(ctx, from)
	if err != nil || len(resp.Resources) != 1 {
		return nil, cmp.Or(err, errNoResponse)
	}
	configs := map[string]topicConfig{}
	for _, config := range resp.Resources[0].Configs {
		configs[config.Name] = config
	}
	return configs, apiError(resp.Resources[0].ErrorCode, resp.Resources[0].ErrorMessage)
}

// SetTopicConfig returns when every broker has applied the value. A nil value removes the config.
func (c *cluster) SetTopicConfig(topic, key string, value *string) error {
	if err := c.checkOurs(topic, 0); err != nil {
		return err
	}
	c.altering.Lock()
	defer c.altering.Unlock()
	if err := c.alter(topic, key, value); err != nil {
		return err
	}
	return c.awaitApplied(topic)
}

// HasDefaultRetention reports false if it cannot read the topic's configs.
func (c *cluster) HasDefaultRetention(topic string) bool {
	var configs map[string]topicConfig
	err := c.retry(func(ctx context.Context) (err error) {
		configs, err = describeConfigs(ctx, c.client, topic, "cleanup.policy", "retention.ms")
		return err
	})
	limit, deletes := configs["retention.ms"], slices.Contains(canonical(orEmpty(configs["cleanup.policy"].Value)), "delete")
	return err == nil && deletes && limit.Source != kmsg.ConfigSourceDynamicTopicConfig && orEmpty(limit.Value) != "-1"
}

// awaitApplied waits until the brokers' logs use the configs that the brokers describe. A broker
// describes a change slightly before it applies it, but it finishes one change before it describes
// the next. So awaitApplied makes another change that has no effect: it sets a config to the value
// that the topic inherits, and then removes it.
func (c *cluster) awaitApplied(topic string) error {
	names := []string{"file.delete.delay.ms", "index.interval.bytes", "preallocate"}
	var configs map[string]topicConfig
	if err := c.retry(func(ctx context.Context) (err error) {
		configs, err = describeConfigs(ctx, c.client, topic, names...)
		return err
	}); err != nil {
		return err
	}
	for _, name := range names {
		if config := configs[name]; config.Value != nil && config.Source != kmsg.ConfigSourceDynamicTopicConfig {
			err := c.alter(topic, name, config.Value)
			if err == nil {
				return c.alter(topic, name, nil)
			}
			if !errors.Is(err, kerr.PolicyViolation) && !errors.Is(err, kerr.InvalidConfig) {
				return err
			}
		}
	}
	return sleep(context.Background()) // the cluster allows none of these changes
}

// alter returns when every broker describes the new value.
func (c *cluster) alter(topic, key string, value *string) error {
	change := kmsg.IncrementalAlterConfigsRequestResourceConfig{Name: key, Op: kmsg.IncrementalAlterConfigOpSet, Value: value}
	if value == nil {
		change.Op = kmsg.IncrementalAlterConfigOpDelete
	}
	err := c.submit(topicChange{topic: topic, send: func(ctx context.Context, to kmsg.Requestor) error {
		req := kmsg.NewPtrIncrementalAlterConfigsRequest()
		req.Resources = []kmsg.IncrementalAlterConfigsRequestResource{{
			ResourceType: kmsg.ConfigResourceTypeTopic, ResourceName: topic,
			Configs: []kmsg.IncrementalAlterConfigsRequestResourceConfig{change},
		}}
		resp, err := req.RequestWith(ctx, to)
		if err != nil || len(resp.Resources) != 1 {
			return cmp.Or(err, errNoResponse)
		}
		return apiError(resp.Resources[0].ErrorCode, resp.Resources[0].ErrorMessage)
	}})
	if err != nil {
		return err
	}
	return c.onEveryBroker(func(ctx context.Context, b kmsg.Requestor) error {
		configs, err := describeConfigs(ctx, b, topic, key)
		if err == nil && !shows(configs[key], value) {
			return fmt.Errorf("%w: a broker still has %s=%s", errPending, key, orEmpty(configs[key].Value))
		}
		return err
	})
}

// shows reports whether a described config is the result of setting value.
func shows(described topicConfig, value *string) bool {
	onTopic := described.Source == kmsg.ConfigSourceDynamicTopicConfig
	if value == nil {
		return !onTopic
	}
	return onTopic && (described.IsSensitive || slices.Equal(canonical(orEmpty(described.Value)), canonical(*value)))
}

// canonical returns the entries of a config value in one spelling. Kafka describes the parsed value,
// so "0.50" becomes "0.5", "TRUE" becomes "true", and a list loses its spaces.
func canonical(value string) []string {
	entries := strings.Split(strings.ToLower(value), ",")
	for i, entry := range entries {
		entries[i] = strings.TrimSpace(entry)
		if n, err := strconv.ParseInt(entries[i], 10, 64); err == nil {
			entries[i] = strconv.FormatInt(n, 10)
		} else if f, err := strconv.ParseFloat(strings.TrimRight(entries[i], "df"), 64); err == nil { // Java's suffixes
			entries[i] = strconv.FormatFloat(f, 'f', -1, 64)
		}
	}
	slices.Sort(entries)
	return slices.Compact(entries)
}
