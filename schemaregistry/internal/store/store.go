// Package store holds a registry's subjects, schemas and settings, and applies the rules of
// Confluent's Schema Registry to them. State changes only through records in a log.
package store

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
)

// Latest stands for a subject's newest version that is not deleted.
const Latest = schemas.Latest

// Store is safe for concurrent use.
type Store struct {
	languages    map[string]format.Language
	defaultLevel Level
	lenientAvro  bool
	log          schemas.Log // nil keeps the state in memory only

	mu       sync.Mutex
	closed   bool
	position schemas.Position // of the next record to apply
	subjects map[string]*subject
	byID     map[int]*definition
	byGUID   map[GUID][]*definition // several after an import, or for several languages
	usedBy   map[versionKey]map[*version]bool
	configs  map[string]Config // the global one has the empty name
	modes    map[string]Mode
	maxID    int
	cache    parseCache
}

// definition is the schema that one ID stands for.
type definition struct {
	Schema
	id   int
	guid GUID
	uses map[string][]*version // by subject
}

type versionKey struct {
	subject string
	number  int
}

type version struct {
	versionKey
	def     *definition
	deleted bool
}

type subject struct {
	versions []*version // in ascending order
	live     int
	spellings
}

// Options are the settings that clients cannot change.
type Options struct {
	DefaultLevel     Level
	AllowInvalidAvro bool
	Memory           int64 // what the process may hold, or 0 for no limit
}

// Open reads the log and returns the store.
func Open(log schemas.Log, languages map[string]format.Language, o Options) (*Store, error) {
	s := &Store{
		languages: languages, defaultLevel: o.DefaultLevel, lenientAvro: o.AllowInvalidAvro, log: log,
		subjects: map[string]*subject{}, byID: map[int]*definition{}, byGUID: map[GUID][]*definition{},
		usedBy: map[versionKey]map[*version]bool{}, configs: map[string]Config{}, modes: map[string]Mode{},
		cache: newParseCache(o.Memory),
	}
	if log == nil {
		return s, nil
	}
	if err := log.Open(); err != nil {
		return nil, err
	}
	end, err := log.Position()
	if err != nil {
		return nil, err
	}
	s.position.History = end.History
	return s, s.catchUp(end)
}

// Close restores the log if it was deleted, and then leaves it alone. Reads continue to work, and
// writes fail.
func (s *Store) Close() {
	defer s.lock()()
	s.closed = true
}

// Types returns the names of the schema languages.
func (s *Store) Types() []string { return slices.Sorted(maps.Keys(s.languages)) }

// lock locks the store and applies the records that others have written. If the log is unavailable,
// reads use the state in memory, and the next write reports the error.
func (s *Store) lock() (unlock func()) {
	s.mu.Lock()
	_ = s.sync()
	s.cache.trim()
	return s.mu.Unlock
}

// index returns the position of a version, or where it would be inserted.
func (sub *subject) index(number int) (int, bool) {
	return slices.BinarySearchFunc(sub.versions, number, func(v *version, n int) int { return cmp.Compare(v.number, n) })
}

// version returns a version, also a deleted one, or nil. The subject may be nil.
func (sub *subject) version(number int) *version {
	if sub == nil {
		return nil
	}
	if i, ok := sub.index(number); ok {
		return sub.versions[i]
	}
	return nil
}

// latest returns the newest version that is not deleted, or nil. The subject may be nil.
func (sub *subject) latest() *version {
	if sub != nil && sub.live > 0 {
		for _, v := range slices.Backward(sub.versions) {
			if !v.deleted {
				return v
			}
		}
	}
	return nil
}

// put adds or replaces a version.
func (s *Store) put(key versionKey, id int, schema Schema, deleted bool) {
	if old := s.subjects[key.subject].version(key.number); old != nil && old.def.id == id {
		s.setDeleted(old, deleted)
		return
	}
	s.remove(key)
	def := s.byID[id]
	if def == nil {
		def = &definition{Schema: schema, id: id, guid: schema.guid(), uses: map[string][]*version{}}
		s.byID[id], s.byGUID[def.guid] = def, append(s.byGUID[def.guid], def)
		s.maxID = max(s.maxID, id)
	}
	sub := s.subjects[key.subject]
	if sub == nil {
		sub = new(subject)
		s.subjects[key.subject] = sub
	}
	v := &version{key, def, true}
	i, _ := sub.index(key.number)
	sub.versions, sub.unread = slices.Insert(sub.versions, i, v), append(sub.unread, v)
	def.uses[key.subject] = append(def.uses[key.subject], v)
	s.setDeleted(v, deleted)
	s.link(v)
}

func (s *Store) setDeleted(v *version, deleted bool) {
	if v.deleted == deleted {
		return
	}
	v.deleted = deleted
	if deleted {
		s.subjects[v.subject].live--
	} else {
		s.subjects[v.subject].live++
	}
}

// remove deletes a version permanently, and its ID if nothing else has it.
func (s *Store) remove(key versionKey) {
	sub := s.subjects[key.subject]
	v := sub.version(key.number)
	if v == nil {
		return
	}
	s.setDeleted(v, true)
	s.unlink(v)
	s.cache.stale = true
	i, _ := sub.index(key.number)
	if sub.versions = slices.Delete(sub.versions, i, i+1); len(sub.versions) == 0 {
		delete(s.subjects, key.subject)
	}
	def := v.def
	deleteFrom(def.uses, key.subject, v)
	if len(def.uses) == 0 {
		delete(s.byID, def.id)
		deleteFrom(s.byGUID, def.guid, def)
	}
}

// deleteFrom removes an element from a list in a map, and the list once it is empty.
func deleteFrom[K, V comparable](lists map[K][]V, key K, element V) {
	if lists[key] = slices.DeleteFunc(lists[key], func(v V) bool { return v == element }); len(lists[key]) == 0 {
		delete(lists, key)
	}
}
