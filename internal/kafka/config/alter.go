package config

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

const (
	invalidConfig  = wire.InvalidConfig
	invalidRequest = wire.InvalidRequest
)

// maxValueSize is the maximum length of a config value, including one that grew through APPEND. It
// is the limit for a string in a Kafka metadata record.
const maxValueSize = 1<<15 - 1

// IncrementalAlter handles an IncrementalAlterConfigs request received by broker node. Each
// resource succeeds or fails independently, and either all of its changes apply or none do.
// topicExists reports whether a topic exists.
func (c *Cluster) IncrementalAlter(node int32, resources []Alteration, topicExists func(string) bool, validateOnly bool) []Result {
	// In Kafka, an unknown operation fails every resource that the broker forwards to the
	// controller.
	duplicated := duplicateResources(resources)
	unknown := slices.ContainsFunc(resources, func(r Alteration) bool {
		if !forwardedToController(&r) || duplicated(&r) {
			return false
		}
		_, err := c.applyTo(&r)
		return err != nil && err.Code == wire.UnknownServerError
	})
	return c.alterEach(resources, func(r *Alteration) *Error {
		if unknown && (forwardedToController(r) || r.Type == BrokerResource && c.alterOne(node, r, topicExists, true, true) == nil) {
			return &Error{wire.UnknownServerError, ""}
		}
		return c.alterOne(node, r, topicExists, validateOnly, true)
	})
}

// Alter handles an AlterConfigs request, which replaces all dynamic configs of each resource. It
// ignores AlterSetting.Op.
func (c *Cluster) Alter(node int32, resources []Alteration, topicExists func(string) bool, validateOnly bool) []Result {
	return c.alterEach(resources, func(r *Alteration) *Error {
		return c.alterOne(node, r, topicExists, validateOnly, false)
	})
}

// forwardedToController reports whether r has a type that only Kafka's controller validates, and
// passes the checks that the broker makes before it forwards the request.
func forwardedToController(r *Alteration) bool {
	switch r.Type {
	case TopicResource, GroupResource, ClientMetricsResource:
		return checkKeys(r, true) == nil
	}
	return false
}

// alterEach rejects the resources that are duplicated in the request, and calls alter for the
// others.
func (c *Cluster) alterEach(resources []Alteration, alter func(*Alteration) *Error) []Result {
	duplicated := duplicateResources(resources)
	results := make([]Result, len(resources))
	for i := range resources {
		r := &resources[i]
		results[i] = Result{Type: r.Type, Name: r.Name}
		if duplicated(r) {
			results[i].Err = &Error{invalidRequest, "Each resource must appear at most once."}
			continue
		}
		results[i].Err = alter(r)
	}
	return results
}

// duplicateResources returns a function that reports whether a resource is listed more than once.
func duplicateResources(resources []Alteration) func(*Alteration) bool {
	type id struct {
		t    ResourceType
		name string
	}
	count := map[id]int{}
	for _, r := range resources {
		count[id{r.Type, r.Name}]++
	}
	return func(r *Alteration) bool { return count[id{r.Type, r.Name}] > 1 }
}

func (c *Cluster) alterOne(node int32, r *Alteration, topicExists func(string) bool, validateOnly, incremental bool) *Error {
	if err := checkKeys(r, incremental); err != nil {
		return err
	}
	if !c.catalog.hasResource(r.Type) {
		return c.catalog.absentResource(r.Type)
	}
	all := c.stored(r.Type)
	switch {
	case r.Type == BrokerResource:
		return c.alterBroker(node, r, validateOnly, incremental)
	case r.Type == BrokerLoggerResource && incremental:
		return c.alterLogger(node, r, validateOnly)
	case all == nil:
		return &Error{invalidRequest, "Unknown resource type " + strconv.Itoa(int(r.Type))}
	}
	var configs map[string]string
	var err *Error
	if incremental {
		configs, err = c.applyTo(r)
	} else {
		configs = replacement(r)
	}
	if err == nil {
		err = c.checkResource(r, configs, topicExists)
	}
	if err != nil || validateOnly {
		return err
	}
	if len(configs) == 0 {
		delete(all, r.Name)
	} else {
		all[r.Name] = configs
	}
	return nil
}

// checkKeys rejects a duplicate config name, and a null value in any operation but DELETE.
func checkKeys(r *Alteration, incremental bool) *Error {
	seen := map[string]bool{}
	var null []string
	for _, s := range r.Settings {
		if seen[s.Name] {
			return &Error{invalidRequest, "Error due to duplicate config keys"}
		}
		seen[s.Name] = true
		if s.Value == nil && (!incremental || s.Op != Delete) {
			null = append(null, s.Name)
		}
	}
	if null != nil {
		return &Error{invalidRequest, "Null value not supported for : " + strings.Join(null, ", ")}
	}
	return nil
}

func replacement(r *Alteration) map[string]string {
	configs := map[string]string{}
	for _, s := range r.Settings {
		configs[s.Name] = *s.Value
	}
	return configs
}

// stored returns the configs of all topics, groups or client metrics subscriptions by name, or nil
// for another type.
func (c *Cluster) stored(t ResourceType) map[string]map[string]string {
	switch t {
	case TopicResource:
		return c.topics
	case GroupResource:
		return c.groups
	case ClientMetricsResource:
		return c.clientMetrics
	}
	return nil
}

