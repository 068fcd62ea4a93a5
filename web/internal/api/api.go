// Package api implements the HTTP API that openapi.yaml specifies. It reaches the broker through
// the public API of package fakekafka and through package core. Access control is the job of
// package guard.
//
// The assertions are those of the Go API. A handler passes a testing.TB that records the failure,
// and core.Remote gives it the request's timeout.
package api

import (
	_ "embed"
	"maps"
	"net/http"
	"strings"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/web/internal/browse"
)

//go:embed openapi.yaml
var specification []byte

// OpenAPI serves the specification.
func OpenAPI(w http.ResponseWriter, _ *http.Request) {
	respond(w, http.StatusOK, document{"application/yaml", specification})
}

type server struct {
	k         *fakekafka.Cluster
	core      *core.Cluster
	resetter  *resetter
	history   history
	epoch     browse.Epoch
	faults    faultList
	instances instanceList
	recorders recorderCache
	growing   sync.Mutex
}

func (s *server) routes() map[string]endpoint {
	routes := map[string]endpoint{
		"GET /metrics":                    s.metrics,
		"GET /api/v1/cluster":             s.cluster,
		"DELETE /api/v1/delays":           s.endDelays,
		"POST /api/v1/release":            s.release,
		"GET /api/v1/diagnoses":           s.diagnoses,
		"POST /api/v1/clock/fast-forward": s.fastForward,
		"GET /api/v1/timeline":            s.timeline,
		"GET /api/v1/timeline.txt":        s.timelineText,
		"GET /api/v1/chart.html":          s.chartDocument,

		"GET /api/v1/brokers":             s.listBrokers,
		"POST /api/v1/brokers/{id}/stop":  s.stopBroker,
		"POST /api/v1/brokers/{id}/start": s.startBroker,

		"DELETE /api/v1/clients/{client}/connections": s.dropConnections,

		"GET /api/v1/topics":                      s.listTopics,
		"POST /api/v1/topics":                     s.createTopic,
		"GET /api/v1/topics/{topic}":              s.getTopic,
		"DELETE /api/v1/topics/{topic}":           s.deleteTopic,
		"GET /api/v1/topics/{topic}/records":      s.readRecords,
		"POST /api/v1/topics/{topic}/records":     s.produce,
		"DELETE /api/v1/topics/{topic}/records":   s.emptyTopic,
		"GET /api/v1/topics/{topic}/wait/records": s.waitRecords,
		"GET /api/v1/topics/{topic}/configs":      s.topicConfigs,
		"POST /api/v1/topics/{topic}/configs":     s.setTopicConfig,
		"GET /api/v1/topics/{topic}/groups":       s.topicGroups,
		"POST /api/v1/topics/{topic}/partitions":  s.growTopic,
		"POST /api/v1/topics/{topic}/leader":      s.moveLeader,
		"POST /api/v1/topics/{topic}/compact":     s.compactTopic,

		"GET /api/v1/subjects": s.listSubjects,
		"GET /api/v1/schema":   s.getSchema,

		"GET /api/v1/groups":                                  s.listGroups,
		"GET /api/v1/groups/{group}":                          s.getGroupOrPageGroup,
		"DELETE /api/v1/groups/{group}":                       s.deleteGroup,
		"GET /api/v1/groups/{group}/chart":                    s.chart,
		"POST /api/v1/groups/{group}/handled":                 s.keeps(s.markHandled),
		"DELETE /api/v1/groups/{group}/lockstep":              s.endLockstep,
		"POST /api/v1/groups/{group}/lockstep":                s.keeps(s.lockstep),
		"POST /api/v1/groups/{group}/expect-members":          s.keeps(s.expectMembers),
		"GET /api/v1/groups/{group}/expect-members":           s.expectedMembers,
		"DELETE /api/v1/groups/{group}/expect-members":        s.cancelExpectation,
		"POST /api/v1/groups/{group}/admit":                   s.keeps(s.admit),
		"POST /api/v1/groups/{group}/rebalance":               s.rebalance,
		"POST /api/v1/groups/{group}/coordinator":             s.moveCoordinator,
		"POST /api/v1/groups/{group}/reload-coordinator":      s.reloadCoordinator,
		"GET /api/v1/groups/{group}/committed":                s.getCommitted,
		"POST /api/v1/groups/{group}/offsets":                 s.keeps(s.resetOffsets),
		"POST /api/v1/groups/{group}/members/{member}/pause":  s.pause,
		"POST /api/v1/groups/{group}/members/{member}/resume": s.resume,
		"POST /api/v1/groups/{group}/members/{member}/evict":  s.evict,
		"POST /api/v1/groups/{group}/members/{member}/fence":  s.fence,

		"POST /api/v1/instances/{instance}":            s.keeps(s.startInstance),
		"POST /api/v1/instances/{instance}/stopping":   s.onInstance(s.beginStop),
		"DELETE /api/v1/instances/{instance}/stopping": s.onInstance(s.endStop),
		"POST /api/v1/instances/{instance}/crash":      s.onInstance(s.crashInstance),

		"GET /api/v1/sessions":         s.listSessions,
		"DELETE /api/v1/sessions":      s.evictAllSessions,
		"DELETE /api/v1/sessions/{id}": s.evictSession,

		"GET /api/v1/faults":         s.listFaults,
		"POST /api/v1/faults":        s.keeps(s.addFault),
		"DELETE /api/v1/faults/{id}": s.removeFault,

		"GET /api/v1/wait/idle":                             s.waitIdle,
		"GET /api/v1/wait/requests":                         s.waitRequests,
		"GET /api/v1/wait/sessions-reopened":                s.waitSessionsReopened,
		"GET /api/v1/transactions/{transaction}/wait/state": s.waitTransaction,
		"GET /api/v1/check/faults":                          s.checkFaults,
		"GET /api/v1/faults/{id}/wait/count":                s.waitFaultCount,
		"GET /api/v1/faults/{id}/wait/held":                 s.waitHeld,
		"POST /api/v1/topics/{topic}/wait/matches":          s.waitMatches,
		"POST /api/v1/topics/{topic}/check/matches":         s.checkMatches,
		"GET /api/v1/topics/{topic}/check/no-more":          s.checkNoMore,
	}
	for route, handler := range s.groupAssertions() {
		method, path, _ := strings.Cut(route, " ")
		routes[method+" /api/v1/groups/{group}/"+path] = handler
	}
	for pattern, handler := range routes {
		routes[pattern] = s.unlessReset(s.admitBody(handler))
	}
	routes["POST /api/v1/reset"] = s.reset
	return routes
}

// New returns the handler of all endpoints that read or change the cluster, and the health check.
func New(k *fakekafka.Cluster) (endpoints, health http.Handler) {
	r := new(resetter)
	r.serve(k, history{})
	return r, endpoint(r.health)
}

func (s *server) handler() http.Handler {
	mux := http.NewServeMux()
	methods := map[string][]string{}
	routes := s.routes()
	maps.Copy(routes, s.pageRoutes())
	for pattern, handler := range routes {
		mux.Handle(pattern, handler)
		method, path, _ := strings.Cut(pattern, " ")
		methods[path] = append(methods[path], method)
	}
	// The mux would report these two errors as plain text.
	for path, list := range methods {
		allowed := strings.Join(list, ", ")
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Allow", allowed)
			respond(w, http.StatusMethodNotAllowed, object{"error": "this endpoint allows only " + allowed})
		})
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		respond(w, http.StatusNotFound, object{"error": "no such endpoint; /openapi.yaml lists them"})
	})
	return mux
}
