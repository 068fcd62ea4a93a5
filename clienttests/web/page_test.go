package web

import (
	"bytes"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/web"
)

// markup adds an element if it is ever parsed as HTML.
const markup = `</script><u id="parsed">&amp;/?#%`

func TestPageEmptyViews(t *testing.T) {
	b := start(t)
	p := open(t, b.pageURL)
	for view, text := range map[string]string{
		"rebalances": "No consumer groups", "groups": "No groups", "topics": "No topics", "sessions": "No fetch sessions",
		"faults": "No faults", "timeline": "No events", "diagnoses": "No problems", "schemas": "No schema registry",
		"brokers": "Running",
	} {
		p.visit(view, text, b.bootstrap)
		p.screenshot("empty-" + view)
	}
	b.stop()
	p.awaitText("Cannot reach fakekafka")
	p.screenshot("offline")
}

func TestPageFollowsRebalances(t *testing.T) {
	b := start(t, "-topic", "orders:6", "-topic", "receipts:3")
	p := open(t, b.pageURL)
	orders := 0
	work := func(owners ...string) {
		t.Helper()
		b.awaitStable("billing", len(owners))
		for range 3 {
			b.produceOrders(orders+1, orders+12)
			b.awaitNoLag("billing")
			orders += 12
		}
		p.awaitOwners(owners...)
	}
	b.consume("billing", "worker-1")
	work("worker-1")
	b.consume("billing", "worker-2")
	work("worker-1", "worker-2")
	p.click("Zoom to rebalance 1")
	p.awaitOwners("worker-1")
	p.click("Reset zoom")
	b.consume("billing", "worker-3")
	work("worker-1", "worker-2", "worker-3")

	p.click("Pause worker-2")
	p.awaitText("Paused")
	p.click("Fast-forward")
	work("worker-1", "worker-3")
	p.awaitText("session timeout", "worker-2 is paused")
	p.screenshot("chart", ".chart")
	p.click("Resume worker-2")
	work("worker-1", "worker-2", "worker-3")

	p.visit("faults", "No faults")
	p.fill("topic", "receipts")
	p.click("Add")
	p.awaitText("topic receipts", "0 of 1")
	p.screenshot("faults")
	p.click("Remove")
	p.awaitText("No faults")
	b.post("faults", `{"api":"OffsetCommit","action":"delay","delay":"10ms","times":1}`)
	p.visit("rebalances")
	p.click("Evict worker-3")
	p.awaitText("evicted")
	work("worker-1", "worker-2", "worker-3")
	p.hover(0.99, 0.5)
	p.awaitText("Owned by worker-", "Committed offset")
	p.screenshot("rebalances")

	x, y := p.point(0.1, 0.5)
	p.do(chromedp.DragAndDropXY(x, y, x+20, y))
	p.click("Reset zoom")

	saved := open(t, "file://"+filepath.ToSlash(p.download("Save chart")))
	saved.awaitOwners("worker-1", "worker-2", "worker-3")

	p = open(t, b.pageURL)
	b.post("groups/audit/offsets", `{"to":"earliest","topic":"orders"}`)
	for _, view := range [][3]string{
		{"groups", "groups", "audit"}, {"group", "groups?name=billing", "worker-3"}, {"topics", "topics", "receipts"},
		{"timeline", "timeline", "assigned"}, {"sessions", "sessions", "worker-1"},
	} {
		p.visit(view[1], view[2])
		p.screenshot(view[0])
	}
	p.click("Evict session")
	p.awaitText("Evicted on request\n1")

	p.visit("groups?name=audit", fmt.Sprint("Lag\n", orders))
	p.click("Reset offsets")
	p.do(chromedp.SetValue(chromedp.CSS(`[aria-label="Reset to"]`), "latest"))
	p.screenshot("reset")
	p.click("Reset")
	p.awaitText("Lag\n0")
}

func TestPageBrowsesRecords(t *testing.T) {
	b := start(t)
	p := open(t, b.pageURL+"/#/topics")
	p.click("New topic")
	p.fill("name", "orders")
	p.click("Create")
	p.awaitText("orders")
	p.visit("topics?name=orders", "No records")
	p.screenshot("empty-records")

	b.produceOrders(1, 60)
	b.post("topics/orders/records", `{"records":[{"value_base64":"/wAB"},{"key":"order-7","value":null}]}`)
	p.click("Produce")
	p.fill("value", `{"id":9007199254740993,"tags":["a,b"]}`)
	p.fill("headers", "trace")
	p.click("Send")
	p.awaitText("as name: value")
	p.screenshot("produce")
	p.fill("headers", ": abc")
	p.click("Send")
	p.awaitText("63 records", "9007199254740993", "ff 00 01")
	p.screenshot("records")
	p.click("View record 0/62")
	p.awaitText("{\n  \"id\": 9007199254740993,\n  \"tags\": [\n    \"a,b\"\n  ]\n}", "abc")
	p.screenshot("record")
	p.click("Close")

	p.click("Next records")
	p.awaitText("Page 2", "order-38", "order-14")
	p.click("Previous records")
	p.awaitText("Page 1", "order-60")
	p.fill("search", "ORDER-12")
	p.await(`document.querySelector("tbody").rows.length === 1`)
	p.awaitText("order-12")
}

