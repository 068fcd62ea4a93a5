// Package settings reads broker settings that were written for Apache Kafka, from properties files
// and from the variables of its container images, with the JAAS files and key stores that they name.
// It reports the settings that have no effect here.
package settings

import (
	"cmp"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
)

// Set collects settings from several sources. A later value replaces an earlier one.
type Set map[string]entry

type entry struct {
	value  string
	label  string // the name as the user wrote it
	source string // a path or a variable; "" for a flag

	files    *fileSystem // of the container that it comes from; nil for this machine
	indirect bool        // the value is the path of a file that holds a secret
	isPath   bool        // the value is the path of a file with the PEM text that the setting takes
	implied  bool        // derived from other settings, or a default of an image
	legacy   bool        // implied by host.name, port or their advertised forms
	unused   bool        // it applies to no listener
	advice   string      // if set, the setting is ignored, and this completes the warning
}

// take removes a setting and returns it.
func (s Set) take(name string) entry {
	defer delete(s, name)
	return s[name]
}

// Get returns the value of a setting, or "".
func (s Set) Get(name string) string { return s[name].value }

// Put sets a value. Messages about it name the source. If the set holds the settings of a container,
// a path is one inside that container.
func (s Set) Put(name, value, source string) {
	e := entry{value: value, label: name, source: source}
	for _, other := range slices.Sorted(maps.Keys(s)) {
		e.files = cmp.Or(e.files, s[other].files)
	}
	s[name] = e
}

// AddFlag adds KEY=VALUE. Such a setting was written for fakekafka, so Resolve passes an unknown
// name on, and the broker rejects it.
func (s Set) AddFlag(text string) error {
	name, value, ok := strings.Cut(text, "=")
	if !ok {
		return fmt.Errorf("%s: give KEY=VALUE", text)
	}
	name = strings.TrimSpace(name)
	if name == "listeners" && s["advertised.listeners"].implied {
		delete(s, "advertised.listeners")
	}
	s[name] = entry{value: value, label: name}
	return nil
}

// Resolve returns the settings for a broker of a Kafka release, or of the newest if version is "".
// Call TakeSecurity first. Resolve logs the names of the others, but never their values,
// which may be secret. It warns only about those that a client could miss.
func (s Set) Resolve(version string, log *slog.Logger) (map[string]string, error) {
	r, _ := release.Find(version) // nil for the newest; the broker reports an unknown one
	catalog := config.For(r)
	values := map[string]string{}
	var harmless, missing []string
	for _, name := range slices.Sorted(maps.Keys(s)) {
		e := s[name]
		if name == "authorizer.class.name" && slices.Contains(oldAuthorizers, e.value) {
			e.value = standardAuthorizer
		}
		noEffect, err := catalog.Check(name, e.value)
		switch known, advice := catalog.IsBrokerSetting(name), adviceFor(name, e); {
		case e.source != "" && config.IsLegacyAddress(name): // deriveListeners has read it
		case e.unused || known && isHarmlessClass(name, e.value):
			harmless = append(harmless, e.label)
		case name == "zookeeper.connect" && s.UsesZooKeeper(Image{}, version):
			log.Info(e.label + " is set, so topics are auto-created as in ZooKeeper mode; no ZooKeeper is contacted")
		case advice != "":
			if text := e.label + " " + advice; config.IsHarmless(name) || e.advice != "" && config.IsHarmless(settingOf(e.label)) {
				log.Info(text)
			} else {
				log.Warn(text)
			}
			if known && err == nil && !noEffect { // DescribeLogDirs reports log.dirs
				values[name] = e.value
			}
		case catalog.Ignores(name):
			values[name] = e.value // the broker warns about it
		case !known && config.IsInfrastructure(name):
			harmless = append(harmless, e.label)
		case e.source == "":
			values[name] = e.value
		case !known: // Kafka also starts in this case
			log.Warn("ignored "+err.Error(), "source", e.source)
		case noEffect && config.IsHarmless(name):
			harmless = append(harmless, e.label)
		case noEffect:
			missing = append(missing, e.label)
		case err != nil:
			return nil, fmt.Errorf("%s: %w", e.source, err)
		default:
			values[name] = e.value
		}
	}
	if len(harmless) > 0 {
		log.Info("ignored settings that have no effect in fakekafka: " + strings.Join(harmless, ", "))
	}
	if len(missing) > 0 {
		log.Warn("ignored settings that fakekafka does not implement: " + strings.Join(missing, ", "))
	}
	return values, nil
}

// settingOf returns the setting that a variable of any image stands for.
func settingOf(variable string) string {
	return dockerimage.SettingName(strings.TrimPrefix(strings.TrimPrefix(variable, dockerimage.BitnamiPrefix), dockerimage.Prefix))
}

func isBrokerSetting(name string) bool { return config.For(nil).IsBrokerSetting(name) }
