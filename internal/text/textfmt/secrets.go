package textfmt

import (
	"regexp"
	"slices"
	"strings"
)

// Hidden stands for a secret in a message.
const Hidden = "[hidden]"

// secretName matches the end of the name of a setting, variable or flag whose value is a secret.
const secretName = `(?:password|passwd|[._-](?:pass|pwd)|token|secret|(?:secret|api)[._-]?key)`

// assignedValue matches what follows the "=" of a setting. The value may be in quotes, which are
// escaped if a message quotes the whole input. Otherwise it ends at the next parameter.
const assignedValue = `(?:"([^"\s][^"]*)"|\\"(.*?)\\"|'([^']+)'|((?:\\.|[^\s"])+?)(?:[&;][A-Za-z][\w.-]*=|[';)]*(?:[\s"]|$)))`

// secretRules match a secret by the text around it. Their one group that matches is the secret.
var secretRules = []*regexp.Regexp{
	// The password of a URL, or else its user, which is then often a token. A URL that was taken for
	// a path has only one slash left.
	regexp.MustCompile(`(?:://|https?:[/\\]\b)(?:[^\s/:@]*:(\S+)|([^\s/]+))@`),
	// USER:PASSWORD@HOST without a scheme. An image's digest and a Windows path do not match.
	regexp.MustCompile(`(?:^|[\s"=,/])[^\s"=,/:]+:([^\s/\\]\S*)@(?:[\w.-]+|\[[\w:.%]+\])(?::\d{1,5}\b|["\s]|$)`),
	// The data source name of Go's MySQL driver.
	regexp.MustCompile(`[^\s"=:]+:(\S+)@(?:tcp|unix)\(`),
	// A parameter of a URL, a Kafka setting, a JAAS option or a variable.
	regexp.MustCompile(`(?i)` + secretName + `=` + assignedValue),
}

// variable matches a shell's variable. It names a secret without showing it.
var variable = regexp.MustCompile(`^\$(?:[A-Z_][A-Z\d_]*|\{\w+\})$`)

// HideSecrets replaces the secrets that it recognizes in a text, such as a message that repeats a
// user's input. It leaves the settings that our own advice names. For a user's command, call
// [Secrets.HideCommand], which hides more.
func HideSecrets(text string) string {
	for _, rule := range secretRules {
		text, _ = hideMatches(rule, text)
	}
	return text
}

// hideMatches replaces the group of each match, and also returns those groups. It continues directly
// after the group, because the rest of a match can be the name of the next secret.
func hideMatches(rule *regexp.Regexp, text string) (_ string, secrets []string) {
	var b strings.Builder
	for m := rule.FindStringSubmatchIndex(text); m != nil; m = rule.FindStringSubmatchIndex(text) {
		group := slices.DeleteFunc(m[2:], func(i int) bool { return i < 0 })
		start, end := group[0], group[1]
		isPrincipal := strings.HasPrefix(strings.TrimLeft(text[m[0]:], ` "=,`), "User:") // such as User:alice@EXAMPLE.COM
		if isPrincipal || variable.MatchString(text[start:end]) {
			b.WriteString(text[:end])
		} else {
			b.WriteString(text[:start] + Hidden)
			secrets = append(secrets, text[start:end])
		}
		text = text[end:]
	}
	return b.String() + text, secrets
}
