package schemaregistry

import (
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/files"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/store"
)

// Register adds a schema to a subject as a client would, and returns its ID. The type is AVRO,
// PROTOBUF or JSON. For a schema with references, use [Registry.LoadFiles].
//
// In a scope, a subject that ends in -key or -value gets the prefix that its topic gets.
func (r *Registry) Register(subject, schemaType, schema string) (int, error) {
	r.mark.Helper()
	e, err := r.register(subject, store.Schema{Type: strings.ToUpper(schemaType), Text: schema})
	return e.ID, r.report(fmt.Sprintf("Register(%q)", subject), err)
}

// LoadFiles registers the schemas in .avsc, .avro, .proto and .json files. Each argument is a file, a
// directory to search, or SUBJECT=FILE. By default, orders.avsc and orders-value.avsc have the
// subject orders-value, and orders-key.avsc has the subject orders-key.
//
// A file that another one refers to is registered first. Its default subject is the name by which
// it is referred to. Imports and $ref targets need not be listed if they are found by their path.
func (r *Registry) LoadFiles(paths ...string) error {
	r.mark.Helper()
	return r.report("LoadFiles", files.Load(paths, languages, r.register))
}

func (r *Registry) register(subject string, schema store.Schema) (store.Entry, error) {
	subject, err := store.SubjectName(r.subjectName(subject))
	if err != nil {
		return store.Entry{}, err
	}
	return r.store.Register(subject, store.Registration{Schema: schema})
}

// subjectName adds a scope's prefix to the subject of a topic.
func (r *Registry) subjectName(subject string) string {
	if schemas.IsTopicSubject(subject) {
		return r.k.Name(subject)
	}
	return subject
}
