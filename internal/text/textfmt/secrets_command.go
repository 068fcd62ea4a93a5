package textfmt

import (
	"regexp"
	"strings"
)

// No list of secrets or of a shell's syntax is complete, so this file decides what a command may show.

// Placeholders matches the names that "fakekafka explore" replaces in a command, without their braces.
const Placeholders = `brokers|run|dir|tls-dir|schema-registry|instance|proxy:[\w:-]+`

const (
	suspiciousName = `[^=]*(?i:pass|pw|secret|token|key|auth|cred|jaas)[^=]*`
	placeholder    = `(?:\{(?:` + Placeholders + `)\}|\$FAKEKAFKA_[A-Z_]+)`
	localAddress   = `(?:(?:jdbc:)?[a-z]+://)?(?:(?:localhost|127\.0\.0\.1):?|` + placeholder + `)`
)

var (
	plainValue     = regexp.MustCompile(`^(?:&&|\|\||(?:[A-Z]:[\\/])?(?:[\pL\pN_./\\*~+,-]|` + localAddress + `)*)$`)
	harmlessValue  = regexp.MustCompile(`^(?:\d|` + placeholder + `|\{tls-dir\}[\w./\\-]+)$`)
	classPath      = regexp.MustCompile(`^(?:-cp|-classpath|--class-path) [\w./\\*~:;-]+$`)
	assignment     = regexp.MustCompile(`(?s)^([\w.-]+=)([^=].*)`) // the padding of Base64 is no value
	privateName    = regexp.MustCompile(`^(?:[^a-z]+|` + suspiciousName + `)=$`)
	suspiciousFlag = regexp.MustCompile(`^-` + suspiciousName + `=?$`)
	// secretFlag matches a flag's name that stays, even if "password" is a password.
	secretFlag = regexp.MustCompile(`(?i)^--?(?:\w[\w.-]*)?` + secretName + `(?:=|$)`)
)

// HideCommand replaces each argument that may have a secret, except for the name in NAME=VALUE.
func (k Secrets) HideCommand(args []string) (shown []string) {
	for i, private := range privateParts(args) {
		public := strings.TrimSuffix(args[i], private)
		name := secretFlag.FindString(public)
		if shown = append(shown, name+k.Hide(public[len(name):])); private != "" {
			shown[i] += Hidden
		}
	}
	return shown
}

// HideScript replaces a whole shell script if any of its fields may have a secret.
func (k Secrets) HideScript(script string) string {
	if strings.Join(privateParts(strings.Fields(script)), "") != "" {
		return Hidden
	}
	return k.Hide(script)
}

// privateParts returns the end of each argument that must not be shown, or "".
func privateParts(args []string) (parts []string) {
	previous := ""
	for _, arg := range args {
		value, isSuspect := arg, suspiciousFlag.MatchString(previous)
		if m := assignment.FindStringSubmatch(value); m != nil && !isSuspect {
			value, isSuspect = m[2], privateName.MatchString(m[1])
		}
		isClassPath := classPath.MatchString(previous + " " + arg)
		if isClassPath || harmlessValue.MatchString(value) || !isSuspect && plainValue.MatchString(value) {
			value = ""
		}
		parts, previous = append(parts, value), arg
	}
	return parts
}
