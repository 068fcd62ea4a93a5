package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// A client is a Kafka library that has a first test.
type client struct {
	name        string
	module      string
	folder      string   // of the package in that module that connects to Kafka
	adapter     string   // a folder of the checkout, or "" if the client has no adapter
	test        string   // a file of the checkout
	edits       []string // pairs of old and new text, which fit that file to the user's module
	needsCgo    bool
	needsKafka3 bool // it may send request versions that Kafka 4 has removed
	minMinor    int  // the test needs at least v1.N of the module; 0 if any version will do
}

// clients is in the order of preference.
var clients = []client{
	{name: "franz-go", module: "github.com/twmb/franz-go", folder: "pkg/kgo", adapter: "clients/kgotest", test: "examples/kafkatest/franzgo_test.go"},
	{name: "sarama", module: "github.com/IBM/sarama", adapter: "clients/saramatest", test: "examples/kafkatest/sarama_test.go"},
	{name: "kafka-go", module: "github.com/segmentio/kafka-go", adapter: "clients/kafkagotest", test: "examples/kafkatest/kafkago_test.go"},
	{
		name: "Shopify/sarama", module: "github.com/Shopify/sarama", test: "clienttests/kafkatest/shopify_test.go",
		edits:       []string{"//go:build long\n\n", ""},
		needsKafka3: true,
		minMinor:    19, // it added consumer groups
	},
	confluentAt(confluentV2),
	confluentAt("github.com/confluentinc/confluent-kafka-go"),
	confluentAt("gopkg.in/confluentinc/confluent-kafka-go.v1"),
}

const confluentV2 = "github.com/confluentinc/confluent-kafka-go/v2"

// confluentAt returns confluent-kafka-go under one of its module paths.
func confluentAt(module string) client {
	c := client{name: "confluent-kafka-go", module: module, folder: "kafka", test: "clienttests/kafkatest/confluent_test.go", needsCgo: true}
	// With the constraint "cgo", go test would omit the user's test silently if cgo is disabled.
	c.edits = []string{"//go:build long && cgo && ", "//go:build "}
	if module != confluentV2 {
		c.needsKafka3 = true
		c.minMinor = 4 // it began to include librdkafka
		c.edits = append(c.edits, confluentV2, module, "\tk := fakekafka.Start(t, ",
			"\t// Kafka 4 removed request versions that confluent-kafka-go needs up to v1.7.\n"+
				"\tk := fakekafka.Start(t, fakekafka.Version(\"3.9\"),\n\t\t")
	}
	return c
}

// supports reports whether the first test compiles with a version of the client.
func (c client) supports(version string) bool {
	var major, minor int
	_, _ = fmt.Sscanf(version, "v%d.%d", &major, &minor) // the go command has validated it
	return c.minMinor == 0 || (major == 1 && minor >= c.minMinor)
}

// firstTest returns the client's test as the user gets it.
func (c client) firstTest(checkout string) (file, error) {
	text, err := os.ReadFile(filepath.Join(checkout, c.test))
	return file{path.Base(c.test), strings.NewReplacer(c.edits...).Replace(string(text))}, err
}

// client returns the client that the user's module requires. It prefers a direct requirement. It
// skips a client whose first test would not compile, and returns the reasons.
func (p *project) client() (chosen client, skipped []string) {
	for _, indirect := range []bool{false, true} {
		for _, c := range clients {
			i := slices.IndexFunc(p.module.Require, func(r requirement) bool { return r.Path == c.module && r.Indirect == indirect })
			if i < 0 {
				continue
			}
			switch v := p.module.Require[i].Version; {
			case !c.supports(v):
				skipped = append(skipped, fmt.Sprintf("%s %s, because that test needs v1.%d or later.", c.module, v, c.minMinor))
			case c.needsCgo && !p.hasCgo:
				skipped = append(skipped, fmt.Sprintf("%s %s, which needs cgo. To get one, install a C compiler, "+
					"set CGO_ENABLED=1, delete kafkatest, and run this command again.", c.module, v))
			default:
				return c, skipped
			}
		}
	}
	return clients[0], skipped
}
