package wire

import (
	"fmt"
	"math"
	"reflect"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// CheckEncodable returns an error that names the first string in a message that exceeds the
// protocol's limit of 32767 bytes. For such a message, AppendTo returns nil.
func CheckEncodable(message any) error {
	if path, size := overlong(reflect.ValueOf(message)); size > 0 {
		return fmt.Errorf("the string %s has %d bytes; the protocol allows %d", path[min(1, len(path)):], size, math.MaxInt16)
	}
	return nil
}

// overlong returns the path and size of the first string that is too long, or a size of 0.
func overlong(v reflect.Value) (path string, size int) {
	switch v.Kind() {
	case reflect.Pointer:
		return overlong(v.Elem())
	case reflect.String:
		if v.Len() > math.MaxInt16 {
			return "", v.Len()
		}
	case reflect.Slice:
		if v.Len() == 0 || !hasStrings(v.Type().Elem()) {
			break
		}
		for i := range v.Len() {
			if path, size = overlong(v.Index(i)); size > 0 {
				return fmt.Sprintf("[%d]%s", i, path), size
			}
		}
	case reflect.Struct:
		for i := range v.NumField() {
			if path, size = overlong(v.Field(i)); size > 0 {
				return "." + v.Type().Field(i).Name + path, size
			}
		}
	}
	return "", 0
}

var typesWithStrings concurrent.Map // reflect.Type to bool

// hasStrings reports whether a type can contain a string. It lets overlong skip lists of
// partitions, which make up most of a large message.
func hasStrings(t reflect.Type) bool {
	if known, ok := typesWithStrings.Load(t); ok {
		return known.(bool)
	}
	has := t.Kind() == reflect.String
	switch t.Kind() {
	case reflect.Pointer, reflect.Slice:
		has = hasStrings(t.Elem())
	case reflect.Struct:
		for i := 0; i < t.NumField() && !has; i++ {
			has = hasStrings(t.Field(i).Type)
		}
	}
	typesWithStrings.Store(t, has)
	return has
}
