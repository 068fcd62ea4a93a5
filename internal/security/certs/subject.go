package certs

import (
	"crypto/x509"
	"encoding/asn1"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// keywords are the attribute names of RFC 2253. Java prints all other attributes as numbers.
var keywords = map[string]asn1.ObjectIdentifier{
	"CN": {2, 5, 4, 3}, "C": {2, 5, 4, 6}, "L": {2, 5, 4, 7}, "ST": {2, 5, 4, 8},
	"STREET": {2, 5, 4, 9}, "O": {2, 5, 4, 10}, "OU": {2, 5, 4, 11},
	"DC": {0, 9, 2342, 19200300, 100, 1, 25}, "UID": {0, 9, 2342, 19200300, 100, 1, 1},
}

var (
	emailAddress = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 9, 1}
	serialNumber = asn1.ObjectIdentifier{2, 5, 4, 5}
)

type attribute struct {
	Type  asn1.ObjectIdentifier
	Value asn1.RawValue
}

// attributeSET is a relative distinguished name. The suffix makes encoding/asn1 expect a SET.
type attributeSET []attribute

// Subject returns a certificate's subject as Java 17's X500Principal.getName does, which is what
// Kafka uses. [crypto/x509/pkix.Name.String] has another order, other keywords and other escapes.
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

// textTags are the string types that Java prints as text. It reads all of them as UTF-8.
var textTags = []int{
	asn1.TagPrintableString, asn1.TagUTF8String, asn1.TagIA5String, asn1.TagT61String, asn1.TagBMPString, asn1.TagGeneralString,
}

func (a attribute) String() string {
	key := a.Type.String()
	for keyword, id := range keywords {
		if !id.Equal(a.Type) {
			continue
		}
		if key = keyword; a.Value.Class == asn1.ClassUniversal && slices.Contains(textTags, a.Value.Tag) {
			return key + "=" + escape(string(a.Value.Bytes))
		}
	}
	return fmt.Sprintf("%s=#%x", key, a.Value.FullBytes)
}

func escape(value string) string {
	const padding = " \r"
	start, end := len(value)-len(strings.TrimLeft(value, padding)), len(strings.TrimRight(value, padding))
	var b strings.Builder
	for i, r := range value {
		switch {
		case r == 0:
			b.WriteString(`\00`)
			continue
		case i < start || i >= end || strings.ContainsRune(`,=+<>#;"\`, r):
			b.WriteByte('\\')
		}
		b.WriteRune(r)
	}
	return b.String()
}

// encodeSubject encodes a common name ("alice") or a distinguished name ("CN=alice,O=Acme\, Inc").
// It accepts what [Subject] returns, so that a principal from production can be pasted.
func encodeSubject(subject string) ([]byte, error) {
	if strings.TrimSpace(subject) == "" {
		return nil, errors.New(`pass a name such as "alice" or "CN=alice,OU=billing"`)
	}
	if !strings.Contains(subject, "=") {
		subject = "CN=" + escape(strings.TrimSpace(subject))
	}
	name := []attributeSET{nil}
	for rest := subject; ; rest = rest[1:] {
		var text string
		text, rest = cutAttribute(rest)
		a, ok := parseAttribute(text)
		if !ok {
			return nil, fmt.Errorf("%q is not KEY=VALUE with the key CN, OU, O, L, ST, C, STREET, DC, UID, EMAILADDRESS, SERIALNUMBER or an OID", text)
		}
		name[len(name)-1] = append(name[len(name)-1], a)
		if rest == "" {
			slices.Reverse(name)
			return asn1.Marshal(name)
		}
		if rest[0] == ',' {
			name = append(name, nil)
		}
	}
}

// cutAttribute cuts s before the first separator that is neither escaped nor quoted. A plus sign is
// a separator only if a key follows.
func cutAttribute(s string) (text, rest string) {
	quoted := false
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted && strings.HasSuffix(strings.TrimRight(s[:i], " "), "=")
		case quoted:
		case c == ',':
			return s[:i], s[i:]
		case c == '+':
			if n := strings.IndexAny(s[i+1:], "=+"); n >= 0 && s[i+1+n] == '=' && attributeType(s[i+1:i+1+n]) != nil {
				return s[:i], s[i:]
			}
		}
	}
	return s, ""
}

// attributeType returns the type for a keyword or a dotted OID, or nil.
func attributeType(key string) (id asn1.ObjectIdentifier) {
	switch key = strings.ToUpper(strings.TrimSpace(key)); {
	case key == "EMAILADDRESS":
		return emailAddress
	case key == "SERIALNUMBER":
		return serialNumber
	case !strings.Contains(key, "."):
		return keywords[key]
	}
	for part := range strings.SplitSeq(key, ".") {
		n, err := strconv.ParseUint(part, 10, 31)
		if err != nil {
			return nil
		}
		id = append(id, int(n))
	}
	return id
}

func parseAttribute(text string) (a attribute, ok bool) {
	key, value, _ := strings.Cut(text, "=")
	a.Type, value = attributeType(key), strings.TrimSpace(value)
	if a.Type == nil || value == "" {
		return a, false
	}
	if der, err := hex.DecodeString(value[1:]); value[0] == '#' && err == nil {
		if rest, err := asn1.Unmarshal(der, &a.Value); err == nil && len(rest) == 0 {
			return a, true
		}
	}
	if len(value) > 2 && value[0] == '"' && value[len(value)-1] == '"' {
		value = value[1 : len(value)-1]
	} else if backslashes := len(value) - len(strings.TrimRight(value, `\`)); backslashes%2 == 1 {
		trimmed := text[strings.LastIndexByte(text, '\\')+1:] // it begins with an escaped space
		value += trimmed[:min(1, len(trimmed))]
	}
	stringType := ""
	if a.Type.Equal(emailAddress) {
		stringType = "ia5"
	}
	der, err := asn1.MarshalWithParams(unescape(value), stringType)
	a.Value = asn1.RawValue{FullBytes: der}
	return a, err == nil
}

// unescape resolves a backslash before two hex digits or before any other byte.
func unescape(s string) string {
	var b []byte
	for i := 0; i < len(s); i++ {
		if s[i] == '\\' && i+1 < len(s) {
			i++
			if decoded, err := hex.DecodeString(s[i:min(i+2, len(s))]); err == nil {
				b = append(b, decoded...)
				i++
				continue
			}
		}
		b = append(b, s[i])
	}
	return string(b)
}
