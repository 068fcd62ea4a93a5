package clientcmd

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

func TestTopics(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("orders", 2, fakekafka.With("segment.ms", "60000")), fakekafka.Topic("list", 1))
	for range 3 {
		require.NoError(t, f.Topic("orders").Produce(fakekafka.V("v").On(1)))
	}
	require.NoError(t, f.Topic("orders").DeleteRecords(1, 1))
	require.Regexp(t, `^TOPIC +PARTITIONS +RECORDS +SIZE\nlist +1 +0 +0 bytes\norders +2 +2 +\d+ bytes\n$`, f.output(t, "topics"))
	require.Regexp(t, `^TOPIC +list\n`, f.output(t, "topics list"))

	out := f.output(t, "topics orders")
	for _, row := range []string{`0 +1 +0 +0 +0 +0 +0 bytes`, `1 +1 +1 +3 +3 +2 +\d+ bytes`, `segment.ms +topic +60000`, `cleanup.policy +default +delete`} {
		require.Regexp(t, "\n"+row+"\n", out)
	}
	require.NotContains(t, out, "flush.ms")

	out = f.output(t, "topics -json orders")
	require.True(t, json.Valid([]byte(out)))
	require.Contains(t, out, `"start_offset":1,"stable_offset":3,"end_offset":3`)
	require.Contains(t, out, `"name":"flush.ms"`)
}

func TestEmptyLists(t *testing.T) {
	t.Parallel()
	f := start(t)
	for _, command := range []string{"topics", "groups"} {
		out, notes, err := f.run(t, "", command)
		require.NoError(t, err)
		require.Equal(t, 1, strings.Count(out, "\n"))
		require.Contains(t, notes, "there are no "+command+" on "+f.Bootstrap())
		require.JSONEq(t, `{"`+command+`":[]}`, f.output(t, command+" -json"))
	}
}

func TestGroupWithoutMembers(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 2))
	require.NoError(t, f.Topic("t").Produce(fakekafka.V("a").On(0), fakekafka.V("b").On(0)))
	require.NoError(t, f.Group("billing").SetCommitted("t", map[int32]int64{0: 1}))
	require.Equal(t, `GROUP     billing
PROTOCOL  classic
STATE     Empty
ASSIGNOR  -
MEMBERS   0
LAG       1

TOPIC  PARTITION  COMMITTED  END  LAG  CLIENT
t      0          1          2    1    -
t      1          -          0    0    -
`, f.output(t, "groups billing"))
}

func TestUnusualGroupNames(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1))
	names := []string{".", "..", "a/chart", "/a/../b?c#%", "-json", "é\x1b[2J\u009b\u202e", strings.Repeat("g", 30_000)}
	for _, name := range append(names, "a\tb\nc") {
		require.NoError(t, f.Group(name).SetCommitted("t", map[int32]int64{0: 0}))
	}
	all := f.output(t, "groups")
	require.Contains(t, all, `a\tb\nc`)
	require.Less(t, len(all), 2000)
	for _, name := range names {
		var g groupInfo
		out := f.output(t, "groups -json -- "+name)
		require.NoError(t, json.Unmarshal([]byte(out), &g))
		require.Equal(t, name, g.ID)
		all += out + f.output(t, "groups -- "+name)
	}
	require.False(t, strings.ContainsAny(all, "\t\x1b\u009b\u202e"))
}

func TestMembersInTransition(t *testing.T) {
	t.Parallel()
	var g groupInfo
	require.NoError(t, json.Unmarshal([]byte(`{"members": [
		{"id": "1", "label": "b", "state": "Stable", "paused": true, "active_tasks": ["0_1"], "standby_tasks": ["0_0"]},
		{"id": "2", "label": "a", "state": "Stable", "process_end": "crashed", "owned": {"u": [0], "t": [2, 0, 1]}, "revoking": {"t": [3]}},
		{"id": "3", "label": "c", "state": "Joining"},
		{"id": "4", "label": "d", "state": "Stable"}
	], "disconnected": ["2", "4"]}`), &g))
	var table tables
	var out strings.Builder
	g.addMembers(&table)
	require.NoError(t, table.print(&out))
	require.Equal(t, `MEMBER  CLIENT  INSTANCE  HOST  STATE         ASSIGNMENT
2       a       -         -     Crashed       t 0-2, u 0; revoking t 3
1       b       -         -     Paused        active tasks 0_1; standby tasks 0_0
3       c       -         -     Joining       -
4       d       -         -     Disconnected  -
`, out.String())
}

func TestUnknownNamesAndOtherToolsSyntax(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("orders", 1))
	require.NoError(t, f.Group("billing").SetCommitted("orders", map[int32]int64{0: 0}))
	for line, message := range map[string]string{
		"topics ordres":           `did you mean "orders"\?$`,
		"topics ..":               `no topic "\.\."`,
		"groups biling -json":     `no group "biling"; did you mean "billing"\?$`,
		"groups other":            `no group "other".*use: fakekafka groups$`,
		"topics list":             "use: fakekafka topics$",
		"topics --list":           "use: fakekafka topics;",
		"topics --create":         "use: fakekafka topics create NAME",
		"topics a b":              "at most one name",
		"groups describe billing": "use: fakekafka groups NAME$",
		"topics alter-config t":   "web page",
		"groups --group billing":  "without a flag",
		"groups -b localhost":     "-http",
		"consume orders -o -3":    "-from",
	} {
		out, _, err := f.run(t, "", line)
		require.Regexp(t, message, err, line)
		require.Empty(t, out, line)
	}
	require.ErrorContains(t, Lookup("groups").Parse([]string{""}), "empty")
}

func TestGroupsWhileTheCoordinatorIsDown(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1))
	f.Group("billing").SetCommitted("t", map[int32]int64{0: 0})
	f.Broker(1).Stop()
	for line, want := range map[string]string{"groups": "^GROUP .*\n$", "groups -json": `^{"groups":\[\]}\n$`} {
		out, notes, err := f.run(t, "", line)
		require.NoError(t, err)
		require.Regexp(t, want, out)
		require.Equal(t, "fakekafka: a group coordinator is not running, so its groups are not listed; start the stopped brokers\n", notes)
	}
	_, _, err := f.run(t, "", "groups billing")
	require.ErrorContains(t, err, `the coordinator of group "billing" is not running`)

	f.Broker(1).Start()
	out, notes, _ := f.run(t, "", "groups")
	require.Contains(t, out, "billing")
	require.Empty(t, notes)
}
