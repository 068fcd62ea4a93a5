package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"go/format"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// These tests run the real go command on stubs of fakekafka and of the clients, so they need no
// network and compile little. tools/modules/install runs the command with the real modules.

const (
	submodule = "third_party/fakekafka"
	franzGo   = "github.com/twmb/franz-go"
	sarama    = "github.com/IBM/sarama"
	kafkaGo   = "github.com/segmentio/kafka-go"
	shopify   = "github.com/Shopify/sarama"
	confluent = "github.com/confluentinc/confluent-kafka-go"
	billing   = "module example.com/billing\ngo 1.21\n"

	// lastLines end the output of each run in the top folder of a repository.
	lastLines = `
To test a consumer in package main, see third_party/fakekafka/docs/package-main.md.
"go test ./..." in your module skips kafkatest, so give it its own step in CI.
`
)

// A tree maps the slash-separated names of files to their contents.
type tree map[string]string

func (files tree) write(t *testing.T, dir string) {
	for name, text := range files {
		file := filepath.Join(dir, name)
		require.NoError(t, os.MkdirAll(filepath.Dir(file), 0o777))
		require.NoError(t, os.WriteFile(file, []byte(text), 0o666))
	}
}

// readTree also lists each folder, with a slash at the end of its name.
func readTree(t *testing.T, dir string) tree {
	files := tree{}
	require.NoError(t, fs.WalkDir(os.DirFS(dir), ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			files[name+"/"] = ""
			return err
		}
		text, err := os.ReadFile(filepath.Join(dir, name))
		files[name] = string(text)
		return err
	}))
	return files
}

// stubCheckout returns a checkout whose modules require v1.1.0 of example.com/lib and the clients.
func stubCheckout(t *testing.T) tree {
	source, err := os.ReadFile("main.go")
	require.NoError(t, err)
	module := func(folder, requires string) string {
		return fmt.Sprintf("module %s%s\n\ngo 1.27.0\n\nrequire %s v1.1.0\n", rootModule, folder, requires)
	}
	files := tree{
		"go.mod":              module("", "example.com/lib"),
		"go.work":             "go 1.27.0\nuse .\n",
		"fakekafka/k.go":      "package fakekafka",
		"realkafka/go.mod":    module("/realkafka", franzGo),
		"examples/go.mod":     module("/examples", franzGo),
		"tools/setup/main.go": string(source),
	}
	for _, c := range clients {
		if c.adapter == "" { // setup edits these tests, so the stub has the real ones
			test, err := os.ReadFile(filepath.Join("../..", c.test))
			require.NoError(t, err)
			files[c.test] = string(test)
			continue
		}
		files[c.adapter+"/go.mod"] = module("/"+c.adapter, c.module)
		files[c.adapter+"/a.go"] = fmt.Sprintf("package a; import _ %q", c.module)
		files[c.test] = fmt.Sprintf("package kafkatest; import (_ %q; _ %q; _ %q)",
			rootModule+"/fakekafka", rootModule+"/"+c.adapter, c.module)
	}
	return files
}

// useProxy makes a folder the only source of modules. It has five minor versions of each.
// example.com/wrapper imports v1.0.0 of sarama and example.com/lib.
func useProxy(t *testing.T) {
	proxy := t.TempDir()
	modules := []string{"example.com/lib", "example.com/driver", "example.com/wrapper"}
	for _, c := range clients {
		modules = append(modules, c.module)
	}
	escape := strings.NewReplacer("IBM", "!i!b!m", "Shopify", "!shopify").Replace
	for _, module := range modules {
		contents := tree{"go.mod": "module " + module + "\ngo 1.16\n", "p.go": "package p", "kafka/p.go": "package kafka"}
		if module == "example.com/wrapper" {
			contents["go.mod"] = "module " + module + "\nrequire (\nexample.com/lib v1.0.0\n" + sarama + " v1.0.0\n)\n"
			contents["p.go"] = `package p; import (_ "example.com/lib"; _ "` + sarama + `")`
		}
		major := "v1"
		if strings.HasSuffix(module, "/v2") {
			major = "v2"
		}
		files := tree{}
		for _, minor := range []int{0, 1, 2, 3, 19} {
			version := fmt.Sprintf("%s.%d.0", major, minor)
			var archive bytes.Buffer
			w := zip.NewWriter(&archive)
			for name, text := range contents {
				f, err := w.Create(module + "@" + version + "/" + name)
				require.NoError(t, err)
				_, err = f.Write([]byte(text))
				require.NoError(t, err)
			}
			require.NoError(t, w.Close())
			files[version+".mod"], files[version+".zip"] = contents["go.mod"], archive.String()
			files[version+".info"] = fmt.Sprintf(`{"Version": %q}`, version)
			files["list"] += version + "\n"
		}
		files.write(t, filepath.Join(proxy, escape(module), "@v"))
	}
	t.Setenv("GOPROXY", "file:///"+strings.TrimPrefix(filepath.ToSlash(proxy), "/"))
	t.Setenv("GOMODCACHE", t.TempDir())
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -modcacherw")
	t.Setenv("GOSUMDB", "off")
	t.Setenv("GONOPROXY", "none")
	t.Setenv("GOWORK", "auto")
}

