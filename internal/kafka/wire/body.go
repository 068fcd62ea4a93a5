package wire

import (
	"encoding/binary"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/internal/collections/concurrent"
)

// Decode decodes a request body that has passed [CheckBody]. text is CheckBody's result of the same
// name. Byte fields, such as the records of a Produce request, point into body. Strings are copied.
// Use req.ResponseKind() to create the response.
func Decode(k Key, version int16, body []byte, text bool) (kmsg.Request, error) {
	req := kmsg.RequestForKey(int16(k))
	if req == nil {
		return nil, &UnsupportedError{k, version}
	}
	req.SetVersion(version)
	err := req.ReadFrom(body)
	if err == nil {
		err = checkACLCodes(req)
	}
	if err == nil && !text {
		err = sanitizeStrings(reflect.ValueOf(req))
	}
	if err != nil {
		return nil, fmt.Errorf("%v v%d: %w", k, version, err)
	}
	return req, nil
}

var errACLCode = errors.New("code 0 (unknown) for a resource type, pattern, operation or permission")

// checkACLCodes rejects an ACL request that contains the enum code 0. Kafka validates these
// requests while it parses them, so a 0 closes the connection. Other unknown codes get a response.
func checkACLCodes(req kmsg.Request) error {
	bad := false
	check := func(codes ...int8) { bad = bad || slices.Contains(codes, 0) }
	switch r := req.(type) {
	case *kmsg.DescribeACLsRequest:
		check(int8(r.ResourceType), int8(r.ResourcePatternType), int8(r.Operation), int8(r.PermissionType))
	case *kmsg.CreateACLsRequest:
		for _, c := range r.Creations {
			check(int8(c.ResourceType), int8(c.ResourcePatternType), int8(c.Operation), int8(c.PermissionType))
		}
	case *kmsg.DeleteACLsRequest:
		for _, f := range r.Filters {
			check(int8(f.ResourceType), int8(f.ResourcePatternType), int8(f.Operation), int8(f.PermissionType))
		}
	}
	if bad {
		return errACLCode
	}
	return nil
}

// CheckBody validates a request body without decoding it. It rejects a body that is truncated, has
// an array longer than the remaining bytes, or has a null in a non-nullable field. Such a request
// closes its connection. Trailing bytes are allowed.
//
// Kafka accepts several encodings of some values for which kmsg accepts only one. CheckBody
// rewrites these in place:
//
//   - The marker of a null struct becomes -1.
//   - A compact length that is negative in Java becomes null.
//   - A tag count that is negative in Java becomes 0.
//   - The declared size of a known tag becomes its actual size.
//
// cost estimates the bytes that decoding will allocate, in addition to the body. kmsg's structs can
// be about 30 times as large as their encoding, so concurrent requests need a memory budget. text
// reports whether all strings are valid UTF-8.
func CheckBody(k Key, version int16, body []byte) (cost int, text bool, err error) {
	p := programFor(k, version)
	if p == nil {
		return 0, false, &UnsupportedError{k, version}
	}
	w := walker{rest: body, compact: p.compact}
	if err := w.run(p.ops); err != nil {
		return 0, false, fmt.Errorf("%v v%d: %w", k, version, err)
	}
	return w.cost, !w.invalidUTF8, nil
}

// program is a schema compiled for one version. Consecutive fixed-size fields share one op.
type program struct {
	ops     []op
	compact bool
}

type op struct {
	kind     opKind
	nullable bool
	name     string
	size     int    // skipOp: the bytes to skip; arrayOp: the minimum size of an element
	elemCost int    // arrayOp: the memory that a decoded element uses
	flat     bool   // arrayOp: every element has exactly size bytes
	ops      []op   // arrayOp, structOp: the ops of an element or of the fields
	tags     []int  // tagsOp: the known tag numbers
	tagOps   [][]op // tagsOp: the ops of each tag, or nil if this version lacks the tag
}

type opKind uint8

const (
	skipOp opKind = iota
	stringOp
	bytesOp
	arrayOp
	structOp
	tagsOp
)

// programs caches each program on first use, because a test broker sees only a few of the hundreds
// of request versions.
var programs concurrent.Map // programKey to *program

type programKey struct {
	key     Key
	version int16
}

func programFor(k Key, version int16) *program {
	if p, ok := programs.Load(programKey{k, version}); ok {
		return p.(*program)
	}
	if !Decodable(k, version) {
		return nil
	}
	compact := Flexible(k, version)
	p := &program{compact: compact, ops: compile(schemas()[k].fields, version, compact)}
	programs.Store(programKey{k, version}, p)
	return p
}

