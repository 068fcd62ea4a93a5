package main

import (
	"fmt"
	"go/format"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestRealCheckoutHasTheFiles(t *testing.T) {
	for _, c := range clients {
		test, err := c.firstTest(realCheckout)
		require.NoError(t, err)
		require.Contains(t, test.text, `"`+c.module)
		formatted, err := format.Source([]byte(test.text))
		require.NoError(t, err)
		require.Equal(t, string(formatted), test.text)
		if c.adapter != "" {
			require.Contains(t, test.text, `"`+rootModule+"/"+c.adapter+`"`)
			require.Contains(t, publicModules(realCheckout), c.adapter)
		}
	}
	require.FileExists(t, filepath.Join(realCheckout, mainRecipe))
	require.Subset(t, publicModules(realCheckout), []string{".", "realkafka", "clients/testcontainers"})
}

func TestFirstTestUsesTheProjectsClient(t *testing.T) {
	for _, c := range []struct{ name, requires, client, test string }{
		{"franz-go", franzGo + " v1.2.0", franzGo, "franzgo_test.go"},
		{"sarama", sarama + " v1.2.0", sarama, "sarama_test.go"},
		{"indirect", kafkaGo + " v1.2.0 // indirect", kafkaGo, "kafkago_test.go"},
		{"direct first", franzGo + " v1.2.0 // indirect\n" + kafkaGo + " v1.2.0", kafkaGo, "kafkago_test.go"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing + "require (\n" + c.requires + "\n)\n"})
			require.NotContains(t, r.setUp(), "newer")
			r.requireLoads()
			require.Equal(t, []string{"./", "go.mod", "go.sum"}, slices.DeleteFunc(
				slices.Sorted(maps.Keys(r.testModule())), func(name string) bool { return name == c.test }))
			require.Equal(t, "v1.2.0", r.version(c.client))
		})
	}
}

func TestFirstTestWithoutAnAdapter(t *testing.T) {
	for _, c := range []struct {
		module, version, imported, test string
		needsKafka3                     bool
	}{
		{shopify, "v1.19.0", shopify, "shopify_test.go", true},
		{confluent + "/v2", "v2.1.0", confluent + "/v2/kafka", "confluent_test.go", false},
		{confluent, "v1.19.0", confluent + "/kafka", "confluent_test.go", true},
		{"gopkg.in/confluentinc/confluent-kafka-go.v1", "v1.19.0", "gopkg.in/confluentinc/confluent-kafka-go.v1/kafka", "confluent_test.go", true},
	} {
		t.Run(c.module, func(t *testing.T) {
			requires := fmt.Sprintf("require %s %s\nrequire %s v1.2.0 // indirect\n", c.module, c.version, franzGo)
			r := newRepository(t, ".", tree{"go.mod": billing + requires})
			t.Setenv("CGO_ENABLED", "1")
			r.setUp()
			r.requireLoads()
			require.Equal(t, c.version, r.version(c.module))
			require.Contains(t, strings.Fields(r.goCommand("-C", "kafkatest", "list", "-tags=", "-f", `{{join .TestImports " "}}`)), c.imported)
			require.Equal(t, c.needsKafka3, strings.Contains(r.testModule()[c.test], `fakekafka.Version("3.9")`))
		})
	}
}

func TestClientWhoseTestCannotCompileIsSkipped(t *testing.T) {
	const (
		noCgo  = "Warning: it has no test for " + confluent + "/v2 v2.1.0, which needs cgo."
		tooOld = "Warning: it has no test for " + shopify + " v1.3.0, because that test needs v1.19 or later."
	)
	for _, c := range []struct{ name, requires, cgo, test, warning string }{
		{"no cgo", confluent + "/v2 v2.1.0", "0", "franzgo_test.go", noCgo},
		{"indirect without cgo", confluent + "/v2 v2.1.0 // indirect", "0", "franzgo_test.go", noCgo},
		{"second client without cgo", confluent + "/v2 v2.1.0\n" + kafkaGo + " v1.2.0 // indirect", "0", "kafkago_test.go", noCgo},
		{"preferred client without cgo", confluent + "/v2 v2.1.0\n" + shopify + " v1.19.0", "0", "shopify_test.go", ""},
		{"cgo", confluent + "/v2 v2.1.0 // indirect", "1", "confluent_test.go", ""},
		{"no consumer groups", shopify + " v1.3.0 // indirect", "1", "franzgo_test.go", tooOld},
		{"no bundled librdkafka", confluent + " v1.3.0", "1", "franzgo_test.go", "needs v1.4 or later"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing + "require (\n" + c.requires + "\n)\n"})
			t.Setenv("CGO_ENABLED", c.cgo)
			out := r.setUp()
			require.Contains(t, r.testModule(), c.test)
			require.Contains(t, out, c.warning)
			require.Equal(t, c.warning != "", strings.Contains(out, "Warning"), out)
		})
	}
}
