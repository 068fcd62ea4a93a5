package docs

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	adviceTables  = regexp.MustCompile(`(?m)^\| Advice \|.*\n.*\n((?:\|.*\n)+)`)
	adviceSource  = regexp.MustCompile(`^\.\./\.\./(clients|cmd|explore|servicetest|fakekafka|internal|realkafka|schemaregistry|web)/`)
	testNames     = regexp.MustCompile(`\b(?:Test[A-Z]|test_)\w+`)
	testFunctions = regexp.MustCompile(`^(?:func|def) (\w+)\(`)
)

func TestAdviceListQuotesRealMessagesAndTests(t *testing.T) {
	t.Parallel()
	source, tests := productStrings(t, adviceSource), map[string]bool{}
	for _, name := range slices.Concat(repositoryFiles(t, "_test.go"), repositoryFiles(t, ".py")) {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		if strings.Contains(filepath.ToSlash(name), "clients/python/fakekafka/") {
			source += string(text)
		}
		for line := range strings.Lines(string(text)) {
			if m := testFunctions.FindStringSubmatch(line); m != nil {
				tests[m[1]] = true
			}
		}
	}
	rows := 0
	for _, table := range adviceTables.FindAllStringSubmatch(readProse(t, "../../internal/check/ADVICE.md"), -1) {
		for row := range strings.Lines(table[1]) {
			rows++
			cells := strings.Split(row, "|")
			require.Len(t, cells, 5, row)
			quotes, named := codeSpans.FindAllStringSubmatch(cells[1], -1), testNames.FindAllString(cells[3], -1)
			assert.NotEmpty(t, quotes, "the row quotes no message: %s", row)
			for _, quote := range quotes {
				assert.True(t, hasQuote(source, quote[1]), "%q is in no string of the code", quote[1])
			}
			assert.True(t, len(named) > 0 || strings.HasPrefix(cells[3], " No"), "the row needs a test, \"None\" or \"No remedy\": %s", row)
			for _, name := range named {
				assert.True(t, tests[name], "there is no test %s", name)
			}
		}
	}
	require.Greater(t, rows, 100)
}
