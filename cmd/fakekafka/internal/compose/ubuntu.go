package compose

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
	"github.com/fakekafka/fakekafka/internal/kafka/release"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

const ubuntuLatest = "3.1" // the release in the tags latest and edge

// ubuntuEnviron returns the variables that reach the broker in Ubuntu's image. Its entrypoint sets
// only the address of ZooKeeper, and turns no KAFKA_ variable into a setting.
func (s *service) ubuntuEnviron(environ []string) []string {
	vars, kept := dockerimage.ReadVariables(environ), map[string]string{}
	file := s.image.defaults().PropertiesFile
	var ignored []string
	for _, name := range slices.Sorted(maps.Keys(vars)) {
		if strings.HasSuffix(name, "_OPTS") || name == "JAVA_TOOL_OPTIONS" || name == "EXTRA_ARGS" {
			kept[name] = vars[name]
		} else if strings.HasPrefix(name, "KAFKA_") {
			ignored = append(ignored, name)
		}
	}
	if names := strings.Join(ignored, ", "); names != "" {
		s.warnHarmless(textfmt.IgnoredSetting, names, "Ubuntu's image ignores "+names+", and so does fakekafka; mount "+file+" instead")
	}
	if r, _ := release.Find(s.image.release(true)); r.Before(4, 0) {
		kept["KAFKA_ZOOKEEPER_CONNECT"] = cmp.Or(vars["ZOOKEEPER_HOST"], "zookeeper") + ":" + cmp.Or(vars["ZOOKEEPER_PORT"], "2181")
		if !s.hasFile(file) {
			kept["KAFKA_BROKER_ID"] = "0" // as in the file that comes with Kafka
		}
	}
	return pairsOf(kept)
}
