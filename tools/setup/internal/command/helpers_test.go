package main

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

// These tests run the real go command on stubs of fakekafka and of the clients, so they need no
// network and compile little. tools/modules/install runs the command with the real modules.

const (
	realCheckout = "../../../.."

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
	module := func(folder, requires string) string {
		return fmt.Sprintf("module %s%s\n\ngo 1.27.0\n\nrequire %s v1.1.0\n", rootModule, folder, requires)
	}
	files := tree{
		"go.mod":           module("", "example.com/lib"),
		"go.work":          "go 1.27.0\nuse .\n",
		"fakekafka/k.go":   "package fakekafka",
		"servicetest/s.go": `package servicetest; import _ "example.com/lib"`,
		"realkafka/go.mod": module("/realkafka", franzGo),
		"examples/go.mod":  module("/examples", franzGo),
	}
	for _, c := range clients {
		if c.adapter == "" { // setup edits these tests, so the stub has the real ones
			test, err := os.ReadFile(filepath.Join(realCheckout, c.test))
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
		contents := tree{"go.mod": "module " + module + "\ngo 1.16\n", "p.go": "package p", "kafka/p.go": "package kafka", "pkg/kgo/p.go": "package kgo"}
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
	binary.UseGo(t)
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