// A repository belongs to a user, and has the stub as its submodule.
type repository struct {
	*testing.T
	top string
	dir string // of the user's module
}

func newRepository(t *testing.T, moduleFolder string, files tree) repository {
	binary.SkipWithoutGo(t)
	useProxy(t)
	top := filepath.Join(t.TempDir(), "my project")
	stubCheckout(t).write(t, filepath.Join(top, submodule))
	files.write(t, top)
	return repository{t, top, filepath.Join(top, moduleFolder)}
}

func (r repository) try() (string, error) {
	var out strings.Builder
	err := run(r.dir, filepath.Join(r.top, submodule), &out)
	return out.String(), err
}

// setUp runs the command, which must change nothing outside the test module.
func (r repository) setUp() string {
	r.Helper()
	outside := func() tree {
		files := readTree(r.T, r.top)
		maps.DeleteFunc(files, func(name, _ string) bool {
			return strings.HasPrefix(filepath.Join(r.top, name), filepath.Join(r.dir, "kafkatest"))
		})
		return files
	}
	before := outside()
	out, err := r.try()
	require.NoError(r, err)
	require.Equal(r, before, outside())
	return out
}

// requireFailure runs the command, which must fail and change nothing.
func (r repository) requireFailure(want string) {
	r.Helper()
	before := readTree(r.T, r.top)
	_, err := r.try()
	require.ErrorContains(r, err, want)
	require.Equal(r, before, readTree(r.T, r.top))
}

func (r repository) tryGo(args ...string) (string, error) {
	cmd := exec.Command("go", args...)
	cmd.Dir = r.dir
	out, err := cmd.CombinedOutput()
	return strings.TrimSpace(string(out)), err
}

func (r repository) goCommand(args ...string) string {
	r.Helper()
	out, err := r.tryGo(args...)
	require.NoError(r, err, out)
	return out
}

// requireLoads checks that the test module is tidy, and that go test finds all of its imports.
func (r repository) requireLoads() {
	r.Helper()
	r.goCommand("-C", "kafkatest", "mod", "tidy", "-diff")
	r.goCommand("-C", "kafkatest", "list", "-deps", "-test")
}

func (r repository) version(module string) string {
	return r.goCommand("-C", "kafkatest", "list", "-m", "-f", "{{.Version}}", module)
}

func (r repository) testModule() tree { return readTree(r.T, filepath.Join(r.dir, "kafkatest")) }

func (r repository) addTest(imports string) {
	tree{"kafkatest/added_test.go": "package kafkatest; import (" + imports + ")"}.write(r.T, r.dir)
	r.goCommand("-C", "kafkatest", "mod", "tidy")
}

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

