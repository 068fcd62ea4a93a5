package protocol

import (
	"reflect"
	"sync"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/wire"
)

// Requests that name several topics, partitions or groups, taken apart. kmsg calls the same things by the same names in every API and version, so that one
// walk serves them all.

// Resource is the smallest thing in a request that is answered by itself: a partition; a topic, where no partitions are named; or one of several groups.
type Resource struct {
	Parent      int // which of the request's groups or transactions it is in; 0 where there is one
	Grouped     bool
	Group       string // if grouped
	OfTopic     bool
	Topic       string // or id
	ID          [16]byte
	OfPartition bool
	Partition   int32
}

// RequestLists are the fields of requests, and of what is in their lists, that hold entries or lists of them.
var RequestLists = []string{"Groups", "GroupIDs", "CoordinatorKeys", "Transactions", "Markers", "Dirs", "Topics", "TopicNames", "Partitions", "Resources"}

// listsIn are the RequestLists that a type of struct has, found once for each.
var listsIn sync.Map

// listField says which field is which list.
type listField struct{ list, field int }

func listsOf(t reflect.Type) []listField {
	if known, ok := listsIn.Load(t); ok {
		return known.([]listField)
	}
	var found []listField
	for i, name := range RequestLists {
		if f, has := t.FieldByName(name); has {
			found = append(found, listField{i, f.Index[0]})
		}
	}
	listsIn.Store(t, found)
	return found
}

// Filter is a copy of a request with the entries that keep takes, and how many these are. A topic without partitions has no entry; it stays if bare.
func Filter(req kmsg.Request, bare bool, keep func(*Resource) bool) (kmsg.Request, int) {
	p := reflect.New(reflect.TypeOf(req).Elem())
	p.Elem().Set(reflect.ValueOf(req).Elem())
	_, kept := keepIn(p.Elem(), Resource{}, bare, keep)
	return p.Interface().(kmsg.Request), kept
}

// keepIn replaces the lists of a struct by what is kept of them. It returns how many entries there were, and how many were kept.
func keepIn(v reflect.Value, around Resource, bare bool, keep func(*Resource) bool) (had, kept int) {
	for _, f := range listsOf(v.Type()) {
		name, list := RequestLists[f.list], v.Field(f.field)
		if list.Len() == 0 {
			continue
		}
		rest := reflect.MakeSlice(list.Type(), 0, 0)
		for i := range list.Len() {
			// A copy, for its own lists change. Records and other bytes are shared.
			o := reflect.New(list.Type().Elem()).Elem()
			o.Set(list.Index(i))
			e := around
			inner := e.enter(name, i, o)
			if inner {
				h, k := keepIn(o, e, bare, keep)
				had, kept = had+h, kept+k
				if k > 0 || h == 0 && bare && name != "Groups" {
					rest = reflect.Append(rest, o)
				}
				if h > 0 || name != "Groups" { // a group that is asked for as a whole is an entry
					continue
				}
			}
			had++
			if keep(&e) {
				kept++
				rest = reflect.Append(rest, o)
			}
		}
		list.Set(rest)
	}
	return had, kept
}

// enter describes what stands at i in a list. It reports whether the entries are inside of it.
func (e *Resource) enter(list string, i int, o reflect.Value) (inner bool) {
	switch list {
	case "Groups", "GroupIDs", "CoordinatorKeys":
		e.Parent, e.Grouped = i, true
		if o.Kind() == reflect.String {
			e.Group = o.String()
			return false
		}
		e.Group = textIn(o, "Group") + textIn(o, "GroupID")
		return true
	case "Transactions":
		e.Parent = i
		return true
	case "Topics":
		e.OfTopic = true
		e.Topic = textIn(o, "Topic")
		if id := o.FieldByName("TopicID"); id.IsValid() {
			e.ID = id.Interface().([16]byte)
		}
		return o.FieldByName("Partitions").IsValid()
	case "TopicNames":
		e.OfTopic, e.Topic = true, o.String()
	case "Resources":
		e.OfTopic = o.FieldByName("ResourceType").Int() == int64(kmsg.ConfigResourceTypeTopic)
		e.Topic = textIn(o, "ResourceName")
	case "Partitions":
		e.OfPartition = true
		if o.Kind() == reflect.Struct {
			o = o.FieldByName("Partition")
		}
		e.Partition = int32(o.Int())
	default: // Markers, Dirs
		return true
	}
	return false
}

// textIn is a field that is a string or a pointer to one, "" where there is none.
func textIn(v reflect.Value, field string) string {
	f := v.FieldByName(field)
	if f.IsValid() && f.Kind() == reflect.Pointer {
		f = f.Elem()
	}
	if !f.IsValid() {
		return ""
	}
	return f.String()
}

// ResourceError is the error of an entry that the test fails, NONE for others.
type ResourceError func(*Resource) wire.Code
