package config

import (
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Type is the type of a config value, numbered as in DescribeConfigs v3+.
type Type int8

// The config types.
const (
	Boolean  Type = 1
	String   Type = 2
	Int      Type = 3
	Short    Type = 4
	Long     Type = 5
	Double   Type = 6
	List     Type = 7
	Class    Type = 8
	Password Type = 9
)

// Source is the origin of a config value, numbered as in DescribeConfigs.
type Source int8

// The config sources.
const (
	DynamicTopic         Source = 1
	DynamicBroker        Source = 2 // set at run time on one broker
	DynamicDefaultBroker Source = 3 // set at run time for all brokers
	StaticBroker         Source = 4 // set at startup
	Default              Source = 5
	DynamicBrokerLogger  Source = 6
	ClientMetrics        Source = 7
	DynamicGroup         Source = 8
)

// ResourceType is the kind of resource that a config belongs to, numbered as in Kafka.
type ResourceType int8

// The resource types that have configs.
const (
	TopicResource         ResourceType = 2
	BrokerResource        ResourceType = 4
	BrokerLoggerResource  ResourceType = 8
	ClientMetricsResource ResourceType = 16
	GroupResource         ResourceType = 32
)

// Error holds the error code and message for a response. An empty Message is sent as null in alter
// responses, and as an empty string in DescribeConfigs responses.
type Error struct {
	Code    wire.Code
	Message string
}

func (e *Error) Error() string { return e.Code.String() + ": " + e.Message }

// Setting is a config name and value. A nil Value is null on the wire.
type Setting struct {
	Name  string
	Value *string
}

// Entry is one config of a resource in a DescribeConfigs response.
type Entry struct {
	Name      string
	Value     *string // nil for sensitive values
	Type      Type
	Source    Source
	ReadOnly  bool
	Sensitive bool
	Synonyms  []Synonym // highest precedence first; the caller omits them unless requested

	def *def // nil for a logger or an unknown config
}

// Documentation returns the config's documentation for DescribeConfigs, or nil where Kafka returns
// none. Kafka's texts belong to Apache Kafka, so this one is generated from the definition. It is
// not left empty because clients display it, and some require it.
func (e Entry) Documentation() *string {
	if e.def == nil {
		return nil
	}
	text := "Type: " + strings.ToLower(e.def.describedType().String()) + ". "
	switch {
	case e.def.required:
		text += "It has no default. "
	case e.def.defaultText == nil:
		text += "Kafka's default: null. "
	default:
		text += "Kafka's default: \"" + *e.def.defaultText + "\". "
	}
	if e.def.allowed != "" {
		text += "Valid: " + e.def.allowed + ". "
	}
	text += "See the Apache Kafka documentation for details."
	return &text
}

// Synonym is one source that has a value for a config.
type Synonym struct {
	Name   string
	Value  *string
	Source Source
}

// Op is an operation of IncrementalAlterConfigs.
type Op int8

// The operations of IncrementalAlterConfigs.
const (
	Set      Op = 0
	Delete   Op = 1
	Append   Op = 2
	Subtract Op = 3
)

// Alteration holds the changes that an alter request makes to one resource.
type Alteration struct {
	Type     ResourceType
	Name     string
	Settings []AlterSetting
}

// AlterSetting is one operation on one config. AlterConfigs supports only Set.
type AlterSetting struct {
	Name  string
	Op    Op
	Value *string
}

// Result is the outcome for one resource of an alter request. Err is nil on success.
type Result struct {
	Type ResourceType
	Name string
	Err  *Error
}
