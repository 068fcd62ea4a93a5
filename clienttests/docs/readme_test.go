package docs

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

var (
	savedFiles = regexp.MustCompile("(?ms)Save this as `([\\w.]+)`:\n\n```go\n(.*?)^```$")
	variation  = regexp.MustCompile("(?ms)^Change `([^`]+)` to `([^`]+)`.*?```text\n(.*?)^```$")
	reportLine = regexp.MustCompile(`(?m)^ +(FAILURE|cause): .*$`)
)

// TestReadme saves the README's files in a new module and runs them: as written, with the variation
// that the README invites, and with a bug in the service. tools/modules/install runs its install lines.
func TestReadme(t *testing.T) {
	long.Only(t)
	t.Parallel()
	text, err := os.ReadFile("../../README.md")
	require.NoError(t, err)
	page := string(text)
	files := savedFiles.FindAllStringSubmatch(page, -1)
	require.Len(t, files, strings.Count(page, "```go\n")-1, "each Go block but the first must be a whole file")
	invited := variation.FindStringSubmatch(page)
	require.NotNil(t, invited)

	for _, c := range []struct{ name, test, old, new, shown string }{
		{name: "as written", test: "."},
		{"invited variation", "TestTakeover", invited[1], invited[2], invited[3]},
		{"wrong invoice", "TestInvoice", `[]byte("due: "`, `[]byte("paid: "`, "…\n" + `+ "ada"="paid: 12.50" (partition 0 offset 0)` + "\n…\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			writeFile(t, dir, "go.mod", "module example.com/billing\n\ngo 1.27.0\n")
			joinWorkspace(t, dir)
			writeFile(t, dir, "cmd/billing/main.go", readText(t, "../../examples/programs/billing", "main.go"))
			tests := 0
			for _, file := range files {
				if runsAProgram := strings.Contains(file[2], "fakekafka.Build("); !runsAProgram || !*virtualTime {
					writeFile(t, dir, "kafkatest/"+file[1], strings.ReplaceAll(file[2], c.old, c.new))
					tests++
				}
			}
			out, err := goTestIn(t, dir, "-v", "-run", c.test, "./kafkatest")
			if c.shown == "" {
				require.NoError(t, err, out)
				require.Equal(t, tests, strings.Count(out, "\n--- PASS"), out)
			} else {
				require.Error(t, err, out)
				require.True(t, showsOutput("…\n"+c.shown, out), "go test printed:\n%s\nwant:\n%s", out, c.shown)
			}
		})
	}
}

// The README begins with the test that tools/setup writes, and then has the commands that run it
// and those for a clone.
func TestReadmeBeginsWithTheFirstTest(t *testing.T) {
	const screen = 25 // lines
	top := strings.Join(strings.Split(readText(t, "../..", "README.md"), "\n")[:screen], "\n")
	block := blocks.FindStringSubmatch(top)
	require.NotNil(t, block)
	assert.Regexp(t, testFunction, block[1])
	assert.Contains(t, readText(t, "../../examples/kafkatest", "franzgo_test.go"), block[1])
	assert.Contains(t, top, "    go -C kafkatest test\n")
	assert.Contains(t, top, "`go run ./cmd/fakekafka`")
	assert.Contains(t, top, "`go test work`")
	assert.Regexp(t, `(?m)^work\(\) \{\n(  .*\n)*  .*\btests .* work\n}$`, readText(t, "../../.ci", "run"))
}

// The README quotes a report of the tutorial, whose output TestTutorial checks.
func TestReadmeQuotesTheTutorial(t *testing.T) {
	tutorial, err := os.ReadFile("../../docs/tutorial.md")
	require.NoError(t, err)
	lines := reportLine.FindAllString(readProse(t, "../../README.md"), -1)
	require.NotEmpty(t, lines)
	for _, line := range lines {
		assert.Contains(t, string(tutorial), strings.TrimSpace(line))
	}
}
