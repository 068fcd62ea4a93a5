package docs

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// A block is a fenced code block of a page.
type block struct {
	page     string // the file name, without its directory
	line     int    // of the first line of code
	language string
	code     string
}

func (b block) String() string { return fmt.Sprintf("%s:%d", b.page, b.line) }

var (
	fenced         = regexp.MustCompile("(?ms)^ *```(\\w*)\n(.*?)^ *```$")
	goAssertion    = regexp.MustCompile(`\.(Await|Require)([A-Z]\w*)?\(|\b(require|assert)\.\w+\(|\bt\.(Fatal|Error|Fail)|\bexplore\.(Run|Replay)\(|(?m)^func Test`)
	otherAssertion = regexp.MustCompile(`\bassert|\bexpect\(|\bdef test_|@Test\b|\bcurl .*(--fail|-[a-zA-Z]*f)\b`)
)

// isTest reports whether the block is a test, or a part of one that waits or asserts.
func (b block) isTest() bool {
	switch b.language {
	case "go":
		return goAssertion.MatchString(b.code)
	case "", "text":
		return false
	}
	return otherAssertion.MatchString(b.code)
}

func parseBlocks(page, text string) (found []block) {
	for _, m := range fenced.FindAllStringSubmatchIndex(text, -1) {
		line := 1 + strings.Count(text[:m[4]], "\n")
		found = append(found, block{page, line, text[m[2]:m[3]], text[m[4]:m[5]]})
	}
	return found
}

// readBlocks returns the blocks of the snippet pages.
func readBlocks(t *testing.T) (found []block) {
	for _, name := range snippetPages(t) {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		found = append(found, parseBlocks(filepath.Base(name), string(text))...)
	}
	return found
}

// A run is one execution of a block: as written if want is empty, and otherwise broken.
type run struct {
	example
	breakage
	block block // with the breakage's edit applied
}

// plan pairs the examples with their blocks. It returns an error for each documented test without
// an example or a breakage, and for each example or edit that does not fit its page.
func plan(blocks []block, examples []example) (runs []run, err error) {
	var errs []error
	report := func(format string, args ...any) { errs = append(errs, fmt.Errorf(format, args...)) }
	covered := map[block]bool{}
	for _, e := range examples {
		matches := slices.DeleteFunc(slices.Clone(blocks), func(b block) bool {
			return b.page != e.page || b.language != "go" || !b.isTest() || !strings.Contains(b.code, e.contains)
		})
		if len(matches) != 1 {
			report("%s has %d tests that contain %q, want 1: update the entry in examples_test.go", e.page, len(matches), e.contains)
			continue
		}
		b := matches[0]
		covered[b] = len(e.broken) > 0
		runs = append(runs, run{example: e, block: b})
		for _, br := range e.broken {
			edited := b
			edited.code = strings.Replace(b.code, br.replace, br.with, 1)
			if n := strings.Count(b.code, br.replace); br.replace != "" && n != 1 {
				report("%s contains %q %d times, want 1: update %q in examples_test.go", b, br.replace, n, br.name)
			}
			if br.want == "" {
				report("%s: %q does not say which failure it expects", b, br.name)
			}
			runs = append(runs, run{e, br, edited})
		}
	}
	for _, b := range blocks {
		switch {
		case !b.isTest() || covered[b]:
		case b.language == "go":
			report("%s waits or asserts, but has no broken variant: add one to examples_test.go", b)
		default:
			report("%s is a test in %s, which this check cannot run: move it to examples and link to it", b, b.language)
		}
	}
	return runs, errors.Join(errs...)
}

func TestPlan(t *testing.T) {
	const lag = "# Title\n\n```go\ng.AwaitLag(t, 0)\n```\n"
	entry := func(contains string, broken ...breakage) []example {
		return []example{{page: "a.md", contains: contains, broken: broken}}
	}
	edit := breakage{name: "edit", replace: "0", with: "1", want: "lag"}
	for name, c := range map[string]struct {
		text     string
		examples []example
		want     string
	}{
		"covered":         {lag, entry("AwaitLag", edit), ""},
		"no assertion":    {"```go\nt.Log(k.RequiredACLs(\"a\"))\n```\n", nil, ""},
		"new wait":        {lag, nil, "a.md:4 waits or asserts"},
		"new hold":        {"```go\ncommit.Await(t)\n```\n", nil, "a.md:2 waits or asserts"},
		"new check":       {"- item\n  ```go\n  require.Len(t, x, 1)\n  ```\n", nil, "a.md:3 waits or asserts"},
		"new Python test": {"```python\nassert lag == 0\n```\n", nil, "a test in python"},
		"no breakage":     {lag, entry("AwaitLag"), "has no broken variant"},
		"no reason":       {lag, entry("AwaitLag", breakage{name: "any"}), "which failure it expects"},
		"block changed":   {lag, entry("AwaitIdle", edit), "has 0 tests that contain"},
		"block copied":    {lag + lag, entry("AwaitLag", edit), "has 2 tests that contain"},
		"stale edit":      {lag, entry("AwaitLag", breakage{replace: "Pause", want: "lag"}), `contains "Pause" 0 times`},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := plan(parseBlocks("a.md", c.text), c.examples)
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}
