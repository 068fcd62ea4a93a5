package match

import (
	"bytes"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// keyForm is a key as it is compared. A key in a schema registry's wire format is decoded.
type keyForm struct {
	text []byte // as a test writes it; if it is decoded, in its comparable spelling
	root any    // the parsed text, if it is an object or an array and there is a registry
	err  error  // why a key that looks encoded was not decoded
	origin
	json        []byte    // of a decoded key, in which a string keeps its quotes
	doc         *document // once a JSON key has been compared with it
	alternative []byte    // see [schemas.Decoded]
}

func newKeyForm(key []byte, headers []Header, registry schemas.Registry) *keyForm {
	if registry == nil {
		return &keyForm{text: key}
	}
	d := registry.Decode(schemas.Key, key, headers)
	if d == nil {
		return &keyForm{text: key, root: container(key)}
	}
	text, err := d.JSON, d.Err
	if err == nil {
		text, err = d.Speller.Comparable()
	}
	if err != nil {
		return &keyForm{text: key, root: container(key), err: err, alternative: d.Alternative}
	}
	json, text := text, schemas.KeyText(text)
	return &keyForm{text: text, root: container(text), json: json, origin: originOf(d), alternative: d.Alternative}
}

func (k *keyForm) decoded() bool { return k.source != nil }

// shown returns the key in the spelling that all views of a record use.
func (k *keyForm) shown() []byte {
	if k.decoded() {
		return schemas.KeyText(k.source.JSON)
	}
	return k.text
}

// container parses a JSON object or array. It returns nil for any other text.
func container(text []byte) any {
	if text = bytes.TrimSpace(text); len(text) == 0 || text[0] != '{' && text[0] != '[' {
		return nil
	}
	root, _ := parseJSON(text)
	return root
}

func (r *Record) keyForm() *keyForm {
	if r.key == nil {
		r.key = newKeyForm(r.Key, r.Headers, r.schemas)
	}
	return r.key
}

// matchesKey compares decoded keys if only the record's is encoded, and otherwise the bytes.
func (p *Pattern) matchesKey(r *Record) bool {
	if p.AnyKey {
		return true
	}
	got := r.keyForm()
	if p.JSONKey {
		return p.matchesJSONKey(got)
	}
	if p.key.decoded() || !got.decoded() {
		return p.key.decoded() == got.decoded() && sameBytes(p.Key, r.Key)
	}
	return slices.ContainsFunc(p.keysFor(got.origin).list, func(want meaning) bool {
		if want.root != nil && got.root != nil {
			return want.matches(got.root)
		}
		return sameBytes(want.text, got.text)
	})
}

// explainKey lists the differences between the keys.
func (p *Pattern) explainKey(r *Record) []string {
	got := r.keyForm()
	switch {
	case got.err != nil:
		return []string{"the key cannot be decoded: " + got.err.Error()}
	case p.JSONKey:
		return p.explainJSONKey(got)
	case p.key.decoded() || !got.decoded():
		return explainBytes("key", p.Key, r.Key)
	}
	want := *p.keysFor(got.origin)
	text := want.list[0].text
	want.list = slices.DeleteFunc(slices.Clone(want.list), func(m meaning) bool { return m.root == nil })
	if len(want.list) == 0 || got.root == nil {
		return explainBytes("the decoded key", text, got.text)
	}
	return aboutKey(want.explain(got.root))
}

func aboutKey(notes []string) []string {
	for i := range notes {
		notes[i] = "key " + notes[i]
	}
	return notes
}

// keyName identifies a decoded key, whatever the order of its fields and the spelling of its
// numbers. root is the result of container.
func keyName(text []byte, root any) string {
	if root != nil {
		return jsonName(root)
	}
	return "text" + string(text)
}