// compile returns the ops for a struct's fields at one version.
func compile(fields []field, version int16, compact bool) []op {
	var ops []op
	tags := op{kind: tagsOp}
	for i := range fields {
		f := &fields[i]
		if !f.versions.has(version) {
			if f.tag >= 0 { // Kafka rejects a known tag in a version that lacks it
				tags.tags = append(tags.tags, f.tag)
				tags.tagOps = append(tags.tagOps, nil)
			}
			continue
		}
		one := compileField(f, version, compact)
		switch last := len(ops) - 1; {
		case f.tag >= 0:
			tags.tags = append(tags.tags, f.tag)
			tags.tagOps = append(tags.tagOps, []op{one})
		case one.kind == skipOp && last >= 0 && ops[last].kind == skipOp:
			ops[last].size += one.size
		default:
			ops = append(ops, one)
		}
	}
	if compact {
		ops = append(ops, tags)
	}
	return ops
}

func compileField(f *field, version int16, compact bool) op {
	o := op{name: f.name, nullable: f.nullable.has(version)}
	switch f.kind {
	case fixedField:
		o.kind, o.size = skipOp, f.size
	case stringField:
		o.kind = stringOp
	case bytesField:
		o.kind = bytesOp
	case structField:
		o.kind, o.ops = structOp, compile(f.fields, version, compact)
	case arrayField:
		o.kind = arrayOp
		o.ops = []op{compileField(f.elem, version, compact)}
		if f.elem.kind == structField { // an array element is never null
			o.ops = o.ops[0].ops
		}
		o.size, o.flat = minSize(o.ops, compact)
		o.elemCost = f.elem.goSize()
	}
	return o
}

// minSize returns the minimum encoded size of ops. flat reports whether that size is fixed.
func minSize(ops []op, compact bool) (size int, flat bool) {
	flat = true
	for i := range ops {
		switch o := &ops[i]; o.kind {
		case skipOp:
			size += o.size
			continue
		case stringOp:
			size += lengthSize(2, compact)
		case bytesOp, arrayOp:
			size += lengthSize(4, compact)
		case structOp:
			if o.nullable {
				size++
			} else {
				inner, _ := minSize(o.ops, compact)
				size += inner
			}
		case tagsOp:
			size++
		}
		flat = false
	}
	return size, flat
}

func lengthSize(size int, compact bool) int {
	if compact {
		return 1
	}
	return size
}

var (
	errShort = errors.New("the request ends too early")
	errNull  = errors.New("null where none may be")
)

func errAt(name string, err error) error { return fmt.Errorf("%s: %w", name, err) }

// walker validates a body by running a program over it.
type walker struct {
	rest        []byte
	compact     bool
	invalidUTF8 bool // some string is not valid UTF-8
	cost        int
}

func (w *walker) run(ops []op) error {
	for i := range ops {
		if err := w.step(&ops[i]); err != nil {
			return err
		}
	}
	return nil
}

func (w *walker) step(o *op) error {
	switch o.kind {
	case skipOp:
		if len(w.rest) < o.size {
			return errAt(o.name, errShort)
		}
		w.rest = w.rest[o.size:]
	case stringOp, bytesOp:
		n, err := w.length(o)
		if err != nil || n < 0 {
			return err
		}
		if o.kind == stringOp {
			if n > 1<<15-1 {
				return fmt.Errorf("%s: a string of %d bytes, the protocol allows 32767", o.name, n)
			}
			w.cost += n + 16
		}
		if n > len(w.rest) {
			return fmt.Errorf("%s: %d bytes announced, %d are left", o.name, n, len(w.rest))
		}
		if o.kind == stringOp && !utf8.Valid(w.rest[:n]) {
			w.invalidUTF8 = true
			w.cost += utf8.UTFMax * n // for the copy with replacement characters
		}
		w.rest = w.rest[n:]
	case arrayOp:
		return w.array(o)
	case structOp:
		if o.nullable {
			if len(w.rest) == 0 {
				return errAt(o.name, errShort)
			}
			mark := w.rest
			w.rest = w.rest[1:]
			if int8(mark[0]) < 0 { // Kafka reads any negative marker as null, kmsg only -1
				mark[0] = 0xff
				return nil
			}
		}
		return w.run(o.ops)
	case tagsOp:
		return w.tagSection(o)
	}
	return nil
}

