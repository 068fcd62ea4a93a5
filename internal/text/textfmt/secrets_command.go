package textfmt

import (
	"regexp"
	"slices"
	"strings"
)

// This file hides the secrets in a user's command. No list of names is complete, so it hides the value
// of every variable, and of every flag or setting whose name has a suspicious word anywhere.

// Placeholders matches the names that "fakekafka explore" replaces in a command, without their braces.
const Placeholders = `brokers|run|dir|tls-dir|schema-registry|instance|proxy:[\w:-]+`

const (
	suspiciousName = `(?i:[\w.-]*(?:pass|pw|secret|token|key|auth|cred|jaas)[\w.-]*)`
	assignment     = `(?:[A-Z_][A-Z\d_]*|` + suspiciousName + `)=`
)

var (
	assignmentArgument = regexp.MustCompile(`(?s)^` + assignment + `(.+)`)
	assignmentInScript = regexp.MustCompile(`\b` + assignment + assignedValue)
	flagArgument       = regexp.MustCompile(`^-` + suspiciousName + `$`)
	flagInScript       = regexp.MustCompile(`(?:^|\s)-` + suspiciousName + ` +(?:"([^"]+)"|'([^']+)'|([^\s"'-]\S*?)["';)]*(?:\s|$))`)

	// publicValue matches one digit, the padding of Base64, a shell's expansion, or a value with a placeholder.
	publicValue = regexp.MustCompile(`^(?:\d|=+)$|^\$(?:[({]|[A-Z_][A-Z\d_]*(?:$|[/:]))|\{(?:` + Placeholders + `)\}`)
	// scriptFlag precedes the script of a shell.
	scriptFlag = regexp.MustCompile(`^(?:-[a-z]{0,3}c|/[cC])$`)
	// secretFlag matches a flag's name that stays, even if "password" is a password.
	secretFlag = regexp.MustCompile(`(?i)^--?(?:\w[\w.-]*)?` + secretName + `(?:=|$)`)
)

// HideScript replaces what may be a secret in a shell script, or in an error that quotes a command.
func (k Secrets) HideScript(script string) string { return k.Hide(new(hider).script(script)) }

// HideCommand replaces what may be a secret in the arguments of any program.
func (k Secrets) HideCommand(args []string) []string {
	hidden := new(hider).command(args)
	for i, arg := range hidden {
		name := secretFlag.FindString(arg)
		hidden[i] = name + k.Hide(arg[len(name):])
	}
	return hidden
}

// WithScript adds the values that HideScript replaces, because the script may print them.
func (k Secrets) WithScript(script string) Secrets {
	var h hider
	h.script(script)
	return k.with(h.values)
}

// WithCommand is like WithScript, for HideCommand.
func (k Secrets) WithCommand(args []string) Secrets {
	var h hider
	h.command(args)
	return k.with(h.values)
}

// with omits short values, because most are common words, such as the value of MODE=fast.
func (k Secrets) with(values []string) Secrets {
	long := slices.DeleteFunc(values, func(v string) bool { return len(v) < minUnmistakable })
	return NewSecrets(slices.Concat(k, long)...)
}

func (h *hider) script(script string) string {
	return h.matches(flagInScript, publicValue, h.matches(assignmentInScript, publicValue, h.text(script)))
}

func (h *hider) command(args []string) []string {
	hidden, previous := make([]string, len(args)), ""
	for i, arg := range args {
		switch {
		case scriptFlag.MatchString(previous):
			hidden[i] = h.script(arg)
		case flagArgument.MatchString(previous) && !strings.HasPrefix(arg, "-") && !publicValue.MatchString(arg):
			hidden[i] = h.hide(arg)
		default: // the value of an assignment is the rest of its argument, even after a space
			hidden[i] = h.script(h.matches(assignmentArgument, publicValue, h.text(arg)))
		}
		previous = arg
	}
	return hidden
}
