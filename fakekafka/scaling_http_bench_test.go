//go:build unix

package fakekafka_test

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

// httpScaling measures the routes of the HTTP API for BenchmarkScaling.
type httpScaling struct {
	*scaling
	handler http.Handler
}

func (s *scaling) serve(k *fk.Cluster) httpScaling {
	handler, err := web.NewHandler(k)
	s.ok(err)
	return httpScaling{s, handler}
}

// do sends a request such as "GET groups/g", which must succeed.
func (s httpScaling) do(request, body string) []byte {
	method, path, _ := strings.Cut(request, " ")
	r := httptest.NewRequestWithContext(s.Context(), method, "http://localhost/api/v1/"+path, strings.NewReader(body))
	r.RemoteAddr = "127.0.0.1:1"
	r.Header.Set("Content-Type", "application/json")
	w := httptest.NewRecorder()
	if s.handler.ServeHTTP(w, r); w.Code >= http.StatusBadRequest {
		s.Fatalf("%s: %d %s", request, w.Code, w.Body)
	}
	return w.Body.Bytes()
}

func (s httpScaling) route(request, body string) {
	name, _, _ := strings.Cut(request, "?")
	s.once(name, func() { s.do(request, body) })
}

// eachRoute measures n requests. A "#" in the request or the body stands for the request's number.
func (s httpScaling) eachRoute(request, body string) {
	s.each(request, func(i int) {
		s.do(strings.ReplaceAll(request, "#", fmt.Sprint(i)), strings.ReplaceAll(body, "#", fmt.Sprint(i)))
	})
}

func scaleHTTPMembers(base *scaling) {
	k := base.start(fk.Brokers(2), fk.Topic("t", 2*base.n))
	defer k.Close()
	s := base.serve(k)
	specs := make([]fk.Member, s.n)
	for i := range specs {
		specs[i] = fk.Member{ClientID: fmt.Sprint("m", i), Topics: []string{"t"}}
	}
	s.route("POST groups/g/expect-members", fmt.Sprintf(`{"members": %d}`, s.n))
	members := k.JoinAll("g", specs...)
	s.route(fmt.Sprint("GET groups/g/wait/stable?members=", s.n), "")
	for _, m := range members {
		m.Commit("t", m.Owned()["t"][0], 0)
	}
	assignment, err := json.Marshal(map[string]any{"assignment": k.Group("g").Assignment()})
	s.ok(err)
	owned := fmt.Sprint("?topic=t&partition=", members[0].Owned()["t"][0])
	for _, kind := range []string{"wait/", "check/"} {
		s.route("POST groups/g/"+kind+"assignment", string(assignment))
		for _, route := range []string{"lag", "balanced", "owner" + owned + "&member=m0", "committed" + owned + "&offset=0"} {
			s.route("GET groups/g/"+kind+route, "")
		}
	}
	for _, route := range []string{"", "/chart", "/check/no-double-owner", "/check/nothing-skipped", "/check/safe-commits", "/committed" + owned} {
		s.route("GET groups/g"+route, "")
	}
	for _, route := range []string{"wait/idle", "timeline", "timeline.txt", "diagnoses", "topics/t", "topics/t/groups"} {
		s.route("GET "+route, "")
	}
	s.route("POST groups/g/rebalance", "")
	k.Group("g").AwaitStable(s, s.n)
	s.route("GET groups/g/check/sticky", "")
	s.route("POST clock/fast-forward", `{"duration": "1m"}`)
	for _, control := range []string{"members/m1/pause", "members/m1/resume", "reload-coordinator", "members/m1/evict", "members/m2/fence"} {
		s.route("POST groups/g/"+control, "")
	}
}

func scaleHTTPGroups(base *scaling) {
	k := base.start()
	defer k.Close()
	s := base.serve(k)
	s.eachRoute("POST topics", `{"name": "t#", "partitions": 1}`)
	s.eachRoute("POST topics/t#/partitions", `{"count": 2}`)
	s.eachRoute("POST topics/t#/configs", `{"name": "retention.ms", "value": "600000"}`)
	s.eachRoute("POST topics/t#/records", `{"records": [{"value": "v"}]}`)
	members := make([]*fk.ScriptedMember, s.n)
	for i := range members {
		members[i] = k.Join(fmt.Sprint("g", i), fk.Member{Topics: []string{fmt.Sprint("t", i)}})
	}
	for _, route := range []string{"groups/g#/wait/stable?members=1", "groups/g#/wait/lag?max=1", "groups/g#/check/nothing-skipped", "groups/g#", "topics/t#"} {
		s.eachRoute("GET "+route, "")
	}
	for _, route := range []string{"cluster", "groups", "topics", "diagnoses", "timeline"} {
		s.route("GET "+route, "")
	}
	for _, m := range members {
		m.Leave()
	}
	s.eachRoute("POST groups/g#/offsets", `{"to": "latest", "topic": "t#"}`)
	for _, route := range []string{"groups/g#", "topics/t#/records", "topics/t#"} {
		s.eachRoute("DELETE "+route, "")
	}
}

func scaleHTTPCases(base *scaling) {
	k := base.start(fk.Topic("t", 3))
	defer k.Close()
	s := base.serve(k)
	for _, expect := range []string{"in_order", "per_key", "any_order", "at_least_once", "at_most_once"} {
		s.each("matches+no-more "+expect, func(i int) {
			record := fmt.Sprintf(`{"key": "%s%d", "value": "v"}`, expect, i)
			s.do("POST topics/t/records", `{"records": [`+record+`]}`)
			s.do("POST topics/t/wait/matches", fmt.Sprintf(`{"expect": %q, "records": [%s]}`, expect, record))
			s.do("GET topics/t/check/no-more", "")
		})
	}
	s.eachRoute("GET topics/t/records?order=newest&limit=25", "")
	s.route(fmt.Sprint("GET topics/t/wait/records?count=", s.n), "")
	ids := make([]string, s.n)
	s.each("POST faults", func(i int) {
		var rule struct{ ID json.Number }
		body := fmt.Sprintf(`{"api": "Produce", "client": "c%d", "action": "drop"}`, i)
		s.ok(json.Unmarshal(s.do("POST faults", body), &rule))
		ids[i] = rule.ID.String()
	})
	s.route("GET faults", "")
	s.each("DELETE faults/ID", func(i int) { s.do("DELETE faults/"+ids[i], "") })
}
