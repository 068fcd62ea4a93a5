package avro

import (
	"bytes"
	"encoding/binary"
	"math"
	"math/big"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/format"
	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

func (s *schema) Encode(document []byte, _ string, limit int) ([]byte, error) {
	v, err := jsontree.Read(string(document), maxDocumentDepth)
	if err != nil {
		return nil, err
	}
	w := writer{checker: newChecker(len(document)), limit: limit}
	if err := w.check(s.root, v, place{}); err != nil {
		return nil, s.inRoot(err)
	}
	w.maxSteps = math.MaxInt - 1 // Writing only repeats choices that were within the limit.
	if err := w.write(s.root, v, place{}); err != nil {
		return nil, s.inRoot(err)
	}
	if s.root.kind == "bytes" { // Confluent's serializers omit the length.
		_, size := binary.Varint(w.out)
		w.out = w.out[size:]
	}
	return w.out, nil
}

// writer converts a value that its checker has accepted to the binary encoding.
type writer struct {
	checker
	out   []byte
	limit int // for len(out)
}

func (w *writer) long(v int) { w.out = binary.AppendVarint(w.out, int64(v)) }

func (w *writer) string(s string) {
	w.long(len(s))
	w.out = append(w.out, s...)
}

func (w *writer) write(n *node, v jsontree.View, at place) error {
	if len(w.out) > w.limit {
		return format.ErrTooLarge
	}
	switch n.kind {
	case "union":
		c := w.choose(n, v, at)
		if w.long(c.branch); c.wrapped {
			v = v.Members()[0].Value
		}
		return w.write(n.branches[c.branch], v, at)
	case "record":
		return w.record(n, v, at.inner())
	case "array":
		return w.array(n, v, at.inner())
	case "map":
		return w.entries(n, v, at.inner())
	}
	value, err := readScalar(n, v, at)
	w.scalar(n, value)
	return err
}

func (w *writer) record(n *node, v jsontree.View, at place) error {
	return n.eachField(v.Members(), at, func(f *field, member jsontree.View, in place) error {
		if err := w.write(f.typ, member, in); err != nil {
			return inField(f.name, err)
		}
		return nil
	})
}

// array writes all items in one block.
func (w *writer) array(n *node, v jsontree.View, at place) error {
	if count := v.Len(); count > 0 {
		w.long(count)
	}
	start := len(w.out)
	for i, item := range v.Items() {
		if err := w.write(n.element, item, at); err != nil {
			return inItem(i, err)
		}
		if len(w.out) == start && i >= maxEmptyItems {
			return errTooManyEmptyItems
		}
	}
	w.long(0)
	return nil
}

// entries writes a map in one block, in the order of the document.
func (w *writer) entries(n *node, v jsontree.View, at place) error {
	members := v.Members()
	if len(members) > 0 {
		w.long(len(members))
	}
	for _, m := range members {
		w.string(m.Key)
		if err := w.write(n.element, m.Value, at); err != nil {
			return inEntry(m.Key, err)
		}
	}
	w.long(0)
	return nil
}

func (w *writer) scalar(n *node, value scalar) {
	if value.decimal != nil {
		value.data = unscaled(n, value.decimal)
	}
	switch n.kind {
	case "boolean":
		w.out = append(w.out, byte(value.integer))
	case "int", "long", "enum":
		w.out = binary.AppendVarint(w.out, value.integer)
	case "float":
		w.out = binary.LittleEndian.AppendUint32(w.out, math.Float32bits(float32(value.float)))
	case "double":
		w.out = binary.LittleEndian.AppendUint64(w.out, math.Float64bits(value.float))
	case "string":
		w.string(value.text)
	case "bytes":
		w.long(len(value.data))
		w.out = append(w.out, value.data...)
	case "fixed":
		w.out = append(w.out, value.data...)
	}
}

// unscaled returns the bytes of a decimal that fits n.
func unscaled(n *node, r *big.Rat) []byte {
	digits := new(big.Int).Exp(big.NewInt(10), big.NewInt(int64(n.scale)), nil)
	data := format.TwosComplement(digits.Mul(digits, r.Num()).Quo(digits, r.Denom()))
	sign := byte(int8(data[0]) >> 7)
	return append(bytes.Repeat([]byte{sign}, max(n.size-len(data), 0)), data...)
}
