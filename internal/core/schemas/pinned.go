package schemas

// Pinned returns an encoder for a series of records, which looks up each subject and schema only
// once. It ignores later changes of the registry, and is not safe for concurrent use.
func (e Encoder) Pinned() Encoder {
	if e.Registry != nil {
		e.Registry = pinned{e.Registry, map[string]bool{}, map[string]EncodeFunc{}}
	}
	return e
}

// pinned is a registry that remembers its lookups.
type pinned struct {
	Registry
	subjects map[string]bool
	encoders map[string]EncodeFunc
}

func (p pinned) Has(subject string) bool {
	has, known := p.subjects[subject]
	if !known {
		has = p.Registry.Has(subject)
		p.subjects[subject] = has
	}
	return has
}

func (p pinned) Encode(selector string, in Input, limit int) (_ []byte, err error) {
	encode := p.encoders[selector]
	if encode == nil {
		if encode, err = p.Resolve(selector); err != nil {
			return nil, err
		}
		p.encoders[selector] = encode
	}
	return encode(in, limit)
}
