package fakekafka_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
)

// impatientMember is a consumer of orders whose session timeout is below Kafka's minimum of 6 s.
type impatientMember struct{ *rawMember }

func newImpatientMember(r *raw, group string) impatientMember {
	m := impatientMember{&rawMember{raw: r, group: group, software: "apache-kafka-java"}}
	m.identify()
	m.Do(findGroup(group))
	return m
}

func (m impatientMember) tryToJoin() fk.ErrorCode {
	join := m.join()
	join.SessionTimeoutMillis = 5000
	return fk.ErrorCode(m.Do(join).(*kmsg.JoinGroupResponse).ErrorCode)
}

// repeat calls fn now and then every 300 ms, until the test ends or calls stop.
func repeat(t testing.TB, fn func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	fn()
	go func() {
		defer close(done)
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(300 * time.Millisecond):
				fn()
			}
		}
	}()
	stop = func() { cancel(); <-done }
	t.Cleanup(stop)
	return stop
}

func TestFailureOfAwaitIdleForARejectedJoin(t *testing.T) {
	failureScenario(t, func(t *testing.T, k *fk.Cluster, f *failures) {
		app := k.Go("worker", idleApp)
		m := newImpatientMember(dialBroker(t, k, "worker", app.Process().Bootstrap()), "g")
		require.Equal(t, fk.InvalidSessionTimeout, m.tryToJoin())
		k.Topic("orders").Produce(fk.V("a"))
		f.assertion("instance", `rejects the JoinGroup of process "worker" with INVALID_SESSION_TIMEOUT`, k.AwaitIdle)
		app.Stop()
		k.AwaitIdle(t)
	}, fk.Topic("orders", 1))
}

func TestAdviceOnARejectedClient(t *testing.T) {
	adviceCases{
		"if that is intended, close the client first": func(x *adviceRun) {
			x.start().Produce(fk.V("a"))
			m := newImpatientMember(x.dial(), "g")
			if stop := repeat(x, func() { m.tryToJoin() }); x.fixed {
				stop()
				m.Close()
			}
			x.k.AwaitIdle(x)
			x.k = nil // its diagnoses list the intended rejection
		},
	}.check(t)
}

func TestAwaitIdleFailsOnlyWhileAReaderOfInputIsRejected(t *testing.T) {
	t.Parallel()
	const never = time.Duration(-1)
	retry := func(t *testing.T, m impatientMember) func() { return repeat(t, func() { m.tryToJoin() }) }
	for name, c := range map[string]struct {
		test        func(*testing.T, *fk.Cluster, impatientMember)
		passesAfter time.Duration
	}{
		"it keeps trying": {func(t *testing.T, _ *fk.Cluster, m impatientMember) { retry(t, m) }, never},
		"its namesake works in another group": {func(t *testing.T, k *fk.Cluster, m impatientMember) {
			retry(t, m)
			k.Join("other", fk.Member{ClientID: "app", Topics: []string{"refunds"}})
		}, never},
		"it has given up": {func(_ *testing.T, _ *fk.Cluster, m impatientMember) { m.tryToJoin() }, 6 * time.Second},
		"it has closed, and a namesake is connected": {func(t *testing.T, k *fk.Cluster, m impatientMember) {
			dialRaw(t, k, "app").Do(metadataRequest())
			retry(t, m)()
			m.Close()
		}, 0},
		"it reconnects for each attempt": {func(t *testing.T, k *fk.Cluster, _ impatientMember) {
			for range 2 {
				m := newImpatientMember(dialRaw(t, k, "app"), "g")
				m.tryToJoin()
				m.Close()
				synctest.Wait()
			}
		}, 6 * time.Second},
		"it has joined and left since": {func(_ *testing.T, _ *fk.Cluster, m impatientMember) {
			m.tryToJoin()
			m.joinAndSync()
			m.Do(&kmsg.LeaveGroupRequest{Version: 2, Group: "g", MemberID: m.id})
		}, 0},
		"another client has read its topic, and other input remains": {func(t *testing.T, k *fk.Cluster, m impatientMember) {
			retry(t, m)
			k.Topic("refunds").Produce(fk.V("a"))
			dialRaw(t, k, "reader").fetchOrdersAt(0)
		}, 0},
		"a rule fails its joins": {func(t *testing.T, k *fk.Cluster, m impatientMember) {
			k.On(fk.JoinGroup).Fail(fk.GroupAuthorizationFailed)
			retry(t, m)
		}, 0},
		"a hook fails its joins": {func(t *testing.T, k *fk.Cluster, m impatientMember) {
			k.On(fk.JoinGroup).Reply(func(c *fk.Call) kmsg.Response {
				resp := c.Request.ResponseKind().(*kmsg.JoinGroupResponse)
				resp.ErrorCode = int16(fk.InvalidSessionTimeout)
				return resp
			})
			retry(t, m)
		}, 0},
		"it is no consumer": {func(t *testing.T, _ *fk.Cluster, m impatientMember) {
			m.kind = "connect"
			retry(t, m)
		}, 0},
		"it has an unknown member ID": {func(t *testing.T, _ *fk.Cluster, m impatientMember) {
			m.id = "expired"
			require.Equal(t, fk.UnknownMemberID, fk.ErrorCode(m.Do(m.join()).(*kmsg.JoinGroupResponse).ErrorCode))
		}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
				k.Topic("orders").Produce(fk.V("a"))
				c.test(t, k, newImpatientMember(dialRaw(t, k, "app"), "g"))
				if c.passesAfter == never {
					require.Contains(t, failure(t, k.AwaitIdle), `the JoinGroup of client "app" with INVALID_SESSION_TIMEOUT for group g`)
					return
				}
				began := time.Now()
				k.AwaitIdle(t)
				require.Equal(t, c.passesAfter, time.Since(began).Round(time.Second))
			}, fk.Topic("orders", 1), fk.Topic("refunds", 1), fk.WaitLimit(time.Minute))
		})
	}
}

func TestRejectedClientConcernsOnlyItsScope(t *testing.T) {
	t.Parallel()
	fk.Bubble(t, func(t *testing.T, k *fk.Cluster) {
		own, other := k.Scope(t, fk.Topic("orders", 1)), k.Scope(t, fk.Topic("orders", 1))
		other.Topic("orders").Produce(fk.V("a"))
		unscoped, scoped := dialRaw(t, k, "app"), dialRaw(t, k, own.Name("app"))
		// The listener does not use SASL.
		login := &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"}
		repeat(t, func() { scoped.Do(login) })
		k.AwaitIdle(t)

		repeat(t, func() { unscoped.Do(login) })
		own.AwaitIdle(t)
		own.Topic("orders").Produce(fk.V("a"))
		require.Contains(t, failure(t, own.AwaitIdle), `rejects the connections of client "scope1-app"`)
		other.AwaitIdle(t)
		require.Contains(t, failure(t, k.AwaitIdle), `rejects the connections of client "app"`)
	})
}
