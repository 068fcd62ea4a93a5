package web

import (
	"fmt"
	"net/url"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// confirm presses the destructive button of the open dialog with the keyboard.
func (p *tab) confirm() {
	p.t.Helper()
	p.await(`document.activeElement.title === "Cancel"`)
	p.do(chromedp.KeyEvent(kb.Tab + kb.Enter))
}

// cancel presses Enter in the open dialog, which must not confirm it.
func (p *tab) cancel() {
	p.t.Helper()
	p.await(`!!document.querySelector("dialog[open]")`)
	p.do(chromedp.KeyEvent(kb.Enter))
	p.await(`!document.querySelector("dialog")`)
}

func TestPageShowsConfigsAndConsumersOfATopic(t *testing.T) {
	b := start(t, "-topic", "receipts:1", "-config", "message.max.bytes=2000000")
	b.post("topics", `{"name":"orders","partitions":2,"configs":{"retention.ms":"3600000"}}`)
	b.produceOrders(1, 3)
	b.post("topics/receipts/records", `{"records":[{"value":"paid"}]}`)
	b.consume("billing", "worker-1")
	b.awaitNoLag("billing")
	for _, topic := range []string{"orders", "receipts"} {
		b.post("groups/"+url.PathEscape(markup)+"/offsets", `{"to":"earliest","topic":"`+topic+`"}`)
	}
	b.post("groups/elsewhere/offsets", `{"to":"earliest","topic":"receipts"}`)

	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitText("billing\tStable\tclassic\t1\t0", markup+"\tEmpty\tclassic\t0\t3", "retention.ms\t3600000\ttopic\t604800000", "max.message.bytes\t2000000\tbroker", "order-3")
	text := eval[string](p, "document.body.innerText")
	require.NotContains(t, text, "elsewhere")
	require.NotContains(t, text, "cleanup.policy")
	p.screenshot("topic")
	p.press("[name=defaults]", " ")
	p.awaitText("cleanup.policy\tdelete\tdefault")

	// The broker accepts no markup in a topic's name or configs, so this response is made up.
	eval[bool](p, `((original) => (window.fetch = (url, options) => url.endsWith("/configs")
		? Promise.resolve(Response.json({configs: [{name: %s, value: %[1]s, source: "topic", default: %[1]s}]}))
		: original(url, options), true))(fetch)`, quote(markup))
	p.awaitText(markup + "\t" + markup + "\ttopic\t" + markup)
	p.requireOnlyText()
	eval[bool](p, `(location.hash = %s, true)`, quote("#/topics?name="+url.QueryEscape(markup)))
	p.await(`document.querySelector("h1").textContent === %s && !document.querySelector("#problem").hidden`, quote(markup))
	p.requireOnlyText()
}

func TestPageEmptiesAndDeletesATopic(t *testing.T) {
	b := start(t, "-topic", "orders:1", "-topic", "receipts:1")
	b.produceOrders(1, 30)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.press(`[title="Next records"]`, kb.Enter)
	p.awaitKeys("order-5", "order-4", "order-3", "order-2", "order-1")
	require.Equal(t, "Previous records", p.focused(), "the last page disables Next")
	for _, title := range []string{"Empty topic orders", "Delete topic orders"} {
		p.press(fmt.Sprintf("[title^=%q]", title), kb.Enter)
		p.cancel()
		require.Contains(t, p.focused(), title)
	}
	require.Equal(t, "30", b.get("topics/orders", "records"))

	p.click("Empty topic orders")
	p.awaitText("Empty topic orders?")
	p.screenshot("empty-topic")
	p.confirm()
	p.awaitText("Emptied topic orders", "\n0 records", "No records", "Page 1")
	require.Equal(t, "30", b.get("topics/orders", "partitions.0.start_offset"))

	p.click("Delete topic orders")
	p.confirm()
	p.awaitText("Deleted topic orders", "receipts")
	require.Equal(t, `["receipts"]`, b.get("topics", "topics.#(internal==false)#.name"))

	p.visit("topics?name=receipts")
	p.click("Delete topic receipts")
	b.send(204, "DELETE", "topics/receipts", "")
	p.confirm()
	p.await(`document.querySelector("dialog [role=alert]").textContent.includes("receipts")`)
}

func TestPageCreatesReplicas(t *testing.T) {
	b := start(t, "-brokers", "3")
	p := open(t, b.pageURL+"/#/topics")
	p.click("New topic")
	p.set("name", "Orders")
	p.set("replicas", "4")
	p.submitFails("from 1 to 3")
	p.set("replicas", "3")
	p.submit()
	require.Equal(t, "3", b.get("topics/Orders", "replicas"))
	p.visit("topics?name=Orders", "3 replicas")
}

func TestPageFiltersIgnoreCase(t *testing.T) {
	schema := writeFile(t, filepath.Join(t.TempDir(), "Orders.avsc"), `"long"`)
	b := start(t, "-topic", "Orders,receipts", "-schema-registry", "0", "-schema", schema, "-schema", "receipts-value="+schema, "-schema", "Orders-key="+schema)
	p := open(t, b.pageURL)
	for _, view := range []string{"topics", "schemas"} {
		p.visit(view, "receipts")
		p.fill("filter", "oRD")
		p.await(`!document.body.innerText.includes("receipts") && document.querySelector("td")?.textContent.includes("Orders")`)
	}
	b.consume("billing", "a", kgo.ConsumeTopics("Orders"))
	b.awaitStable("billing", 1)
	p.visit("rebalances")
	const filter = `[aria-label="Filter partitions"]`
	p.press(filter, "oRDx")
	p.awaitText("No partition matches")
	p.press(filter, kb.Backspace)
	p.await(`!document.body.innerText.includes("No partition matches")`)
}

func TestPageShowsButtonsInANarrowWindow(t *testing.T) {
	b := start(t, "-topic", "orders:3")
	b.consume("billing", "billing-worker-1")
	b.awaitStable("billing", 1)
	b.post("faults", `{"api":"Produce","action":"fail","error":"NOT_ENOUGH_REPLICAS_AFTER_APPEND","topic":"orders"}`)
	p := open(t, b.pageURL)
	for view, title := range map[string]string{"groups?name=billing": "Pause", "rebalances?name=billing": "Pause", "brokers": "Stop", "faults": "Remove"} {
		p.do(chromedp.EmulateViewport(390, 720)) // a screenshot changes it
		p.visit(view)
		p.await(`!!document.querySelector("td button[title^=%s]")?.checkVisibility()`, title)
		require.Empty(t, eval[[]string](p, `[...document.querySelectorAll("button, select, input")]
			.filter((e) => e.getBoundingClientRect().right > 390).map((e) => e.title || e.name)`), view)
		p.screenshot("buttons-" + title)
	}
}

func TestPageDeletesAGroup(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 1)
	member := b.consume(markup, "worker-1")
	b.awaitNoLag(markup)
	p := open(t, b.pageURL+"/#/groups?name="+url.QueryEscape(markup))
	p.awaitText("worker-1")
	p.click("Delete group")
	p.confirm()
	p.await(`document.querySelector("dialog [role=alert]").textContent.includes("member")`)
	p.awaitText("Delete group " + markup + "?")
	p.requireOnlyText()
	p.screenshot("delete-group")

	member.Close()
	p.awaitText("No members")
	p.do(chromedp.KeyEvent(kb.Enter)) // the button still has the focus
	p.awaitText("Deleted group "+markup, "No groups")
	p.requireOnlyText()
	require.Equal(t, "0", b.get("groups", "groups.#"))
}

