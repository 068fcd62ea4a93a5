package compose

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/compose-spec/compose-go/v2/types"
	"go.yaml.in/yaml/v4"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// This file finds the values in which decoding has replaced a byte. They are found after parsing,
// because such a byte is harmless in a comment. A file in valid UTF-8 needs no check.

func notUTF8(line int) error {
	return fmt.Errorf("line %d: a value is not valid UTF-8; save the file as UTF-8", line)
}

// checkScalars returns an error for the first key or value with a replaced byte.
func checkScalars(n *yaml.Node) error {
	if textfile.Check(n.Value) != nil {
		return notUTF8(n.Line)
	}
	for _, inner := range n.Content {
		if err := checkScalars(inner); err != nil {
			return err
		}
	}
	return nil
}

var assignment = regexp.MustCompile(`^\s*(?:export\s+)?([^\s=:#]+)\s*[=:]`)

// checkVariables returns an error for the first assignment of an env file to a variable whose value
// has a replaced byte. The parser keeps no positions.
func checkVariables(text string, values types.Mapping) error {
	damaged := map[string]bool{}
	for name, value := range values {
		damaged[name] = textfile.Check(value) != nil
	}
	for i, line := range strings.Split(text, "\n") {
		if found := assignment.FindStringSubmatch(line); found != nil && damaged[found[1]] {
			return notUTF8(i + 1)
		}
	}
	return nil
}