func TestRealCheckoutHasTheFiles(t *testing.T) {
	for _, c := range clients {
		test, err := c.firstTest("../..")
		require.NoError(t, err)
		require.Contains(t, test.text, `"`+c.module)
		formatted, err := format.Source([]byte(test.text))
		require.NoError(t, err)
		require.Equal(t, string(formatted), test.text)
		if c.adapter != "" {
			require.Contains(t, test.text, `"`+rootModule+"/"+c.adapter+`"`)
			require.Contains(t, publicModules("../.."), c.adapter)
		}
	}
	require.FileExists(t, filepath.Join("../..", mainRecipe))
	require.Subset(t, publicModules("../.."), []string{".", "realkafka", "clients/testcontainers"})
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

// Before Go 1.17, go.mod omits the modules that only a dependency imports.
func TestOmittedRequirementsCount(t *testing.T) {
	for name, goLine := range map[string]string{"go 1.16": "go 1.16\n", "no go line": ""} {
		t.Run(name, func(t *testing.T) {
			goMod := tree{"go.mod": "module example.com/billing\n" + goLine + "require example.com/wrapper v1.0.0\n"}
			r := newRepository(t, ".", tree{"go.mod": goMod["go.mod"], "b.go": `package b; import _ "example.com/wrapper"`})
			r.goCommand("mod", "tidy", "-go=1.16")
			goMod.write(t, r.dir)
			out := r.setUp()
			require.Contains(t, out, "a first test for sarama")
			require.Contains(t, out, "\texample.com/lib v1.0.0 => v1.1.0\n\t"+sarama+" v1.0.0 => v1.1.0\n")
			require.NotContains(t, out, "cannot check")
		})
	}
}

func TestUnknownRequirementsAreReported(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": "module example.com/billing\ngo 1.16\nrequire example.com/wrapper v1.0.0\n"})
	require.Contains(t, r.setUp(), "cannot check") // go.sum is missing
	r.requireLoads()
}

// defaultGODEBUG returns the settings with which the test module's tests start.
func (r repository) defaultGODEBUG() string {
	return r.goCommand("-C", "kafkatest", "list", "-test", "-f", "{{.DefaultGODEBUG}}")
}

func TestGodebugLinesAreCopied(t *testing.T) {
	const lines = "godebug panicnil=1 // why\r\n// godebug tlssha1=1\ngodebug (\n\t// a=b\n\trandseednop=0\n)\n"
	for _, c := range []struct {
		name, want string
		files      tree
	}{
		{"go.mod", "panicnil=1,randseednop=0", tree{"go.mod": billing + lines}},
		{"go.work overrides go.mod", "tlssha1=1", tree{"go.mod": billing + lines, "go.work": "go 1.23\nuse .\ngodebug tlssha1=1\n"}},
		{"workspace of other modules", "panicnil=1,randseednop=0", tree{"go.mod": billing + lines, "go.work": "go 1.23\ngodebug tlssha1=1\n"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", c.files)
			r.setUp()
			r.requireLoads()
			require.Equal(t, c.want, r.defaultGODEBUG())
			require.NotContains(t, r.setUp(), "godebug")
		})
	}
}

func TestGodebugSettingsThatFakekafkaNeedsAreKept(t *testing.T) {
	for _, c := range []struct {
		name, kept, copied string
		files              tree
	}{
		{"Go 1.21", "httpmuxgo121=0", "httplaxcontentlength=1", tree{"go.mod": billing + "godebug default=go1.21\n"}},
		{"Go 1.22", "", "winsymlink=0", tree{"go.mod": billing + "godebug default=go1.22\n"}},
		{"same value", "", "httplaxcontentlength=1", tree{"go.mod": billing + "godebug default=go1.21\ngodebug httpmuxgo121=0\n"}},
		{"go.mod", "httpmuxgo121=0", "panicnil=1", tree{"go.mod": billing + "godebug httpmuxgo121=1\ngodebug panicnil=1\n"}},
		{"old timers", "", "panicnil=1", tree{"go.mod": billing + "godebug asynctimerchan=1\ngodebug panicnil=1\n"}},
		{"go.work", "httpmuxgo121=0", "", tree{"go.mod": billing, "go.work": "go 1.23\nuse .\ngodebug httpmuxgo121=1\n"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRepository(t, ".", c.files)
			out := r.setUp()
			r.requireLoads()
			settings := r.defaultGODEBUG()
			require.NotContains(t, settings, "asynctimerchan=1")
			require.NotContains(t, settings, "httpmuxgo121=1")
			require.Contains(t, settings, c.copied)
			if c.kept == "" {
				require.NotContains(t, out, "fakekafka needs")
			} else {
				require.Contains(t, out, "fakekafka needs them:\n\tgodebug "+c.kept+"\n")
			}
			require.NotContains(t, r.setUp(), "godebug")
		})
	}
}

func TestOtherGodebugDefaultsAreReported(t *testing.T) {
	for lines, differs := range map[string]bool{"go 1.25.3": true, "go 1.27": false, "go 1.24\ngodebug default=go1.23": false} {
		t.Run(lines, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": "module example.com/billing\n" + lines + "\n"})
			require.Equal(t, differs, strings.Contains(r.setUp(), "GODEBUG defaults"))
		})
	}
}

