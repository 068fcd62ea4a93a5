// Package topicregex compiles the regular expressions of KIP-848 subscriptions as Kafka does.
package topicregex

import (
	"errors"
	"regexp"
	"regexp/syntax"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Check returns the reason why Kafka rejects the expression, or nil. Kafka uses RE2J, which
// differs slightly from Go's regexp.
func Check(expression string) error {
	parsed, err := parseRegex(expression)
	if err == nil {
		_, err = Compile(expression)
	}
	var why string
	var se *syntax.Error
	switch {
	case errors.As(err, &se) && se.Code == syntax.ErrUnexpectedParen:
		why = "regexp/syntax: internal error" // RE2J has no specific message for this error
	case errors.As(err, &se) && (se.Expr == "(?P" && strings.HasSuffix(expression, "(?P<") || se.Expr == "(?<"):
		why = syntax.ErrInvalidNamedCapture.String() // Go reports this only once the name has begun
	case errors.As(err, &se):
		why = se.Code.String()
	case err != nil:
		why = err.Error()
	case repeatsCaptureName(parsed):
		why = "duplicate capture group name" // Go accepts duplicate names
	default:
		return nil
	}
	return errors.New(why)
}

func repeatsCaptureName(r *syntax.Regexp) bool {
	seen := make(map[string]bool)
	for _, name := range r.CapNames() {
		if name != "" && seen[name] {
			return true
		}
		seen[name] = true
	}
	return false
}

// Compile compiles an expression that must match a whole topic name. It normalizes the
// expression first, because an unterminated \Q would quote the closing anchor.
func Compile(expression string) (*regexp.Regexp, error) {
	parsed, err := parseRegex(expression)
	if err != nil {
		return nil, err
	}
	return regexp.Compile(`\A(?:` + parsed.String() + `)\z`)
}

func parseRegex(expression string) (*syntax.Regexp, error) {
	return syntax.Parse(withKnownClasses(expression), syntax.Perl)
}

// withKnownClasses rewrites Unicode classes, such as \p{Greek}, so that Go accepts the same names as
// RE2J. A name that RE2J lacks becomes an invalid name. A script that Go cannot parse becomes
// another script. That changes no match, because no topic name has a letter of either script.
func withKnownClasses(expression string) string {
	if !strings.Contains(expression, `\p`) && !strings.Contains(expression, `\P`) {
		return expression
	}
	var out strings.Builder
	inClass := false
	for rest := expression; rest != ""; {
		n := 1 // the number of bytes to copy unchanged
		switch {
		case rest[0] == '[':
			inClass = true
		case rest[0] == ']':
			inClass = false
		case strings.HasPrefix(rest, `\Q`) && !inClass:
			if n = strings.Index(rest, `\E`); n < 0 {
				n = len(rest)
			}
		case strings.HasPrefix(rest, `\p`), strings.HasPrefix(rest, `\P`):
			name, length, ok := className(rest[2:])
			if ok {
				out.WriteString(rest[:2] + knownClass(name))
				rest = rest[2+length:]
				continue
			}
		case rest[0] == '\\':
			n = min(2, len(rest))
		}
		out.WriteString(rest[:n])
		rest = rest[n:]
	}
	return out.String()
}

// className returns the class name at the start of text, which is one letter or a name in braces.
// The length includes the braces.
func className(text string) (name string, length int, ok bool) {
	if !strings.HasPrefix(text, "{") {
		_, n := utf8.DecodeRuneInString(text)
		return text[:n], n, n > 0
	}
	end := strings.IndexByte(text, '}')
	if end < 0 {
		return "", 0, false
	}
	return text[1:end], end + 1, true
}

func knownClass(name string) string {
	plain := strings.TrimPrefix(name, "^")
	_, category := unicode.Categories[plain]
	switch {
	case plain == "Any", category && plain != "Cn" && plain != "LC":
	case !slices.Contains(classScripts, plain):
		return "{!}"
	case strings.Contains(plain, "_"):
		return "{" + strings.TrimSuffix(name, plain) + "Yi}"
	}
	return "{" + name + "}"
}

// classScripts are the scripts that RE2J knows: those of Unicode 6.0.
var classScripts = strings.Fields("Arabic Armenian Avestan Balinese Bamum Batak Bengali Bopomofo Brahmi Braille Buginese Buhid Canadian_Aboriginal Carian Cham Cherokee Common " +
	"Coptic Cuneiform Cypriot Cyrillic Deseret Devanagari Egyptian_Hieroglyphs Ethiopic Georgian Glagolitic Gothic Greek Gujarati Gurmukhi Han " +
	"Hangul Hanunoo Hebrew Hiragana Imperial_Aramaic Inherited Inscriptional_Pahlavi Inscriptional_Parthian Javanese Kaithi Kannada Katakana " +
	"Kayah_Li Kharoshthi Khmer Lao Latin Lepcha Limbu Linear_B Lisu Lycian Lydian Malayalam Mandaic Meetei_Mayek Mongolian Myanmar New_Tai_Lue " +
	"Nko Ogham Ol_Chiki Old_Italic Old_Persian Old_South_Arabian Old_Turkic Oriya Osmanya Phags_Pa Phoenician Rejang Runic Samaritan Saurashtra " +
	"Shavian Sinhala Sundanese Syloti_Nagri Syriac Tagalog Tagbanwa Tai_Le Tai_Tham Tai_Viet Tamil Telugu Thaana Thai Tibetan Tifinagh Ugaritic " +
	"Vai Yi")
