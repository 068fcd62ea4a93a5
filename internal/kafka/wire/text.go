package wire

import (
	"fmt"
	"math"
	"reflect"

	"github.com/fakekafka/fakekafka/internal/kafka/javatext"
)

// sanitizeString decodes b with [javatext.Of], for use in a response or a record. Replacing invalid
// UTF-8 can triple the length, so it returns an error if the result exceeds the protocol's limit.
//
// Kafka fails only when it writes such a string. The client then gets no response, or one that is
// unrelated to its request.
func sanitizeString(b []byte) (string, error) {
	s := javatext.Of(b)
	if len(s) > math.MaxInt16 {
		return "", fmt.Errorf("a string of %d bytes that is not UTF-8 takes %d bytes as text; Kafka writes none longer than %d", len(b), len(s), math.MaxInt16)
	}
	return s, nil
}

// sanitizeStrings applies [sanitizeString] to every string in a decoded request.
func sanitizeStrings(v reflect.Value) (err error) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			return sanitizeStrings(v.Elem())
		}
	case reflect.String:
		var s string
		s, err = sanitizeString([]byte(v.String()))
		if err == nil {
			v.SetString(s)
		}
	case reflect.Slice:
		switch v.Type().Elem().Kind() {
		case reflect.Struct, reflect.String, reflect.Pointer:
			for i := 0; i < v.Len() && err == nil; i++ {
				err = sanitizeStrings(v.Index(i))
			}
		}
	case reflect.Struct:
		for i := 0; i < v.NumField() && err == nil; i++ {
			if f := v.Field(i); f.CanSet() {
				err = sanitizeStrings(f)
			}
		}
	}
	return err
}
