// Package files registers schemas from the user's files, each after the files that it refers to.
package files

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// Register adds a schema to a subject.
type Register func(subject string, schema store.Schema) (store.Entry, error)

type file struct {
	path     string // as the user would write it
	absolute string
	schema   store.Schema
	needs    []string // reference names
	targets  []*file  // one for each of needs, or nil for a Protobuf import that no file has

	subject    string // the first that the user gave, or empty
	referredAs string
	entry      *store.Entry // set once the file is registered
	visiting   bool
}

// request is one argument, or one file of a directory.
type request struct {
	subject string
	*file
}

type loader struct {
	languages map[string]format.Language
	register  Register

	files    []*file
	byPath   map[string]*file   // by absolute path
	byBase   map[string][]*file // by the last element of the path
	definers map[string][]*file // by the names that they define
}

// Load registers files, directories and arguments of the form SUBJECT=FILE, in their order. It
// reads all files and finds all references before it registers any.
func Load(args []string, languages map[string]format.Language, register Register) error {
	l := &loader{
		languages: languages, register: register,
		byPath: map[string]*file{}, byBase: map[string][]*file{}, definers: map[string][]*file{},
	}
	var requests []request
	for _, arg := range args {
		more, err := l.parseArgument(arg)
		if err != nil {
			return textfmt.Malformed(err)
		}
		requests = append(requests, more...)
	}
	for i := 0; i < len(l.files); i++ { // resolve may add files
		if err := l.resolve(l.files[i]); err != nil {
			return textfmt.Malformed(err)
		}
	}
	for _, r := range requests {
		if err := l.registerOnce(r.file); err != nil {
			return err
		}
		if r.subject != "" && r.subject != r.file.subject { // one file for several subjects
			if _, err := l.register(r.subject, r.schema); err != nil {
				return r.explain(err)
			}
		}
	}
	return nil
}

func (l *loader) parseArgument(arg string) (requests []request, err error) {
	subject, name, named := strings.Cut(arg, "=")
	// A subject may be a URL, but an error must not print the part after "?token=" alone.
	endsInParameter := strings.Contains(subject, "://") && strings.ContainsAny(subject, "?#")
	if _, err := os.Stat(arg); err == nil || !named || endsInParameter {
		subject, name = "", arg
	} else if subject == "" {
		return nil, fmt.Errorf("%s: the subject is empty", arg)
	}
	paths := []string{name}
	if info, err := os.Stat(name); err == nil && info.IsDir() && subject == "" {
		if paths, err = expand(name); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
	}
	for _, p := range paths {
		f, err := l.open(p)
		if err != nil {
			return nil, err
		}
		f.subject = cmp.Or(f.subject, subject)
		requests = append(requests, request{subject, f})
	}
	return requests, nil
}

func (l *loader) open(name string) (*file, error) {
	absolute, err := filepath.Abs(name)
	if f := l.byPath[absolute]; f != nil || err != nil {
		return f, err
	}
	f := &file{path: name, absolute: absolute}
	var defines []string
	if f.schema, err = read(name); err == nil {
		f.needs, defines, err = l.languages[f.schema.Type].Names(f.schema.Text)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	base := filepath.Base(name)
	l.files, l.byPath[absolute], l.byBase[base] = append(l.files, f), f, append(l.byBase[base], f)
	for _, defined := range defines {
		l.definers[defined] = append(l.definers[defined], f)
	}
	return f, nil
}

func (l *loader) resolve(f *file) error {
	for _, name := range f.needs {
		target, err := l.find(f, name)
		if errors.Is(err, errNoFile) && f.schema.Type == store.Protobuf {
			f.targets = append(f.targets, nil) // registration fails if the file uses its types
			continue
		}
		if f.schema.Type == store.JSON && (target == f || (errors.Is(err, errNoFile) && f.hasNameOf(name))) {
			err = errOwnFile
		}
		if err != nil {
			return fmt.Errorf("%s: the reference %.200q: %w", f.path, name, err)
		}
		f.targets, target.referredAs = append(f.targets, target), cmp.Or(target.referredAs, name)
	}
	return nil
}

var errNoFile = errors.New("no file has it; add that file or its directory")

// errOwnFile does not become a rewrite of the $ref, because a serializer must send the same schema.
var errOwnFile = errors.New(`a registry cannot resolve a schema's own file name; start the $ref with "#" instead, ` +
	`as in "#/definitions/Name" or "#" alone, or give the other file if it means another`)

// hasNameOf reports whether a path or a URL ends with the name of the file.
func (f *file) hasNameOf(reference string) bool {
	return path.Base(strings.TrimPrefix(reference, "file:")) == filepath.Base(f.path)
}

// find returns the file that a reference names. It never fetches a URL.
func (l *loader) find(from *file, name string) (*file, error) {
	var found []*file
	if from.schema.Type != store.JSON { // there, a file's name takes precedence over its $id
		found = l.definers[name]
	}
	isURL := strings.Contains(name, ":")
	if from.schema.Type != store.Avro && len(found) == 0 {
		// An import path starts at a root, which is the file's directory or one above it.
		for dir := filepath.Dir(from.absolute); !isURL; dir = filepath.Dir(dir) {
			if info, err := os.Stat(filepath.Join(dir, name)); err == nil && !info.IsDir() {
				return l.open(filepath.Join(dir, name))
			}
			if dir == filepath.Dir(dir) || from.schema.Type == store.JSON {
				break
			}
		}
		found = slices.DeleteFunc(slices.Clone(l.byBase[path.Base(name)]), func(f *file) bool {
			return f == from || !isURL && !strings.HasSuffix(filepath.ToSlash(f.absolute), "/"+name)
		})
	}
	if len(found) == 0 {
		found = l.definers[name]
	}
	switch len(found) {
	case 0:
		return nil, errNoFile
	case 1:
		return found[0], nil
	}
	return nil, fmt.Errorf("both %s and %s have it", found[0].path, found[1].path)
}

func (l *loader) registerOnce(f *file) error {
	if f.entry != nil {
		return nil
	}
	if f.visiting {
		return textfmt.Malformed(fmt.Errorf("%s: the file refers to itself through other files, which a registry cannot store", f.path))
	}
	f.visiting = true
	for i, target := range f.targets {
		if target == nil {
			continue
		}
		if err := l.registerOnce(target); err != nil {
			return err
		}
		f.schema.References = append(f.schema.References, schemas.Reference{Name: f.needs[i], Subject: target.entry.Subject, Version: target.entry.Version})
	}
	e, err := l.register(cmp.Or(f.subject, f.defaultSubject()), f.schema)
	if err != nil {
		return f.explain(err)
	}
	f.entry = &e
	return nil
}

// explain adds the path to a registration error, and the remedy if the error names an absent import.
func (f *file) explain(err error) error {
	if e, ok := errors.AsType[*store.Error](err); ok && (e.Code == store.InvalidSchema || e.Code == store.InvalidSubject) {
		err = textfmt.Malformed(err)
	}
	for i, name := range f.needs {
		if f.targets[i] == nil && strings.Contains(err.Error(), strconv.Quote(name)) {
			return fmt.Errorf("%s: %w: %w", f.path, err, errNoFile)
		}
	}
	return fmt.Errorf("%s: %w", f.path, err)
}

func (f *file) defaultSubject() string {
	stem := strings.TrimSuffix(filepath.Base(f.path), filepath.Ext(f.path))
	if schemas.IsTopicSubject(stem) {
		return stem
	}
	return cmp.Or(f.referredAs, schemas.Value.Subject(stem))
}
