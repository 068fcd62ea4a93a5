package docs

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var (
	// tutorialSteps matches an indented command, or a block with the file name that precedes it, if any.
	tutorialSteps = regexp.MustCompile("(?ms)^    (\\S[^\n]*)$|^(?:[^\n]*`([\\w.]+)`:\n\n)?```(\\w*)\n(.*?)^```$")
	goTestLine    = regexp.MustCompile(`^(?:(\w+)='([^']*)' )?go (test.*)`)
	durations     = regexp.MustCompile(`\b\d+(\.\d+)?m?s\b`)
)

// TestTutorial follows tutorial.md: it writes the files, applies the fix, and runs each "go test",
// which must print the text block that follows it.
//
// Its test module joins a copy of the workspace, whose packages are already compiled.
// tools/modules/install runs the README's commands that create such a module.
func TestTutorial(t *testing.T) {
	long.Only(t)
	t.Parallel()
	page, err := os.ReadFile("../../docs/tutorial.md")
	require.NoError(t, err)
	module := t.TempDir()
	writeFile(t, module, "go.mod", "module example.com/billing/kafkatest\n\ngo 1.27.0\n")
	joinWorkspace(t, module)
	dir := module
	var results []string
	steps := tutorialSteps.FindAllStringSubmatch(string(page), -1)
	for i := 0; i < len(steps); i++ {
		command, file, language, code := steps[i][1], steps[i][2], steps[i][3], steps[i][4]
		switch {
		case language == "go" && file != "":
			writeFile(t, dir, file, code)
		case language == "diff" && file != "":
			applyDiff(t, dir, file, code)
		case strings.HasPrefix(command, "mkdir "):
			require.NoError(t, os.Mkdir(filepath.Join(dir, strings.Fields(command)[1]), 0o700))
		case strings.HasPrefix(command, "cd "):
			dir = filepath.Join(dir, strings.Fields(command)[1])
		case command == "go mod tidy": // the workspace has the dependencies
		case goTestLine.MatchString(command):
			i++
			require.True(t, i < len(steps) && steps[i][3] == "text", "the output of %q must follow it", command)
			results = append(results, runShown(t, module, dir, command, steps[i][4]))
		default:
			t.Fatalf("cannot follow this step:\n%s", steps[i][0])
		}
	}
	require.Equal(t, []string{"pass", "fail", "fail", "pass"}, results, "the first test, the search, the replay and the fix")
}

// runShown runs a "go test" line, requires the shown output, and returns "pass" or "fail".
func runShown(t *testing.T, module, dir, command, shown string) string {
	m := goTestLine.FindStringSubmatch(command)
	// The flags only save time.
	env := []string{"GOWORK=" + filepath.Join(module, "go.work"), "GOFLAGS=" + os.Getenv("GOFLAGS") + " -vet=off -ldflags=-s"}
	if m[1] != "" {
		env = append(env, m[1]+"="+m[2])
	}
	out, err := goIn(t, dir, env, strings.Fields(strings.ReplaceAll(m[3], "'", ""))...)
	require.True(t, showsOutput(shown, out), "%s printed:\n%s\nbut the page shows:\n%s", command, out, shown)
	if err != nil {
		return "fail"
	}
	return "pass"
}

// showsOutput reports whether shown equals out, apart from durations and the width of spaces. A line
// "…" stands for any number of lines.
func showsOutput(shown, out string) bool {
	normalize := func(text string) (normal string) {
		for line := range strings.Lines(durations.ReplaceAllString(text, "0s")) {
			normal += strings.Join(strings.Fields(line), " ") + "\n"
		}
		return normal
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(normalize(shown)), "…\n", `(.*\n)*`)
	return regexp.MustCompile("^" + pattern + "$").MatchString(normalize(out))
}

func TestShowsOutput(t *testing.T) {
	require.True(t, showsOutput("ok  a 0.1s\n", "ok\ta\t12ms\n"))
	require.True(t, showsOutput("a\n  …\nd\n", "a\nb\nc\nd\n"))
	require.False(t, showsOutput("a\nc\n", "a\nb\nc\n"))
	require.False(t, showsOutput("offset 1\n…\n", "offset 2\nb\n"))
}

// joinWorkspace writes a go.work with the module in dir and the modules of the repository's workspace.
func joinWorkspace(t *testing.T, dir string) {
	modules := strings.Split(strings.TrimSpace(string(goCommand(t, ".", "list", "-m", "-f", "{{.Dir}}"))), "\n")
	out, err := goIn(t, dir, []string{"GOWORK=" + filepath.Join(dir, "go.work")}, append([]string{"work", "init", "."}, modules...)...)
	require.NoError(t, err, out)
}

func goIn(t *testing.T, dir string, env []string, args ...string) (string, error) {
	cmd := exec.CommandContext(t.Context(), "go", args...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), env...)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// applyDiff applies one hunk, which has no header.
func applyDiff(t *testing.T, dir, file, hunk string) {
	var before, after string
	for line := range strings.Lines(hunk) {
		if line[0] != '+' {
			before += line[1:]
		}
		if line[0] != '-' {
			after += line[1:]
		}
	}
	code, err := os.ReadFile(filepath.Join(dir, file))
	require.NoError(t, err)
	require.Contains(t, string(code), before)
	writeFile(t, dir, file, strings.Replace(string(code), before, after, 1))
}

func writeFile(t *testing.T, dir, name, text string) {
	name = filepath.Join(dir, name)
	require.NoError(t, os.MkdirAll(filepath.Dir(name), 0o700))
	require.NoError(t, os.WriteFile(name, []byte(text), 0o600))
}
