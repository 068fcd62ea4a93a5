package avro

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// maxEmptyItems limits the items of an array that take no bytes, such as nulls. The library
// has the same limit.
const maxEmptyItems = 4096

var (
	errTruncated         = errors.New("the payload ends too early")
	errTooManyEmptyItems = fmt.Errorf("the array exceeds the limit of %d items that take no bytes", maxEmptyItems)
)

// style selects a spelling of JSON. The zero value is that of Decode.
type style struct {
	readable bool // dates and times are text
	labeled  bool // see [appendLabeled]
}

// decoder converts a payload to JSON.
type decoder struct {
	style
	in, out []byte
	limit   int // for len(out)
	dropped int // the bytes of out that a repeated map key has replaced
	// trial finds the branch that Encode would choose for a value. Its work limit covers the whole
	// payload. Beyond it, values that might be ambiguous get the wrapper.
	trial checker
}

func (s *schema) Decode(payload []byte) ([]byte, error) { return s.decode(payload, style{}) }

func (s *schema) Present(payload []byte) ([]byte, error) {
	return s.decode(payload, style{readable: true})
}

// Alternative reads bytes at the top with their length, as release 1c0acf7a and confluent-kafka-go
// write them.
func (s *schema) Alternative(payload []byte) []byte {
	length, size := binary.Varint(payload)
	if s.root.kind != "bytes" || size <= 0 || length != int64(len(payload)-size) {
		return nil
	}
	if size > 1 && payload[size-1] == 0 { // No writer pads the length.
		return nil
	}
	text, _ := s.Decode(payload[size:]) // It is nil after an error.
	return text
}

func (s *schema) decode(payload []byte, how style) ([]byte, error) {
	d := decoder{style: how, in: payload, limit: format.MaxDecodedBytes(len(payload)), trial: newChecker(10 * len(payload))}
	if d.labeled {
		d.limit *= 4 // A payload that Decode accepts needs room for labels and dates.
	}
	if s.root.kind == "bytes" { // Confluent's serializers omit the length.
		d.in = append(binary.AppendVarint(nil, int64(len(payload))), payload...)
	}
	if err := d.value(s.root, 0); err != nil {
		return nil, s.inRoot(err)
	}
	if len(d.in) > 0 {
		return nil, fmt.Errorf("the payload has %d bytes after the value", len(d.in))
	}
	return d.out, nil
}

// TypeName returns the full name of a payload's type, or "" if it has none.
func (s *schema) TypeName(payload []byte) string {
	n := s.root
	if i, size := binary.Varint(payload); size > 0 && i >= 0 && i < int64(len(n.branches)) {
		n = n.branches[i]
	}
	return n.name.full
}

func (d *decoder) take(n int64) ([]byte, error) {
	if n < 0 {
		return nil, fmt.Errorf("the length %d is negative", n)
	}
	if n > int64(len(d.in)) {
		return nil, errTruncated
	}
	data := d.in[:n]
	d.in = d.in[n:]
	return data, nil
}

func (d *decoder) long() (int64, error) {
	v, n := binary.Varint(d.in)
	if n == 0 {
		return 0, errTruncated
	}
	if n < 0 {
		return 0, errors.New("a number has more than 64 bits")
	}
	d.in = d.in[n:]
	return v, nil
}

// position reads the position of a symbol or branch, of which n has count.
func (d *decoder) position(n *node, count int) (int, error) {
	i, err := d.long()
	if err == nil && (i < 0 || i >= int64(count)) {
		err = fmt.Errorf("index %d is out of range for %s", i, n)
	}
	return int(i), err
}

func (d *decoder) bytes() ([]byte, error) {
	n, err := d.long()
	if err != nil {
		return nil, err
	}
	return d.take(n)
}

func (d *decoder) string() (string, error) {
	data, err := d.bytes()
	if !utf8.Valid(data) {
		return "", errors.New("the string is not valid UTF-8")
	}
	return string(data), err
}

