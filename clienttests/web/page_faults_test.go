package web

import (
	"testing"
	"time"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// choose sets a field outside a dialog.
func (p *tab) choose(name, value string) {
	p.t.Helper()
	p.await(`[...document.querySelectorAll("[name=%s]")].filter((e) => (e.value = %s, e.dispatchEvent(new Event("change")), e.value)).length`, name, quote(value))
}

func TestPageAsksBeforeRetentionDeletes(t *testing.T) {
	b := start(t, "-data-dir", t.TempDir(), "-topic", "orders:2", "-topic", "forever:1:retention.ms=-1", "-topic", "users:1:compact")
	b.produceOrders(1, 5)
	for _, topic := range []string{"forever", "users"} {
		b.post("topics/"+topic+"/records", `{"records":[{"key":"k","value":"v"}]}`)
	}
	b.post("groups/idle/offsets", `{"to":"latest","topic":"orders"}`)
	dialer, kill := killableDialer(t)
	b.consume("killed", "a", dialer)
	b.consume("live", "b")
	for _, group := range []string{"killed", "live"} {
		b.awaitStable(group, 1)
		b.awaitNoLag(group)
	}
	kill()
	p := open(t, b.pageURL+"/#/faults")
	fastForward := func(duration string) {
		p.choose("duration", duration)
		p.press("[name=duration]", kb.Enter)
	}

	fastForward("200h")
	p.awaitText("Records: orders (5 records)\n", "Committed offsets of groups: idle, killed\n")
	p.screenshot("fast-forward")
	p.cancel()
	fastForward("100h")
	p.awaitText("Moved the clock by 100h")
	require.Equal(t, "5", b.get("topics/orders", "records"))
	require.Equal(t, `["idle","killed","live"]`, b.get("groups", "groups.#.id"))

	fastForward("99h")
	p.awaitText("Records: orders (5 records)\n", "Committed offsets of groups: idle, killed\n")
	p.confirm()
	p.awaitText("Moved the clock by 99h")
	require.Equal(t, "[1,0,1]", b.get("topics", "topics.#(internal==false)#.records"))
	require.Equal(t, `["live"]`, b.get("groups", "groups.#.id"))

	b.act("brokers/1/stop")
	fastForward("300h")
	p.awaitText("Fast-forward 300h?", "A broker is stopped")
}

func TestPageEndsTheDelayOfARemovedFault(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 1)
	for _, client := range []string{"removed", "kept"} {
		id := b.post("faults", `{"api":"Fetch","action":"delay","delay":"1h","client":"`+client+`"}`).Get("id").Raw
		b.consume(client, client, kgo.RequestTimeoutOverhead(15*time.Minute))
		b.passes("faults/"+id+"/wait/count?min=1", "")
	}
	p := open(t, b.pageURL+"/#/faults")
	p.click("Remove fault 1")
	b.awaitNoLag("removed")
	require.Equal(t, "1", b.get("groups/kept", "lag"))
}

func TestPageSuggestsTheErrorsOfARequest(t *testing.T) {
	b := start(t)
	p := open(t, b.pageURL+"/#/faults")
	errors := func() []string {
		return eval[[]string](p, `[...document.querySelector("[name=error]").options].map((o) => o.value)`)
	}
	p.choose("api", "Produce")
	require.Contains(t, errors(), "NOT_ENOUGH_REPLICAS")
	require.NotContains(t, errors(), "REBALANCE_IN_PROGRESS")
	p.choose("api", "Heartbeat")
	require.NotContains(t, errors(), "NOT_ENOUGH_REPLICAS")
	p.choose("error", "REBALANCE_IN_PROGRESS")
	p.click("Add")
	p.awaitText("Heartbeat\tFail REBALANCE_IN_PROGRESS")
}

func TestPageSaysThatItBypassesFaults(t *testing.T) {
	b := start(t, "-topic", "orders:3")
	p := open(t, b.pageURL+"/#/topics?name=orders")
	produce := func(offset string) string {
		p.click("Produce")
		p.set("partition", "2")
		p.submit()
		p.awaitText("Produced to orders, partition 2, offset " + offset)
		return eval[string](p, `document.querySelector("#toast").textContent`)
	}
	b.post("faults", `{"api":"Produce","action":"drop","topic":"receipts"}`)
	b.post("faults", `{"api":"Fetch","action":"drop"}`)
	require.NotContains(t, produce("0"), "bypasses")
	id := b.post("faults", `{"api":"Produce","action":"drop"}`).Get("id").Raw
	require.Contains(t, produce("1"), "bypasses faults")
	b.send(204, "DELETE", "faults/"+id, "")
	require.NotContains(t, produce("2"), "bypasses")
	b.act("brokers/1/stop")
	require.Contains(t, produce("3"), "stopped brokers")
	p.awaitText("Too few replicas have the newest records of partition 2.")
}

func TestPageShowsStoppedBrokers(t *testing.T) {
	b := start(t, "-brokers", "2", "-topic", "orders:2")
	b.post("groups/billing/offsets", `{"to":"earliest","topic":"orders"}`)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitText("billing")
	b.act("brokers/2/stop")
	p.awaitText("Broker 2 is not running")
	b.act("brokers/1/stop")
	p.awaitText("All brokers are stopped", "Groups may be missing")
	require.NotContains(t, eval[string](p, "document.body.innerText"), "No consumer groups")
	p.screenshot("outage")
	p.visit("rebalances", "All brokers are stopped", "Groups may be missing")

	b.act("brokers/1/start")
	b.act("brokers/2/start")
	p.visit("groups?name=billing", "Offsets")
	p.await(`!document.body.innerText.includes("See the brokers")`) // the headings appear before the first refresh
	b.act("brokers/1/stop")
	b.act("brokers/2/stop")
	p.await(`document.body.innerText.includes("is not running") && !document.body.innerText.includes("Offsets")`)
}
