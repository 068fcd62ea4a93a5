// Package guard rejects HTTP requests from other machines and from other sites in the user's
// browser, unless they are authorized.
package guard

import (
	"crypto/subtle"
	"encoding/json"
	"mime"
	"net/http"
	"strings"

	"github.com/fakekafka/fakekafka/internal/security/httpguard"
)

// MaxBody is the limit on the size of a request body.
const MaxBody = 8 << 20

// policy allows only the page's own files, forbids framing, and makes browsers reject every
// assignment of a string to innerHTML and its relatives.
const policy = "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; " +
	"frame-ancestors 'none'; require-trusted-types-for 'script'"

// Guard wraps handlers. With an empty Token it admits only requests from and to loopback.
type Guard struct{ Token string }

// Public wraps a handler that reveals nothing about the cluster and therefore needs no token.
func (g Guard) Public(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h.Set("Content-Security-Policy", policy)
		h.Set("Cross-Origin-Resource-Policy", "same-origin")
		h.Set("X-Content-Type-Options", "nosniff")
		h.Set("Referrer-Policy", "same-origin")
		h.Set("Cache-Control", "no-store")
		switch {
		// The Host check stops DNS rebinding. A rebound page cannot know the token, so with a token
		// the server may go by any name, such as that of a docker-compose service.
		case g.Token == "" && !httpguard.IsLoopback(r.Host):
			reject(w, http.StatusForbidden, "the Host header must be localhost or a loopback address; configure a token to use another name")
		case g.Token == "" && !httpguard.IsLoopback(r.RemoteAddr):
			reject(w, http.StatusForbidden, "requests from other machines are not allowed; configure a token to allow them")
		case !httpguard.SameOrigin(r):
			reject(w, http.StatusForbidden, "cross-origin requests are not allowed")
		default:
			next.ServeHTTP(w, r)
		}
	})
}

// Private wraps a handler that reads or changes the cluster.
func (g Guard) Private(next http.Handler) http.Handler {
	return g.Public(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mediaType, _, _ := mime.ParseMediaType(r.Header.Get("Content-Type"))
		switch {
		case httpguard.FromOtherSite(r):
			reject(w, http.StatusForbidden, "cross-origin requests are not allowed")
		case !g.authorized(r):
			w.Header().Set("WWW-Authenticate", `Bearer realm="fakekafka"`)
			reject(w, http.StatusUnauthorized, "the token is missing or wrong; send it in the header Authorization: Bearer TOKEN")
		case r.Method != http.MethodGet && r.Method != http.MethodHead && mediaType != "application/json":
			reject(w, http.StatusUnsupportedMediaType, "requests other than GET need the header Content-Type: application/json")
		default:
			http.MaxBytesHandler(next, MaxBody).ServeHTTP(w, r)
		}
	}))
}

func (g Guard) authorized(r *http.Request) bool {
	scheme, token, _ := strings.Cut(r.Header.Get("Authorization"), " ")
	return g.Token == "" || strings.EqualFold(scheme, "Bearer") && subtle.ConstantTimeCompare([]byte(token), []byte(g.Token)) == 1
}

func reject(w http.ResponseWriter, status int, message string) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(map[string]string{"error": message})
}
