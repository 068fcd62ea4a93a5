package redpanda

import (
	"encoding/json"
	"net/http"

	"github.com/fakekafka/fakekafka/fakekafka"
)

const (
	usersPath    = "/v1/security/users"
	maxBodyBytes = 64 << 10
)

// account is the body of a request that creates a user.
type account struct {
	Username  string `json:"username"`
	Password  string `json:"password"`
	Algorithm string `json:"algorithm"`
}

// adminAPI serves the part of Redpanda's admin API that tests use to set up a container.
func adminAPI(k *fakekafka.Cluster, u *users, protected bool) http.Handler {
	var createUser http.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var a account
		if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxBodyBytes)).Decode(&a); err != nil {
			writeError(w, http.StatusBadRequest, "the body must be a JSON object of at most 64 KiB with username, password and algorithm")
		} else if a.Algorithm != mechanism {
			writeError(w, http.StatusBadRequest, "use the algorithm "+mechanism)
		} else if err := u.create(a.Username, a.Password); err != nil {
			writeError(w, http.StatusBadRequest, err.Error())
		}
	})
	if protected {
		createUser = u.require(createUser, true)
	}
	mux := http.NewServeMux()
	mux.Handle("POST "+usersPath, createUser)
	// The port is open only while the container runs.
	mux.HandleFunc("GET /v1/status/ready", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusOK, map[string]any{"status": "ready"})
	})
	mux.HandleFunc("GET /v1/cluster/health_overview", func(w http.ResponseWriter, _ *http.Request) {
		leaderless := countLeaderless(k)
		writeJSON(w, http.StatusOK, map[string]any{"is_healthy": leaderless == 0, "leaderless_count": leaderless, "all_nodes": k.NodeIDs()})
	})
	mux.HandleFunc("/{$}", http.NotFound)
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		writeError(w, http.StatusNotImplemented, "fakekafka does not have this route of Redpanda's admin API; use a Kafka admin client, "+
			"WithBootstrapConfig or Fakekafka()")
	})
	return mux
}

func countLeaderless(k *fakekafka.Cluster) (n int) {
	for _, topic := range k.Topics() {
		for _, p := range topic.Partitions {
			if p.Leader < 0 {
				n++
			}
		}
	}
	return n
}

// writeError names the status as both the admin API and the schema registry do.
func writeError(w http.ResponseWriter, status int, message string) {
	writeJSON(w, status, map[string]any{"code": status, "error_code": status, "message": message})
}

func writeJSON(w http.ResponseWriter, status int, body any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // it fails only if the client is gone
}
