package redpanda

import (
	"crypto/subtle"
	"errors"
	"net/http"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// mechanism is the one for which Testcontainers' module creates credentials.
const mechanism = "SCRAM-SHA-256"

// users holds the accounts that the broker, the schema registry and the admin API share.
type users struct {
	cluster    *fakekafka.Cluster // nil without SASL
	superusers []string

	mu        sync.Mutex
	passwords map[string]string
}

// create adds a user. Repeating it with the same password is not an error.
func (u *users) create(name, password string) error {
	u.mu.Lock()
	defer u.mu.Unlock()
	switch old, exists := u.passwords[name]; {
	case name == "" || password == "":
		return errors.New("the name and the password must not be empty")
	case exists && old != password:
		return errors.New("the user already exists")
	}
	if u.cluster != nil {
		if err := u.cluster.User(name).SetPassword(password); err != nil {
			return err
		}
	}
	u.passwords[name] = password
	return nil
}

// require adds HTTP basic authentication to a handler.
func (u *users) require(next http.Handler, superuser bool) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name, password, _ := r.BasicAuth()
		u.mu.Lock()
		want, exists := u.passwords[name]
		u.mu.Unlock()
		switch {
		case !exists || subtle.ConstantTimeCompare([]byte(password), []byte(want)) != 1:
			w.Header().Set("WWW-Authenticate", `Basic realm="fakekafka"`)
			writeError(w, http.StatusUnauthorized, "Unauthorized")
		case superuser && !slices.Contains(u.superusers, name):
			writeError(w, http.StatusForbidden, "Forbidden: this route needs a superuser")
		default:
			next.ServeHTTP(w, r)
		}
	})
}
