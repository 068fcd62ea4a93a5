package kgotest

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kgo"
)

// atLeast1225 reports whether franz-go is 1.22.5 or later. A test binary does not record its modules'
// versions, so a field of that release identifies it.
func atLeast1225() bool {
	_, ok := reflect.TypeFor[kgo.Record]().FieldByName("contextFromProduce")
	return ok
}
