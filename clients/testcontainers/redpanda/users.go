package redpanda

import (
	"errors"
	"net/http"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
)

// mechanism is the one for which Testcontainers' module creates credentials.
const mechanism = "SCRAM-SHA-256"

// users gives the schema registry and the admin API access to the broker's SCRAM credentials. As in
// Redpanda, those are the only accounts, even if the broker does not require SASL.
type users struct {
	cluster    *fakekafka.Cluster
	superusers []string
	creating   sync.Mutex
}

// check reports whether a user has a SCRAM credential, and whether one was derived from the password.
func (u *users) check(name, password string) (exists, matches bool) {
	return core.Of(u.cluster).Embedded().Security.Realm.Users.CheckSCRAM(name, password)
}

// create adds a user. Repeating it with the same password is not an error.
func (u *users) create(name, password string) error {
	u.creating.Lock()
	defer u.creating.Unlock()
	switch exists, matches := u.check(name, password); {
	case matches:
		return nil
	case exists:
		return errors.New("the user already exists")
	}
	return core.Of(u.cluster).Embedded().Security.SetSCRAM(mechanism, name, password)
}

// require adds HTTP basic authentication to a handler.
func (u *users) require(next http.Handler, superuser bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, password, _ := r.BasicAuth()
		switch _, matches := u.check(name, password); {
		case !matches:
			w.Header().Set("WWW-Authenticate", `Basic realm="fakekafka"`)
			writeError(w, http.StatusUnauthorized, "Unauthorized")
		case superuser && !slices.Contains(u.superusers, name):
			writeError(w, http.StatusForbidden, "Forbidden: this route needs a superuser")
		default:
			next.ServeHTTP(w, r)
		}
	})
}
