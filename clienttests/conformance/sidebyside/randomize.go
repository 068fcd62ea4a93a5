package main

import (
	"reflect"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// randomizeFields sets one or two fields of a request to random values.
func (g *gen) randomizeFields(q kmsg.Request) {
	for range pick(g.r, 1, 1, 1, 2) {
		var leaves []leaf
		collectLeaves(reflect.ValueOf(q).Elem(), "", true, &leaves)
		if len(leaves) == 0 {
			return
		}
		l := leaves[g.r.IntN(len(leaves))]
		g.fill(l.value, l.name, 1)
	}
}

type leaf struct {
	name  string
	value reflect.Value
}

// collectLeaves appends every field that may get a random value to out, in order.
func collectLeaves(v reflect.Value, name string, top bool, out *[]leaf) {
	switch v.Kind() {
	case reflect.Struct:
		for i := range v.NumField() {
			f := v.Type().Field(i)
			if !f.IsExported() || (top && f.Name == "Version") || timeoutFields[f.Name] {
				continue
			}
			if v.Field(i).Type() == reflect.TypeFor[kmsg.Tags]() {
				continue
			}
			collectLeaves(v.Field(i), f.Name, false, out)
		}
	case reflect.Slice:
		*out = append(*out, leaf{name, v})
		if v.Type().Elem().Kind() != reflect.Uint8 {
			for i := range v.Len() {
				collectLeaves(v.Index(i), name, false, out)
			}
		}
	default:
		*out = append(*out, leaf{name, v})
	}
}

// timeoutFields are never randomized, because a short timeout would make the result depend on the
// clock.
var timeoutFields = map[string]bool{
	"RebalanceTimeoutMillis": true,
	"SessionTimeoutMillis":   true,
	"MaxWaitMillis":          true,
}