// Go 1.23 has the setting tlskyber, and later releases reject it.
func TestRemovedGodebugSettingIsOmitted(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "godebug tlskyber=0\ngodebug panicnil=1\n"})
	require.Contains(t, r.setUp(), "so it omits them:\n\tgodebug tlskyber=0\n")
	require.Equal(t, "panicnil=1", r.defaultGODEBUG())
	require.NotContains(t, r.setUp(), "godebug")
}

func TestSecondRunReportsNewGodebugLines(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "godebug panicnil=1\n"})
	r.setUp()
	want := r.testModule()
	tree{"go.mod": billing + "godebug panicnil=1\ngodebug randseednop=0\n"}.write(t, r.dir)
	require.Contains(t, r.setUp(), "kafkatest/go.mod lacks these lines, which a new test module would have:\n\tgodebug randseednop=0\nThe replace")
	require.Equal(t, want, r.testModule())
}

func TestIgnoredFilesAreReported(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("needs git")
	}
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for patterns, want := range map[string]string{
		"go.work":                     "kafkatest/go.work",
		"*test":                       "kafkatest/franzgo_test.go kafkatest/go.work kafkatest/go.sum kafkatest/go.mod",
		"go.work\n!kafkatest/go.work": "",
	} {
		t.Run(patterns, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing, "go.work": "go 1.21\nuse .\n", ".gitignore": patterns})
			require.NoError(t, exec.Command("git", "init", r.top).Run())
			if want == "" {
				require.NotContains(t, r.setUp(), "git ignores")
				return
			}
			require.Contains(t, r.setUp(), "\tgit add -f "+want+"\n")
			require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest", "go.work")))
			require.Contains(t, r.setUp(), "\tgit add -f kafkatest/go.work\n", "a later run writes only this file")
		})
	}
}

func TestVersionsAreKeptOrReported(t *testing.T) {
	const requires = "require (\nexample.com/driver v1.0.0\nexample.com/lib v1.0.0\n" + sarama + " v1.0.0\n)\n"
	for _, name := range []string{"billing", "main"} {
		t.Run("package "+name, func(t *testing.T) {
			r := newRepository(t, ".", tree{"go.mod": billing + requires, "b.go": "package " + name})
			require.Contains(t, r.setUp(), "It uses newer versions than your go.mod, which is unchanged:\n"+
				"\texample.com/lib v1.0.0 => v1.1.0\n\t"+sarama+" v1.0.0 => v1.1.0\nIt has")
			r.requireLoads()
			r.addTest(`_ "example.com/driver"`)
			require.Equal(t, "v1.0.0", r.version("example.com/driver"))
			require.NotContains(t, r.goCommand("-C", "kafkatest", "list", "-deps", "-test"), "example.com/billing\n")
		})
	}
}

func TestUnusedOlderVersionIsNotReported(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing + "require example.com/lib v1.2.0\n"})
	require.NotContains(t, r.setUp(), "example.com/lib")
}

