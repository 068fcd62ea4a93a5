package certs

import (
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// attributes are the keywords of RFC 2253.
var attributes = map[string]asn1.ObjectIdentifier{
	"CN": {2, 5, 4, 3}, "C": {2, 5, 4, 6}, "L": {2, 5, 4, 7}, "ST": {2, 5, 4, 8},
	"STREET": {2, 5, 4, 9}, "O": {2, 5, 4, 10}, "OU": {2, 5, 4, 11},
	"DC": {0, 9, 2342, 19200300, 100, 1, 25}, "UID": {0, 9, 2342, 19200300, 100, 1, 1},
}

// encodeSubject encodes a common name ("alice") or a distinguished name ("CN=alice,O=Acme\, Inc").
func encodeSubject(subject string) ([]byte, error) {
	if subject == "" {
		return nil, errors.New(`pass a name such as "alice" or "CN=alice,OU=billing"`)
	}
	parts := []string{"CN=" + subject}
	if strings.Contains(subject, "=") {
		parts = splitEscaped(subject)
	}
	var name pkix.RDNSequence
	for _, part := range slices.Backward(parts) {
		key, value, _ := strings.Cut(part, "=")
		id, value := attributes[strings.ToUpper(strings.TrimSpace(key))], strings.TrimSpace(value)
		if id == nil || value == "" {
			return nil, fmt.Errorf("%q is not KEY=VALUE with the key CN, OU, O, L, ST, C, STREET, DC or UID", part)
		}
		name = append(name, pkix.RelativeDistinguishedNameSET{{Type: id, Value: value}})
	}
	return asn1.Marshal(name)
}

// splitEscaped splits s at commas. A backslash escapes the next byte.
func splitEscaped(s string) (parts []string) {
	var part []byte
	for i := 0; i < len(s); i++ {
		if s[i] == ',' {
			parts, part = append(parts, string(part)), nil
			continue
		}
		if s[i] == '\\' && i+1 < len(s) {
			i++
		}
		part = append(part, s[i])
	}
	return append(parts, string(part))
}

type attribute struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// attributeSET is a relative distinguished name. The suffix makes encoding/asn1 expect a SET.
type attributeSET []attribute

// Subject returns a certificate's subject in the form of RFC 2253, as Kafka uses it. It differs
// from [pkix.Name.String], which reorders attributes and has other keywords.
func Subject(c *x509.Certificate) string {
	var name []attributeSET
	if _, err := asn1.Unmarshal(c.RawSubject, &name); err != nil {
		return c.Subject.String()
	}
	var parts []string
	for _, set := range slices.Backward(name) {
		var values []string
		for _, a := range set {
			values = append(values, a.String())
		}
		parts = append(parts, strings.Join(values, "+"))
	}
	return strings.Join(parts, ",")
}

func (a attribute) String() string {
	var value string
	if _, err := asn1.Unmarshal(a.Value.FullBytes, &value); err == nil {
		for key, id := range attributes {
			if id.Equal(a.Type) {
				escaped := pkix.Name{CommonName: value}.String()
				return key + "=" + strings.TrimPrefix(escaped, "CN=")
			}
		}
	}
	return fmt.Sprintf("%s=#%x", a.Type, a.Value.FullBytes)
}

// Rules is the setting ssl.principal.mapping.rules. Without rules a subject maps to itself.
type Rules []rule

type rule struct {
	pattern     *regexp.Regexp // nil: DEFAULT
	replacement string
	letterCase  string
}

// ParseRules parses a comma-separated list of DEFAULT and RULE:pattern/replacement/[LU].
func ParseRules(text string) (Rules, error) {
	if text = strings.TrimSpace(text); text == "" {
		return nil, nil
	}
	const part = `((?:\\.|[^\\/])*)`
	next := regexp.MustCompile(`^(?:(DEFAULT)|RULE:` + part + `/` + part + `/([LU]?))\s*(?:,\s*|$)`)
	reference := regexp.MustCompile(`\\.|\$\d`)
	var rules Rules
	for text != "" {
		m := next.FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("%q is neither DEFAULT nor RULE:pattern/replacement/[LU]", text)
		}
		text = text[len(m[0]):]
		r := rule{letterCase: m[4]}
		if m[1] == "" {
			var err error
			if r.pattern, err = regexp.Compile(`^(?:` + m[2] + `)$`); err != nil {
				return nil, err
			}
			// Java's "$1_x" is Go's "${1}_x", and Java's "\$" is Go's "$$".
			r.replacement = reference.ReplaceAllStringFunc(m[3], func(s string) string {
				if s[0] == '$' {
					return "${" + s[1:] + "}"
				}
				return strings.ReplaceAll(s[1:], "$", "$$")
			})
		}
		rules = append(rules, r)
	}
	return rules, nil
}

// Apply returns the user name that the first matching rule gives a subject.
func (rules Rules) Apply(subject string) (name string, ok bool) {
	for _, r := range rules {
		if r.pattern == nil {
			return subject, true
		}
		if !r.pattern.MatchString(subject) {
			continue
		}
		name = r.pattern.ReplaceAllString(subject, r.replacement)
		switch r.letterCase {
		case "L":
			name = strings.ToLower(name)
		case "U":
			name = strings.ToUpper(name)
		}
		return name, true
	}
	return subject, len(rules) == 0
}
