package cmdline

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"

	"github.com/fakekafka/fakekafka/internal/core/clusterspec"
	"github.com/fakekafka/fakekafka/internal/security/authn"
	"github.com/fakekafka/fakekafka/internal/security/sasl"
)

// parseUser parses [MECHANISM=]NAME:PASSWORD. Without a SCRAM mechanism, Mechanism is empty.
func parseUser(value string) (a authn.Account) {
	if mechanism, rest, ok := strings.Cut(value, "="); ok && (mechanism == sasl.ScramSHA256 || mechanism == sasl.ScramSHA512) {
		a.Mechanism, value = mechanism, rest
	}
	a.User, a.Password, _ = strings.Cut(value, ":")
	return a
}

func (f *securityFlags) addUsers(spec *clusterspec.Spec) error {
	for _, value := range f.users {
		a := parseUser(value)
		if a.User == "" || a.Password == "" {
			return errors.New("-user: give NAME:PASSWORD")
		}
		spec.Users = append(spec.Users, a)
	}
	spec.OAuth, spec.Tokens = spec.OAuth || len(f.tokens) > 0, map[string]string{}
	for _, value := range f.tokens {
		user, token, _ := strings.Cut(value, ":")
		if user == "" || token == "" || spec.Tokens[token] != "" {
			return errors.New("-oauth-token: give USER:TOKEN, with a different token each time")
		}
		spec.Tokens[token] = user
	}
	return nil
}

func warnOfReplacedPasswords(users []authn.Account, log *slog.Logger) {
	passwords := map[[2]string]string{}
	for _, a := range users {
		key := [2]string{a.Mechanism, a.User}
		if old, ok := passwords[key]; ok && old != a.Password {
			log.Warn(fmt.Sprintf("-user gives %q different passwords, and only the last one is valid; "+
				"for one password per SCRAM mechanism, write -user SCRAM-SHA-256=NAME:PASSWORD -user SCRAM-SHA-512=NAME:PASSWORD", a.User))
		}
		passwords[key] = a.Password
	}
}
