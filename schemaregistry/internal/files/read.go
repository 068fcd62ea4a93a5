package files

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/internal/text/textfile"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

var typeByExtension = map[string]string{".avsc": store.Avro, ".proto": store.Protobuf, ".json": store.JSON}

func typeOf(path string) string { return typeByExtension[strings.ToLower(filepath.Ext(path))] }

// expand returns the schema files in a directory and below it, except hidden ones.
func expand(dir string) (paths []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		switch hidden := err == nil && path != "." && strings.HasPrefix(e.Name(), "."); {
		case err != nil:
			return err
		case hidden && e.IsDir():
			return fs.SkipDir
		case !hidden && !e.IsDir() && typeOf(path) != "":
			paths = append(paths, filepath.Join(dir, path))
		}
		return nil
	})
	if err == nil && len(paths) == 0 {
		err = errors.New("the directory has no .avsc, .proto or .json file")
	}
	return paths, err
}

// read returns the schema in a file. It accepts a byte order mark, and UTF-16 with such a mark.
func read(path string) (store.Schema, error) {
	schema := store.Schema{Type: typeOf(path)}
	if info, err := os.Stat(path); err != nil {
		return schema, errors.Unwrap(err)
	} else if !info.Mode().IsRegular() || schema.Type == "" {
		return schema, errors.New("it is not a file whose name ends in .avsc, .proto or .json")
	}
	f, err := os.Open(path)
	if err != nil {
		return schema, errors.Unwrap(err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), format.MaxSchemaBytes+1))
	switch {
	case err != nil:
		return schema, err
	case len(text) > format.MaxSchemaBytes:
		return schema, fmt.Errorf("the schema has more than %d MiB", format.MaxSchemaBytes>>20)
	case !utf8.Valid(text):
		return schema, errors.New("the text is not UTF-8; save the file as UTF-8")
	}
	// No JSON Schema has the type "record", and people also keep Avro in .json files.
	var top struct{ Type any }
	if schema.Type == store.JSON && json.Unmarshal(text, &top) == nil && top.Type == "record" {
		schema.Type = store.Avro
	}
	schema.Text = strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(string(text))
	return schema, nil
}
