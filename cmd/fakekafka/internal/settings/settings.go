// Package settings reads broker settings that were written for Apache Kafka, from properties files
// and from the variables of its container images, with the JAAS files and key stores that they name.
// It reports the settings that have no effect here.
package settings

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// Set collects settings from several sources. A later value replaces an earlier one.
type Set map[string]entry

type entry struct {
	value  string
	label  string // the name as the user wrote it
	source string // a path or a variable; "" for a flag

	files     *fileSystem // of the container that it comes from; nil for this machine
	inFile    bool        // it was read from a properties file
	indirect  bool        // the value is the path of a file that holds a secret
	isPath    bool        // the value is the path of a file with the PEM text that the setting takes
	implied   bool        // derived from other settings, or a default of an image
	legacy    bool        // implied by host.name, port or their advertised forms
	unused    bool        // it applies to no listener
	advice    string      // if set, the setting is ignored, and this completes the warning
	asInImage bool        // the image ignores it too
}

// take removes a setting and returns it.
func (s Set) take(name string) entry {
	defer delete(s, name)
	return s[name]
}

// Get returns the value of a setting, or "".
func (s Set) Get(name string) string { return s[name].value }

// AddFlag adds KEY=VALUE. Such a setting was written for fakekafka, so Describe passes an unknown
// name on, and the broker rejects it.
func (s Set) AddFlag(text string) error {
	name, value, ok := strings.Cut(text, "=")
	name = strings.TrimSpace(name)
	if end := strings.IndexAny(name, ": \t\n"); end >= 0 { // the value, which may be secret, follows
		name, ok = name[:end], false
	}
	if !ok {
		return fmt.Errorf("%s: give KEY=VALUE", name)
	}
	if name == "listeners" && s["advertised.listeners"].implied {
		delete(s, "advertised.listeners")
	}
	s[name] = entry{value: value, label: name}
	return nil
}

func isBrokerSetting(name string) bool { return config.For(nil).IsBrokerSetting(name) }
