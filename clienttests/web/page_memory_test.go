package web

import (
	"crypto/rand"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
)

// fill writes to the topic big until the broker rejects a record for lack of memory.
func (b *broker) fill() {
	client, value := b.client(), make([]byte, 256<<10)
	_, _ = rand.Read(value)
	var err error
	for n := 0; n < 400 && err == nil; n++ {
		err = client.ProduceSync(b.t.Context(), &kgo.Record{Topic: "big", Value: value}).FirstErr()
	}
	require.ErrorIs(b.t, err, kerr.PolicyViolation)
}

func TestPageShowsAFullBroker(t *testing.T) {
	t.Setenv("GOMEMLIMIT", "100MiB")
	b := start(t, "-topic", "big:1", "-topic", "orders:1")
	const dot = `getComputedStyle(document.querySelector("#status"), "::before").color`
	p := open(t, b.pageURL+"/#/diagnoses")
	p.awaitText("No problems found", " MiB of 70.0 MiB")
	green := eval[string](p, dot)
	require.Equal(t, "false", b.get("cluster", "memory.full"))

	b.fill()
	unacknowledged := b.client(kgo.RequiredAcks(kgo.NoAck()), kgo.DisableIdempotentWrite())
	require.NoError(t, unacknowledged.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}, &kgo.Record{Topic: "orders"}).FirstErr())
	p.awaitText("The broker is out of memory", "GOMEMLIMIT of 100 MiB", `topic "orders" has discarded 2 records`)
	p.screenshot("full")
	require.NotEqual(t, green, eval[string](p, dot))
	memory := gjson.Parse(b.get("cluster", "memory"))
	require.True(t, memory.Get("full").Bool())
	require.InEpsilon(t, 70<<20, memory.Get("used_bytes").Int(), 0.25)
	failure := b.send(409, "POST", "topics/orders/wait/matches?timeout=1ms", `{"count": 1}`)
	require.Contains(t, failure, "has discarded 2 records")
	require.Contains(t, failure, "fakekafka is out of memory")

	b.send(204, "DELETE", "topics/big", "")
	p.await("%s === %s", dot, quote(green))
	require.NotContains(t, eval[string](p, "document.body.innerText"), "The broker is out of memory")
	require.Equal(t, `["orders"]`, b.get("diagnoses", `diagnoses.#(kind=="memory-full")#.topic`))

	b.act("reset")
	p.awaitText("No problems found")
}
