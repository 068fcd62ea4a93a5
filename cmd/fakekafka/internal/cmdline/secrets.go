package cmdline

import (
	"errors"
	"maps"
	"os/exec"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
	"github.com/fakekafka/fakekafka/internal/security/jaas"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// This file knows which flags take secrets. It also finds the arguments that may be secrets although
// no flag has taken them. A space in a password, or a second user after one -user, leaves such an
// argument.

var secretFlags = []string{"user", "oauth", "oauth-token", "http-token", "schema-registry-user"}

// takesSecret reports whether users write a secret after this flag.
func (g Given) takesSecret() bool {
	if g.Name != "config" {
		return slices.Contains(secretFlags, g.Name)
	}
	name, value, isPair := strings.Cut(g.Value, "=")
	return !isPair || config.For(nil).Redact(strings.TrimSpace(name), value) != value
}

// CutSecret splits the flag's value before its password or token. The secret is "" if there is none.
func (g Given) CutSecret() (public, secret string) {
	if g.IsBool || !g.takesSecret() {
		return g.Value, ""
	}
	separator := ":" // after a user's name
	if g.Name == "config" {
		separator = "="
	}
	if i := strings.Index(g.Value, separator); i >= 0 && g.Name != "http-token" {
		return g.Value[:i+1], g.Value[i+1:]
	}
	return "", g.Value
}

// Secrets returns the passwords and tokens of the flags, and those of a cluster's users.
func (f *Flags) Secrets(spec clusterspec.Spec) textfmt.Secrets {
	values := slices.Collect(maps.Keys(spec.Tokens))
	for _, a := range spec.Users {
		values = append(values, a.Password)
	}
	for _, g := range f.Given {
		_, secret := g.CutSecret()
		values = append(values, secret)
		if module, err := jaas.ParseConfig(secret); err == nil {
			values = slices.AppendSeq(append(values, module.Options["password"]), maps.Values(module.Users()))
		}
	}
	return textfmt.NewSecrets(values...)
}

// noteStray notes the first of the remaining arguments if it directly follows a flag for a secret.
func (f *Flags) noteStray(args, rest []string) {
	parsed := args[:len(args)-len(rest)]
	if len(rest) == 0 || len(parsed) == 0 || len(f.Given) == 0 || parsed[len(parsed)-1] == "--" {
		return
	}
	if f.Given[len(f.Given)-1].takesSecret() {
		f.stray = rest[0]
	}
}

// StraySecret returns the argument that no error may repeat, or "". The name of a program is none.
func (f *Flags) StraySecret() string {
	if _, err := exec.LookPath(f.stray); err == nil {
		return ""
	}
	return f.stray
}

// CheckSecrets returns an error if a flag for users is incomplete. The next argument may then be a
// password, so this error must replace the one about that argument.
func (f *Flags) CheckSecrets() error {
	for _, user := range f.spec.Registry.Users {
		if name, password, _ := strings.Cut(user, ":"); name == "" || password == "" {
			return errors.New("-schema-registry-user: give NAME:PASSWORD")
		}
	}
	return f.security.addUsers(new(clusterspec.Spec))
}
