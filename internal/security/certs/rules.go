package certs

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Rules is the setting ssl.principal.mapping.rules. Without rules a subject maps to itself.
type Rules []rule

type rule struct {
	whole *regexp.Regexp // matches the entire subject; nil: DEFAULT
	// In both of these, group 1 is the rule's pattern. The second consumes one character first, so
	// that a search can continue in the middle of the subject without "^" matching there.
	first, later *regexp.Regexp
	replacement  string // a template for those two
	letterCase   string
}

// ParseRules parses a comma-separated list of DEFAULT and RULE:pattern/replacement/[LU].
func ParseRules(text string) (Rules, error) {
	if text = strings.TrimSpace(text); text == "" {
		return nil, nil
	}
	const part = `((?:\\.|[^\\/])*)`
	next := regexp.MustCompile(`^(?:(DEFAULT)|RULE:` + part + `/` + part + `/([LU]?))\s*(?:,[,\s]*|$)`)
	var rules Rules
	for text != "" {
		m := next.FindStringSubmatch(text)
		if m == nil {
			return nil, fmt.Errorf("%q is neither DEFAULT nor RULE:pattern/replacement/[LU]", text)
		}
		text = text[len(m[0]):]
		r := rule{letterCase: m[4]}
		if m[1] == "" {
			if err := r.compile(m[2], m[3]); err != nil {
				return nil, err
			}
		}
		rules = append(rules, r)
	}
	return rules, nil
}

func (r *rule) compile(pattern, replacement string) error {
	plain, err := regexp.Compile(pattern)
	if err != nil {
		return err
	}
	if r.whole, err = regexp.Compile(`^(?:` + pattern + `)$`); err != nil {
		return err
	}
	if r.first, err = regexp.Compile(`(` + pattern + `)`); err != nil {
		return err
	}
	if r.later, err = regexp.Compile(`(?s:.)(` + pattern + `)`); err != nil {
		return err
	}
	r.replacement = regexp.MustCompile(`\\.|\$\d+`).ReplaceAllStringFunc(replacement, func(s string) string {
		if s[0] == '\\' {
			return strings.ReplaceAll(s[1:], "$", "$$")
		}
		// A reference has as many digits as name a group. One that names none is literal text.
		for end := len(s); end > 1; end-- {
			if group, err := strconv.Atoi(s[1:end]); err == nil && group <= plain.NumSubexp() {
				return fmt.Sprintf("${%d}%s", group+1, s[end:])
			}
		}
		return "$" + s
	})
	return nil
}

// replaceAll replaces every match, as Java does. Unlike Go, Java also replaces an empty match
// directly after another match, so "RULE:.*/x/" yields "xx".
func (r *rule) replaceAll(subject string) string {
	var name []byte
	re, copied, from := r.first, 0, 0
	for {
		m := re.FindStringSubmatchIndex(subject[from:])
		if m == nil {
			return string(name) + subject[copied:]
		}
		name = append(name, subject[copied:from+m[2]]...)
		name = re.ExpandString(name, r.replacement, subject[from:], m)
		re, copied = r.later, from+m[3]
		if from = copied; m[2] < m[3] {
			_, size := utf8.DecodeLastRuneInString(subject[:copied])
			from -= size
		}
	}
}

// Apply returns the user name that the first matching rule gives a subject.
func (rules Rules) Apply(subject string) (name string, ok bool) {
	for _, r := range rules {
		if r.whole == nil {
			return subject, true
		}
		if !r.whole.MatchString(subject) {
			continue
		}
		name = r.replaceAll(subject)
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