// applyTo returns the configs that a topic, group or client metrics subscription would have after
// the operations in r. It does not store them.
func (c *Cluster) applyTo(r *Alteration) (map[string]string, *Error) {
	configs := maps.Clone(c.stored(r.Type)[r.Name])
	if configs == nil {
		configs = map[string]string{}
	}
	for _, s := range inMapOrder(r.Settings) {
		switch s.Op {
		case Set:
			configs[s.Name] = *s.Value
		case Delete:
			delete(configs, s.Name)
		case Append, Subtract:
			d := c.catalog.topics().byName[s.Name]
			if r.Type != TopicResource || d == nil || d.typ != List {
				return nil, &Error{invalidConfig, fmt.Sprintf("Can't %s to key %s because its type is not LIST.", s.Op, s.Name)}
			}
			list, set := configs[s.Name]
			if !set { // start from the config's default, not from the value inherited from the broker
				list = *d.defaultText
			}
			configs[s.Name] = changeList(list, *s.Value, s.Op)
		default:
			return nil, &Error{wire.UnknownServerError, ""}
		}
		if len(configs[s.Name]) > maxValueSize {
			return nil, valueTooLongError()
		}
	}
	return configs, nil
}

// inMapOrder sorts operations on distinct configs into the order in which Kafka's controller
// processes them: the iteration order of a Java HashMap keyed by config name. The order matters
// because the first invalid operation determines the error.
func inMapOrder(ops []AlterSetting) []AlterSetting {
	return javatext.MapOrder(ops, func(s AlterSetting) int32 { return javatext.HashCode(s.Name) })
}

func valueTooLongError() *Error {
	return &Error{invalidConfig, fmt.Sprintf("The configuration value cannot be added because it exceeds the maximum value size of %d bytes.", maxValueSize)}
}

// String returns the operation's name as it appears in Kafka's error messages.
func (o Op) String() string {
	switch o {
	case Set:
		return "SET"
	case Delete:
		return "DELETE"
	case Append:
		return "APPEND"
	case Subtract:
		return "SUBTRACT"
	}
	return strconv.Itoa(int(o))
}

// changeList appends entries to a comma-separated list, or subtracts them from it. It compares
// entries as text, so spaces are significant. It does not append an entry that is already present.
func changeList(list, change string, op Op) string {
	var entries []string
	if list != "" {
		entries = splitAsJava(list)
	}
	for _, entry := range splitAsJava(change) {
		at := slices.Index(entries, entry)
		switch {
		case op == Append && at < 0:
			entries = append(entries, entry)
		case op == Subtract && at >= 0:
			entries = slices.Delete(entries, at, at+1)
		}
	}
	return strings.Join(entries, ",")
}

// splitAsJava splits list at commas like Java's String.split. It drops trailing empty entries, but
// returns one empty entry for the empty string.
func splitAsJava(list string) []string {
	if list == "" {
		return []string{""}
	}
	entries := strings.Split(list, ",")
	for len(entries) > 0 && entries[len(entries)-1] == "" {
		entries = entries[:len(entries)-1]
	}
	return entries
}

// checkResource validates a resource in Kafka's order: its name, its configs, and for a topic,
// whether it exists.
func (c *Cluster) checkResource(r *Alteration, configs map[string]string, topicExists func(string) bool) *Error {
	switch r.Type {
	case TopicResource:
		if r.Name == "" {
			return &Error{invalidRequest, "Default topic resources are not allowed."}
		}
		if err := CheckTopicName(r.Name); err != nil {
			return err
		}
		if err := c.checkTopic(configs, c.topics[r.Name]); err != nil {
			return err
		}
		if !topicExists(r.Name) {
			return &Error{wire.UnknownTopicOrPartition, "The topic '" + r.Name + "' does not exist."}
		}
	case GroupResource:
		if r.Name == "" {
			return &Error{invalidRequest, "Default group resources are not allowed."}
		}
		return c.checkGroup(configs, c.groups[r.Name])
	case ClientMetricsResource:
		if r.Name == "" {
			return &Error{invalidRequest, "Subscription name can't be empty"}
		}
		return checkClientMetrics(configs)
	}
	return nil
}

// checkConfigs validates all names, and then all values. kind is the resource type for the error
// message.
func checkConfigs(kind string, all *defs, configs map[string]string) *Error {
	names := sorted.Keys(configs)
	for _, name := range names {
		if all.byName[name] == nil {
			return &Error{invalidConfig, "Unknown " + kind + " config name: " + name}
		}
	}
	for _, name := range names {
		if _, err := all.byName[name].parse(configs[name]); err != nil {
			return &Error{invalidConfig, err.Error()}
		}
	}
	return nil
}

// CheckTopicName validates a topic name, with Kafka's rules and error messages. It returns nil for
// a valid name.
func CheckTopicName(name string) *Error {
	reason := ""
	switch {
	case name == "":
		reason = "the empty string is not allowed"
	case name == "." || name == "..":
		reason = "'" + name + "' is not allowed"
	case len(name) > 249:
		reason = "the length of '" + name + "' is longer than the max allowed length 249"
	default:
		for _, r := range name {
			if !(r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' || strings.ContainsRune("._-", r)) {
				reason = "'" + name + "' contains one or more characters other than ASCII alphanumerics, '.', '_' and '-'"
				break
			}
		}
	}
	if reason == "" {
		return nil
	}
	return &Error{wire.InvalidTopicException, "Topic name is invalid: " + reason}
}
