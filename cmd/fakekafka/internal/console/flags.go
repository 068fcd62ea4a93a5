package console

import (
	"errors"
	"flag"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// These match the errors of package flag, which has no error types.
var (
	invalidValue = regexp.MustCompile(`^(invalid (?:boolean )?value) "(?:\\.|[^"\\])*"`)
	// plainValue is an error about one word. The token of the HTTP API is such a word too.
	plainValue  = regexp.MustCompile(`^invalid value "[\w.,+-]*" for flag -([\w-]+)`)
	invalidName = regexp.MustCompile(`(?s)^((?:flag provided but not defined|bad flag syntax): [\w.-]*[^\w.-]).+`)
)

// ParseFlags is [flag.FlagSet.Parse] with errors that repeat a value only if it is one word. A
// value that is malformed or given to the wrong flag can still hold a secret.
func ParseFlags(fs *flag.FlagSet, args []string) error {
	err := fs.Parse(args)
	if err == nil || errors.Is(err, flag.ErrHelp) {
		return err
	}
	if m := plainValue.FindStringSubmatch(err.Error()); m != nil && !strings.HasPrefix(m[1], "http") {
		return err
	}
	text := invalidValue.ReplaceAllString(err.Error(), "$1")
	return errors.New(invalidName.ReplaceAllString(text, "${1}"+textfmt.Hidden))
}
