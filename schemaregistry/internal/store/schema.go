package store

import (
	"crypto/md5"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// The names of the schema languages.
const (
	Avro     = "AVRO"
	JSON     = "JSON"
	Protobuf = "PROTOBUF"
)

// Schema has the fields that make up a schema's identity.
type Schema struct {
	Type       string              `json:"schemaType,omitempty"`
	References []schemas.Reference `json:"references,omitempty"`
	Metadata   *Metadata           `json:"metadata,omitempty"`
	Text       string              `json:"schema"`
}

// Metadata is stored with a schema for its clients.
type Metadata struct {
	Tags       map[string][]string `json:"tags,omitempty"`
	Properties map[string]string   `json:"properties,omitempty"`
	Sensitive  []string            `json:"sensitive,omitempty"`
}

// Entry is one version of a subject. Where only an ID was asked for, it has no subject and version.
type Entry struct {
	Subject string `json:"subject,omitempty"`
	Version int    `json:"version,omitempty"`
	ID      int    `json:"id"`
	GUID    string `json:"guid,omitempty"`
	Schema
	Deleted bool `json:"deleted,omitempty"`
}

func (d *definition) entry() Entry { return Entry{ID: d.id, GUID: d.guid.String(), Schema: d.Schema} }

func (v *version) entry() Entry {
	e := v.def.entry()
	e.Subject, e.Version, e.Deleted = v.subject, v.number, v.deleted
	return e
}

// is reports whether a definition has a schema. The GUID does not cover the language.
func (d *definition) is(schemaType string, guid GUID) bool {
	return d.Type == schemaType && d.guid == guid
}

// GUID is the digest of a schema.
type GUID [16]byte

func (s Schema) guid() GUID {
	data := []byte(s.Text)
	for _, ref := range s.References {
		data = binary.BigEndian.AppendUint32(append(append(data, ref.Name...), ref.Subject...), uint32(ref.Version))
	}
	if metadata, _ := json.Marshal(s.Metadata); s.Metadata != nil && string(metadata) != "{}" {
		data = append(data, metadata...)
	}
	return md5.Sum(data)
}

func (g GUID) String() string {
	return fmt.Sprintf("%x-%x-%x-%x-%x", g[:4], g[4:6], g[6:8], g[8:10], g[10:])
}

// ParseGUID parses the result of [GUID.String].
func ParseGUID(text string) (GUID, error) {
	data, err := hex.DecodeString(strings.ReplaceAll(text, "-", ""))
	if err != nil || len(data) != len(GUID{}) {
		return GUID{}, Errorf(SchemaNotFound, "Schema %.60q not found: it is not a GUID", text)
	}
	return GUID(data), nil
}
