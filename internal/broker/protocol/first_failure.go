package protocol

import (
	"cmp"
	"reflect"
	"slices"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// Failure is an error in a response.
type Failure struct {
	Code      wire.Code
	Message   string
	Name      string   // of the topic, group or other resource; "" if the response names none
	TopicID   [16]byte // newer versions have it instead of the name
	Partition int32    // -1 for none
}

// FirstFailure returns the first error at any level of a response, which is a pointer to a struct or
// nil. The Code is NONE if there is no error. It allocates only when it first sees a type.
func FirstFailure(resp any) Failure {
	f := Failure{Partition: -1}
	v := reflect.Indirect(reflect.ValueOf(resp))
	if v.Kind() != reflect.Struct {
		return f
	}
	l, ok := layouts.Load(v.Type())
	if !ok {
		l, _ = layouts.LoadOrStore(v.Type(), layoutOf(v.Type()))
	}
	l.(*layout).find(v, &f)
	return f
}

var layouts sync.Map // *layout by reflect.Type

// layout has the indexes of the fields of a struct that FirstFailure reads.
type layout struct {
	index    int // of the struct, or of its slice, in the parent
	codes    []int
	details  []int
	children []*layout // only those that can contain an error
}

var detailFields = strings.Fields("ErrorMessage AcknowledgeErrorMessage Partition TopicID Topic Group GroupID Key ResourceName TransactionalID")

func layoutOf(t reflect.Type) *layout {
	l := new(layout)
	for i := range t.NumField() {
		field := t.Field(i)
		inner := field.Type
		if inner.Kind() == reflect.Slice {
			inner = inner.Elem()
		}
		switch {
		case !field.IsExported():
		case strings.HasSuffix(field.Name, "ErrorCode") && field.Type.Kind() == reflect.Int16:
			l.codes = append(l.codes, i)
		case slices.Contains(detailFields, field.Name):
			l.details = append(l.details, i)
		case inner.Kind() == reflect.Struct:
			if child := layoutOf(inner); len(child.codes)+len(child.children) > 0 {
				child.index, l.children = i, append(l.children, child)
			}
		}
	}
	return l
}

// find searches a struct or a slice of structs, and reports whether it has set f.
func (l *layout) find(v reflect.Value, f *Failure) bool {
	if v.Kind() == reflect.Slice {
		for i := range v.Len() {
			if l.find(v.Index(i), f) {
				return true
			}
		}
		return false
	}
	for _, i := range l.codes {
		// OPERATION_NOT_ATTEMPTED only says that another entry has an error.
		if code := wire.Code(v.Field(i).Int()); code != wire.None && code != wire.OperationNotAttempted {
			f.Code = code
			l.readDetails(v, f)
			return true
		}
	}
	for _, child := range l.children {
		if child.find(v.Field(child.index), f) {
			l.readDetails(v, f)
			return true
		}
	}
	return false
}

// readDetails completes f. Inner structs come first, and their values win.
func (l *layout) readDetails(v reflect.Value, f *Failure) {
	for _, i := range l.details {
		switch field := reflect.Indirect(v.Field(i)); {
		case field.Kind() == reflect.Int32:
			f.Partition = int32(field.Int())
		case field.Kind() == reflect.Array && field.CanAddr():
			copy(f.TopicID[:], field.Bytes())
		case field.Kind() != reflect.String:
		case strings.HasSuffix(v.Type().Field(i).Name, "Message"):
			f.Message = cmp.Or(f.Message, field.String())
		case f.Name == "" && f.TopicID == [16]byte{}:
			f.Name = field.String()
		}
	}
}
