package protobuf

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

type object = map[string]any

// parseJSON is like json.Unmarshal into an interface, but it keeps numbers exact, and an array or
// object stays a [jsontree.View] until its parts are needed.
func parseJSON(document []byte) (any, error) {
	// Each level of messages can add an array or a map.
	v, err := jsontree.Read(string(document), 2*format.MaxDepth)
	return v.Plain(), err
}

// viewOf reports whether a value of parseJSON is an array or object, as kind says.
func viewOf(value any, kind jsontree.Kind) (jsontree.View, bool) {
	v, _ := value.(jsontree.View)
	return v, v.Kind == kind
}

// asObject returns the members of a value, and reports whether it is an object.
func asObject(value any) (object, bool) {
	v, ok := viewOf(value, jsontree.Object)
	if !ok {
		members, ok := value.(object)
		return members, ok
	}
	entries := v.Members()
	members := make(object, len(entries))
	for _, m := range entries {
		members[m.Key] = m.Value.Plain()
	}
	return members, true
}

// mismatch returns the error for a JSON value that does not fit its field.
func mismatch(want string, got any) error {
	var text string
	switch got := got.(type) {
	case nil:
		text = "null"
	case jsontree.View:
		text = got.Describe()
	case string:
		text = fmt.Sprintf("%.100q", got)
	default:
		text = fmt.Sprintf("%.100v", got)
	}
	return fmt.Errorf("expected %s, got %s", want, text)
}

// numberText returns the text of a number, which may be quoted. It is empty for other values.
func numberText(value any) string {
	switch v := value.(type) {
	case json.Number:
		return string(v)
	case string:
		if v != "" && strings.Trim(v, "0123456789+-.eE") == "" && json.Valid([]byte(v)) {
			return v
		}
	}
	return ""
}
