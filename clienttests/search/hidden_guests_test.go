//go:build long

package search

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/clients/kgotest"
	"github.com/fakekafka/fakekafka/explore"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

var guestName = regexp.MustCompile(`\(explore\)|~explore`)

// groupViews returns the text of everything that can name the members of group g.
func groupViews(t testing.TB, k *fakekafka.Cluster, admin *kadm.Client, api http.Handler) map[string]string {
	g := k.Group("g")
	classic, _ := admin.DescribeGroups(t.Context(), "g") // one of the two fails
	consumer, _ := admin.DescribeConsumerGroups(t.Context(), "g")
	_, unknown := g.Member("nobody").State()
	views := map[string]string{
		"descriptions": fmt.Sprint(classic, consumer), "State": fmt.Sprint(g.State(), k.Diagnoses()), "Member": fmt.Sprint(unknown),
		"owners": fmt.Sprint(g.Assignment(), g.Moved(), g.Interruptions()), "History": fmt.Sprint(g.History()),
		"Events": fmt.Sprint(k.Events(0, 1000)), "Timeline": g.Timeline() + k.Timeline(),
	}
	for _, path := range []string{"groups/g", "groups/g/chart", "timeline", "timeline?last=100", "timeline.txt?group=g"} {
		w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "http://localhost/api/v1/"+path, nil)
		r.Header.Set("Authorization", "Bearer test")
		api.ServeHTTP(w, r)
		views[path] = w.Body.String()
	}
	return views
}

// assertState checks that each description and listing of group g has a state.
func assertState(t testing.TB, k *fakekafka.Cluster, admin *kadm.Client, state string) {
	views := groupViews(t, k, admin, http.NotFoundHandler())
	assert.Contains(t, views["descriptions"], " "+state+" ")
	assert.Equal(t, state, k.Group("g").State().State)
	for _, filter := range [][]string{nil, {state}, {"Stable"}} {
		listed, err := admin.ListGroups(t.Context(), filter...)
		assert.NoError(t, err)
		if filter == nil || filter[0] == state {
			assert.Equal(t, state, listed["g"].State)
		} else {
			assert.Empty(t, listed)
		}
	}
}

func TestGuestsAreHiddenUnlessTakePartitionsIsListed(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		partitions  int
		balancer    kgo.Opt
		rebalancing string
	}{
		"cooperative": {2, kgo.Balancers(kgo.CooperativeStickyBalancer()), "PreparingRebalance"},
		"two guests":  {1, kgo.Balancers(kgo.RangeBalancer()), "PreparingRebalance"},
		"KIP-848":     {2, kgo.ServerSideBalancer(), "Reconciling"},
	} {
		t.Run(name, func(t *testing.T) {
			var during, after map[string]string // of the latest run, which has the fault
			s := saving(c.partitions, nil)
			s.Test = func(t testing.TB, k *fakekafka.Cluster) {
				cl, err := kgo.NewClient(kgotest.Opts(k, "admin")...)
				require.NoError(t, err)
				defer cl.Close()
				api, err := web.NewHandler(k, web.Token("test"))
				require.NoError(t, err)
				db, admin := new(saver), kadm.NewClient(cl)
				k.Topic("in").Produce(fakekafka.V("0"))
				k.Go("worker", franzSaver(false, c.balancer)(db))
				require.Eventually(t, db.saved[0].Load, time.Minute, 10*time.Millisecond)
				time.Sleep(time.Second) // the group is now stable, with its guests

				state := "Stable"
				if s.Faults == nil && hadGuest(k, "g") {
					state = c.rebalancing
				}
				var reader sync.WaitGroup // the test's own goroutine would wait for the guests to leave
				reader.Go(func() {
					during = groupViews(t, k, admin, api)
					assertState(t, k, admin, state)
					assert.Contains(t, during["groups/g"], state)
				})
				reader.Wait()

				k.Group("g").AwaitStable(t, 1)
				after = groupViews(t, k, admin, api)
				assertState(t, k, admin, "Stable")
			}
			explore.Replay(t, s, takeAtFirstSave)
			for view, text := range during {
				assert.Contains(t, text, "worker", view)
				assert.NotRegexp(t, guestName, text+after[view], view)
			}

			s.Faults = []explore.Kind{explore.TakePartitions}
			explore.Replay(t, s, takeAtFirstSave)
			for view, text := range during {
				assert.Regexp(t, guestName, text, view)
			}
		})
	}
}

func TestReportShowsHiddenGuests(t *testing.T) {
	t.Parallel()
	s := onlyTakePartitions(saving(2, franzSaver(false), func(t testing.TB, k *fakekafka.Cluster) {
		if hadGuest(k, "g") {
			k.Group("g").RequireCommitted(t, "in", 0, 100)
		}
	}))
	s.HTMLReport = filepath.Join(t.TempDir(), "report.html")
	r := explore.Search(t, s)
	require.Len(t, r.Failures, 1, r)
	require.Regexp(t, guestName, r.Failures[0].Timeline)
	require.Regexp(t, guestName, r.Failures[0].Message)
	html, err := os.ReadFile(s.HTMLReport)
	require.NoError(t, err)
	chart := regexp.MustCompile(`srcdoc="[^"]*"`).Find(html)
	require.True(t, guestName.Match(chart), "the chart omits the guest")
}