func TestSmallestPackageIsImported(t *testing.T) {
	dir := t.TempDir()
	files := tree{
		"go.mod": billing, "main.go": `package main; import _ "example.com/billing/generated"`,
		"a b/p.go": "package p", "_a/p.go": "package p", ".a/p.go": "package p", "vendor/p.go": "package p",
		"testdata/p.go": "package p", "node_modules/p.go": "package p", "kafkatest/p.go": "package p",
		"nested/go.mod": "module nested", "nested/p.go": "package p", "onlytests/p_test.go": "package p",
		"ignored/p.go": "//go:build ignore\n\npackage p", "broken/p.go": "packag",
		"tested/p.go": "package p", "tested/p_test.go": `package p_test; import _ "example.com/lib"`,
	}
	files.write(t, dir)
	require.Equal(t, ".", smallestPackage(dir))
	tree{"z/price/p.go": `package p; import _ "net/http"`}.write(t, dir)
	require.Equal(t, "z/price", smallestPackage(dir))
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

func TestReplaceLinesAreCopied(t *testing.T) {
	absolute := t.TempDir()
	tree{"go.mod": "module example.com/abs", "p.go": "package p"}.write(t, absolute)
	r := newRepository(t, "my services/billing", tree{
		"my services/billing/go.mod": billing + fmt.Sprintf(`
require (
	example.com/abs v1.0.0
	example.com/driver v1.0.0
	example.com/shared v1.0.0
)
replace example.com/abs => %q
replace example.com/driver v1.0.0 => example.com/driver v1.2.0
replace example.com/shared => "../../shared code"
replace example.com/unused => ./größe
replace %s v0.0.0 => ./elsewhere
exclude example.com/lib v1.3.0
`, absolute, rootModule),
		"my services/billing/b.go": `package b; import (_ "example.com/abs"; _ "example.com/driver"; _ "example.com/shared")`,
		"shared code/go.mod":       "module example.com/shared",
		"shared code/p.go":         "package p",
	})
	r.setUp()
	r.addTest(`_ "example.com/billing"`)
	r.requireLoads()
	goMod := r.testModule()["go.mod"]
	require.Contains(t, goMod, rootModule+" => ../../../third_party/fakekafka\n")
	require.Contains(t, goMod, `example.com/shared => "../../../shared code"`)
	require.Contains(t, goMod, "example.com/driver v1.0.0 => example.com/driver v1.2.0")
	require.Contains(t, goMod, "example.com/abs => "+quote(absolute))
	require.Contains(t, goMod, "exclude example.com/lib v1.3.0")
	require.NotContains(t, goMod, "elsewhere")
}

func TestModuleBehindASymbolicLink(t *testing.T) {
	r := newRepository(t, "link", tree{"a/b/go.mod": billing})
	if err := os.Symlink(filepath.Join(r.top, "a", "b"), r.dir); err != nil {
		t.Skip("cannot create a symbolic link:", err)
	}
	_, err := r.try()
	require.NoError(t, err)
	r.requireLoads()
}

func TestWorkspace(t *testing.T) {
	r := newRepository(t, "billing", tree{
		"go.work":        "go 1.21\nuse ./billing\nuse ./shared\nreplace example.com/fork => ./fork\n",
		"billing/go.mod": billing + "require example.com/fork v1.0.0\nreplace example.com/fork v1.0.0 => ./overridden\n",
		"billing/b.go":   `package b; import (_ "example.com/fork"; _ "example.com/shared")`,
		"shared/go.mod":  "module example.com/shared\ngo 1.21\nrequire example.com/own v1.0.0\nreplace example.com/own => ./own\n",
		"shared/p.go":    `package p; import _ "example.com/own"`,
		"fork/go.mod":    "module example.com/fork", "fork/p.go": "package p",
		"shared/own/go.mod": "module example.com/own", "shared/own/p.go": "package p",
	})
	r.setUp()
	require.Equal(t, "go 1.27.0\n\nuse .\n", r.testModule()["go.work"])
	r.addTest(`_ "example.com/billing"`)
	r.requireLoads()
}

func TestWorkspaceThatIsAddedLater(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing})
	r.setUp()
	tree{"go.work": "go 1.27.0\nuse .\nuse ./kafkatest\n"}.write(t, r.top)
	r.setUp()
	require.NotContains(t, r.testModule(), "go.work", "the workspace has the test module")

	tree{"go.work": "go 1.21\nuse .\n"}.write(t, r.top)
	r.setUp()
	r.requireLoads()
}

func TestWorkspaceInTheEnvironment(t *testing.T) {
	r := newRepository(t, ".", tree{"go.mod": billing, "other.work": "go 1.21\nuse .\n"})
	t.Setenv("GOWORK", filepath.Join(r.top, "other.work"))
	require.Contains(t, r.setUp(), "Unset GOWORK")
	t.Setenv("GOWORK", "")
	r.requireLoads()
}

