package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const (
	requiresSarama = billing + "require " + sarama + " v1.2.0\n"
	usesSarama     = `package main; import _ "` + sarama + `"`

	// programLines end the output of a run that has written a test of a program.
	programLines = `
The tests in kafkatest/program_test.go skip until you fill in the top of that file: the program's
group, its topics, and how it gets the broker's address. See third_party/fakekafka/docs/package-main.md.
"go test ./..." in your module skips kafkatest, so give it its own step in CI.
`
)

// newProgramRepository returns a repository whose module is tidy.
func newProgramRepository(t *testing.T, files tree) repository {
	r := newRepository(t, ".", files)
	r.goCommand("mod", "tidy")
	return r
}

func (r repository) requireProgramTest(dir string) {
	r.Helper()
	require.Regexp(r, fmt.Sprintf(`programDir += %q`, dir), r.testModule()[programTestFile])
}

func TestOneProgram(t *testing.T) {
	r := newProgramRepository(t, tree{
		"go.mod": requiresSarama, "cmd/billing/main.go": usesSarama, "cmd/migrate/main.go": "package main",
	})
	require.Equal(t, `Created kafkatest with a first test for sarama.
It has the GODEBUG defaults of Go 1.27, and not those of your go line.
Wrote kafkatest/program_test.go for your program ./cmd/billing.
Next, run:

	go -C kafkatest test
`+programLines, r.setUp())
	r.requireProgramTest("../cmd/billing")
	r.requireLoads()

	// A run that is killed before its last file leaves this state.
	want := r.testModule()
	require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest/go.mod")))
	r.setUp()
	require.Equal(t, want, r.testModule())
}

func TestProgramUsesAClient(t *testing.T) {
	imports := func(path string) string { return fmt.Sprintf("package main; import _ %q", path) }
	requires := func(module string) string { return billing + "require " + module + " v1.19.0\n" }
	for _, c := range []struct {
		name, dir   string
		needsKafka3 bool
		files       tree
	}{
		{"in the top folder", "..", false, tree{"go.mod": requiresSarama, "main.go": usesSarama}},
		{"through a package", "../a", false, tree{
			"go.mod": requiresSarama, "a/main.go": imports("example.com/billing/b"), "b/b.go": `package b; import _ "` + sarama + `"`,
		}},
		{"through a library", "../a", false, tree{"go.mod": requires("example.com/wrapper"), "a/main.go": imports("example.com/wrapper")}},
		{"franz-go", "..", false, tree{"go.mod": requires(franzGo), "main.go": imports(franzGo + "/pkg/kgo")}},
		{"Shopify", "..", true, tree{"go.mod": requires(shopify), "main.go": imports(shopify)}},
		{"confluent v1", "..", true, tree{"go.mod": requires(confluent), "main.go": imports(confluent + "/kafka")}},
		{"confluent v2", "..", false, tree{"go.mod": billing + "require " + confluentV2 + " v2.1.0\n", "main.go": imports(confluentV2 + "/kafka")}},
		{"only in a test", "", false, tree{"go.mod": requiresSarama, "main.go": "package main", "main_test.go": usesSarama}},
		{"only in a library", "", false, tree{"go.mod": requiresSarama, "main.go": "package main", "b/b.go": `package b; import _ "` + sarama + `"`}},
		{"another package of its module", "", false, tree{"go.mod": requires(franzGo), "main.go": imports(franzGo + "/kafka")}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newProgramRepository(t, c.files)
			out := r.setUp()
			if c.dir == "" {
				require.NotContains(t, out, programTestFile)
				require.NotContains(t, r.testModule(), programTestFile)
				return
			}
			r.requireProgramTest(c.dir)
			require.Equal(t, c.needsKafka3, strings.Contains(r.testModule()[programTestFile], `fakekafka.Version("3.9")`))
		})
	}
}

