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

var (
	// Programs print a value line by line, and with other text in place of its placeholders.
	valueBreak = regexp.MustCompile(`\s*\n\s*|` + placeholder)
	quote      = regexp.MustCompile(`\\*["']|\\\n`)
	wordBreak  = regexp.MustCompile(`[,.:;!?)]*(?:\s+|$)\(*`)
	// randomWord matches a word with letters and digits, which a message is unlikely to need.
	randomWord = regexp.MustCompile(`[\w./+~-]*(?:[A-Za-z]\d|\d[A-Za-z])[\w./+~-]*`)
)

// CommandSecrets returns what to hide in the output of a command and of shell scripts: the text that
// HideCommand and HideScript replace, and the parts of it that a program may print alone. It omits
// the ordinary words of a script, and short values such as that of MODE=fast.
func CommandSecrets(args []string, scripts ...string) (values []string) {
	add := func(whole, private string) {
		words := wordBreak.Split(quote.ReplaceAllString(whole, ""), -1)
		values = slices.Concat(values, valueBreak.Split(private, -1), privateParts(words), randomWord.FindAllString(private, -1))
		for _, rule := range secretRules {
			_, found := hideMatches(rule, whole)
			values = append(values, found...)
		}
	}
	for i, private := range privateParts(args) {
		if private != "" {
			add(args[i], private)
		}
	}
	for _, script := range scripts {
		if Secrets(nil).HideScript(script) == Hidden {
			add(script, script)
		}
	}
	return slices.DeleteFunc(values, func(v string) bool { return len(v) < minUnmistakable })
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
