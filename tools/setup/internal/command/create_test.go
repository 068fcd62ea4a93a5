package main

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestNewProject(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing})
	require.Equal(t, `Created kafkatest with a first test for franz-go.
It has the GODEBUG defaults of Go 1.27, and not those of your go line.
Next, run:

	go -C kafkatest test
`+lastLines, r.setUp())
	require.NotContains(t, r.goCommand("list", "./..."), "kafkatest")
	r.requireLoads()
	files := r.testModule()
	require.Equal(t, []string{"./", "franzgo_test.go", "go.mod", "go.sum"}, slices.Sorted(maps.Keys(files)))
	require.Equal(t, stubCheckout(t)["examples/kafkatest/franzgo_test.go"], files["franzgo_test.go"])
	require.Equal(t, "v1.1.0", r.version(franzGo), "the tested minimum, and not the newest version")
	require.Contains(t, files["go.mod"], "module example.com/billing/kafkatest\n")
	require.Contains(t, files["go.mod"], "example.com/billing => ../\n")
	for _, folder := range []string{"", "/realkafka", "/clients/kgotest", "/clients/saramatest", "/clients/kafkagotest"} {
		require.Contains(t, files["go.mod"], rootModule+folder+" => ../"+submodule+folder+"\n")
	}
	require.Equal(t, 6, strings.Count(files["go.mod"], "=>"))
}

func TestModulePaths(t *testing.T) {
	for module, version := range map[string]string{
		"example.com/billing/v2": "v2.0.0", "gopkg.in/billing.v3": "v3.0.0", "example.com/billing.v2": "v0.0.0", "billing": "v0.0.0",
	} {
		t.Run(module, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": "module " + module, "internal/price/p.go": "package price"})
			r.setUp()
			r.addTest(`_ "` + module + `/internal/price"`)
			r.requireLoads()
			require.Equal(t, version, r.version(module))
		})
	}
}

func TestBadInputChangesNothing(t *testing.T) {
	for _, c := range []struct {
		name, folder, want string
		files              tree
	}{
		{"no go.mod", ".", "go mod init", nil},
		{"below go.mod", "sub", "has no go.mod", tree{"go.mod": billing, "sub/p.go": "package p"}},
		{"invalid go.mod", ".", "unknown directive", tree{"go.mod": billing + "nonsense\n"}},
		{"no module line", ".", "has no module line", tree{"go.mod": "go 1.21\n"}},
		{"in the checkout", submodule, "fakekafka's own", nil},
		{"in the test module", "kafkatest", "parent folder", tree{"go.mod": billing, "kafkatest/go.mod": "module example.com/billing/kafkatest"}},
		{"a file", ".", "is not a folder", tree{"go.mod": billing, "kafkatest": "text"}},
		{"a package", ".", "helper.go", tree{"go.mod": billing, "kafkatest/sub/helper.go": "package sub"}},
		{"same name", ".", "franzgo_test.go already exists", tree{"go.mod": billing, "kafkatest/franzgo_test.go": "package mine"}},
		{"another go.sum", ".", "go.sum already exists", tree{"go.mod": billing, "kafkatest/go.sum": "mine"}},
		{"another module", ".", "does not use fakekafka", tree{"go.mod": billing, "kafkatest/go.mod": "module example.com/other\n"}},
		{"invalid test module", ".", "unknown directive", tree{"go.mod": billing, "kafkatest/go.mod": "nonsense\n"}},
	} {
		t.Run(c.name, func(t *testing.T) { newRepository(t, c.folder, c.files).requireFailure(c.want) })
	}
}

func TestFailedRunCanBeRepeated(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing, "b.go": "package b"})
	proxy := os.Getenv("GOPROXY")
	t.Setenv("GOPROXY", "off")
	r.requireFailure("GOPROXY=off")
	t.Setenv("GOPROXY", proxy)
	r.setUp()
	r.requireLoads()

	// A run that is killed before its last file leaves this state.
	tree{"kafkatest/notes.txt": "mine"}.write(t, r.dir)
	want := r.testModule()
	require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest/go.mod")))
	r.setUp()
	require.Equal(t, want, r.testModule())
}
