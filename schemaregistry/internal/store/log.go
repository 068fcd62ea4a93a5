package store

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/partitionlog"
)

// The log has the JSON records that Confluent's registry writes, so a dump of its topic can be
// loaded. internal/broker/datadir/FORMAT.md lists them.

type record = partitionlog.Record

type recordKey struct {
	Type    string  `json:"keytype"`
	Subject *string `json:"subject"`
	Version int     `json:"version,omitempty"`
	Magic   int     `json:"magic"`
}

type deletion struct {
	Subject string `json:"subject"`
	Version int    `json:"version"` // this one and all before it
}

type modeValue struct {
	Mode Mode `json:"mode"`
}

// counter keeps an ID from being used again after compaction has removed its last record.
type counter struct {
	MaxID int `json:"maxId"`
}

// newRecord returns a tombstone if value is nil. An empty subject means the global setting.
func newRecord(keyType, subject string, number int, value any) (r record) {
	key := recordKey{Type: keyType, Version: number}
	if subject != "" {
		key.Subject = &subject
	}
	if keyType == "SCHEMA" {
		key.Magic = 1
	}
	r.Key, _ = json.Marshal(key) // these types always marshal
	if value != nil {
		r.Value, _ = json.Marshal(value)
	}
	return r
}

func schemaRecord(e Entry) record {
	e.GUID = ""
	return newRecord("SCHEMA", e.Subject, e.Version, e)
}

func (v *version) tombstone() record { return newRecord("SCHEMA", v.subject, v.number, nil) }

func (s *Store) counterRecord() record { return newRecord("NOOP", "max-id", 0, counter{s.maxID}) }

// write stores records and applies them.
func (s *Store) write(records ...record) error {
	if s.closed {
		return Errorf(StoreFailed, "The registry is closed")
	}
	if s.log == nil {
		for _, r := range records {
			if err := s.apply(r); err != nil {
				return err
			}
		}
		return nil
	}
	err := s.sync()
	if err == nil {
		// The log is read after a failure too, because it may hold some of the records.
		err = cmp.Or(s.log.Append(records), s.sync())
	}
	if err != nil {
		return Errorf(StoreFailed, "Error in the backend data store: %v", err)
	}
	return nil
}

// sync applies the new records of the log. If the topic was deleted or has lost records, sync
// writes the state again, because clients cache IDs.
func (s *Store) sync() error {
	if s.log == nil || s.closed {
		return nil
	}
	end, err := s.log.Position()
	if err == nil && end.History == s.position.History {
		return s.catchUp(end)
	}
	if err := s.log.Open(); err != nil {
		return err
	}
	if end, err = s.log.Position(); err != nil {
		return err
	}
	stale, err := s.log.Read(0)
	if err != nil {
		return err
	}
	// The records that remain may have lost their tombstones.
	stale = slices.DeleteFunc(stale, func(r record) bool { return r.Value == nil || !json.Valid(r.Key) })
	for i, r := range stale {
		stale[i] = record{Key: r.Key}
	}
	if err := s.log.Append(append(stale, s.snapshot()...)); err != nil {
		return err
	}
	s.position = end
	return nil
}

// catchUp stops at a record that it cannot read. Writes then fail, because the record may hold an
// ID or a version that they would reuse.
func (s *Store) catchUp(end schemas.Position) error {
	if end.End <= s.position.End {
		return nil
	}
	records, err := s.log.Read(s.position.End)
	if err != nil {
		return err
	}
	for _, r := range records {
		if err := s.apply(r); err != nil {
			return fmt.Errorf("the record at offset %d of topic %s is invalid: %w", r.Offset, schemas.Topic, err)
		}
		s.position.End = r.Offset + 1
	}
	s.position.End = max(s.position.End, end.End)
	return nil
}

func (s *Store) apply(r record) error {
	var key recordKey
	if err := json.Unmarshal(r.Key, &key); err != nil || key.Type == "" {
		return errors.New(`its key is not a JSON object with a "keytype"`)
	}
	var name string
	if key.Subject != nil {
		name = *key.Subject
	}
	switch key.Type {
	case "SCHEMA":
		return s.applySchema(versionKey{name, key.Version}, r.Value)
	case "DELETE_SUBJECT":
		return decodeValue(r.Value, func(d deletion) {
			for _, v := range s.versionsOf(name) {
				s.setDeleted(v, v.deleted || v.number <= d.Version)
			}
		})
	case "CLEAR_SUBJECT":
		for _, v := range slices.Backward(slices.Clone(s.versionsOf(name))) {
			if v.deleted && r.Value != nil {
				s.remove(v.versionKey)
			}
		}
	case "CONFIG":
		delete(s.configs, name)
		return decodeValue(r.Value, func(c Config) { s.configs[name] = c })
	case "MODE":
		delete(s.modes, name)
		return decodeValue(r.Value, func(m modeValue) { s.modes[name] = m.Mode })
	case "NOOP":
		return decodeValue(r.Value, func(c counter) { s.maxID = max(s.maxID, c.MaxID) })
	}
	return nil
}

// decodeValue calls use unless the value is a tombstone.
func decodeValue[T any](data []byte, use func(T)) error {
	var value T
	if len(data) == 0 {
		return nil
	}
	if err := json.Unmarshal(data, &value); err != nil {
		return err
	}
	use(value)
	return nil
}

func (s *Store) applySchema(key versionKey, value []byte) error {
	if len(value) == 0 {
		s.remove(key)
		return nil
	}
	var e Entry
	if err := json.Unmarshal(value, &e); err != nil {
		return err
	}
	if _, err := SubjectName(key.subject); errors.Is(err, ErrContexts) {
		return err
	}
	if key.subject == "" || !validNumber(key.number) || !validNumber(e.ID) {
		return errors.New("it needs a subject, a version and an ID")
	}
	e.Type = cmp.Or(e.Type, Avro)
	if def := s.byID[e.ID]; def != nil && !def.is(e.Type, e.guid()) {
		return fmt.Errorf("another schema already has the ID %d", e.ID)
	}
	s.put(key, e.ID, e.Schema, e.Deleted)
	return nil
}

// snapshot returns records that restore the whole state.
func (s *Store) snapshot() []record {
	records := []record{s.counterRecord()}
	for _, name := range slices.Sorted(maps.Keys(s.subjects)) {
		for _, v := range s.versionsOf(name) {
			records = append(records, schemaRecord(v.entry()))
		}
	}
	for _, name := range slices.Sorted(maps.Keys(s.configs)) {
		records = append(records, newRecord("CONFIG", name, 0, s.configs[name]))
	}
	for _, name := range slices.Sorted(maps.Keys(s.modes)) {
		records = append(records, newRecord("MODE", name, 0, modeValue{s.modes[name]}))
	}
	return records
}
