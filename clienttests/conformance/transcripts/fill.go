package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"strconv"

	"github.com/fakekafka/fakekafka/clienttests/conformance/internal/tree"
)

// fill stores the JSON value j in v, which is a kmsg message or a part of one. The caller has
// replaced the placeholders in j. An error starts with the path of the value that caused it.
func fill(j any, v reflect.Value, path string) error {
	nullable := v.Kind() == reflect.Pointer || v.Kind() == reflect.Slice
	switch {
	case j == nil && nullable:
		v.SetZero()
		return nil
	case v.Kind() == reflect.Pointer:
		return fillPointer(j, v, path)
	case v.Kind() == reflect.Struct:
		return fillStruct(j, v, path)
	case v.Kind() == reflect.Slice && v.Type().Elem().Kind() != reflect.Uint8:
		return fillSlice(j, v, path)
	}
	if err := fillScalar(j, v); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

func fillPointer(j any, v reflect.Value, path string) error {
	v.Set(reflect.New(v.Type().Elem()))
	setDefaults(v.Interface())
	return fill(j, v.Elem(), path)
}

// fillStruct changes only the fields that j has.
func fillStruct(j any, v reflect.Value, path string) error {
	o, ok := j.(*tree.Object)
	if !ok {
		return fmt.Errorf("%s: want an object", path)
	}
	for _, key := range o.Keys {
		field := v.FieldByName(key)
		if !field.IsValid() {
			return fmt.Errorf("%s: no field %q in %s", path, key, v.Type().Name())
		}
		if err := fill(o.Values[key], field, path+"."+key); err != nil {
			return err
		}
	}
	return nil
}

func fillSlice(j any, v reflect.Value, path string) error {
	entries, ok := j.([]any)
	if !ok {
		return fmt.Errorf("%s: want an array", path)
	}
	v.Set(reflect.MakeSlice(v.Type(), len(entries), len(entries)))
	for i, entry := range entries {
		setDefaults(v.Index(i).Addr().Interface())
		if err := fill(entry, v.Index(i), fmt.Sprintf("%s[%d]", path, i)); err != nil {
			return err
		}
	}
	return nil
}

// setDefaults gives a kmsg struct its default values. It ignores pointers to other types.
func setDefaults(pointer any) {
	if d, ok := pointer.(interface{ Default() }); ok {
		d.Default()
	}
}

// fillScalar stores a value that is one field on the wire, which includes bytes and UUIDs.
func fillScalar(j any, v reflect.Value) error {
	if v.Type() == uuidType {
		return fillUUID(j, v)
	}
	switch v.Kind() {
	case reflect.Slice:
		return fillBytes(j, v)
	case reflect.String:
		s, ok := j.(string)
		if !ok {
			return fmt.Errorf("want a string, have %v", j)
		}
		v.SetString(s)
		return nil
	case reflect.Bool:
		b, ok := j.(bool)
		if !ok {
			return errors.New("want a bool")
		}
		v.SetBool(b)
		return nil
	case reflect.Uint16:
		n, err := strconv.ParseUint(fmt.Sprint(j), 10, 16)
		v.SetUint(n)
		return err
	case reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return fillInt(j, v)
	case reflect.Float64:
		return fillFloat(j, v)
	}
	return fmt.Errorf("unsupported type %s", v.Type())
}

func fillUUID(j any, v reflect.Value) error {
	text, ok := j.(string)
	if !ok {
		return errors.New("want a uuid string")
	}
	id, err := textToUUID(text)
	v.Set(reflect.ValueOf(id))
	return err
}

func fillBytes(j any, v reflect.Value) (err error) {
	var b []byte
	switch j := j.(type) {
	case []any:
		b, err = encodeBatches(j)
	case *tree.Object: // an inline blob, which is built when the step runs
		b, err = makeBlob(j)
	case string:
		b, err = textToBytes(j)
	default:
		err = errors.New("want a byte string")
	}
	v.SetBytes(b)
	return err
}

func fillInt(j any, v reflect.Value) (err error) {
	var n int64
	switch j := j.(type) {
	case json.Number:
		n, err = j.Int64()
	case string: // a substituted placeholder
		n, err = strconv.ParseInt(j, 10, 64)
	default:
		err = fmt.Errorf("want a number, have %v", j)
	}
	if err != nil {
		return err
	}
	if v.OverflowInt(n) {
		return fmt.Errorf("%d overflows %s", n, v.Type())
	}
	v.SetInt(n)
	return nil
}

func fillFloat(j any, v reflect.Value) error {
	number, ok := j.(json.Number)
	if !ok {
		return errors.New("want a number")
	}
	f, err := number.Float64()
	v.SetFloat(f)
	return err
}
