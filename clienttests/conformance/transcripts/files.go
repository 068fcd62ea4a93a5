package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// loadScenarios reads the named files, and the JSON files below the named directories. The ID of a
// scenario is its path relative to golden, without the extension. It is an error to find none.
func loadScenarios(golden string, paths ...string) ([]*Scenario, error) {
	golden, err := filepath.Abs(golden)
	if err != nil {
		return nil, err
	}
	var all []*Scenario
	for _, root := range paths {
		err := filepath.WalkDir(root, func(file string, _ fs.DirEntry, err error) error {
			if err != nil || filepath.Ext(file) != ".json" {
				return err
			}
			sc := &Scenario{file: file, id: file}
			if sc.raw, err = os.ReadFile(file); err != nil {
				return err
			}
			d := json.NewDecoder(bytes.NewReader(sc.raw))
			d.DisallowUnknownFields()
			if err := d.Decode(sc); err != nil {
				return fmt.Errorf("%s: %w", file, err)
			}
			if abs, err := filepath.Abs(file); err == nil {
				sc.id = strings.TrimPrefix(abs, golden+string(filepath.Separator))
			}
			sc.id = filepath.ToSlash(strings.TrimSuffix(sc.id, ".json"))
			all = append(all, sc)
			return nil
		})
		if err != nil {
			return nil, err
		}
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no scenarios in %s", strings.Join(paths, " "))
	}
	return all, nil
}

// save writes the scenario with short objects on one line, so that a transcript stays readable.
func (sc *Scenario) save() error {
	var b bytes.Buffer
	enc := json.NewEncoder(&b)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(sc); err != nil {
		return err
	}
	j, err := tree.Parse(b.Bytes())
	if err != nil {
		return err
	}
	var o strings.Builder
	pretty(&o, j, 0)
	o.WriteByte('\n')
	return os.WriteFile(sc.file, []byte(o.String()), 0o644)
}

func pretty(o *strings.Builder, j any, depth int) {
	one := tree.Flat(j)
	if len(one)+2*depth <= 110 && depth > 1 {
		o.WriteString(one)
		return
	}
	in := strings.Repeat("  ", depth+1)
	switch x := j.(type) {
	case *tree.Object:
		if len(x.Keys) == 0 {
			o.WriteString("{}")
			return
		}
		o.WriteString("{\n")
		for i, k := range x.Keys {
			o.WriteString(in + tree.Flat(k) + ": ")
			pretty(o, x.Values[k], depth+1)
			if i < len(x.Keys)-1 {
				o.WriteByte(',')
			}
			o.WriteByte('\n')
		}
		o.WriteString(strings.Repeat("  ", depth) + "}")
	case []any:
		if len(x) == 0 {
			o.WriteString("[]")
			return
		}
		o.WriteString("[\n")
		for i := range x {
			o.WriteString(in)
			pretty(o, x[i], depth+1)
			if i < len(x)-1 {
				o.WriteByte(',')
			}
			o.WriteByte('\n')
		}
		o.WriteString(strings.Repeat("  ", depth) + "]")
	default:
		o.WriteString(one)
	}
}
