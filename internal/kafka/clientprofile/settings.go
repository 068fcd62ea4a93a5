package clientprofile

import (
	"slices"
	"strings"
)

// Settings is a library's spelling of the settings that advice names.
type Settings [3]string

// Setting is an index of Settings.
type Setting int

// The settings.
const (
	StartAtEarliest Setting = iota
	SessionTimeout
	Refresh // the interval of the metadata refresh
)

var (
	javaSettings       = Settings{"auto.offset.reset=earliest", "session.timeout.ms", "metadata.max.age.ms"}
	librdkafkaSettings = Settings{"auto.offset.reset=earliest", "session.timeout.ms", "topic.metadata.refresh.interval.ms"}
	franzSettings      = Settings{"ConsumeStartOffset(NewOffset().AtStart())", "SessionTimeout", "MetadataMaxAge (and MetadataMinAge, below 5 s)"}
	saramaSettings     = Settings{"Consumer.Offsets.Initial = OffsetOldest", "Consumer.Group.Session.Timeout", "Metadata.RefreshFrequency"}
	kafkaGoSettings    = Settings{"StartOffset: FirstOffset", "SessionTimeout", ""} // it has IgnoresNewTopics
	kafkaJSSettings    = Settings{"fromBeginning: true", "sessionTimeout", "metadataMaxAge"}
	pythonSettings     = Settings{`auto_offset_reset="earliest"`, "session_timeout_ms", "metadata_max_age_ms"}
)

// Library returns the client's library if that is certain, and otherwise nil. clientID is the one that
// it has sent. Use this for advice, and traits for behavior that a client only may have.
func (p *Profile) Library(clientID string) *Library {
	for i := range Libraries {
		l := &Libraries[i]
		if l.sends(p.Software) && (p.Software != "" || l.ShortName() == libraryWithDefaultID(clientID)) {
			return l
		}
	}
	return nil
}

// libraryWithDefaultID covers the libraries that may send no software name.
func libraryWithDefaultID(id string) string {
	switch {
	case strings.HasSuffix(id, "(github.com/segmentio/kafka-go)"):
		return "kafka-go"
	case strings.HasPrefix(id, "aiokafka-"):
		return "aiokafka"
	case id == "kafkajs":
		return "KafkaJS"
	case id == "sarama":
		return "sarama"
	}
	return ""
}

// ShortName returns the name of the library in messages.
func (l *Library) ShortName() string {
	name, _, _ := strings.Cut(l.Name, " ")
	return name
}

// AlwaysNegotiates reports whether the library has no setting for the Kafka version that it assumes.
func (l *Library) AlwaysNegotiates() bool {
	return slices.Contains([]string{"Java", "kafka-go", "KafkaJS"}, l.Name)
}

// Has reports whether the library is known, and has a trait of its own.
func (l *Library) Has(trait Traits) bool { return l != nil && l.traits().Has(trait) }

// Spelling returns a clause to follow Java's name of a setting, or "" if the library has that name too.
// For nil, it lists the libraries that may send no software name.
func (l *Library) Spelling(s Setting) string {
	var all []string
	for i := range Libraries {
		other := &Libraries[i]
		mayBe := other == l || (l == nil && other.Software == nil)
		if mayBe && other.Settings[s] != "" && other.Settings[s] != javaSettings[s] {
			all = append(all, other.Settings[s]+" in "+other.ShortName())
		}
	}
	if len(all) == 0 {
		return ""
	}
	return "; the setting is " + strings.Join(all, ", ")
}
