// Package secrets removes passwords and tokens from messages that repeat a user's input.
package secrets

import (
	"regexp"
	"strings"
)

// Hidden stands for a secret in a message.
const Hidden = "[hidden]"

// rules match a secret by the text around it. Their groups are that text.
var rules = []*regexp.Regexp{
	// The user of a URL. Without a password, it is often a token. A URL that was taken for a path
	// has only one slash left.
	regexp.MustCompile(`(://|https?:[/\\]\b)(?:[^\s/:@]*:\S*|[^\s/]+)(@)`),
	// USER:PASSWORD@HOST without a scheme. An image's digest and a Windows path do not match.
	regexp.MustCompile(`(^|[\s"=,/])[^\s"=,/:]+:[^\s/\\]\S*(@(?:[\w.-]+|\[[\w:.%]+\])(?::\d{1,5}\b|["\s]|$))`),
	// A parameter of a URL, a Kafka setting or a JAAS option. Its value may be in quotes, which
	// are escaped if the message quotes the whole input.
	regexp.MustCompile(`(?i)((?:password|token|secret|secret\.key)=)(?:"[^"\s][^"]*"|\\".*?\\"|(?:\\.|[^\s"])+)()`),
}

// Hide replaces the secrets that it recognizes in a text.
func Hide(text string) string {
	for _, rule := range rules {
		text = rule.ReplaceAllStringFunc(text, func(match string) string {
			if isPrincipal := strings.HasPrefix(strings.TrimLeft(match, ` "=,`), "User:"); isPrincipal {
				return match // such as User:alice@EXAMPLE.COM
			}
			return rule.ReplaceAllString(match, "${1}"+Hidden+"${2}")
		})
	}
	return text
}
