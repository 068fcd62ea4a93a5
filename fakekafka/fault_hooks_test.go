package fakekafka_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kmsg"

	fk "github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/testkit/faketb"
)

func TestOptionalRuleMayStayUnused(t *testing.T) {
	t.Parallel()
	rec := faketb.New(t)
	k := fk.Start(rec)
	k.On(fk.Produce).Optional().Drop()
	k.On(fk.Produce).Optional().Hold().Release()
	k.On(fk.Fetch).Drop()
	failures := rec.End()
	require.Contains(t, failures, "On(Fetch).Drop() never acted")
	require.NotContains(t, failures, "Produce")
}

func TestBeforeRunsAheadOfTheRequest(t *testing.T) {
	t.Parallel()
	k := fk.Start(t)
	k.On(fk.Produce).Before(func(c *fk.Call) {
		_ = k.Topic("late").Create(1)
		c.Request.(*kmsg.ProduceRequest).Topics = nil
	})
	dialRaw(t, k, "c").Do(produceTo(t, "late", 0))
	require.Len(t, k.Topic("late").Records(), 1)
}

func TestHandleRespondsOrPassesOn(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	rule := k.On(fk.Produce).Times(1).Handle(func(c *fk.Call) (kmsg.Response, bool) {
		return &kmsg.ProduceResponse{}, c.Client == "victim"
	})
	require.Len(t, producedCodes(dialRaw(t, k, "other").Do(produceTo(t, "o", 0))), 1)
	require.Zero(t, rule.Count())
	victim := dialRaw(t, k, "victim")
	require.Empty(t, producedCodes(victim.Do(produceTo(t, "o", 0))))
	require.Len(t, producedCodes(victim.Do(produceTo(t, "o", 0))), 1)
	require.Equal(t, 1, rule.Count())
	require.Len(t, k.Topic("o").Records(), 2)
}

func TestRewriteChangesOnlyTheResponse(t *testing.T) {
	t.Parallel()
	k := fk.Start(t, fk.Topic("o", 1))
	k.On(fk.Produce).Rewrite(func(c *fk.Call) {
		c.Response.(*kmsg.ProduceResponse).Topics[0].Partitions[0].ErrorCode = int16(fk.RequestTimedOut)
	})
	batches := func(resp kmsg.Response) []byte {
		return resp.(*kmsg.FetchResponse).Topics[0].Partitions[0].RecordBatches
	}
	k.On(fk.Fetch).Times(1).Rewrite(func(c *fk.Call) { clear(batches(c.Response)) })
	client := dialRaw(t, k, "c")
	require.Equal(t, fk.RequestTimedOut, producedCodes(client.Do(produceTo(t, "o", 0)))[0])
	rewritten := batches(client.Do(fetchFrom(0, 0, -1, "o", 0)))
	intact := batches(client.Do(fetchFrom(0, 0, -1, "o", 0)))
	require.Equal(t, make([]byte, len(intact)), rewritten)
	require.NotEqual(t, intact, rewritten)
}

func TestFaultyHookFailsTheTestAndTheRequestSucceeds(t *testing.T) {
	t.Parallel()
	for want, add := range map[string]func(*fk.FaultRule){
		"panicked: boom": func(f *fk.FaultRule) { f.Before(func(*fk.Call) { panic("boom") }) },
		"type <nil>":     func(f *fk.FaultRule) { f.Rewrite(func(c *fk.Call) { c.Response = nil }) },
		"*kmsg.FetchResponse": func(f *fk.FaultRule) {
			f.Handle(func(*fk.Call) (kmsg.Response, bool) { return &kmsg.FetchResponse{}, true })
		},
		"passed every request on": func(f *fk.FaultRule) { f.Handle(func(*fk.Call) (kmsg.Response, bool) { return nil, false }) },
		"the function is nil":     func(f *fk.FaultRule) { f.Rewrite(nil) },
	} {
		rec := faketb.New(t)
		k := fk.Start(rec, fk.Topic("o", 1))
		add(k.On(fk.Produce))
		require.Equal(t, map[int32]fk.ErrorCode{0: fk.NoError}, producedCodes(dialRaw(t, k, "c").Do(produceTo(t, "o", 0))))
		require.Contains(t, rec.End(), want)
	}
}
