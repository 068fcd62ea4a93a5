package api

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/check/progress"
)

type groupSummary struct {
	ID          string `json:"id"`
	Protocol    string `json:"protocol"`
	State       string `json:"state"`
	Epoch       int32  `json:"epoch"`
	MemberCount int    `json:"member_count"`
	Lag         int64  `json:"lag"`
}

type group struct {
	groupSummary
	Assignor string        `json:"assignor"`
	Members  []member      `json:"members"`
	Offsets  []groupOffset `json:"offsets"`
	Archived []string      `json:"archived,omitempty"`
}

type member struct {
	ID         string       `json:"id"`
	ClientID   string       `json:"client_id"`
	Label      string       `json:"label"`
	InstanceID string       `json:"instance_id"`
	Host       string       `json:"host"`
	State      string       `json:"state"`
	Epoch      int32        `json:"epoch"`
	Paused     bool         `json:"paused"`
	ProcessEnd string       `json:"process_end,omitempty"`
	Subscribed []string     `json:"subscribed"`
	Owned      partitionMap `json:"owned"`
	Revoking   partitionMap `json:"revoking"`

	ActiveTasks  []string `json:"active_tasks,omitempty"`
	StandbyTasks []string `json:"standby_tasks,omitempty"`
}

type topicPartition struct {
	Topic     string `json:"topic"`
	Partition int32  `json:"partition"`
}

type groupOffset struct {
	topicPartition
	Committed *int64   `json:"committed"`
	EndOffset int64    `json:"end_offset"`
	Lag       int64    `json:"lag"`
	Owners    []string `json:"owners"`
}

func summarize(s fakekafka.GroupState, lags []fakekafka.PartitionLag) groupSummary {
	summary := groupSummary{ID: s.ID, Protocol: s.Protocol, State: s.State, Epoch: s.Epoch, MemberCount: len(s.Members)}
	for _, l := range lags {
		summary.Lag += l.Lag
	}
	return summary
}

func (s *server) describeGroup(g *fakekafka.Group) group {
	state, lags := s.core.ClientView(g.ID()), g.LagByPartition()
	owners := map[topicPartition][]string{}
	for _, m := range state.Members {
		for topic, partitions := range m.Owned {
			for _, p := range partitions {
				tp := topicPartition{topic, p}
				owners[tp] = append(owners[tp], cmp.Or(m.ClientID, m.ID))
			}
		}
	}
	numbers := progress.Numbers(s.core.Backend)
	const maxArchived = 100
	archived := g.ArchivedRecords()
	return group{
		Archived:     archived[:min(len(archived), maxArchived)],
		groupSummary: summarize(state, lags),
		Assignor:     state.Assignor,
		Members: convert(state.Members, func(m fakekafka.MemberState) member {
			return member{
				ID: m.ID, ClientID: m.ClientID, InstanceID: m.InstanceID, Host: m.Host, State: m.State, Epoch: m.Epoch,
				Label: numbers.Label(g.ID(), m.ID, m.ClientID), ProcessEnd: s.processEnd(g.ID(), m.ID),
				Paused: s.core.Embedded().Faults.IsMemberPaused(s.core.Prefix, m.ClientID, m.ID), Subscribed: append([]string{}, m.Subscribed...),
				Owned: nonEmpty(m.Owned), Revoking: nonEmpty(m.Revoking), ActiveTasks: m.ActiveTasks, StandbyTasks: m.StandbyTasks,
			}
		}),
		Offsets: convert(lags, func(l fakekafka.PartitionLag) groupOffset {
			tp := topicPartition{l.Topic, l.Partition}
			o := groupOffset{topicPartition: tp, EndOffset: l.EndOffset, Lag: l.Lag, Owners: append([]string{}, owners[tp]...)}
			if l.Committed >= 0 {
				o.Committed = &l.Committed
			}
			return o
		}),
	}
}

// processEnd returns how the process behind a member has ended, or "".
func (s *server) processEnd(group, member string) string {
	switch end := s.core.Embedded().Processes.EndOf(group, member); {
	case end == nil:
		return ""
	case end.Crashed:
		return "crashed"
	}
	return "exited"
}

// group returns the group in the request's path, which must exist.
func (s *server) group(r *http.Request) (*fakekafka.Group, error) {
	g := s.k.Group(r.PathValue("group"))
	_, exists, err := s.lookUpGroup(g)
	switch {
	case err != nil:
		return nil, err
	case !exists:
		return nil, notFound(fmt.Errorf("there is no group %.255q", g.ID()))
	}
	return g, nil
}