func TestSecondRunUpdatesOnlyReplaceLines(t *testing.T) {
	r := newRepository(t, ".", tree{
		"go.mod": billing + "replace example.com/moved => ./old\nreplace example.com/gone => ./gone\n",
		"b.go":   "package b",
	})
	r.setUp()
	want := r.testModule()
	require.Contains(t, r.setUp(), "are up to date")
	require.Equal(t, want, r.testModule())

	const own = "\n// a => b\nreplace example.com/own => ./own // for the tests\n"
	want["go.mod"] += own
	want["versions.go"] = "package kafkatest // edited"
	want["go.work"] = "go 1.27.0\nuse . // edited\n"
	for _, name := range []string{"go.mod", "versions.go", "go.work"} {
		tree{"kafkatest/" + name: want[name]}.write(t, r.dir)
	}
	delete(want, "franzgo_test.go")
	require.NoError(t, os.Remove(filepath.Join(r.dir, "kafkatest/franzgo_test.go")))
	tree{
		"go.work": "go 1.21\nuse .\n",
		"go.mod":  billing + "require " + sarama + " v1.2.0\nreplace example.com/moved => ./new\nreplace example.com/added => ./added\n",
	}.write(t, r.dir)

	require.Equal(t, `Updated the replace lines in kafkatest/go.mod:
	- replace example.com/moved => ../old // copied by setup
	+ replace example.com/moved => ../new // copied by setup
	- replace example.com/gone => ../gone // copied by setup
	+ replace example.com/added => ../added // copied by setup
Next, run:

	go -C kafkatest mod tidy
	go -C kafkatest test
`+lastLines, r.setUp())
	want["go.mod"] = strings.NewReplacer("../old", "../new", "replace example.com/gone => ../gone // copied by setup\n", "").
		Replace(want["go.mod"]) + "\nreplace example.com/added => ../added // copied by setup\n"
	require.Equal(t, want, r.testModule())
}

func TestEditKeepsBlocksCommentsAndLineEnds(t *testing.T) {
	wanted := []replacement{
		{Old: version{Path: "a"}, New: version{Path: "../new"}},
		{Old: version{Path: "b"}, New: version{Path: "../b"}, copied: true},
		{Old: version{Path: "c"}, New: version{Path: "../c"}},
	}
	got, _ := editReplaceLines("module m\r\nreplace (\r\n\t\"a\" => ../old // why\r\n\ta v1.0.0 => ../own\r\n\tb => ../b // why\r\n)", wanted)
	require.Equal(t, "module m\r\nreplace (\r\n\ta => ../new // why\r\n\ta v1.0.0 => ../own\r\n"+
		"\tb => ../b // why // copied by setup\r\n)\r\n\r\nreplace c => ../c\r\n", got)
	again, changes := editReplaceLines(got, wanted)
	require.Equal(t, got, again)
	require.Empty(t, changes)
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

func TestGoRunInAnOldVendoredModule(t *testing.T) {
	r := newRepository(t, "billing", tree{
		"billing/go.mod": "module example.com/billing\ngo 1.16\nrequire " + kafkaGo + " v1.2.0\n",
		"billing/b.go":   `package b; import _ "` + kafkaGo + `"`,
	})
	r.goCommand("mod", "tidy")
	r.goCommand("mod", "vendor")
	before := readTree(t, r.dir)
	t.Setenv("GOFLAGS", os.Getenv("GOFLAGS")+" -mod=vendor")
	const file = "../" + submodule + "/tools/setup/main.go"

	out, err := r.tryGo("run", file, "-force")
	require.Error(t, err)
	require.Contains(t, out, "takes no arguments")
	require.Equal(t, before, readTree(t, r.dir))

	require.Contains(t, r.goCommand("run", file), "go -C kafkatest test -mod=readonly")
	r.goCommand("-C", "kafkatest", "list", "-mod=readonly", "-deps", "-test")
	require.Contains(t, r.testModule(), "kafkago_test.go")
	require.Subset(t, readTree(t, r.dir), before)
}

func TestFindCheckout(t *testing.T) {
	top := t.TempDir()
	dir, checkout := filepath.Join(top, "services", "billing"), filepath.Join(top, "deps", "fake kafka")
	stubCheckout(t).write(t, checkout)
	found, err := findCheckout(filepath.Join(checkout, "tools", "setup", "main.go"), dir)
	require.NoError(t, err)
	require.Equal(t, checkout, found)

	_, err = findCheckout(filepath.Join(top, "main.go"), dir)
	require.ErrorContains(t, err, "not in a checkout")

	const trimmed = "./main.go"
	_, err = findCheckout(trimmed, dir)
	require.ErrorContains(t, err, "-trimpath=false")

	stubCheckout(t).write(t, filepath.Join(top, submodule))
	found, err = findCheckout(trimmed, dir)
	require.NoError(t, err)
	require.Equal(t, filepath.Join(top, submodule), found)
}
