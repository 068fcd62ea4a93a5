package avro

import (
	"fmt"
	"math"
	"math/big"
	"strconv"

	"github.com/fakekafka/fakekafka/schemaregistry/internal/jsontree"
)

// scalar is a value of a type that has no parts. The type decides which field holds it.
type scalar struct {
	integer int64 // also a boolean, or the position of a symbol
	float   float64
	text    string
	data    []byte
	decimal *big.Rat // a decimal in a default has data instead
}

// readScalar converts a value of a kind that n accepts.
func readScalar(n *node, v jsontree.View, at place) (value scalar, err error) {
	switch n.kind {
	case "boolean":
		if v.Text == "true" {
			value.integer = 1
		}
	case "int", "long":
		value.integer, err = readInteger(n, v)
	case "float", "double":
		value.float, err = readFloat(n, v, at)
	case "string":
		value.text = v.Text
	case "enum":
		value.integer, err = readSymbol(n, v)
	case "bytes", "fixed":
		if n.logical == "decimal" && (v.Kind == jsontree.Number || !at.inDefault) {
			value.decimal, err = readDecimal(n, v)
		} else {
			value.data, err = readBytes(n, v, at)
		}
	}
	return value, err
}

func readSymbol(n *node, v jsontree.View) (int64, error) {
	i, ok := n.index[v.Text]
	if !ok {
		return 0, fmt.Errorf("%s is not a symbol of %s (%s)", v.Describe(), n, listSome(len(n.symbols), func(i int) string { return n.symbols[i] }))
	}
	return int64(i), nil
}

func readInteger(n *node, v jsontree.View) (int64, error) {
	i, err := strconv.ParseInt(v.Text, 10, 64)
	if v.Kind == jsontree.String {
		if i, err = parseTime(n.logical, v.Text); err != nil {
			return 0, err
		}
	} else if err != nil {
		r, err := jsontree.Rat(v.Text)
		switch {
		case err != nil:
			return 0, err
		case !r.IsInt():
			return 0, mismatch(n, v)
		case !r.Num().IsInt64():
			return 0, fmt.Errorf("%s is out of range for %s", v.Describe(), n)
		}
		i = r.Num().Int64()
	}
	if n.kind == "int" && i != int64(int32(i)) {
		return 0, fmt.Errorf("%s is out of range for %s", v.Describe(), n)
	}
	return i, nil
}

func readFloat(n *node, v jsontree.View, at place) (float64, error) {
	// Java also allows any number in quotes as a default.
	if v.Kind == jsontree.String && !at.inDefault && v.Text != "NaN" && v.Text != "Infinity" && v.Text != "-Infinity" {
		return 0, mismatch(n, v)
	}
	bits := 64
	if n.kind == "float" {
		bits = 32
	}
	f, err := strconv.ParseFloat(v.Text, bits)
	switch {
	case err != nil:
		return 0, fmt.Errorf("%s is out of range for %s", v.Describe(), n)
	case math.IsNaN(f):
		return math.Float64frombits(0x7FF8 << 48), nil // The bits that other languages write.
	}
	return f, nil
}

// readDecimal accepts a number, which may be in quotes.
func readDecimal(n *node, v jsontree.View) (*big.Rat, error) {
	if v.Kind == jsontree.Number {
		return parseDecimal(n, v.Text)
	}
	quoted, err := jsontree.Parse(v.Text, 0)
	if err != nil || quoted.Kind != jsontree.Number {
		return nil, mismatch(n, v)
	}
	return parseDecimal(n, quoted.Text)
}

func readBytes(n *node, v jsontree.View, at place) ([]byte, error) {
	if n.logical == "uuid" && !at.inDefault {
		return parseUUID(v.Text)
	}
	data := make([]byte, 0, len(v.Text))
	for _, r := range v.Text {
		if r > 0xFF {
			return nil, fmt.Errorf("%s needs one character up to U+00FF for each byte, not %U", n, r)
		}
		data = append(data, byte(r))
	}
	if n.kind == "fixed" && len(data) != n.size {
		return nil, fmt.Errorf("%s needs %d bytes, not %d", n, n.size, len(data))
	}
	return data, nil
}
