package web

import (
	"net/url"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// requireIdle fails if the page sends a request during more than one refresh interval.
func (p *tab) requireIdle() {
	p.t.Helper()
	require.Empty(p.t, eval[[]string](p, `new Promise((resolve) => {
		const [original, requests] = [fetch, []];
		window.fetch = (...args) => (requests.push(args[0]), original(...args));
		setTimeout(() => { window.fetch = original; resolve(requests); }, 1300);
	})`))
}

func TestPagePausesUpdates(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 1)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitKeys("order-1")
	p.press("#live", " ")
	p.awaitText("Updates are paused")
	b.produceOrders(2, 2)
	p.requireIdle()
	p.awaitKeys("order-1")
	p.screenshot("paused")

	// Another view loads once, and its filter works on what it has loaded.
	p.visit("topics", "orders", "Updates are paused")
	b.post("topics", `{"name":"refunds"}`)
	p.fill("filter", "refunds")
	p.awaitText("No topics")
	p.press("#live", " ")
	p.await(`document.querySelector("td")?.textContent.includes("refunds") && !document.querySelector("#paused").textContent`)
}

func TestPageUpdatesKeepSelectionFocusAndInput(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 1)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitKeys("order-1")
	eval[bool](p, `(getSelection().selectAllChildren(document.querySelector("td .clip.short")), true)`)
	p.awaitText("paused while text is selected")
	b.produceOrders(2, 2)
	p.requireIdle()
	require.Equal(t, "order-1", eval[string](p, `getSelection().toString()`))
	eval[bool](p, `(getSelection().empty(), true)`)
	p.awaitKeys("order-2", "order-1")

	// The focus follows its record down the table, also while the record's dialog is open.
	p.press(`[title="Copy record 0/1"]`, kb.Tab)
	b.produceOrders(3, 3)
	p.awaitKeys("order-3", "order-2", "order-1")
	require.Equal(t, "View record 0/1", p.focused())
	p.do(chromedp.KeyEvent(kb.Enter))
	p.awaitText("orders-0, offset 1")
	b.produceOrders(4, 4)
	p.awaitText("4 records", "order-4")
	p.do(chromedp.KeyEvent(kb.Escape))
	p.await(`!document.querySelector("dialog")`)
	require.Equal(t, "View record 0/1", p.focused())

	p.click("Produce")
	p.fill("value", "half")
	b.produceOrders(5, 5)
	p.awaitText("order-5")
	p.do(chromedp.KeyEvent(" done"))
	p.click("Send")
	p.awaitText("half done")
}

func TestPageKeepsSearchInURL(t *testing.T) {
	const search = markup + "+ &token=é"
	b := start(t, "-topic", "orders:2", "-http-token", "s3cret")
	b.token = "s3cret"
	b.post("topics/orders/records", `{"records":[{"partition":0,"key":"other partition","value":`+quote(search)+`},
		{"partition":1,"key":"too early","value":`+quote(search)+`}, {"partition":1,"key":"first","value":`+quote(search)+`},
		{"partition":1,"key":"no match","value":""}, {"partition":1,"key":"second","value":`+quote(search)+`}]}`)
	p := open(t, b.url+"/#token=s3cret")
	p.awaitText("No consumer groups")
	p.visit("topics?name=orders", "no match")
	entries := eval[int](p, "history.length")
	p.fill("search", search)
	p.fill("partition", "1")
	p.fill("offset", "1")
	p.press("[name=order]", "O")
	requireRestored := func() {
		t.Helper()
		p.awaitKeys("first", "second")
		require.Equal(t, search, eval[string](p, `document.querySelector("[name=search]").value`))
		p.requireOnlyText()
	}
	requireRestored()
	require.Equal(t, entries, eval[int](p, "history.length"), "typing must not fill the history")
	link := eval[string](p, "location.href")

	p.do(chromedp.Reload())
	requireRestored()
	p.visit("groups", "No groups")
	eval[bool](p, "(history.back(), true)")
	requireRestored()
	require.NotContains(t, link, "s3cret")
	p = open(t, link)
	p.fill("token", "s3cret"+kb.Enter)
	requireRestored()

	p.visit("topics?name=orders&order=sideways&partition=x&search="+url.QueryEscape("no match"), "Page 1")
	p.awaitKeys("no match")
	p.visit("topics?name=orders&partition=7", "partition must be")
	for _, view := range []string{"topics", "timeline", "schemas"} {
		p.visit(view)
		p.fill("filter", "a&b")
		require.Equal(t, "#/"+view+"?filter=a%26b", eval[string](p, "location.hash"))
		p.visit(view + "?filter=c%26d")
		p.await(`document.querySelector("[name=filter]")?.value === "c&d"`)
	}
}

func TestPageTimelineOutlastsCommits(t *testing.T) {
	b := start(t, "-topic", "orders:1000")
	b.post("clock/fast-forward", `{"duration":"41s"}`)
	for range 6 {
		b.post("groups/audit/offsets", `{"to":"latest","topic":"orders"}`)
	}
	open(t, b.pageURL).visit("timeline", "41s")
}
