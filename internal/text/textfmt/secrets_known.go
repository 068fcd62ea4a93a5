package textfmt

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Secrets holds the passwords and tokens that a user has given to a cluster. The user's own programs
// may repeat them in any form.
type Secrets []string

// NewSecrets puts the longest values first, because one may contain another.
func NewSecrets(values ...string) Secrets {
	values = slices.DeleteFunc(slices.Clone(values), func(v string) bool { return strings.TrimSpace(v) == "" })
	slices.SortFunc(values, func(a, b string) int { return cmp.Or(len(b)-len(a), strings.Compare(a, b)) })
	return slices.Compact(values)
}

// minUnmistakable is the length from which a secret is unlikely to occur in other words by chance.
const minUnmistakable = 8

// Hide replaces each known secret. It leaves a short one where it is a part of a longer word.
func (k Secrets) Hide(text string) string {
	for _, secret := range k {
		parts := strings.Split(text, secret)
		var b strings.Builder
		for i, before := range parts[:len(parts)-1] {
			last, _ := utf8.DecodeLastRuneInString(before)
			next, _ := utf8.DecodeRuneInString(parts[i+1])
			if len(secret) < minUnmistakable && (inWord(last) || inWord(next)) {
				b.WriteString(before + secret)
			} else {
				b.WriteString(before + Hidden)
			}
		}
		text = b.String() + parts[len(parts)-1]
	}
	return text
}

func inWord(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || r == '_' }