// lookUpGroup returns an error while the group's coordinator is not running, because its state is
// then unknown.
func (s *server) lookUpGroup(g *fakekafka.Group) (state fakekafka.GroupState, exists bool, err error) {
	s.core.Backend.Look(func() { // together, because a broker may start in between
		state, exists = s.core.Backend.GroupState(g.ID())
		if s.core.Backend.Unled(g.ID()) {
			err = conflict(fmt.Errorf("the coordinator of group %.255q is not running; start the stopped brokers", g.ID()))
		}
	})
	return state, exists, err
}

func (s *server) listGroups(r *http.Request) (any, error) {
	list := object{"groups": convert(s.k.Groups(), func(g *fakekafka.Group) groupSummary {
		return summarize(g.State(), g.LagByPartition())
	})}
	if isForPage(r) {
		list["gap"] = s.gapInGroups()
	}
	return list, nil
}

// topicGroups lists the groups that subscribe to a topic or have offsets in it.
func (s *server) topicGroups(r *http.Request) (any, error) {
	info, err := s.topic(r)
	if err != nil {
		return nil, err
	}
	list := []groupSummary{}
	for _, g := range s.k.Groups() {
		state := g.State()
		lags := slices.DeleteFunc(g.LagByPartition(), func(l fakekafka.PartitionLag) bool { return l.Topic != info.Name })
		subscribes := func(m fakekafka.MemberState) bool { return slices.Contains(m.Subscribed, info.Name) }
		if len(lags) > 0 || slices.ContainsFunc(state.Members, subscribes) {
			list = append(list, summarize(state, lags))
		}
	}
	if isForPage(r) {
		return object{"groups": list, "gap": s.gapInGroups()}, nil
	}
	return object{"groups": list}, nil
}

const stopAdvice = "stop the consumers first; a killed one remains a member until its session times out, or until you evict it on the web page"

func (s *server) deleteGroup(r *http.Request) (any, error) {
	g, err := s.group(r)
	if err != nil {
		return nil, err
	}
	if len(g.State().Members) > 0 {
		return nil, conflict(errors.New("the group has members; " + stopAdvice))
	}
	return nil, conflict(s.core.DeleteGroup(g.ID()))
}

func (s *server) getGroup(r *http.Request) (any, error) {
	g, err := s.group(r)
	if err != nil {
		return nil, err
	}
	return s.describeGroup(g), nil
}

// lockstep does not need the group to exist, because a test calls it before its clients start.
func (s *server) lockstep(r *http.Request) (any, error) {
	if err := noBody(r); err != nil {
		return nil, err
	}
	return nil, conflict(s.k.Group(r.PathValue("group")).Lockstep())
}

func (s *server) endLockstep(r *http.Request) (any, error) {
	s.core.EndLockstep(s.k.Group(r.PathValue("group")).ID())
	return nil, nil
}

func (s *server) expectMembers(r *http.Request) (any, error) {
	var body struct {
		Members int32 `json:"members"`
	}
	if err := decode(r, &body); err != nil || body.Members < 1 {
		return nil, cmp.Or(err, errors.New(`members must be at least 1, as in {"members": 3}`))
	}
	return nil, conflict(s.k.Group(r.PathValue("group")).ExpectMembers(int(body.Members)))
}

func (s *server) expectedMembers(r *http.Request) (any, error) {
	id := s.k.Group(r.PathValue("group")).ID()
	return object{"members": s.core.Embedded().Controls.ExpectedMembers(id)}, nil
}

func (s *server) cancelExpectation(r *http.Request) (any, error) {
	id := s.k.Group(r.PathValue("group")).ID()
	s.core.Embedded().Controls.CancelExpectations(func(group string) bool { return group == id })
	return nil, nil
}

func (s *server) admit(r *http.Request) (any, error) {
	var body struct {
		Names []string `json:"names"`
	}
	if err := decode(r, &body); err != nil || len(body.Names) == 0 || slices.Contains(body.Names, "") {
		return nil, cmp.Or(err, errors.New(`name the instances or clients, as in {"names": ["worker-2"]}`))
	}
	return nil, conflict(s.k.Group(r.PathValue("group")).Admit(body.Names...))
}

func (s *server) rebalance(r *http.Request) (any, error) {
	g, err := s.group(r)
	if err := cmp.Or(err, noBody(r)); err != nil {
		return nil, err
	}
	return nil, conflict(g.Rebalance())
}
