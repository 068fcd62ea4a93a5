package fakekafka_test

import (
	"net"
	"runtime"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/fakekafka/fakekafka/assignors"
	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/broker/brokertest"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
	"github.com/fakekafka/fakekafka/internal/testkit/rawclient"
)

// funcAssignor adapts a function to a server-side assignor.
type funcAssignor func(assignors.ServerInput) (map[string]assignors.Partitions, error)

func (funcAssignor) Name() string { return "mine" }

func (f funcAssignor) Assign(in assignors.ServerInput) (map[string]assignors.Partitions, error) {
	return f(in)
}

// The failure names the assignor, and other groups keep working.
func TestFaultyAssignorFailsTest(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		what, want string
		assign     funcAssignor
	}{
		{"panics", "panicked: oh", func(assignors.ServerInput) (map[string]assignors.Partitions, error) { panic("oh") }},
		{"fails the test", "ended its goroutine", func(assignors.ServerInput) (map[string]assignors.Partitions, error) {
			runtime.Goexit()
			return nil, nil
		}},
		{"returns an unknown member", "which is not in the group", func(assignors.ServerInput) (map[string]assignors.Partitions, error) {
			return map[string]assignors.Partitions{"nobody": {}}, nil
		}},
	} {
		rec := faketb.New(t)
		brokertest.Within(t, c.what, func() {
			k := fakekafka.Start(rec, fakekafka.Topic("t", 2), fakekafka.Assignor("mine", c.assign))
			m := k.Join("g", fakekafka.Member{Topics: []string{"t"}, Protocol: fakekafka.Consumer, Assignors: []string{"mine"}})
			require.ErrorContains(t, m.Err(), "UNKNOWN_SERVER_ERROR", c.what)
			other := k.Join("other", fakekafka.Member{Topics: []string{"t"}, Protocol: fakekafka.Consumer})
			other.AwaitOwned(t, map[string][]int32{"t": {0, 1}})
			text := rec.End()
			require.Contains(t, text, c.want, c.what)
			require.Contains(t, text, `server-side assignor "mine"`, c.what)
		})
	}
}

func TestAssignorMayInspectCluster(t *testing.T) {
	t.Parallel()
	var k *fakekafka.Cluster
	var saw fakekafka.GroupState
	k = fakekafka.Start(t, fakekafka.Topic("t", 1), fakekafka.Assignor("mine", funcAssignor(func(in assignors.ServerInput) (map[string]assignors.Partitions, error) {
		saw = k.Group("g").State()
		return assignors.NewUniform().Assign(in)
	})))
	brokertest.Within(t, "a call from an assignor", func() {
		m := k.Join("g", fakekafka.Member{Topics: []string{"t"}, Protocol: fakekafka.Consumer, Assignors: []string{"mine"}})
		m.AwaitOwned(t, map[string][]int32{"t": {0}})
	})
	require.Equal(t, "g", saw.ID)
}

// A hook that calls t.FailNow must not leave the client without a response.
func TestGoexitInHookFailsTest(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec)
	k.On(fakekafka.Metadata).From("when").When(func(*fakekafka.Call) bool { runtime.Goexit(); return true }).Drop()
	k.On(fakekafka.Metadata).From("observe").Observe(func(*fakekafka.Call) { runtime.Goexit() })
	k.On(fakekafka.Metadata).From("reply").Reply(func(*fakekafka.Call) kmsg.Response { runtime.Goexit(); return nil })
	for _, client := range []string{"when", "observe", "reply"} {
		dialRaw(t, k, client).Do(metadataRequest())
	}
	require.Contains(t, rec.End(), "ended its goroutine, as t.Fatal and t.FailNow do")
}

func TestReplyOfWrongTypeFailsTest(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fakekafka.Start(rec)
	k.On(fakekafka.Metadata).Reply(func(*fakekafka.Call) kmsg.Response { return kmsg.NewPtrProduceResponse() })
	dialRaw(t, k, "c").Do(metadataRequest())
	require.Contains(t, rec.End(), "returned a *kmsg.ProduceResponse; the request is a Metadata: return its *kmsg.MetadataResponse")
}

func TestCloseFromHook(t *testing.T) {
	t.Parallel()
	k, err := fakekafka.New()
	require.NoError(t, err)
	closed := make(chan struct{})
	k.On(fakekafka.Metadata).Observe(func(*fakekafka.Call) { k.Close(); close(closed) })
	nc, err := net.Dial("tcp", k.Bootstrap())
	require.NoError(t, err)
	defer nc.Close()
	_, err = nc.Write(rawclient.Encode("client", metadataRequest(), 1))
	require.NoError(t, err)
	brokertest.Within(t, "Close in an Observe", func() { <-closed; k.Close() })
}

// A closed cluster still reports its last state.
func TestInspectAfterClose(t *testing.T) {
	t.Parallel()
	k := fakekafka.Start(t, fakekafka.Topic("t", 2))
	m := k.Join("g", fakekafka.Member{Topics: []string{"t"}})
	m.AwaitOwned(t, map[string][]int32{"t": {0, 1}})
	history := k.Group("g").History()
	k.Close()
	require.Equal(t, history, k.Group("g").History())
	require.Equal(t, map[string][]int32{"t": {0, 1}}, m.Owned())
	k.Group("g").RequireOwner(t, "t", 1, "member-1")
	k.Group("g").RequireNoDoubleOwner(t)
}

// Members could never select the second assignor of a name.
func TestDuplicateAssignorName(t *testing.T) {
	t.Parallel()
	mine := fakekafka.Assignor("mine", funcAssignor(nil))
	_, err := fakekafka.New(mine, mine)
	require.EqualError(t, err, `fakekafka: Assignor("mine"): it is given twice`)
	own := namedAssignor("range")
	_, err = fakekafka.New(fakekafka.Assignor("range", own))
	require.EqualError(t, err, `fakekafka: Assignor("range"): a built-in assignor has this name; choose another`)
	k, err := fakekafka.New(fakekafka.Assignor("range", own), fakekafka.Config("group.consumer.assignors", "uniform"))
	require.NoError(t, err)
	k.Close()
}

type namedAssignor string

func (a namedAssignor) Name() string { return string(a) }

func (a namedAssignor) Assign(assignors.ServerInput) (map[string]assignors.Partitions, error) {
	return nil, nil
}
