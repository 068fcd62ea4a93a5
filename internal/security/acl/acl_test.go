package acl

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func parse(t testing.TB, lines ...string) (all List) {
	for _, line := range lines {
		acls, err := Parse(line)
		require.NoError(t, err)
		all = append(all, acls...)
	}
	return all
}

func TestParse(t *testing.T) {
	for text, want := range map[string]string{
		"allow alice read,write topic orders":                  "allow User:alice Read topic orders\nallow User:alice Write topic orders",
		" DENY\t* idempotent_write Cluster from ::1\r\n":       "deny User:* IdempotentWrite cluster from 0:0:0:0:0:0:0:1",
		`allow "CN=a b,O=c" all TransactionalId-prefix "x\ny"`: `allow "User:CN=a b,O=c" All transactional-id-prefix "x\ny"`,
	} {
		require.Equal(t, want, parse(t, text).String())
	}
	for text, want := range map[string]string{
		"":                                        "such as",
		"permit alice read topic t":               "such as",
		"allow alice read topic":                  "such as",
		"allow alice read topic a b":              "such as",
		"allow alice consume topic t":             "choose from All, Read",
		"allow alice read queue t":                "choose from topic, group",
		"allow alice read topic orders*":          "use a prefix",
		"allow alice read topic t from localhost": "IP address",
		`allow alice read group ""`:               "empty",
		`allow "" read group g`:                   "principal",
		`allow "alice read topic t`:               "not closed",
	} {
		_, err := Parse(text)
		require.ErrorContains(t, err, want, text)
	}
}

func FuzzParseRoundTrips(f *testing.F) {
	f.Add(`deny "a b" read,write group-prefix "\xff\"" from ::ffff:10.0.0.1`)
	f.Add("allow * alter cluster")
	f.Fuzz(func(t *testing.T, text string) {
		acls, _ := Parse(text)
		for _, a := range acls {
			require.Equal(t, List{a}, parse(t, a.String()))
		}
	})
}

func TestCommands(t *testing.T) {
	require.Equal(t, `kafka-acls.sh --bootstrap-server b:1 --command-config 'my file' --add --deny-principal 'User:*' --deny-host 10.0.0.1 --operation Read --topic=-x --resource-pattern-type prefixed
kafka-acls.sh --bootstrap-server b:1 --command-config 'my file' --add --allow-principal User:a --operation Alter --cluster
`, parse(t, "deny * read topic-prefix -x from 10.0.0.1", "allow a alter cluster").Commands("b:1", "--command-config", "my file"))
}

func TestCommandsKeepNamesIntactInShell(t *testing.T) {
	if _, err := exec.LookPath("bash"); err != nil {
		t.Skip("needs bash")
	}
	for _, name := range []string{"a b", "it's", `"$HOME"`, "$(echo x)`echo y`", "*", "~", "a;b\\", "a'\n\x1b1", "größe", "\xff"} {
		command := List{{Principal: "a", Operation: Read, Resource: Resource{Type: Group, Name: name}}}.Commands("b:1")
		require.Equal(t, 1, strings.Count(command, "\n"))
		out, err := exec.Command("bash", "-c", `kafka-acls.sh() { printf %s "$# $9"; }; `+command).Output()
		require.NoError(t, err)
		require.Equal(t, "9 "+name, string(out))
	}
}

func TestStoreReportsChangesAndRestores(t *testing.T) {
	var p Policy
	var changes [][2]int
	p.OnChange(func(added, removed []ACL) { changes = append(changes, [2]int{len(added), len(removed)}) })
	acls := parse(t, "allow a read,write topic-prefix t")
	reads := func() bool { return p.Allows(Subject{Principal: "User:a"}, Action{Read, Topic, "t1"}) }

	require.Error(t, p.Add(acls[0], ACL{}))
	require.False(t, reads())
	require.NoError(t, p.Add(acls...))
	require.NoError(t, p.Add(acls...))
	saved := p.Export()
	p.Remove(acls[0], acls[0])
	require.False(t, reads())
	require.NoError(t, p.Add(parse(t, "deny a all topic *")...))
	require.NoError(t, p.Restore(saved))
	require.Error(t, p.Restore([]ACL{{}}))
	require.True(t, reads())
	require.Equal(t, acls, p.Export())
	require.Equal(t, [][2]int{{2, 0}, {0, 1}, {1, 0}}, changes)
}

func TestRequiredIsSufficientAndMinimal(t *testing.T) {
	random, subject := rand.New(rand.NewPCG(1, 2)), Subject{Principal: "User:a"}
	names := []string{"", "*", "*a", "a", "ab"}
	for range 300 {
		var u Usage
		actions := make([]Action, 12)
		for i := range actions {
			actions[i] = Action{Read + Operation(random.IntN(9)), Topic + ResourceType(random.IntN(2)), names[random.IntN(len(names))]}
			u.Record(subject.Principal, actions[i])
		}
		u.Record("User:other", Action{Read, Topic, "other"})
		suffices := func(acls List) bool {
			var p Policy
			require.NoError(t, p.Add(acls...))
			return !slices.ContainsFunc(actions, func(a Action) bool { return !p.Allows(subject, a) })
		}
		required, err := u.Required(subject.Principal)
		require.NoError(t, err)
		require.True(t, suffices(required), required)
		for i := range required {
			require.False(t, suffices(slices.Delete(slices.Clone(required), i, i+1)), required[i])
		}
	}
}

func TestRequiredFailsBeyondLimit(t *testing.T) {
	var u Usage
	long := strings.Repeat("x", 32000)
	for i := range 1100 {
		u.Record("User:a", Action{Read, Group, fmt.Sprint(i, long)})
	}
	_, err := u.Required("User:a")
	require.ErrorContains(t, err, "32 MiB")
}

func BenchmarkDecide(b *testing.B) {
	for _, n := range []int{10, 100_000} {
		b.Run(fmt.Sprint(n, "ACLs"), func(b *testing.B) {
			var p Policy
			var u Usage
			for i := range n {
				require.NoError(b, p.Add(ACL{Principal: "User:a", Host: Wildcard, Operation: Write, Resource: Resource{Topic, fmt.Sprintf("t%06d", i), i%2 == 0}}))
			}
			b.ReportAllocs()
			for action := (Action{Write, Topic, "t000001"}); b.Loop(); {
				u.Record("User:a", action)
				p.Allows(Subject{Principal: "User:a"}, action)
			}
		})
	}
}