// value decodes a value that is within depth records, arrays and maps.
func (d *decoder) value(n *node, depth int) (err error) {
	if (n.kind == "record" || n.element != nil) && depth >= format.MaxDepth {
		return jsontree.ErrTooDeep
	}
	switch n.kind {
	case "record":
		err = d.record(n, depth+1)
	case "array":
		err = d.array(n, depth+1)
	case "map":
		err = d.entries(n, depth+1)
	case "union":
		err = d.union(n, depth)
	case "bytes", "fixed":
		err = d.binary(n)
	case "float", "double":
		err = d.float(n)
	default:
		err = d.scalar(n)
	}
	if err == nil && len(d.out)+d.dropped > d.limit {
		return fmt.Errorf("the JSON form exceeds the limit of %d bytes for a payload of this size", d.limit)
	}
	return err
}

func (d *decoder) scalar(n *node) error {
	switch n.kind {
	case "null":
		d.out = append(d.out, "null"...)
	case "boolean":
		b, err := d.take(1)
		if err != nil {
			return err
		}
		if b[0] > 1 {
			return fmt.Errorf("the byte %d is not a boolean", b[0])
		}
		d.out = strconv.AppendBool(d.out, b[0] == 1)
	case "int", "long":
		v, err := d.long()
		if err != nil {
			return err
		}
		if n.kind == "int" && v != int64(int32(v)) {
			return fmt.Errorf("%d is out of range for int", v)
		}
		d.out = d.appendInteger(d.out, n, v)
	case "string":
		s, err := d.string()
		if err != nil {
			return err
		}
		d.out = jsontree.AppendString(d.out, s)
	case "enum":
		i, err := d.position(n, len(n.symbols))
		if err != nil {
			return err
		}
		d.out = jsontree.AppendString(d.out, n.symbols[i])
	}
	return nil
}

func (s style) appendInteger(dst []byte, n *node, v int64) []byte {
	if s.readable {
		if text := formatTime(n.logical, v); text != "" {
			return jsontree.AppendString(dst, text)
		}
	}
	return strconv.AppendInt(dst, v, 10)
}

func (d *decoder) float(n *node) error {
	size := int64(8)
	if n.kind == "float" {
		size = 4
	}
	data, err := d.take(size)
	switch {
	case err != nil:
	case size == 4:
		d.out = appendFloat(d.out, math.Float32frombits(binary.LittleEndian.Uint32(data)))
	default:
		d.out = appendFloat(d.out, math.Float64frombits(binary.LittleEndian.Uint64(data)))
	}
	return err
}

func appendFloat[F float32 | float64](dst []byte, f F) []byte {
	switch {
	case math.IsNaN(float64(f)):
		return append(dst, `"NaN"`...)
	case math.IsInf(float64(f), 1):
		return append(dst, `"Infinity"`...)
	case math.IsInf(float64(f), -1):
		return append(dst, `"-Infinity"`...)
	}
	text, _ := json.Marshal(f) // It is finite.
	return append(dst, text...)
}

func (d *decoder) binary(n *node) (err error) {
	var data []byte
	if n.kind == "fixed" {
		data, err = d.take(int64(n.size))
	} else {
		data, err = d.bytes()
	}
	if err == nil {
		d.out, err = appendBinary(d.out, n, data)
	}
	return err
}

func appendBinary(dst []byte, n *node, data []byte) ([]byte, error) {
	switch n.logical {
	case "decimal":
		return appendDecimal(dst, n, data)
	case "uuid":
		return jsontree.AppendString(dst, formatUUID(data)), nil
	}
	return jsontree.AppendBytes(dst, data), nil
}

func (d *decoder) record(n *node, depth int) error {
	d.out = append(d.out, '{')
	for i, f := range n.fields {
		if i > 0 {
			d.out = append(d.out, ',')
		}
		d.out = append(jsontree.AppendString(d.out, f.name), ':')
		if err := d.value(f.typ, depth); err != nil {
			return inField(f.name, err)
		}
	}
	d.out = append(d.out, '}')
	return nil
}

