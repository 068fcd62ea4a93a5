package acl

import (
	"fmt"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/collections/sorted"
)

// Store holds ACLs. It is safe for concurrent use, and lookups take no lock. The zero value is empty.
type Store struct {
	byResource    concurrent.Map            // Resource to []ACL; published elements never change
	prefixLengths concurrent.Pointer[[]int] // of every prefix ever stored, ascending
	version       atomic.Uint64

	mu       sync.Mutex // serializes changes
	all      map[ACL]struct{}
	onChange []func(added, removed []ACL)
	onAdd    func(acls []ACL)
}

// OnAdd sets a function that runs after each Add with all its ACLs, including those that existed.
// It must be called before the store is shared.
func (s *Store) OnAdd(fn func(acls []ACL)) { s.onAdd = fn }

// OnChange registers fn to run after each Add or Remove that changed something, on the goroutine
// that made the change. fn may call Export.
func (s *Store) OnChange(fn func(added, removed []ACL)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.onChange = append(s.onChange, fn)
}

// Version returns a number that grows with every change.
func (s *Store) Version() uint64 { return s.version.Load() }

// Export returns all ACLs, sorted by resource.
func (s *Store) Export() List {
	s.mu.Lock()
	defer s.mu.Unlock()
	return sorted.KeysFunc(s.all, compare)
}

// Restore replaces all ACLs without calling the OnChange functions. If an ACL is invalid, nothing
// changes.
func (s *Store) Restore(acls []ACL) error {
	if err := validateAll(acls); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	clear(s.all)
	s.byResource.Clear()
	s.insert(acls)
	s.version.Add(1)
	return nil
}

// Add stores the ACLs that are new. If an ACL is invalid, nothing changes.
func (s *Store) Add(acls ...ACL) error {
	if err := validateAll(acls); err != nil {
		return err
	}
	s.mu.Lock()
	added, hooks := s.insert(acls), s.onChange
	s.mu.Unlock()
	if s.onAdd != nil {
		s.onAdd(acls)
	}
	s.changed(hooks, added, nil)
	return nil
}

// Has reports whether the store holds exactly this ACL.
func (s *Store) Has(a ACL) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, ok := s.all[a]
	return ok
}

// Remove deletes ACLs and ignores those that do not exist.
func (s *Store) Remove(acls ...ACL) {
	var removed []ACL
	affected := map[Resource]bool{}
	s.mu.Lock()
	for _, a := range acls {
		if _, ok := s.all[a]; ok {
			delete(s.all, a)
			removed, affected[a.Resource] = append(removed, a), true
		}
	}
	gone := func(a ACL) bool { _, ok := s.all[a]; return !ok }
	for r := range affected {
		if rest := slices.DeleteFunc(slices.Clone(s.of(r)), gone); len(rest) > 0 {
			s.byResource.Store(r, rest)
		} else {
			s.byResource.Delete(r)
		}
	}
	hooks := s.onChange
	s.mu.Unlock()
	s.changed(hooks, nil, removed)
}

func validateAll(acls []ACL) error {
	for _, a := range acls {
		if err := Validate(a); err != nil {
			return fmt.Errorf("ACL %.200q: %w", a, err)
		}
	}
	return nil
}

func (s *Store) insert(acls []ACL) (added []ACL) {
	if s.all == nil {
		s.all = map[ACL]struct{}{}
	}
	for _, a := range acls {
		if _, ok := s.all[a]; ok {
			continue
		}
		s.all[a], added = struct{}{}, append(added, a)
		s.byResource.Store(a.Resource, append(s.of(a.Resource), a))
		n := len(a.Resource.Name)
		if at, known := slices.BinarySearch(s.lengths(), n); a.Resource.Prefixed && !known {
			lengths := slices.Insert(slices.Clone(s.lengths()), at, n)
			concurrent.Store(&s.prefixLengths, &lengths)
		}
	}
	return added
}

func (s *Store) changed(hooks []func(added, removed []ACL), added, removed []ACL) {
	if len(added)+len(removed) == 0 {
		return
	}
	s.version.Add(1)
	for _, fn := range hooks {
		fn(added, removed)
	}
}

func (s *Store) of(r Resource) []ACL {
	v, _ := s.byResource.Load(r)
	acls, _ := v.([]ACL)
	return acls
}

func (s *Store) lengths() []int {
	if p := concurrent.Load(&s.prefixLengths); p != nil {
		return *p
	}
	return nil
}

// visit calls fn for every ACL that matches the named resource.
func (s *Store) visit(t ResourceType, name string, fn func(*ACL)) {
	each := func(r Resource) {
		acls := s.of(r)
		for i := range acls {
			fn(&acls[i])
		}
	}
	each(Resource{Type: t, Name: name})
	each(Resource{Type: t, Name: Wildcard})
	for _, n := range s.lengths() {
		if n > len(name) {
			break
		}
		each(Resource{Type: t, Name: name[:n], Prefixed: true})
	}
}
