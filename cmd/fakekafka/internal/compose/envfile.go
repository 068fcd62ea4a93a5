package compose

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"strings"
	"unicode/utf8"

	"github.com/compose-spec/compose-go/v2/dotenv"
	"github.com/compose-spec/compose-go/v2/template"
	"github.com/compose-spec/compose-go/v2/types"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// environment is the variables of a container.
type environment struct {
	values types.Mapping
	err    error // values then lacks the variables of env_file
}

// environmentOf combines a service's environment and env_file.
func (v *variables) environmentOf(s types.ServiceConfig, project types.Mapping, b *budget) environment {
	own := s.Environment.Resolve(project.Resolve).ToMapping()
	lookup := func(name string) (string, bool) {
		if value, ok := project[name]; ok {
			return value, true
		}
		return own.Resolve(name)
	}
	all := own.Clone()
	for _, file := range s.EnvFiles {
		data, err := readRegularFile(file.Path)
		switch missing := errors.Is(err, fs.ErrNotExist); {
		case missing && !bool(file.Required):
			continue
		case missing:
			err = fmt.Errorf("env file %s not found", file.Path)
		case file.Format != "" && file.Format != dotenv.DotEnv:
			err = fmt.Errorf("unsupported env_file format %q", file.Format)
		case err == nil:
			err = v.parseEnvFile(file.Path, data, all, lookup, b)
		}
		if err != nil {
			return environment{own, err}
		}
	}
	maps.Copy(all, own)
	return environment{values: all}
}

// readRegularFile reads a file that a project names. Opening a pipe could block.
func readRegularFile(path string) ([]byte, error) {
	if info, err := os.Stat(path); err == nil && !info.Mode().IsRegular() && path != os.DevNull {
		return nil, fmt.Errorf("%s is not a regular file", path)
	}
	return textfile.Read(path, maxFileBytes>>20)
}

var loneCR = regexp.MustCompile(`\r+([^\r\n])`)

// parseEnvFile adds the variables of a file to values. In their text, lookup takes precedence over
// values.
func (v *variables) parseEnvFile(path string, data []byte, values types.Mapping, lookup template.Mapping, b *budget) error {
	text, err := textfile.Decode(data)
	if err == nil {
		text = loneCR.ReplaceAllStringFunc(text, func(s string) string { return strings.ReplaceAll(s, "\r", "\n") })
		b.spent.values += 1 + max(strings.Count(text, "="), strings.Count(text, "\n"))
		err = b.spendOnTemplate(text, nil)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	limited := func(name string) (string, bool) {
		value, ok := lookup(name)
		if !ok {
			value, ok = values[name]
		}
		if b.spend(size{bytes: len(value)}) != nil {
			return "", true
		}
		return value, ok
	}
	before := values.Clone()
	err = v.tolerate(text, limited, func(lookup template.Mapping) error {
		clear(values)
		maps.Copy(values, before)
		return dotenv.ParseWithFormat(strings.NewReader(text), path, values, dotenv.LookupFn(lookup), dotenv.DotEnv)
	})
	switch b.spent.values += len(before) / cheapSteps; {
	case b.err() != nil:
		return fmt.Errorf("%s: %w", path, b.err())
	case err != nil:
		return withoutValues(err)
	case !utf8.Valid(data):
		if err := checkVariables(text, values); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
	}
	return nil
}
