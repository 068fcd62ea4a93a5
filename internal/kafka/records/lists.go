package records

// writeList writes an array of structures that have no tagged fields.
func writeList[T any](w *writer, list []T, fields func(T)) {
	w.count(len(list))
	for _, v := range list {
		fields(v)
		w.noTags()
	}
}

// readList reads an array of structures and skips their tagged fields.
func readList[T any](r *reader, fields func() T) (list []T) {
	for n := r.count(1); n > 0 && r.err == nil; n-- {
		list = append(list, fields())
		r.tags(nil)
	}
	return list
}

// encode returns a flexible value of version 0 that has no tagged fields.
func encode(fields func(*writer)) []byte {
	w := flexibleValue(64)
	fields(&w)
	w.noTags()
	return w.b
}

// decode is the inverse of encode.
func decode[T any](b []byte, what string, fields func(*reader) T) (T, error) {
	r, _ := value(b, what, 0, 0)
	v := fields(&r)
	r.tags(nil)
	return v, r.err
}

// MemberKey returns the key of a record of a share or streams group. member is empty for a record
// of the whole group.
func MemberKey(typ int16, group, member string) []byte {
	w := writer{b: make([]byte, 0, 6+len(group)+len(member))}
	w.int16(typ)
	w.string(group)
	if member != "" {
		w.string(member)
	}
	return w.b
}

// DecodeMemberKey is the inverse of MemberKey.
func DecodeMemberKey(key []byte) (group, member string, err error) {
	r := reader{b: key}
	r.int16()
	if group = r.string(); len(r.b) > 0 {
		member = r.string()
	}
	return group, member, r.err
}
