package cmdline

import (
	"errors"
	"os/exec"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/clusterspec"
	"github.com/fakekafka/fakekafka/internal/kafka/config"
)

// This file finds the arguments that may be secrets although no flag has taken them. A space in a
// password, or a second user after one -user, leaves such an argument.

var secretFlags = []string{"user", "oauth", "oauth-token", "http-token", "schema-registry-user"}

// takesSecret reports whether users write a secret after this flag.
func (g Given) takesSecret() bool {
	if g.Name != "config" {
		return slices.Contains(secretFlags, g.Name)
	}
	name, value, isPair := strings.Cut(g.Value, "=")
	return !isPair || config.For(nil).Redact(strings.TrimSpace(name), value) != value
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
