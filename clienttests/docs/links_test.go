package docs

import (
	"io/fs"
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
	relativeLinks = regexp.MustCompile(`\]\(([\w./-]*)(?:#([\w-]+))?\)`)
	pagePaths     = regexp.MustCompile(`\bdocs/(?:[a-z/-]+|README)\.md`)
	headings      = regexp.MustCompile(`(?m)^#+ (.*)$`)
	punctuation   = regexp.MustCompile(`[^\w -]`)
)

// repositoryFiles returns the files with this suffix, outside hidden and downloaded directories.
func repositoryFiles(t *testing.T, suffix string) (names []string) {
	const root = "../.."
	require.NoError(t, filepath.WalkDir(root, func(name string, d fs.DirEntry, err error) error {
		switch {
		case os.IsNotExist(err): // another test has removed a temporary directory
		case err != nil:
			return err
		case !d.IsDir():
			if strings.HasSuffix(name, suffix) {
				names = append(names, name)
			}
		case name != root && d.Name()[0] == '.', d.Name() == "node_modules", d.Name() == "site-packages":
			return fs.SkipDir
		}
		return nil
	}))
	require.NotEmpty(t, names)
	return names
}

// readProse returns a page without its fenced blocks, whose comments can look like headings.
func readProse(t *testing.T, name string) string {
	text, err := os.ReadFile(name)
	require.NoError(t, err)
	return fenced.ReplaceAllString(string(text), "")
}

func TestRelativeLinksResolve(t *testing.T) {
	for _, page := range repositoryFiles(t, ".md") {
		for _, link := range relativeLinks.FindAllStringSubmatch(readProse(t, page), -1) {
			target := page
			if link[1] != "" {
				target = filepath.Join(filepath.Dir(page), link[1])
			}
			if _, err := os.Stat(target); !assert.NoError(t, err, page) || link[2] == "" {
				continue
			}
			var anchors []string
			for _, h := range headings.FindAllStringSubmatch(readProse(t, target), -1) {
				words := punctuation.ReplaceAllString(strings.ToLower(h[1]), "")
				anchors = append(anchors, strings.ReplaceAll(words, " ", "-"))
			}
			assert.Contains(t, anchors, link[2], "%s links to %s", page, target)
		}
	}
}

// Messages and comments name pages by their path from the repository's root.
func TestSourcesNameExistingPages(t *testing.T) {
	paths := 0
	for _, name := range slices.Concat(repositoryFiles(t, ".go"), repositoryFiles(t, ".py")) {
		source, err := os.ReadFile(name)
		require.NoError(t, err)
		for _, page := range pagePaths.FindAllString(string(source), -1) {
			paths++
			assert.FileExists(t, "../../"+page, name)
		}
	}
	require.Greater(t, paths, 20)
}

func TestIndexListsEveryPage(t *testing.T) {
	index := readProse(t, "../../docs/README.md")
	for _, page := range manual(t) {
		name := strings.TrimPrefix(filepath.ToSlash(page), "../../docs/")
		if name != "README.md" && !strings.Contains(index, "]("+name+")") {
			t.Errorf("docs/README.md does not list %s", name)
		}
	}
}