func TestPageStopsAndStartsBrokers(t *testing.T) {
	b := start(t, "-brokers", "2", "-racks", "east,"+markup, "-topic", "orders:2")
	p := open(t, b.pageURL+"/#/brokers")
	p.awaitText("1\tRunning", "east", markup)
	p.requireOnlyText()
	eval[bool](p, `((original) => (window.bodies = [], window.fetch = (url, options) => {
		if (options.body) bodies.push(options.body);
		return original(url, options);
	}, true))(fetch)`)
	p.click("Stop broker 2")
	p.cancel()
	require.Equal(t, "[true,true]", b.get("brokers", "brokers.#.running"))

	p.click("Stop broker 2")
	p.confirm()
	p.awaitText("2\tStopped")
	require.Equal(t, "[true,false]", b.get("brokers", "brokers.#.running"))
	p.screenshot("brokers")
	p.click("Stop broker 1")
	p.press("[name=kill]", " "+kb.Tab)
	p.screenshot("stop-broker")
	p.confirm()
	p.awaitText("1\tStopped")
	require.Equal(t, []string{`{"kill":false}`, `{"kill":true}`}, eval[[]string](p, "bodies"))
	p.visit("topics?name=orders", "0\tnone", "1\tnone")

	p.visit("brokers")
	p.click("Start broker 1")
	p.click("Start broker 2")
	p.awaitText("1\tRunning", "2\tRunning")
	require.NoError(t, b.client().ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr())
}
