package clusterspec

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// Topic is a topic that exists from the start.
type Topic struct {
	Name                 string
	Partitions, Replicas *int     // nil for the broker's default
	Configs              []string // KEY=VALUE
}

// mergeTopics returns the topics of top, followed by the first mention of each other one.
func mergeTopics(base, top []Topic) []Topic {
	merged, given := slices.Clone(top), map[string]bool{}
	for i, t := range slices.Concat(top, base) {
		if i >= len(top) && !given[t.Name] {
			merged = append(merged, t)
		}
		given[t.Name] = true
	}
	return merged
}

// DefaultPartitions returns num.partitions. The broker reports an invalid value.
func (s Spec) DefaultPartitions() int {
	n, _ := strconv.Atoi(strings.TrimSpace(s.Settings["num.partitions"].Value))
	return max(n, 1)
}

// Partitions returns the number of partitions of each topic.
func (s Spec) Partitions() map[string]int {
	counts, byDefault := map[string]int{}, s.DefaultPartitions()
	for _, t := range s.Topics {
		counts[t.Name] = *cmp.Or(t.Partitions, &byDefault)
	}
	return counts
}

// maxPartitions limits the partitions that the command starts with.
const maxPartitions = 1_000_000

// CheckPartitions checks the total of the topics' partitions.
func CheckPartitions(byTopic map[string]int) error {
	var total int64
	for _, n := range byTopic {
		if n <= maxPartitions { // otherwise fakekafka.Topic rejects the topic by name
			total += int64(n)
		}
	}
	if total > maxPartitions {
		return fmt.Errorf("the topics have %d partitions in total; the limit is %d", total, maxPartitions)
	}
	return nil
}

// maxReplicas limits the replicas that the topics of a cluster ask for.
const maxReplicas = 5 * maxPartitions

func checkReplicas(topics []Topic, partitions map[string]int) error {
	var total int64
	for _, t := range topics {
		if n := partitions[t.Name]; t.Replicas != nil && max(n, *t.Replicas) <= maxPartitions { // others are rejected by name
			total += int64(n) * int64(*t.Replicas)
		}
	}
	if total > maxReplicas {
		return fmt.Errorf("the topics have %d replicas in total; the limit is %d", total, maxReplicas)
	}
	return nil
}

// ErrTopicSyntax describes the syntax of ParseTopics.
var ErrTopicSyntax = errors.New("give NAME, NAME:PARTITIONS or NAME:PARTITIONS:REPLICAS, optionally followed by :KEY=VALUE")

// ParseTopics parses the value of -topic or KAFKA_CREATE_TOPICS.
func ParseTopics(value string) (topics []Topic, _ error) {
	for _, item := range textfmt.SplitTrimmed(value, ",") {
		if item == "" {
			continue
		}
		fields := textfmt.SplitTrimmed(item, ":")
		switch first := fields[0]; {
		case len(topics) > 0 && topics[len(topics)-1].continuesWith(first):
		case first == "" || strings.Contains(first, "="):
			return nil, ErrTopicSyntax
		default:
			topics, fields = append(topics, Topic{Name: first}), fields[1:]
		}
		for _, field := range fields {
			if !topics[len(topics)-1].add(field) {
				return nil, ErrTopicSyntax
			}
		}
	}
	return topics, nil
}

const policyPrefix = "cleanup.policy="

func isPolicy(field string) bool { return field == "compact" || field == "delete" }

func (t *Topic) endsWithPolicy() bool {
	return len(t.Configs) > 0 && strings.HasPrefix(t.Configs[len(t.Configs)-1], policyPrefix)
}

// continuesWith reports whether the field after a comma still belongs to this topic.
func (t *Topic) continuesWith(field string) bool {
	return strings.Contains(field, "=") || isPolicy(field) && t.endsWithPolicy()
}

// add adds a count or a config, and reports whether the field is valid at this position.
func (t *Topic) add(field string) bool {
	switch n, err := strconv.Atoi(field); {
	case err == nil && t.Configs == nil && t.Partitions == nil:
		t.Partitions = &n
	case err == nil && t.Configs == nil && t.Replicas == nil:
		t.Replicas = &n
	case strings.Contains(field, "="):
		t.Configs = append(t.Configs, strings.Join(textfmt.SplitTrimmed(field, "="), "="))
	case isPolicy(field) && t.endsWithPolicy():
		t.Configs[len(t.Configs)-1] += "," + field
	case isPolicy(field):
		t.Configs = append(t.Configs, policyPrefix+field)
	default:
		return false
	}
	return true
}

func (t *Topic) option(partitions int) fakekafka.Option {
	var configs []fakekafka.TopicConfig
	if t.Replicas != nil {
		configs = append(configs, fakekafka.Replicas(*t.Replicas))
	}
	for _, pair := range t.Configs {
		name, value, _ := strings.Cut(pair, "=")
		configs = append(configs, fakekafka.With(name, value))
	}
	return fakekafka.Topic(t.Name, *cmp.Or(t.Partitions, &partitions), configs...)
}
