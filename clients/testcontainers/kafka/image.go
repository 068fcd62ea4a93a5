package kafka

import (
	"fmt"
	"log/slog"
	"path"
	"regexp"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/clients/testcontainers/internal/standin"
	"github.com/fakekafka/fakekafka/internal/kafka/dockerimage"
)

// releaseOf returns the release of Apache Kafka in an image, or "" for the newest.
func releaseOf(image string, log *slog.Logger) (string, error) {
	image = strings.ToLower(image)
	if tag, ok := strings.CutPrefix(image, "confluentinc/confluent-local:"); ok && !strings.Contains(tag, "@") && !hasKRaft(tag) {
		return "", fmt.Errorf("image %q: Testcontainers' module needs a tag of the form 7.4.0, or a later version, for KRaft mode", image)
	}
	image, _, _ = strings.Cut(image, "@")
	name, tag, _ := strings.Cut(path.Base(image), ":")
	confluent := standin.Matches(name, "confluent-local", "cp-*")
	version, ok := dockerimage.Release(strings.TrimPrefix(tag, "v"), confluent)
	if !ok || !confluent && !standin.Matches(name, "kafka", "kafka-native") {
		log.Warn("the image names no Kafka release, so the broker behaves like the newest", "image", image)
		return "", nil
	}
	return version, nil
}

var semanticVersion = regexp.MustCompile(`^v?(\d+)(?:\.(\d+)(?:\.\d+(?:-[0-9a-z-]+(?:\.\d+)*)?)?)?$`)

// hasKRaft reports whether Testcontainers' module accepts a tag of confluent-local. It rejects
// "latest" and tags for one architecture too.
func hasKRaft(tag string) bool {
	m := semanticVersion.FindStringSubmatch(tag)
	if m == nil {
		return false
	}
	major, _ := strconv.Atoi(m[1])
	minor, _ := strconv.Atoi(m[2])
	return major > 7 || major == 7 && minor >= 4
}
