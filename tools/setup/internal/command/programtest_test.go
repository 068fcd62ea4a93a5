package main

import (
	"go/format"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestProgramTestIsFormatted(t *testing.T) {
	for _, p := range []program{{folder: "cmd/billing"}, {folder: "my \"new\" `cmd`\\", needsKafka3: true}} {
		text := renderProgramTest(testFolder, p)
		formatted, err := format.Source([]byte(text))
		require.NoError(t, err)
		require.Equal(t, string(formatted), text)
		require.True(t, strings.HasPrefix(text, "//go:build !faketime\n"))
		require.Contains(t, text, strconv.Quote("../"+p.folder))
	}
}

// The program's folder does not exist, so a test that does not skip fails at its Build.
func TestProgramTestSkipsUntilItIsFilledIn(t *testing.T) {
	long.Only(t)
	binary.UseGo(t)
	const instruction = "then set programGetsAddress to true"
	names := []string{`programGroup = ""`, `programGroup = "g"`, `programIn    = ""`, `programIn = "in"`}
	out := []string{`programOut   = ""`, `programOut = "out"`}
	stored := []string{"i int) bool\n", "i int) bool = func(testing.TB, int) bool { return true }\n"}
	address := []string{"programGetsAddress = false", "programGetsAddress = true"}
	for _, c := range []struct {
		name, want    string
		edits         []string
		skips, builds int
	}{
		{"nothing", instruction, nil, 3, 0},
		{"no address", instruction, slices.Concat(names, out), 3, 0},
		{"no group", instruction, slices.Concat(out, address), 3, 0},
		{"no output", `Service.Stored, as in "A database"`, slices.Concat(names, stored, address), 1, 2},
		{"no output and no store", "set programOut or programHasStored", slices.Concat(names, address), 1, 0},
		{"everything", "", slices.Concat(names, out, address), 0, 3},
	} {
		t.Run(c.name, func(t *testing.T) {
			dir := t.TempDir()
			text := renderProgramTest(testFolder, program{folder: "missing", needsKafka3: true})
			tree{programTestFile: strings.NewReplacer(c.edits...).Replace(text)}.write(t, dir)
			cmd := exec.Command("go", "test", "-v", "-timeout=1m", filepath.Join(dir, programTestFile))
			output, _ := cmd.CombinedOutput()
			got := string(output)
			require.Contains(t, got, c.want)
			require.Equal(t, c.skips, strings.Count(got, "--- SKIP"), got)
			require.Equal(t, c.builds, strings.Count(got, `Build("../missing")`), got)
		})
	}
}

// addProgram sets up a repository without a program, and then adds one and these files.
func addProgram(t *testing.T, files tree) repository {
	r := newProgramRepository(t, tree{"go.mod": requiresSarama, "b/b.go": `package b; import _ "` + sarama + `"`})
	r.setUp()
	files["cmd/billing/main.go"] = usesSarama
	files.write(t, r.dir)
	return r
}

func TestSecondRunAddsProgramTest(t *testing.T) {
	r := addProgram(t, tree{})
	require.Equal(t, `The replace lines in kafkatest/go.mod are up to date.
Wrote kafkatest/program_test.go for your program ./cmd/billing.
Next, run:

	go -C kafkatest mod tidy
	go -C kafkatest test
`+programLines, r.setUp())
	r.requireProgramTest("../cmd/billing")
	r.goCommand("-C", "kafkatest", "mod", "tidy")
	r.requireLoads()

	want := r.testModule()
	require.NotContains(t, r.setUp(), programTestFile)
	require.Equal(t, want, r.testModule())

	require.NoError(t, os.Remove(filepath.Join(r.dir, testFolder, programTestFile)))
	require.NotContains(t, r.setUp(), "mod tidy")
	require.Equal(t, want, r.testModule())
}

func TestSecondRunKeepsTheUsersTests(t *testing.T) {
	const header = `package kafkatest; import fk "` + rootModule + `/fakekafka"; `
	for _, c := range []struct {
		name, file, text string
		writes           bool
		reason           string
	}{
		{"Build", "a_test.go", header + `func f() { fk.Build(t, "..") }`, false, ""},
		{"Exec", "sub/a_test.go", header + `func f() { k.Exec("a", func(*fk.Process) *exec.Cmd { return nil }) }`, false, ""},
		{"Exec with a named function", "a_test.go", `package kafkatest; import "os/exec"; func f() { k.Exec("a", command) }`, false, ""},
		{"other calls", "a_test.go", header + `func f() { db.Exec("query", 1); b.Build(t, "") } // fk.Build(t, "..")`, true, ""},
		{"names that do not collide", "a_test.go", header + `func (x) startProgram() { programIn := 1 }; var _ = 1`, true, ""},
		{"name in another package", "sub/a_test.go", "package sub; func startProgram() {}", true, ""},
		{"function", "a_test.go", header + "func startProgram() {}", false, "kafkatest/a_test.go also declares startProgram"},
		{"constant", "a.go", header + "const a, programIn = 1, 2", false, "kafkatest/a.go also declares programIn"},
		{"name of an import", "a_test.go", header + "type exec int", false, "kafkatest/a_test.go also declares exec"},
		{"file", programTestFile, "package kafkatest", false, "you have a file with that name"},
		{"syntax error", "a_test.go", header + "func {", false, "it cannot read your tests: kafkatest/a_test.go:1:"},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := addProgram(t, tree{"kafkatest/" + c.file: c.text})
			before := r.testModule()
			out := r.setUp()
			switch {
			case c.writes:
				r.requireProgramTest("../cmd/billing")
				return
			case c.reason == "":
				require.NotContains(t, out, programTestFile)
			default:
				require.Contains(t, out, "Setup wrote no kafkatest/program_test.go, because "+c.reason)
			}
			require.Equal(t, before, r.testModule())
		})
	}
}

func TestProgramTestJoinsTheUsersPackage(t *testing.T) {
	r := addProgram(t, tree{"kafkatest/sarama_test.go": "package mine_test", "kafkatest/versions.go": "package mine"})
	r.setUp()
	require.Contains(t, r.testModule()[programTestFile], "\npackage mine\n")
}
