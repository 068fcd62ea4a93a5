package web_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/binary"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/web"
)

func get(h http.Handler, path, remoteAddr, token string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest("GET", "http://localhost"+path, nil), httptest.NewRecorder()
	r.RemoteAddr = remoteAddr
	r.Header.Set("Authorization", "Bearer "+token)
	h.ServeHTTP(w, r)
	return w
}

func TestHandlerNeedsATokenForOtherMachines(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	h, err := web.NewHandler(k)
	require.NoError(t, err)
	require.Equal(t, 200, get(h, "/metrics", "[::1]:1", "").Code)
	require.Equal(t, 403, get(h, "/metrics", "192.0.2.1:1", "").Code)

	h, err = web.NewHandler(k, web.Token("secret"))
	require.NoError(t, err)
	require.Equal(t, 200, get(h, "/metrics", "192.0.2.1:1", "secret").Code)
	require.Equal(t, 401, get(h, "/metrics", "[::1]:1", "").Code)

	_, err = web.NewHandler(k, web.Token("two words"))
	require.ErrorContains(t, err, "without spaces")
	_, err = web.NewHandler(fakekafka.Start(t, fakekafka.User("alice", "secret")))
	require.ErrorContains(t, err, "requires authentication")
}

func TestGroupListsTheOwnerOfAPartitionThatIsBeingRevoked(t *testing.T) {
	t.Parallel()
	for _, m := range []fakekafka.Member{{Protocol: fakekafka.Consumer}, {Assignors: []string{"cooperative-sticky"}}} {
		k := fakekafka.Start(t, fakekafka.Topic("t", 2))
		m.ClientID, m.Topics, m.RefuseRevoke = "a", []string{"t"}, true
		k.Join("g", m)
		k.Group("g").AwaitStable(t, 1)
		m.ClientID = "b"
		k.Join("g", m)
		h, err := web.NewHandler(k)
		require.NoError(t, err)
		var group struct{ Offsets []struct{ Owners []string } }
		require.NoError(t, json.Unmarshal(get(h, "/api/v1/groups/g", "[::1]:1", "").Body.Bytes(), &group))
		require.Len(t, group.Offsets, 2)
		for _, o := range group.Offsets {
			require.Equal(t, []string{"a"}, o.Owners)
		}
	}
}

func post(h http.Handler, path, body string) *httptest.ResponseRecorder {
	r, w := httptest.NewRequest("POST", "http://localhost/api/v1/"+path, strings.NewReader(body)), httptest.NewRecorder()
	r.RemoteAddr = "[::1]:1"
	r.Header.Set("Content-Type", "application/json")
	h.ServeHTTP(w, r)
	return w
}

// A client that does not follow redirects, such as Java's or curl, takes one for a passed assertion.
func TestPathWithAnExtraSlashIsNotRedirected(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("t", 1))
	k.Topic("t").Produce(fakekafka.V("1"))
	h, err := web.NewHandler(k)
	require.NoError(t, err)
	require.Equal(t, http.StatusConflict, post(h, "/topics/t/check/matches", `{"records":[{"value":"2"}]}`).Code)
	require.Equal(t, http.StatusOK, post(h, "/topics/t/check/matches", `{"records":[{"value":"1"}]}`).Code)
	require.Equal(t, http.StatusNotFound, post(h, "topics//check/matches", `{"records":[{"value":"1"}]}`).Code)
	require.Contains(t, post(h, "/instances/a%2F%2F..", "").Body.String(), `"a//.."`, "an escaped name stays intact")
	require.Equal(t, http.StatusForbidden, get(h, "/api/v1//topics", "192.0.2.1:1", "").Code)
}

func TestAssertionsShareMatchesAndMessagesWithGo(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("t", 1))
	topic := k.Topic("t")
	topic.Produce(fakekafka.KV("a", "1"), fakekafka.KV("b", "2"))
	h, err := web.NewHandler(k)
	require.NoError(t, err)
	topic.RequireRecords(t, fakekafka.InOrder(fakekafka.KV("a", "1")))

	w := post(h, "topics/t/check/matches", `{"records":[{"key":"a","value":"1"}]}`)
	require.Equal(t, http.StatusConflict, w.Code)
	var failure struct{ Error string }
	require.NoError(t, json.Unmarshal(w.Body.Bytes(), &failure))
	require.Equal(t, faketb.FatalMessage(t, func(tb testing.TB) {
		topic.RequireRecords(tb, fakekafka.InOrder(fakekafka.KV("a", "1")))
	}), "fakekafka: "+failure.Error)

	require.Equal(t, http.StatusOK, post(h, "topics/t/check/matches", `{"records":[{"key":"b"}]}`).Code)
	topic.RequireNoMore(t)
	require.Contains(t, post(h, "reset", "").Body.String(), "only the fakekafka command")
}

