package protocol

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// This file splits requests that name several topics, partitions or groups. kmsg has the same field
// names in every API and version, so one traversal by reflection serves them all.

// Resource is the smallest entry of a request that has its own result: a partition, a topic if the
// API lists no partitions, or one of several groups.
type Resource struct {
	Parent      int // the index of its group or transaction in the request; 0 if there is only one
	Grouped     bool
	Group       string // set if Grouped
	OfTopic     bool
	Topic       string // empty if the topic is given by ID
	ID          [16]byte
	OfPartition bool
	Partition   int32
}

// RequestLists are the fields, at any depth of a request, that hold resources or further lists.
var RequestLists = []string{"Groups", "GroupIDs", "CoordinatorKeys", "Transactions", "Markers", "Dirs", "Topics", "TopicNames", "Partitions", "Resources"}

// listsIn caches the []listField of each struct type.
var listsIn concurrent.Map

// listField pairs an index of RequestLists with the index of a struct field.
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

// Filter returns a copy of a request with the resources for which keep returns true, and their
// number. A topic with an empty list of partitions is not a resource. It stays only if keepEmpty is
// set.
func Filter(req kmsg.Request, keepEmpty bool, keep func(*Resource) bool) (kmsg.Request, int) {
	p := reflect.New(reflect.TypeOf(req).Elem())
	p.Elem().Set(reflect.ValueOf(req).Elem())
	_, kept := keepIn(p.Elem(), Resource{}, keepEmpty, keep)
	return p.Interface().(kmsg.Request), kept
}

// keepIn replaces the lists of a struct with their filtered copies. It returns the number of
// resources before and after filtering.
func keepIn(v reflect.Value, parent Resource, keepEmpty bool, keep func(*Resource) bool) (had, kept int) {
	for _, f := range listsOf(v.Type()) {
		name, list := RequestLists[f.list], v.Field(f.field)
		if list.Len() == 0 {
			continue
		}
		rest := reflect.MakeSlice(list.Type(), 0, 0)
		for i := range list.Len() {
			// Copy the element, because its own lists change. Records and other bytes stay shared.
			o := reflect.New(list.Type().Elem()).Elem()
			o.Set(list.Index(i))
			e := parent
			inner := enter(&e, name, i, o)
			if inner {
				h, k := keepIn(o, e, keepEmpty, keep)
				had, kept = had+h, kept+k
				if k > 0 || h == 0 && keepEmpty && name != "Groups" {
					rest = reflect.Append(rest, o)
				}
				if h > 0 || name != "Groups" { // a group without topics is itself a resource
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

// enter adds element i of a list to the resource's description. It reports whether the element
// contains further resources. As a method, it would make importers compile reflect's generics.
func enter(e *Resource, list string, i int, o reflect.Value) (inner bool) {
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

// textIn returns the value of a string or *string field, or "" if it is missing or nil.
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

// ResourceError returns the error that has been chosen for a resource, or NONE.
type ResourceError func(*Resource) wire.Code