func (w *walker) array(o *op) error {
	n, err := w.length(o)
	if err != nil || n < 0 {
		return err
	}
	if n > len(w.rest)/o.size {
		return fmt.Errorf("%s: an array of %d elements of at least %d bytes, %d bytes are left", o.name, n, o.size, len(w.rest))
	}
	w.cost += n * o.elemCost
	if o.flat {
		w.rest = w.rest[n*o.size:]
		return nil
	}
	for range n {
		if err := w.run(o.ops); err != nil {
			return errAt(o.name, err)
		}
	}
	return nil
}

// length reads the length prefix of a string, a byte field or an array. It returns -1 for null, or
// an error if the field is not nullable.
func (w *walker) length(o *op) (int, error) {
	var n int
	switch {
	case w.compact:
		mark := w.rest
		u, err := w.uvarint()
		if err != nil {
			return 0, errAt(o.name, err)
		}
		if n = int(int32(u - 1)); n < -1 && o.nullable {
			copy(mark, longZero)
		}
	case o.kind == stringOp:
		if len(w.rest) < 2 {
			return 0, errAt(o.name, errShort)
		}
		n = int(int16(binary.BigEndian.Uint16(w.rest)))
		w.rest = w.rest[2:]
	default:
		if len(w.rest) < 4 {
			return 0, errAt(o.name, errShort)
		}
		n = int(int32(binary.BigEndian.Uint32(w.rest)))
		w.rest = w.rest[4:]
	}
	if n < 0 {
		if !o.nullable {
			return 0, errAt(o.name, errNull)
		}
		return -1, nil
	}
	return n, nil
}

// longZero encodes 0 in five bytes, so it can overwrite any varint that is negative in Java.
const longZero = "\x80\x80\x80\x80\x00"

// tagSection validates known tags against their schemas and skips unknown tags. As in Kafka, a tag
// count that is negative in Java means no tags, and the declared size of a known tag is ignored.
func (w *walker) tagSection(o *op) error {
	counted := w.rest
	count, err := w.uvarint()
	if err != nil {
		return errAt("tags", err)
	}
	if int32(count) < 0 {
		copy(counted, longZero)
		return nil
	}
	if int(count) > len(w.rest)/2 {
		return fmt.Errorf("tags: %d announced, %d bytes are left", count, len(w.rest))
	}
	for range count {
		tag, err := w.uvarint()
		if err != nil {
			return errAt("tags", err)
		}
		sized := w.rest
		size, err := w.uvarint()
		if err != nil {
			return errAt("tags", err)
		}
		if at := slices.Index(o.tags, int(tag)); at >= 0 {
			if err := w.knownTag(tag, o.tagOps[at], sized, int(size)); err != nil {
				return err
			}
			continue
		}
		if int64(size) > int64(len(w.rest)) {
			return fmt.Errorf("tag %d: %d bytes announced, %d are left", tag, size, len(w.rest))
		}
		w.rest = w.rest[size:]
		w.cost += 64 // an entry in kmsg's map of unknown tags
	}
	return nil
}

// knownTag validates a tag's value against ops, and overwrites a wrong declared size with the
// actual size. size is the declared size, and sized starts at its varint.
func (w *walker) knownTag(tag uint32, ops []op, sized []byte, size int) error {
	if ops == nil {
		return fmt.Errorf("tag %d is not valid in this version", tag)
	}
	value := w.rest
	if err := w.run(ops); err != nil {
		return err
	}
	if took := len(value) - len(w.rest); took != size {
		n := len(sized) - len(value)
		if took>>(7*n) > 0 { // the actual size does not fit in the varint's n bytes
			return fmt.Errorf("tag %d: %d bytes announced, it takes %d", tag, size, took)
		}
		for i := range n {
			sized[i] = byte(took>>(7*i))&0x7f | 0x80
		}
		sized[n-1] &= 0x7f
	}
	return nil
}

func (w *walker) uvarint() (uint32, error) {
	if len(w.rest) > 0 && w.rest[0] < 0x80 {
		v := w.rest[0]
		w.rest = w.rest[1:]
		return uint32(v), nil
	}
	v, n, err := readUvarint(w.rest)
	w.rest = w.rest[n:]
	return v, err
}

// readUvarint returns the unsigned varint at the start of b, and its length in bytes.
func readUvarint(b []byte) (v uint32, n int, err error) {
	for shift := 0; shift < 35; shift += 7 {
		if n == len(b) {
			return 0, n, errShort
		}
		c := b[n]
		n++
		v |= uint32(c&0x7f) << shift
		if c < 0x80 {
			if shift == 28 && c > 0xf {
				break
			}
			return v, n, nil
		}
	}
	return 0, n, errors.New("a varint of more than 32 bits")
}
