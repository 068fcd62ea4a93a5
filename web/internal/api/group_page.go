package api

import (
	"net/http"

	"github.com/fakekafka/fakekafka/internal/core"
)

// pageGroup is a group as the page and the command request it, with for=page. Neither that
// parameter nor the added field is public API.
type pageGroup struct {
	group
	// Disconnected has the member IDs of the open absences, which the chart draws as unread. The
	// chart's response cannot identify them, because it has only names.
	Disconnected []string `json:"disconnected"`
}

// getGroupOrPageGroup is getGroup, unless the request has for=page.
func (s *server) getGroupOrPageGroup(r *http.Request) (any, error) {
	if !isForPage(r) {
		return s.getGroup(r)
	}
	g, err := s.group(r)
	if err != nil {
		return nil, err
	}
	absences := s.core.Embedded().Groups.Absences(g.ID()).Open
	return pageGroup{s.describeGroup(g), convert(absences, func(a core.Absence) string { return a.Member })}, nil
}

func isForPage(r *http.Request) bool { return r.URL.Query().Get("for") == "page" }

// gapInGroups says why the list of groups may be incomplete, or returns "".
func (s *server) gapInGroups() (why string) {
	s.core.Backend.Look(func() {
		if s.core.Embedded().Groups.AnyLeaderless() {
			why = "a group coordinator is not running, so its groups are not listed; start the stopped brokers"
		}
	})
	return why
}
