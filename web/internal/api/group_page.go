package api

import (
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/internal/collections/sorted"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/internal/text/textfmt"
)

// pageGroup is a group as the page and the command request it; see isForPage.
type pageGroup struct {
	group
	// Disconnected has the member IDs of the open absences, which the chart draws as unread. The
	// chart's response cannot identify them, because it has only names.
	Disconnected []string `json:"disconnected"`
	// SharedIDs describes the members outside an instance whose client ID another member has, by member ID.
	SharedIDs map[string]sharedID `json:"shared_ids"`
}

// sharedID says whom a pause of a client ID would block besides one member.
type sharedID struct {
	InGroup     bool     `json:"in_group"`
	OtherGroups []string `json:"other_groups"`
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
	return pageGroup{s.describeGroup(g), convert(absences, func(a core.Absence) string { return a.Member }), s.sharedIDs(g.ID())}, nil
}

func (s *server) sharedIDs(group string) map[string]sharedID {
	shared := map[string]sharedID{}
	s.core.Backend.Look(func() {
		co := s.core.Embedded().Groups
		state, _ := co.State(group)
		sharers := co.MembersByClientID()
		for _, m := range state.Members {
			counts := sharers[m.ClientID]
			if co.OwnerOf(group, m.ID) != nil || (counts[group] < 2 && len(counts) < 2) {
				continue
			}
			others := slices.DeleteFunc(sorted.Keys(counts), func(id string) bool { return id == group })
			shared[m.ID] = sharedID{counts[group] > 1, textfmt.Few(others, "groups")}
		}
	})
	return shared
}

// gapInGroups says why the list of groups may be incomplete, or returns "".
func (s *server) gapInGroups() (why string) {
	s.core.Backend.Look(func() {
		if s.core.Embedded().Groups.AnyLeaderless() {
			why = "a group coordinator is not running, so its groups are not listed; start the stopped brokers"
		}
	})
	return why
}
