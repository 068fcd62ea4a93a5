package api

import (
	"bytes"
	"net/http"
	"slices"
	"sync"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/page"
	"github.com/fakekafka/fakekafka/internal/page/chart"
)

const maxRecorders = 16

// chartMemory is about what the charts of all groups take for each event.
const chartMemory = 700

// recorderCache keeps the recorders of the groups that were viewed last.
type recorderCache struct {
	mu      sync.Mutex
	entries []recorderEntry // least recently used first
}

type recorderEntry struct {
	group    string
	recorder *chart.Recorder
}

func (c *recorderCache) get(k *fakekafka.Cluster, group string) *chart.Recorder {
	c.mu.Lock()
	defer c.mu.Unlock()
	var entry recorderEntry
	if i := slices.IndexFunc(c.entries, func(e recorderEntry) bool { return e.group == group }); i >= 0 {
		entry = c.entries[i]
		c.entries = slices.Delete(c.entries, i, i+1)
	} else {
		entry = recorderEntry{group, chart.NewRecorder(k, group)}
	}
	if len(c.entries) == maxRecorders {
		c.entries = slices.Delete(c.entries, 0, 1)
	}
	c.entries = append(c.entries, entry)
	return entry.recorder
}

func (s *server) chart(r *http.Request) (any, error) {
	g, err := s.group(r)
	if err != nil {
		return nil, err
	}
	c := s.recorders.get(s.k, g.ID()).Chart()
	if !isForPage(r) { // neither this parameter nor the field is public API
		c.Skipped = nil
	}
	return c, nil
}

func (s *server) chartDocument(r *http.Request) (any, error) {
	q := parseQuery(r, "group")
	if q.err != nil {
		return nil, q.err
	}
	var charts []chart.Chart
	if id := q.Get("group"); id != "" {
		charts = append(charts, s.recorders.get(s.k, id).Chart())
	} else {
		release, err := s.admitEvents(r, chartMemory)
		if err != nil {
			return nil, err
		}
		defer release()
		charts = chart.Of(s.k)
	}
	var b bytes.Buffer
	err := page.WriteReport(&b, page.ChartTitle, charts)
	return document{"text/html; charset=utf-8", b.Bytes()}, withStatus(http.StatusInternalServerError, err)
}