func TestSeveralPrograms(t *testing.T) {
	files := tree{"go.mod": requiresSarama}
	for _, folder := range []string{"cmd/api", "cmd/worker", "examples/consumer"} {
		files[folder+"/main.go"] = usesSarama
	}
	r := newProgramRepository(t, files)
	require.Contains(t, r.setUp(), `Wrote kafkatest/program_test.go for your program ./cmd/worker.
3 programs use a Kafka client. To test another, set programDir in that file to its folder:
	"../cmd/worker"
	"../cmd/api"
	"../examples/consumer"
Next, run:`)
	r.requireProgramTest("../cmd/worker")
}

func TestListOfProgramsIsBounded(t *testing.T) {
	var out strings.Builder
	programTest{programs: make([]program, maxListedPrograms+5)}.report(&out)
	require.Equal(t, maxListedPrograms+3, strings.Count(out.String(), "\n"))
	require.Contains(t, out.String(), "\tand 5 more\n")
}

func TestLikeliestConsumerIsFirst(t *testing.T) {
	want := []string{
		"cmd/order-consumer", "cmd/worker", ".", "cmd/api", "cmd/attestation", "a/b/c", "cmd/producer",
		"examples/consumer", "cmd/load-test", "tools/replay",
	}
	for i := 1; i < len(want); i++ {
		require.Negative(t, comparePrograms(program{folder: want[i-1]}, program{folder: want[i]}), want[i])
	}
}

func TestListingChangesNothing(t *testing.T) {
	t.Run("go.sum is missing", func(t *testing.T) {
		r := newRepository(t, ".", tree{"go.mod": requiresSarama, "main.go": usesSarama})
		t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=mod")
		r.setUp()
		r.requireProgramTest("..")
	})
	t.Run("go.work.sum is missing", func(t *testing.T) {
		r := newRepository(t, ".", tree{
			"go.work": "go 1.21\nuse .\nuse ./shared\nreplace example.com/fork => \"./my fork\"\n",
			"go.mod":  billing, "a/main.go": `package main; import _ "example.com/shared"`,
			"shared/go.mod":      "module example.com/shared\ngo 1.21\nrequire example.com/fork v1.0.0\n",
			"shared/p.go":        `package p; import _ "example.com/fork"`,
			"shared/cmd/main.go": usesSarama,
			"my fork/go.mod":     "module example.com/fork\ngo 1.21\nrequire example.com/wrapper v1.0.0\n",
			"my fork/p.go":       `package p; import _ "example.com/wrapper"`,
		})
		require.NotContains(t, r.setUp(), "programs use", "shared/cmd is in another module")
		r.requireProgramTest("../a")
	})
}

func TestVendoredProgramNeedsNoDownload(t *testing.T) {
	r := newProgramRepository(t, tree{
		"go.mod": billing + "require example.com/wrapper v1.0.0\n", "main.go": `package main; import _ "example.com/wrapper"`,
	})
	r.goCommand("mod", "vendor")
	t.Setenv("GOPROXY", "off")
	t.Setenv("GOMODCACHE", t.TempDir())
	p, err := loadProject(r.dir, filepath.Join(r.top, submodule))
	require.NoError(t, err)
	programs, err := p.programs()
	require.NoError(t, err)
	require.Equal(t, []program{{folder: "."}}, programs)
}

func TestFailedListingIsReported(t *testing.T) {
	const wrapped = `package main; import _ "example.com/wrapper"`
	for want, files := range map[string]tree{
		"missing go.sum entry":   {"main.go": wrapped},
		"inconsistent vendoring": {"main.go": wrapped, "vendor/modules.txt": ""},
	} {
		t.Run(want, func(t *testing.T) {
			files["go.mod"] = billing + "require example.com/wrapper v1.0.0\n"
			r := newRepository(t, ".", files)
			out := r.setUp()
			require.Contains(t, out, "Setup wrote no kafkatest/program_test.go, because it cannot list the imports of your programs: ")
			require.Contains(t, out, want)
			require.True(t, strings.HasSuffix(out, lastLines), out)
			require.NotContains(t, r.testModule(), programTestFile)
			r.requireLoads()
		})
	}
}