func TestFaultCheckCoversTheRulesOfItsScope(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	whole, err := web.NewHandler(k)
	require.NoError(t, err)
	require.Contains(t, faketb.Run(t, func(tb testing.TB) {
		scope, err := web.NewHandler(k.Scope(tb))
		require.NoError(tb, err)
		require.Equal(tb, http.StatusOK, post(scope, "faults", `{"api":"Produce","action":"drop"}`).Code)
		require.Equal(tb, http.StatusConflict, get(scope, "/api/v1/check/faults", "[::1]:1", "").Code)
		require.Equal(tb, http.StatusOK, get(whole, "/api/v1/check/faults", "[::1]:1", "").Code)
	}), "never acted")
}

func TestLibraryDoesNotLinkTheServer(t *testing.T) {
	t.Parallel()
	binary.UseGo(t)
	deps, err := exec.Command("go", "list", "-deps", "../fakekafka").Output()
	require.NoError(t, err)
	require.Contains(t, string(deps), "fakekafka/groups\n")
	require.NotContains(t, string(deps), "fakekafka/web")
}

// BenchmarkLargeCluster measures the page's requests with a million records in 1,000 partitions.
func BenchmarkLargeCluster(b *testing.B) {
	k := fakekafka.Start(b, fakekafka.Topic("t", 1000))
	for round := range 10 {
		records := make([]fakekafka.Record, 100_000)
		for i := range records {
			records[i] = fakekafka.V(fmt.Sprintf("%0100d", i))
		}
		k.Topic("t").Produce(records...)
		k.Join("g", fakekafka.Member{Topics: []string{"t"}})
		k.Group("g").AwaitStable(b, round+1)
	}
	h, err := web.NewHandler(k)
	require.NoError(b, err)
	for _, request := range [][2]string{
		{"newest", "topics/t/records?order=newest&limit=25"}, {"search", "topics/t/records?search=absent"},
		{"group", "groups/g"}, {"chart", "groups/g/chart"},
	} {
		b.Run(request[0], func(b *testing.B) {
			for b.Loop() {
				require.Equal(b, 200, get(h, "/api/v1/"+request[1], "127.0.0.1:1", "").Code)
			}
		})
	}
}

func TestWaitForRecordsEndsWithItsClient(t *testing.T) {
	t.Parallel()
	handler, err := web.NewHandler(fakekafka.Start(t, fakekafka.Topic("orders", 1)))
	require.NoError(t, err)
	ctx, disconnect := context.WithCancel(t.Context())
	defer time.AfterFunc(10*time.Millisecond, disconnect).Stop()
	r := httptest.NewRequestWithContext(ctx, "GET", "http://localhost/api/v1/topics/orders/wait/records?timeout=10m", nil)
	r.RemoteAddr = "127.0.0.1:1"
	w := httptest.NewRecorder()
	handler.ServeHTTP(w, r)
	require.Equal(t, http.StatusConflict, w.Code)
}

func TestFaultCheckCoversMisspelledGroups(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t)
	h, err := web.NewHandler(k)
	require.NoError(t, err)
	// An earlier test has had no group.
	require.Equal(t, http.StatusOK, get(h, "/api/v1/groups/audit/wait/stable?members=0", "[::1]:1", "").Code)
	require.Equal(t, http.StatusOK, get(h, "/api/v1/check/faults", "[::1]:1", "").Code)

	k.Join("billing", fakekafka.Member{Topics: []string{"orders"}})
	require.Equal(t, http.StatusOK, post(h, "faults", `{"group":"biling","step":"Commit","action":"hold"}`).Code)
	require.Equal(t, http.StatusOK, get(h, "/api/v1/groups/biling/wait/stable?members=0", "[::1]:1", "").Code)
	check := get(h, "/api/v1/check/faults", "[::1]:1", "")
	require.Equal(t, http.StatusConflict, check.Code)
	require.Equal(t, 2, strings.Count(check.Body.String(), "names a group that has never existed"))

	// A later test has the same mistake.
	require.Equal(t, http.StatusOK, get(h, "/api/v1/groups/biling/wait/stable?members=0", "[::1]:1", "").Code)
	require.Equal(t, 3, strings.Count(get(h, "/api/v1/check/faults", "[::1]:1", "").Body.String(), "names a group that has never existed"))

	k.Join("biling", fakekafka.Member{Topics: []string{"orders"}})
	require.Equal(t, http.StatusOK, get(h, "/api/v1/check/faults", "[::1]:1", "").Code)
}
