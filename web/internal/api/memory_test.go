package api

import (
	"fmt"
	"io"
	"log/slog"
	"math"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/memguard"
	"github.com/fakekafka/fakekafka/internal/core"
)

const mib = 1 << 20

// limited serves a cluster with a limit of 100 MiB, whose memory in use the test sets.
type limited struct {
	*fakekafka.Cluster
	guard   *memguard.Guard
	handler http.Handler
	used    atomic.Int64
}

func startLimited(t *testing.T, options ...fakekafka.Option) *limited {
	l := new(limited)
	l.guard = memguard.New(memguard.Options{
		Limit: 100 * mib, Source: "100 MiB", Log: slog.New(slog.DiscardHandler),
		InUse: func(bool) int64 { return l.used.Load() },
	})
	var err error
	l.Cluster, err = fakekafka.New(append(options, fakekafka.InMemoryNetwork(), core.Set(func(o *core.Options) { o.Broker.Guard = l.guard }))...)
	require.NoError(t, err)
	t.Cleanup(func() { l.Close() })
	l.handler, _ = New(l.Cluster)
	return l
}

func (l *limited) use(mebibytes int64) {
	l.used.Store(mebibytes * mib)
	l.guard.Count(math.MaxInt32) // so that it measures
}

// response keeps only the start of a body.
type response struct {
	status, size int
	head         string
}

func (r *response) Header() http.Header    { return http.Header{} }
func (r *response) WriteHeader(status int) { r.status = status }

func (r *response) Write(p []byte) (int, error) {
	if r.size == 0 {
		r.head = string(p[:min(len(p), 1000)])
	}
	r.size += len(p)
	return len(p), nil
}

// send sends a request such as "GET topics".
func (l *limited) send(request string, body io.Reader) *response {
	method, path, _ := strings.Cut(request, " ")
	r := new(response)
	l.handler.ServeHTTP(r, httptest.NewRequest(method, "/api/v1/"+path, body))
	return r
}

func TestReadsDoNotCopyRecords(t *testing.T) {
	const records, size = 64, 128 << 10
	for request, body := range map[string]string{
		"POST topics/t/wait/matches":         `{"count": 64}`,
		"GET topics/t/records":               "",
		"GET topics/t/records?order=newest":  "",
		"GET topics/t/wait/records?count=64": "",
	} {
		l := startLimited(t, fakekafka.Topic("t", 2))
		value := strings.Repeat("\xff", size)
		for range records {
			require.NoError(t, l.Topic("t").Produce(fakekafka.V(value)))
		}
		l.use(75)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		r := l.send(request, strings.NewReader(body))
		runtime.ReadMemStats(&after)
		require.Equal(t, http.StatusOK, r.status, r.head)
		require.Greater(t, r.size, records*size, request)
		require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(records*size/4), request)
	}
}

func TestRequestsWithoutRoom(t *testing.T) {
	const (
		served   = iota // also if the room for requests is used up
		needRoom        // served by a full broker
		writes          // rejected by a full broker
	)
	large := `{"records": [{"value": "` + strings.Repeat("x", mib/2) + `"}]}`
	for _, c := range []struct {
		request, body string
		kind          int
	}{
		{"GET topics", "", served},
		{"GET topics/t/records?limit=2", "", served},
		{"GET topics/t/records?search=absent", "", served},
		{"POST topics/t/wait/matches", `{"count": 2}`, served},
		{"GET timeline.txt", "", served},
		{"POST release", "", served},
		{"DELETE topics/t/records", "", served},
		{"DELETE topics/t", "", served},

		{"GET topics/t/records", "", needRoom},
		{"GET topics/t/wait/records?count=40", "", needRoom},
		{"POST topics/t/wait/matches", `{"count": 40}`, needRoom},
		{"POST topics/t/check/matches", strings.Replace(large, "{", `{"expect": "at_most_once", `, 1), needRoom},
		{"POST topics/t/check/matches", `{"expect": "at_most_once", "records": [{"json": [` + strings.Repeat("1,", 30_000) + `1]}]}`, needRoom},
		{"POST topics/t/check/matches", `{"records": [{}], "expect": "any_order"}`, needRoom},
		{"GET topics/huge/records?search=absent", "", needRoom},
		{"POST faults", `{"api": "Produce", "action": "drop"}`, needRoom},
		{"POST groups/g/handled", `{"topic": "t", "partition": 0, "offset": 0}`, needRoom},
		{"POST groups/g/lockstep", "", needRoom},

		{"POST topics/t/records", `{"records": [{"value": "v"}]}`, writes},
		{"POST topics/t/records", large, writes},
		{"POST topics/t/records", large + strings.Repeat(" ", 2*mib), writes},
		{"POST topics", `{"name": "new"}`, writes},
		{"POST topics/t/partitions", `{"count": 2}`, writes},
	} {
		for state, used := range []int64{96, 75, 10} {
			synctest.Test(t, func(t *testing.T) {
				compressed := fakekafka.With("compression.type", "snappy")
				l := startLimited(t, fakekafka.Topic("t", 1, compressed), fakekafka.Topic("huge", 1, compressed))
				value := fakekafka.V(strings.Repeat("x", 64<<10))
				for i := range 40 { // at_most_once needs records that are no duplicates
					require.NoError(t, l.Topic("t").Produce(value.WithKey(fmt.Sprint(i))))
				}
				require.NoError(t, l.Topic("huge").Produce(fakekafka.V(strings.Repeat("x", 900<<10))))
				l.use(used)
				body := io.MultiReader(strings.NewReader(c.body)) // has no length, like a chunked one
				r := l.send(c.request, body)
				name := fmt.Sprintf("%s with %d MiB in use: %s", c.request, used, r.head)
				if state >= c.kind {
					require.Less(t, r.status, http.StatusMultipleChoices, name)
					return
				}
				require.Equal(t, http.StatusConflict, r.status, name)
				require.Contains(t, r.head, "fakekafka is out of memory", name)
				left, _ := io.Copy(io.Discard, body)
				require.Zero(t, left, name)
			})
		}
	}
}

func TestExportsOfManyEventsNeedRoom(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startLimited(t, fakekafka.Topic("t", 2000))
		offsets := map[int32]int64{}
		for p := range int32(2000) {
			offsets[p] = 0
		}
		require.NoError(t, l.Group("g").SetCommitted("t", offsets))
		for _, request := range []string{"GET timeline.txt", "GET chart.html"} {
			l.use(75)
			require.Equal(t, http.StatusOK, l.send(request, nil).status, request)
			l.use(96)
			require.Equal(t, http.StatusConflict, l.send(request, nil).status, request)
		}
	})
}

func TestWaitReleasesTheRoomOfItsBody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := startLimited(t, fakekafka.Topic("t", 1))
		l.use(50)
		body := `{"records": [{"value": "v"}]}` + strings.Repeat(" ", 6*mib) // two do not fit together
		waited := make(chan *response)
		go func() { waited <- l.send("POST topics/t/wait/matches", strings.NewReader(body)) }()
		synctest.Wait()
		require.Equal(t, http.StatusOK, l.send("POST topics/t/records", strings.NewReader(body)).status)
		require.Equal(t, http.StatusOK, (<-waited).status)
	})
}
