package textfmt

import (
	"cmp"
	"regexp"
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

const secretFlag = `(?i)--?(?:\w[\w.-]*)?` + secretName

var (
	// flagArgument matches a flag for a secret, and its value if that is in the same argument.
	flagArgument = regexp.MustCompile(`(?s)^(` + secretFlag + `)(=.+)?$`)
	// flagInScript is not a rule of HideSecrets, because our own errors name such flags in sentences.
	flagInScript = regexp.MustCompile(`(?:^|\s)` + secretFlag + ` +(?:"([^"]+)"|'([^']+)'|([^\s"'-]\S*?)["';)]*(?:\s|$))`)
)

// HideArgument replaces the known and the recognized secrets in an argument of any program. The
// argument may be a shell script.
func (k Secrets) HideArgument(arg string) string {
	if m := flagArgument.FindStringSubmatch(arg); m != nil && m[2] != "" {
		return m[1] + "=" + Hidden
	} else if m != nil { // the flag's name stays, even if "password" is a password
		return arg
	}
	return k.Hide(hideMatches(flagInScript, HideSecrets(arg)))
}

// HideCommand returns a command without its secrets.
func (k Secrets) HideCommand(args []string) []string {
	hidden := make([]string, len(args))
	isSecret := false
	for i, arg := range args {
		if hidden[i] = k.HideArgument(arg); isSecret && !strings.HasPrefix(arg, "-") {
			hidden[i] = Hidden
		}
		m := flagArgument.FindStringSubmatch(arg)
		isSecret = m != nil && m[2] == ""
	}
	return hidden
}
