package files

import (
	"bytes"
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

var typeByExtension = map[string]string{".avsc": store.Avro, ".avro": store.Avro, ".proto": store.Protobuf, ".json": store.JSON}

const extensions = ".avsc, .avro, .proto or .json"

func typeOf(path string) string { return typeByExtension[strings.ToLower(filepath.Ext(path))] }

var errAvroData = errors.New("it has Avro data, not a schema")

// mayHaveData reports whether a file ends in .avro, as Avro's data files in binary or in JSON do too.
func mayHaveData(path string) bool { return strings.EqualFold(filepath.Ext(path), ".avro") }

// hasAvroData reports whether a file has data. It leaves other errors to the file's registration.
func hasAvroData(path string) bool {
	if !mayHaveData(path) {
		return false
	}
	_, err := read(path)
	return err == errAvroData
}

func isAvroSchema(text []byte) bool {
	text = bytes.TrimSpace(text)
	definesType := bytes.IndexAny(text, "{[/") == 0 && bytes.Contains(text, []byte(`"type"`))
	namesTypes := bytes.IndexAny(text, `"[`) == 0 && json.Valid(text)
	return definesType || namesTypes
}

// expand returns the schema files in a directory and below it, except hidden ones and Avro data.
func expand(dir string) (paths []string, err error) {
	err = fs.WalkDir(os.DirFS(dir), ".", func(path string, e fs.DirEntry, err error) error {
		switch hidden := err == nil && path != "." && strings.HasPrefix(e.Name(), "."); {
		case err != nil:
			return err
		case hidden && e.IsDir():
			return fs.SkipDir
		case !hidden && !e.IsDir() && typeOf(path) != "" && !hasAvroData(filepath.Join(dir, path)):
			paths = append(paths, filepath.Join(dir, path))
		}
		return nil
	})
	if err == nil && len(paths) == 0 {
		err = errors.New("the directory has no schema in a " + extensions + " file")
	}
	return paths, err
}

// read returns the schema in a file. It accepts a byte order mark, and UTF-16 with such a mark.
func read(path string) (store.Schema, error) {
	schema := store.Schema{Type: typeOf(path)}
	if info, err := os.Stat(path); err != nil {
		return schema, errors.Unwrap(err)
	} else if !info.Mode().IsRegular() || schema.Type == "" {
		return schema, errors.New("it is not a file whose name ends in " + extensions)
	}
	f, err := os.Open(path)
	if err != nil {
		return schema, errors.Unwrap(err)
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(textfile.NewReader(f), format.MaxSchemaBytes+1))
	switch {
	case mayHaveData(path) && !isAvroSchema(text):
		return schema, errAvroData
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
