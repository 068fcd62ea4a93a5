package docs

import (
	"go/scanner"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	messageTables = regexp.MustCompile(`(?m)^\| Message \|.*\n.*\n((?:\|.*\n)+)`)
	codeSpans     = regexp.MustCompile("`([^`]+)`")
	productSource = regexp.MustCompile(`^\.\./\.\./(cmd|explore|fakekafka|internal|servicetest|web)/`)
)

// Users search the troubleshooting page for the words of a message, so it must quote the code.
func TestTroubleshootingQuotesRealMessages(t *testing.T) {
	t.Parallel()
	literals := productStrings(t)
	messages := 0
	for _, table := range messageTables.FindAllStringSubmatch(readProse(t, "../../docs/troubleshooting.md"), -1) {
		for row := range strings.Lines(table[1]) {
			for _, span := range codeSpans.FindAllStringSubmatch(strings.Split(row, "|")[1], -1) {
				messages++
				if !hasQuote(literals, span[1]) {
					t.Errorf("docs/troubleshooting.md quotes %q, which is in no string of the code", span[1])
				}
			}
		}
	}
	require.Greater(t, messages, 40)
}

// productStrings returns the strings of the product's Go files, one per line.
func productStrings(t *testing.T) string {
	var literals strings.Builder
	for _, name := range repositoryFiles(t, ".go") {
		if productSource.MatchString(filepath.ToSlash(name)) && !strings.HasSuffix(name, "_test.go") {
			literals.WriteString(stringLiterals(t, name))
		}
	}
	return literals.String()
}

// hasQuote reports whether a quote is in the source. In the quote, … stands for a formatting verb.
func hasQuote(source, quote string) bool {
	return regexp.MustCompile(strings.ReplaceAll(regexp.QuoteMeta(quote), "…", `%.{1,12}`)).MatchString(source)
}

// stringLiterals returns the strings of a Go file, one per line. It joins those that + concatenates.
func stringLiterals(t *testing.T, name string) string {
	source, err := os.ReadFile(name)
	require.NoError(t, err)
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile(name, -1, len(source)), source, nil, 0)
	var all strings.Builder
	for inString := false; ; {
		switch _, kind, literal := s.Scan(); {
		case kind == token.EOF:
			return all.String()
		case kind == token.STRING:
			text, err := strconv.Unquote(literal)
			require.NoError(t, err, name)
			all.WriteString(text)
			inString = true
		case inString && kind != token.ADD:
			all.WriteByte('\n')
			inString = false
		}
	}
}
