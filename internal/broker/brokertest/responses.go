package brokertest

import (
	"reflect"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/kafka/wire"
)

// ErrorCodes returns the error codes other than NONE at all levels of a response, in field order.
func ErrorCodes(resp kmsg.Response) []wire.Code {
	var codes []wire.Code
	var walk func(reflect.Value)
	walk = func(v reflect.Value) {
		switch v.Kind() {
		case reflect.Pointer:
			if !v.IsNil() {
				walk(v.Elem())
			}
		case reflect.Slice:
			for i := range v.Len() {
				walk(v.Index(i))
			}
		case reflect.Struct:
			for i := range v.NumField() {
				f := v.Type().Field(i)
				if f.Type.Kind() != reflect.Int16 || !strings.HasSuffix(f.Name, "ErrorCode") {
					walk(v.Field(i))
				} else if code := wire.Code(v.Field(i).Int()); code != wire.None {
					codes = append(codes, code)
				}
			}
		}
	}
	walk(reflect.ValueOf(resp))
	return codes
}
