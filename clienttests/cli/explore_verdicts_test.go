//go:build long || e2e

package cli

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

func TestExploreContinuesTheInputAfterAFault(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const flags = "-out out -core -faults rejected-write -stall-limit 3s -wait-limit 20s -parallel 3"
	const released, late = "rejected-write:worker/Produce/out#1", "rejected-write:worker/Produce/out#1,late-input"
	for name, c := range map[string]struct {
		flags, worker string
		code          int
		text          string
	}{
		"skips a batch":               {"", "-skip", 1, late},
		"stops":                       {"", "", 0, "2 schedules passed"},
		"depends on batches":          {"", "-count", 0, "not covered: input that arrives after a fault"},
		"budget of the released core": {"-max-runs 3", "", 0, "cut by -max-runs"},
		"replay":                      {"-replay " + late, "", 0, "1 schedule passed"},
		"released replay":             {"-replay " + released, "-skip", 0, "no input followed it"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			explores(t, flags+" "+c.flags, relayCommand(strings.Fields(c.worker)...), c.code, c.text)
		})
	}
}

func TestExploreJudgesA503UnlessTheRecordMayBeParked(t *testing.T) {
	long.Only(t)
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	flags := "-out out -stall-limit 1s -wait-limit 10s -parallel 4 -replay http-error:worker/External/api+POST+%2Fevents#1 -proxy api=" + server.Listener.Addr().String()
	drops := relayCommand("-job", "-url", "http://{proxy:api}/events")
	parks := relayCommand("-job", "-url", "http://{proxy:api}/events", "-park-url", "http://{proxy:api}/parked")
	explores(t, flags, drops, 1, "503 Service Unavailable", "records are missing")
	explores(t, flags, parks, 3, "not covered: http-error, because the worker then wrote to", "/parked")
	explores(t, flags+" -faults default,http-error", parks, 1, "records are missing")
}

func TestExploreLeadsWithARefusedVersion(t *testing.T) {
	long.Only(t)
	t.Parallel()
	explores(t, "-out out", relayCommand("-old"), 2, `the run without faults failed: client "worker" on listener PLAINTEXT was disconnected: Fetch v3`)
}

// The run that tries late input would wait for its missing output for hours.
func TestExploreInterruptsOptionalRunsForAReplay(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const flags = "-out out -core -faults rejected-write -parallel 4 "
	worker := relayCommand("-commit-first", "-count")
	explores(t, flags+"-wait-limit 100h -max-failures 1", worker, 1, "confirmed: rejected-write", "cut by -max-failures")
	explores(t, flags+"-wait-limit 20s", worker, 1, "not covered: input that arrives after a fault") // it runs again
}

func TestExploreRejectsAnUnusedProxy(t *testing.T) {
	long.Only(t)
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	t.Cleanup(server.Close)
	addr := server.Listener.Addr().String()
	const crashes, api = "-faults crash-before", "-url http://{proxy:api}/events"
	spare := " -proxy api-2=" + addr
	for name, c := range map[string]struct {
		flags, worker string
		code          int
		text          string
	}{
		"bypassed":      {crashes, "-url " + server.URL, 2, "connect it to {proxy:api} or FAKEKAFKA_PROXY_API instead of " + addr},
		"used":          {crashes, api, 0, "0 failures"},
		"one of two":    {crashes + spare, api + " -park-url http://{proxy:api-2}/", 2, "-proxy api-2 in any run, so no fault reached that server; its arguments had"},
		"replay":        {"-replay " + crashAfterProduce + spare, api, 0, "1 schedule passed"},
		"cut short":     {crashes + " -max-runs 2" + spare, api, 3, "inconclusive: -max-runs"},
		"nothing tried": {"-faults move-leader" + spare, api, 3, "nothing was tested"},
		"other failure": {"-faults crash-after -max-failures 1", "-job -commit-first", 1, "records are missing"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			explores(t, "-out out -core -parallel 2 -proxy api="+addr+" "+c.flags, relayCommand(strings.Fields(c.worker)...), c.code, c.text)
		})
	}
	t.Run("used only after a fault", func(t *testing.T) {
		t.Parallel()
		flags := []string{"-topic", "out", "-check", "true", "-core", "-faults", "http-error", "-proxy", "api=" + addr, "-proxy", "parked=" + addr}
		worker := relayCommand("-url", "http://{proxy:api}/events", "-park-url", "http://{proxy:parked}/")
		ends(t, exploreCommand(t, flags, worker), 0, "0 failures")
	})
}
