package clientcmd

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
)

// notes runs a command that prints nothing on standard output.
func (f fixture) notes(t *testing.T, line string) string {
	t.Helper()
	out, notes, err := f.run(t, "", line)
	require.NoError(t, err, line)
	require.Empty(t, out, line)
	return notes
}

func (f fixture) fails(t *testing.T, line, message string) {
	t.Helper()
	_, _, err := f.run(t, "", line)
	require.ErrorContains(t, err, message, line)
}

func TestChangeTopics(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Brokers(3), fakekafka.Config("num.partitions", "2"))
	require.Equal(t, `fakekafka: created topic "plain" on `+f.Addrs()[0]+", with 2 partitions and 1 replica\n", f.notes(t, "topics create plain"))
	require.Contains(t, f.notes(t, "topics create a b -p 6 --replicas=3 -c cleanup.policy=compact,delete -config retention.ms=5"), "6 partitions and 3 replicas")
	for _, name := range []string{"a", "b"} {
		info, err := f.Topic(name).Describe()
		require.NoError(t, err)
		require.Len(t, info.Partitions, 6)
		require.Equal(t, map[string]string{"cleanup.policy": "compact,delete", "retention.ms": "5"}, info.Configs)
	}
	require.Regexp(t, `\nREPLICAS +3\n`, f.output(t, "topics a"))
	f.fails(t, "topics create a c", `topic "a" already exists`)
	require.Equal(t, 2, f.Topic("c").Partitions(), "a failure does not stop the other names")
	require.Contains(t, f.notes(t, "topics create a -if-not-exists -p 1"), "exists")
	f.fails(t, "topics create d -r 4", "from 1 to 3")
	f.fails(t, "topics create d -c retention=5", "retention")
	require.Zero(t, f.Topic("d").Partitions())

	require.Contains(t, f.notes(t, "topics add-partitions plain -num 3"), "now has 5 partitions")
	require.Equal(t, 5, f.Topic("plain").Partitions())

	require.NoError(t, f.Topic("plain").Produce(fakekafka.V("a").On(4), fakekafka.V("b").On(4)))
	require.Contains(t, f.notes(t, "topics empty plain"), "deleted 2 records")
	require.Empty(t, f.Topic("plain").Records())
	require.EqualValues(t, 2, f.Topic("plain").LogStart(4))

	f.fails(t, "topics delete plian a", `did you mean "plain"?`)
	f.notes(t, "topics delete b c")
	require.Regexp(t, `^TOPIC .*\nplain .*\n$`, f.output(t, "topics"))
}

// Records that too few replicas have cannot be deleted, and would appear later.
func TestEmptyFailsIfRecordsRemain(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1))
	require.NoError(t, f.Broker(1).Stop())
	require.NoError(t, f.Topic("t").Produce(fakekafka.V("a")))
	f.fails(t, "topics empty t", "too few replicas have the newest records of partition 0 of t")
}

func TestSeekAndDeleteAGroup(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("a", 2), fakekafka.Topic("b", 1))
	for _, age := range []time.Duration{3 * time.Hour, 2 * time.Hour, time.Minute, 0} {
		record := fakekafka.V("v").On(0).At(time.Now().Add(-age))
		require.NoError(t, f.Topic("a").Produce(record))
		require.NoError(t, f.Topic("b").Produce(record))
	}
	require.NoError(t, f.Topic("a").DeleteRecords(0, 1))
	g := f.Group("billing")
	require.NoError(t, g.SetCommitted("a", map[int32]int64{0: 3}))
	require.NoError(t, g.SetCommitted("b", map[int32]int64{0: 4}))
	committed := func() [2]int64 {
		a, _ := g.Committed("a", 0)
		b, _ := g.Committed("b", 0)
		return [2]int64{a, b}
	}

	const table = `TOPIC  PARTITION  OLD  NEW
a      0          3    1
a      1          -    0
b      0          4    0
`
	out, notes, err := f.run(t, "", "groups seek billing -to start -dry-run")
	require.NoError(t, err)
	require.Equal(t, table, out)
	require.Contains(t, notes, "dry run")
	require.Equal(t, [2]int64{3, 4}, committed())
	require.Equal(t, table, f.output(t, "groups seek billing --to start"))
	require.Equal(t, [2]int64{1, 0}, committed())

	for _, c := range []struct {
		flags string
		want  [2]int64
	}{
		{"-to end -topic b", [2]int64{1, 4}},
		{"-to 3 -topic a -topic b -partition 0", [2]int64{3, 3}},
		{"-to 99 --topics a,b", [2]int64{4, 4}}, // as in kafka-consumer-groups, it moves to the nearest end
		{"-to 1h", [2]int64{2, 2}},
		{"-to " + time.Now().Add(-150*time.Minute).Format(time.RFC3339), [2]int64{1, 1}},
	} {
		f.output(t, "groups seek billing "+c.flags)
		require.Equal(t, c.want, committed(), c.flags)
	}
	require.JSONEq(t, `{"changes":[{"topic":"b","partition":0,"old":1,"new":4}]}`, f.output(t, "groups seek billing -to end -topic b -json -dry-run"))
	f.fails(t, "groups seek billing -to end -topic a -topic missing", `no topic "missing"`)
	f.fails(t, "groups seek biling -to end", `did you mean "billing"?`)
	require.Equal(t, [2]int64{1, 1}, committed())

	_, notes, err = f.run(t, "", "groups seek biling -to end -topic a")
	require.NoError(t, err)
	require.Contains(t, notes, `no group "biling", so a reset creates it; did you mean "billing"?`)
	f.notes(t, "groups delete biling billing")
	require.Empty(t, f.Groups())
	f.fails(t, "groups delete billing", `no group "billing"`)
}

func TestAVerbAloneIsAName(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("delete", 1))
	require.Regexp(t, `^TOPIC +delete\n`, f.output(t, "topics delete"))
	f.notes(t, "topics delete delete")
	f.fails(t, "topics delete", "use: fakekafka topics delete NAME")
}

func TestInvalidArgumentsOfVerbs(t *testing.T) {
	t.Parallel()
	for line, message := range map[string]string{
		"topics create -p 3":                           "use: fakekafka topics create NAME",
		"topics create t -p 0":                         "1 or more",
		"topics create t -c retention.ms":              "NAME=VALUE",
		"topics create t:3":                            "-partitions",
		"topics t -partitions 3":                       "use: fakekafka topics create NAME",
		"topics add-partitions t":                      "-num",
		"topics add-partitions t -partitions 6":        "add-partitions has no -partitions",
		"topics delete t -json":                        "delete has no -json",
		"topics alter t":                               "add-partitions NAME -num N",
		"topics trim-prefix t":                         "topics empty NAME",
		"groups delete g -dry-run":                     "delete has no -dry-run",
		"groups seek g":                                "-to",
		"groups seek g h -to end":                      "one group",
		"groups seek g -to +2":                         "expected start",
		"groups seek g -to end -topic=":                "empty",
		"groups seek g -to -3":                         "expected start",
		"groups seek g -to 1767366245":                 "2026-01-02T15:04:05Z", // rpk takes that for a time
		"groups seek g -to end -partition 0":           "-topic",
		"groups reset g -to start":                     "groups seek NAME -to start",
		"groups --reset-offsets --group g --to-latest": "groups seek NAME -to start",
		"groups seek g --to-earliest":                  "groups seek NAME -to start",
	} {
		args := strings.Fields(line)
		require.ErrorContains(t, Lookup(args[0]).Parse(args[1:]), message, line)
	}
}
