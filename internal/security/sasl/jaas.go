package sasl

import (
	"errors"
	"regexp"
	"strings"
)

// JAASUsers returns the passwords that the options user_NAME="PASSWORD" of a sasl.jaas.config
// value define, by user.
func JAASUsers(config string) (map[string]string, error) {
	options, err := JAASOptions(config)
	users := map[string]string{}
	for key, password := range options {
		if name, ok := strings.CutPrefix(key, "user_"); ok && name != "" {
			users[name] = password
		}
	}
	return users, err
}

// JAASOptions returns the options of a sasl.jaas.config value.
func JAASOptions(config string) (map[string]string, error) {
	const word = `("(?:\\.|[^\\"])*"|'(?:\\.|[^\\'])*'|[^\s="';]+)`
	start := regexp.MustCompile(`^\s*[\w.$]+\s+(?i:required|requisite|sufficient|optional)\b`)
	option := regexp.MustCompile(`^[\s\\]*` + word + `\s*=\s*` + word)
	escape := regexp.MustCompile(`\\(.)`)
	unquote := func(s string) string {
		if s[0] != '"' && s[0] != '\'' {
			return s
		}
		return escape.ReplaceAllString(s[1:len(s)-1], "$1")
	}
	module := start.FindString(config)
	rest := config[len(module):]
	options := map[string]string{}
	for m := option.FindStringSubmatch(rest); m != nil; m = option.FindStringSubmatch(rest) {
		options[unquote(m[1])] = unquote(m[2])
		rest = rest[len(m[0]):]
	}
	if module == "" || strings.TrimSpace(rest) != ";" {
		return nil, errors.New(`the value must have the form: LoginModule required user_NAME="PASSWORD" ...; (with the semicolon)`)
	}
	return options, nil
}
