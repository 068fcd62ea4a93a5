package match

import (
	"errors"
	"slices"

	"github.com/fakekafka/fakekafka/internal/core/schemas"
)

// This file compares keys under [Rules.JSONKey].

// parsedKey returns the form of a pattern's key whose JSON has this root.
func parsedKey(text []byte, root any) keyForm {
	return keyForm{text: text, root: root, doc: &document{root: root}}
}

// document parses the key as JSON, after decoding it if it is encoded.
func (k *keyForm) document() *document {
	if k.doc == nil {
		text := k.text
		if k.decoded() {
			text = k.json
		}
		k.doc = &document{}
		k.doc.root, k.doc.err = parseJSON(text)
	}
	return k.doc
}

func (p *Pattern) compileJSONKey() error {
	root, err := parseJSON(p.Key)
	if err != nil {
		return errors.New(keyNotJSON)
	}
	p.key = parsedKey(p.Key, root)
	return nil
}

const keyNotJSON = "the key is not JSON"

// respellJSONKey returns the meanings of the pattern's key under a record's schema.
func (p *Pattern) respellJSONKey(speller schemas.Speller) *meanings {
	found, err := speller.Respell(p.Key, false)
	ms := &meanings{err: err}
	for _, s := range found {
		if root, err := parseJSON(s.JSON); err == nil {
			ms.list = append(ms.list, meaning{schemas.KeyText(s.JSON), markAbsent(root), s.Subset})
		}
	}
	return ms
}

func (p *Pattern) matchesJSONKey(got *keyForm) bool {
	doc := got.document()
	return doc.err == nil && slices.ContainsFunc(p.keysFor(got.origin).list, func(want meaning) bool { return want.matches(doc.root) })
}

func (p *Pattern) explainJSONKey(got *keyForm) []string {
	if got.document().err != nil {
		return []string{keyNotJSON}
	}
	return aboutKey(p.keysFor(got.origin).explain(got.document().root))
}

// jsonName is the same for all JSON values that are equal.
func jsonName(root any) string { return string(appendJSON([]byte("json"), root, root)) }
