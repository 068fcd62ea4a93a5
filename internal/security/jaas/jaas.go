// Package jaas reads Java's login configuration (JAAS), from a file or from Kafka's setting
// sasl.jaas.config. Its errors name a line, but never repeat the text, which holds passwords.
package jaas

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/text/textfile"
)

// File holds the modules of each section, such as KafkaServer.
type File map[string][]Module

// Module is one login module with its options.
type Module struct {
	Class   string
	Options map[string]string
}

// Users returns the passwords that the options user_NAME="PASSWORD" define, by user.
func (m Module) Users() map[string]string {
	users := map[string]string{}
	for key, password := range m.Options {
		if name, ok := strings.CutPrefix(key, "user_"); ok && name != "" {
			users[name] = password
		}
	}
	return users
}

// Config returns the module as a value of sasl.jaas.config.
func (m Module) Config() string {
	var text strings.Builder
	text.WriteString(m.Class + " required")
	for _, name := range sorted.Keys(m.Options) {
		text.WriteString(" " + Quote(name) + "=" + Quote(m.Options[name]))
	}
	return text.String() + ";"
}

var escaper = strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`, "\r", `\r`)

// Quote returns an option's name or value as a quoted string.
func Quote(s string) string { return `"` + escaper.Replace(s) + `"` }

// ParseConfig reads a value of sasl.jaas.config, which is one module, as Kafka's JaasConfig does.
func ParseConfig(text string) (Module, error) {
	p := newParser(text, configSyntax)
	m := p.module("the class of a login module")
	if !p.atEnd() {
		p.fail("nothing after the semicolon")
	}
	if p.err != nil {
		return Module{}, fmt.Errorf(`%w; the value must have the form: LoginModule required NAME="VALUE" ...; (with the semicolon)`, p.err)
	}
	return m, nil
}

// ParseFile reads sections of the form NAME { CLASS FLAG OPTION=VALUE ...; ... }; as the JDK's
// ConfigFile does. It does not expand ${NAME}.
func ParseFile(text string) (File, error) {
	p := newParser(text, fileSyntax)
	file := File{}
	for p.err == nil && !p.atEnd() {
		name := p.word("the name of a section, such as KafkaServer")
		if _, ok := file[name]; ok {
			p.fail("a section with a new name")
		}
		p.expect("{")
		file[name] = nil
		for p.err == nil && !p.accept("}") {
			file[name] = append(file[name], p.module("the class of a login module, or }"))
		}
		p.expect(";")
	}
	if p.err != nil {
		return nil, p.err
	}
	return file, nil
}

// syntax is what differs between a file and a setting. Both allow more characters in a word without
// quotes than Java does, such as a digit at its start.
type syntax struct{ space, word *regexp.Regexp }

// As in Java, any slash that does not start a block comment starts a line comment.
const comment = `/\*(?s:.*?)\*/|/(?:[^*][^\n]*|$)`

var (
	configSyntax = syntax{
		space: regexp.MustCompile(`^(?:[\x00- ]|` + comment + `)*`),
		word:  regexp.MustCompile(`^[^\x00- ;=/"']+`),
	}
	// Text from a web page has no-break spaces and typographic quotes, which Java takes as part of a
	// name or password. In a file, the former are white space and the latter are an error.
	fileSyntax = syntax{
		space: regexp.MustCompile(`^(?:[\x00- \xa0]|` + comment + `)*`),
		word:  regexp.MustCompile(`^(?:[-\w.$*]|[^\x00-\xa0“])(?:[-\w.$*]|[^\x00-\xa0])*`),
	}
	// As in Java, the end of a line also ends a string.
	quoted = regexp.MustCompile(`(?s)^(?:"((?:\\.|[^\\"\n])*)("?)|'((?:\\.|[^\\'\n])*)('?))`)
	escape = regexp.MustCompile(`(?s)\\(?:[0-3][0-7]{2}|[0-7]{1,2}|.)`)
)

// parser keeps its first error.
type parser struct {
	syntax   syntax
	text     string
	pos      int
	err      error
	unclosed error // the first string without a closing quote, which is the likely cause of an error
}

func newParser(text string, s syntax) *parser {
	return &parser{syntax: s, text: strings.NewReplacer("\r\n", "\n", "\r", "\n").Replace(text)}
}

func (p *parser) module(expected string) Module {
	m := Module{Class: p.word(expected), Options: map[string]string{}}
	const flags = "required, requisite, sufficient or optional"
	if !slices.Contains([]string{"required", "requisite", "sufficient", "optional"}, strings.ToLower(p.word(flags))) {
		p.fail(flags)
	}
	for p.err == nil && !p.accept(";") {
		if p.accept(`\`) { // left over from the continuation lines of a properties file
			continue
		}
		name := p.word("an option, or ; after the last one")
		p.expect("=")
		m.Options[name] = p.word("a value in straight quotes")
	}
	return m
}

func (p *parser) skipSpace() { p.pos += len(p.syntax.space.FindString(p.text[p.pos:])) }

// atEnd reports whether the rest is only white space and comments. The last one need not be closed.
func (p *parser) atEnd() bool {
	p.skipSpace()
	return p.pos == len(p.text) || strings.HasPrefix(p.text[p.pos:], "/*")
}

func (p *parser) accept(symbol string) bool {
	p.skipSpace()
	ok := strings.HasPrefix(p.text[p.pos:], symbol)
	if ok {
		p.pos += len(symbol)
	}
	return ok
}

func (p *parser) expect(symbol string) {
	if !p.accept(symbol) {
		p.fail(symbol)
	}
}

// word returns the next word or quoted string. expected describes it for an error.
func (p *parser) word(expected string) string {
	p.skipSpace()
	m := quoted.FindStringSubmatch(p.text[p.pos:])
	if m == nil {
		w := p.syntax.word.FindString(p.text[p.pos:])
		if w == "" {
			p.fail(expected)
		}
		p.pass(w)
		return w
	}
	if m[2]+m[4] == "" && p.unclosed == nil {
		p.unclosed = p.errorHere(expected)
	}
	p.pass(m[0])
	return escape.ReplaceAllStringFunc(m[1]+m[3], func(s string) string {
		if r, err := strconv.ParseUint(s[1:], 8, 8); err == nil {
			return string(rune(r))
		}
		if i := strings.IndexByte("abfnrtv", s[1]); i >= 0 {
			return "\a\b\f\n\r\t\v"[i : i+1]
		}
		return s[1:]
	})
}

// pass moves past a word, which must not come from a file in another encoding.
func (p *parser) pass(word string) {
	if err := textfile.Check(word); err != nil && p.syntax == fileSyntax && p.err == nil {
		p.err = fmt.Errorf("line %d: %w", p.line(), err)
	}
	p.pos += len(word)
}

func (p *parser) line() int { return 1 + strings.Count(p.text[:p.pos], "\n") }

func (p *parser) fail(expected string) {
	if p.err == nil {
		p.err = cmp.Or(p.unclosed, p.errorHere(expected))
	}
}

func (p *parser) errorHere(expected string) error {
	if strings.HasPrefix(p.text[p.pos:], "#") {
		expected += "; a comment starts with //, not with #"
	}
	return fmt.Errorf("line %d: expected %s", p.line(), expected)
}