func TestPageShowsMarkupAsText(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	p := open(t, b.pageURL)
	b.consume(markup, markup)
	b.post("topics/orders/records", fmt.Sprintf(`{"records":[{"key":%s,"value":{%[1]s:%[1]s},"headers":{%[1]s:%[1]s}}]}`, quote(markup)))
	b.post("faults", `{"api":"Produce","action":"drop","client":`+quote(markup)+`}`)
	b.awaitNoLag(markup)
	p.click("Pause")
	p.click("Resume")
	for _, view := range []string{"rebalances", "groups", "groups?name=" + url.QueryEscape(markup), "sessions", "faults", "timeline", "topics?name=orders"} {
		p.visit(view, markup)
		require.False(t, eval[bool](p, `!!document.querySelector("u")`), view)
	}
	p.click("View")
	p.awaitText("Header " + markup)
	require.False(t, eval[bool](p, `!!document.querySelector("u")`))
}

func TestPageShowsDiagnoses(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	p := open(t, b.pageURL+"/#/diagnoses")
	b.produceOversized("<u>")
	b.consume("billing", "worker-1")
	b.consume("billing", "worker-2")
	p.awaitText("max.message.bytes", "<u>", "no partitions", "Diagnoses 2")
	p.screenshot("diagnoses")
}

func TestPageUsesToken(t *testing.T) {
	b := start(t, "-http-token", "s3+cret")
	p := open(t, b.url)
	p.fill("token", "s3")
	p.click("Unlock")
	p.awaitText("missing or wrong")
	p.screenshot("token")
	p.fill("token", "+cret")
	p.click("Unlock")
	p.awaitText("No consumer groups")

	p = open(t, b.url+"/#token=s3%2Bcret")
	p.awaitText("No consumer groups")
	require.NotContains(t, eval[string](p, "location.href"), "cret")
}

// The size of the document and of responses is what keeps the page responsive.
func TestPageStaysSmallWithAMillionRecords(t *testing.T) {
	b := start(t, "-topic", "orders:1000")
	p := open(t, b.pageURL+"/#/topics")
	b.post("topics/orders/records", `{"records":[{"key":"needle","value":"oldest record"}]}`)
	for range 10 {
		b.post("topics/orders/records", `{"records":[`+strings.Repeat(`{"value":"hay"},`, 99_999)+`{"value":"hay"}]}`)
	}
	for i, name := range []string{"a", "b", "c"} {
		b.consume("billing", name, kgo.Balancers(kgo.RangeBalancer())).PauseFetchTopics("orders")
		b.awaitStable("billing", i+1)
	}
	requireSmall := func(name string) {
		require.Less(t, eval[int](p, `document.querySelectorAll("*").length`), 1000)
		require.Less(t, eval[int](p, `Math.max(...performance.getEntriesByType("resource").map((r) => r.encodedBodySize))`), 1<<20)
		p.screenshot("large-" + name)
	}
	p.visit("rebalances")
	p.awaitOwners("a", "b", "c")
	requireSmall("chart")
	p.visit("groups?name=billing", "1–50 of 1,000")
	p.click("Next")
	p.awaitText("51–100 of 1,000")
	requireSmall("group")
	p.visit("topics?name=orders", "1,000,001 records", "hay")
	p.fill("search", "needle")
	p.awaitText("oldest record")
	requireSmall("records")
}

func TestSavedChartWorksOffline(t *testing.T) {
	k := fakekafka.Start(t, fakekafka.Topic("orders", 4), fakekafka.ManualClock(time.Now()))
	for i, name := range []string{markup, "worker"} {
		k.Join(markup, fakekafka.Member{ClientID: name, Topics: []string{"orders"}, Protocol: fakekafka.Consumer})
		k.Group(markup).AwaitStable(t, i+1)
	}
	var html bytes.Buffer
	require.NoError(t, web.WriteChart(&html, k))
	file := filepath.Join(t.TempDir(), "chart.html")
	require.NoError(t, os.WriteFile(file, html.Bytes(), 0o644))

	p := open(t, "file://"+filepath.ToSlash(file))
	p.awaitOwners(markup, "worker")
	p.hover(0.3, 0.5)
	p.awaitText("Owned by " + markup)
	require.Zero(t, eval[int](p, `performance.getEntriesByType("resource").length + document.querySelectorAll("u").length`))
	p.screenshot("saved")
}