// blocks calls item for each item of an array or map.
func (d *decoder) blocks(item func(i int) error) error {
	for i := 0; ; {
		count, err := d.long()
		if err != nil || count == 0 {
			return err
		}
		if count < 0 { // The size of the block follows.
			if _, err := d.long(); err != nil {
				return err
			}
			count = -max(count, -math.MaxInt64)
		}
		for range count {
			if err := item(i); err != nil {
				return err
			}
			i++
		}
	}
}

func (d *decoder) array(n *node, depth int) error {
	d.out = append(d.out, '[')
	err := d.blocks(func(i int) error {
		if i > 0 {
			d.out = append(d.out, ',')
		}
		before := len(d.in)
		if err := d.value(n.element, depth); err != nil {
			return inItem(i, err)
		}
		if len(d.in) == before && i >= maxEmptyItems {
			return errTooManyEmptyItems
		}
		return nil
	})
	d.out = append(d.out, ']')
	return err
}

// entries decodes a map. It sorts the keys, because writers emit them in any order.
func (d *decoder) entries(n *node, depth int) error {
	type span struct{ from, to int }
	start, spans := len(d.out), map[string]span{}
	err := d.blocks(func(int) error {
		key, err := d.string()
		if err != nil {
			return err
		}
		from := len(d.out) - start
		d.out = append(jsontree.AppendString(d.out, key), ':')
		if err := d.value(n.element, depth); err != nil {
			return inEntry(key, err)
		}
		d.dropped += spans[key].to - spans[key].from
		spans[key] = span{from, len(d.out) - start}
		return nil
	})
	if err != nil {
		return err
	}
	unsorted := bytes.Clone(d.out[start:])
	d.out = append(d.out[:start], '{')
	for i, key := range slices.Sorted(maps.Keys(spans)) {
		if i > 0 {
			d.out = append(d.out, ',')
		}
		d.out = append(d.out, unsorted[spans[key].from:spans[key].to]...)
	}
	d.out = append(d.out, '}')
	return nil
}

func (d *decoder) union(n *node, depth int) error {
	i, err := d.position(n, len(n.branches))
	if err != nil {
		return err
	}
	start := len(d.out)
	if err := d.value(n.branches[i], depth); err != nil {
		return err
	}
	d.wrap(n, i, start, depth)
	return nil
}

// wrap names the branch of the union n if necessary. Its value is in d.out from start on.
func (d *decoder) wrap(n *node, branch, start, depth int) {
	switch b := n.branches[branch]; {
	case d.labeled && b.accepts(jsontree.Object):
		if n.mixed() {
			d.out = appendLabeled(d.out[:start], b, bytes.Clone(d.out[start:]))
		}
	case d.ambiguous(n, branch, d.out[start:], depth):
		wrapper := append(jsontree.AppendString([]byte{'{'}, b.label()), ':')
		d.out = append(slices.Insert(d.out, start, wrapper...), '}')
	}
}

// ambiguous reports whether Encode might not choose the given branch of the union n for text.
func (d *decoder) ambiguous(n *node, branch int, text []byte, depth int) bool {
	kind := jsontree.Number
	switch text[0] {
	case 'n', 't', 'f', '[':
		return false // Only one branch can have such values.
	case '"':
		kind = jsontree.String
	case '{':
		kind = jsontree.Object
	}
	if n.shapes[kind] == 1 && (kind != jsontree.Object || !resemblesWrapper(n, text)) {
		return false
	}
	if d.trial.spend(len(text)) != nil {
		return true
	}
	v, err := jsontree.Read(string(text), maxDocumentDepth)
	if err != nil {
		return true
	}
	d.trial.forget()
	c := d.trial.choose(n, v, place{depth: depth})
	return c.err != nil || c.wrapped || c.branch != branch
}

// resemblesWrapper reports whether the first key of a JSON object may name a branch of n.
func resemblesWrapper(n *node, object []byte) bool {
	key, _, ok := bytes.Cut(object[min(2, len(object)):], []byte{'"'})
	return ok && (bytes.IndexByte(key, '\\') >= 0 || n.branchNamed(string(key)) >= 0)
}
