package clientcmd

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/fakekafka/fakekafka/internal/check/timeline"
	"github.com/fakekafka/fakekafka/internal/text/display"
)

const groupsIntro = `fakekafka groups lists the groups of a running fakekafka with their lag. With a
name, it shows that group's members, their assignments and the lag of each
partition. The verbs change a group that has no members.

Usage:
  fakekafka groups [flags] [NAME]
  fakekafka groups seek NAME -to POSITION   Reset its offsets, and print the old
                                            and the new ones.
  fakekafka groups delete NAME...           Delete groups with their offsets.

Examples:
  fakekafka groups
  fakekafka groups billing
  fakekafka groups billing -json
  fakekafka groups seek billing -to start -topic orders
  fakekafka groups seek billing -to 10m -dry-run

Flags:
`

// groupList is the response of GET groups, which has no members or offsets.
type groupList struct {
	Groups []groupInfo
	Gap    string // with for=page: why groups may be missing
}

// groupInfo is the response of GET groups/G.
type groupInfo struct {
	ID, Protocol, State, Assignor string

	MemberCount  int `json:"member_count"`
	Lag          int64
	Members      []memberInfo
	Disconnected []string // member IDs
	Offsets      []struct {
		Topic     string
		Partition int32
		Committed *int64
		End       int64 `json:"end_offset"`
		Lag       int64
		Owners    []string
	}
}

type memberInfo struct {
	ID, Label, Host, State string
	Owned, Revoking        map[string][]int32
	Paused                 bool

	InstanceID   string   `json:"instance_id"`
	ProcessEnd   string   `json:"process_end"`
	ActiveTasks  []string `json:"active_tasks"`
	StandbyTasks []string `json:"standby_tasks"`
}

func listGroups(ctx context.Context, in *inspection) error {
	var list groupList
	if err := in.get(ctx, "groups?for=page", &list); err != nil {
		return err
	}
	delete(in.fields, "gap") // it is not part of the public JSON
	in.warning = list.Gap
	in.tables.start("GROUP", "PROTOCOL", "STATE", "MEMBERS", "LAG")
	for _, g := range list.Groups {
		in.tables.row(g.ID, g.Protocol, g.State, g.MemberCount, g.Lag)
	}
	if len(list.Groups) == 0 && list.Gap == "" {
		in.note = "there are no groups on " + in.client.cluster.Brokers[0] + "; a group appears when a consumer joins it or commits an offset"
	}
	return nil
}

func describeGroup(ctx context.Context, in *inspection, name string) error {
	var g groupInfo
	path := groupPath(name)
	if !in.json {
		path += "?for=page" // adds Disconnected, which is not part of the public JSON
	}
	err := in.get(ctx, path, &g)
	if statusOf(err) == http.StatusNotFound {
		return fmt.Errorf("%w; %s", err, missingGroupHint(ctx, in.client, name))
	}
	if err != nil {
		return err
	}
	g.addSummary(&in.tables)
	g.addMembers(&in.tables)
	g.addOffsets(&in.tables)
	return nil
}

func missingGroupHint(ctx context.Context, c *client, name string) string {
	var list groupList
	_ = c.call(ctx, http.MethodGet, "groups", nil, &list) // the last hint needs no list
	var ids []string
	for _, g := range list.Groups {
		ids = append(ids, g.ID)
	}
	if near := display.NearName(name, ids); near != "" && near != name {
		return fmt.Sprintf("did you mean %q?", display.Bounded(near))
	}
	return verbHint("groups", "list")
}

func (g groupInfo) addSummary(t *tables) {
	t.start("GROUP", g.ID)
	t.row("PROTOCOL", g.Protocol)
	t.row("STATE", g.State)
	t.row("ASSIGNOR", g.Assignor)
	t.row("MEMBERS", g.MemberCount)
	t.row("LAG", g.Lag)
}

func (g groupInfo) addMembers(t *tables) {
	if len(g.Members) == 0 {
		return
	}
	disconnected := map[string]bool{}
	for _, id := range g.Disconnected {
		disconnected[id] = true
	}
	byClient := func(a, b memberInfo) int { return cmp.Or(cmp.Compare(a.Label, b.Label), cmp.Compare(a.ID, b.ID)) }
	t.start("MEMBER", "CLIENT", "INSTANCE", "HOST", "STATE", "ASSIGNMENT")
	for _, m := range slices.SortedFunc(slices.Values(g.Members), byClient) {
		t.row(m.ID, m.Label, m.InstanceID, strings.TrimPrefix(m.Host, "/"), m.status(disconnected[m.ID]), m.assignment())
	}
}

func (g groupInfo) addOffsets(t *tables) {
	if len(g.Offsets) == 0 {
		return
	}
	position := "COMMITTED"
	if g.Protocol == "share" { // it acknowledges single records and commits no offset
		position = "START"
	}
	t.start("TOPIC", "PARTITION", position, "END", "LAG", "CLIENT")
	for _, o := range g.Offsets {
		t.row(o.Topic, o.Partition, offsetCell(o.Committed), o.End, o.Lag, display.Bounded(strings.Join(o.Owners, ",")))
	}
}

// offsetCell formats an offset that may be missing.
func offsetCell(offset *int64) string {
	if offset == nil {
		return ""
	}
	return fmt.Sprint(*offset)
}

// status returns the member's state in the coordinator, unless its client is known to be inactive.
func (m memberInfo) status(disconnected bool) string {
	switch {
	case m.ProcessEnd == "crashed":
		return "Crashed"
	case m.ProcessEnd == "exited":
		return "Exited"
	case disconnected:
		return "Disconnected"
	case m.Paused:
		return "Paused"
	}
	return m.State
}

func (m memberInfo) assignment() string {
	var parts []string
	if len(m.Owned) > 0 {
		parts = append(parts, timeline.Partitions(m.Owned))
	}
	if len(m.Revoking) > 0 {
		parts = append(parts, "revoking "+timeline.Partitions(m.Revoking))
	}
	if len(m.ActiveTasks) > 0 {
		parts = append(parts, "active tasks "+strings.Join(m.ActiveTasks, " "))
	}
	if len(m.StandbyTasks) > 0 {
		parts = append(parts, "standby tasks "+strings.Join(m.StandbyTasks, " "))
	}
	return strings.Join(parts, "; ")
}
