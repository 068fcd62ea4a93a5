package web

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"
	"github.com/stretchr/testify/require"
)

// setTime sets the last date field. The keys that would do so depend on the browser's locale.
func (p *tab) setTime(value string) {
	p.t.Helper()
	eval[bool](p, `Object.assign([...document.querySelectorAll("[type=datetime-local]")].at(-1), {value: %s}).dispatchEvent(new Event("input"))`, quote(value))
}

func (p *tab) setTimeZone(name string) {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, emulation.SetTimezoneOverride, emulation.SetTimezoneOverrideParams{TimezoneID: name})
	require.NoError(p.t, err)
}

func TestPageSeeksByTime(t *testing.T) {
	b := start(t)
	b.post("topics", `{"name":"orders","partitions":2,"configs":{"retention.ms":"-1"}}`)
	var records []string
	for i := range 4 {
		at := time.Date(2025, 3, 1, 12, 0, i, 500e6, time.UTC)
		records = append(records, fmt.Sprintf(`{"partition":%d,"key":"s%d","value":"","timestamp":%d}`, i%2, i, at.UnixMilli()))
	}
	b.post("topics/orders/records", `{"records":[`+strings.Join(records, ",")+`]}`)
	b.post("groups/audit/offsets", `{"to":"earliest","topic":"orders"}`)
	p := open(t, b.pageURL)
	p.setTimeZone("Asia/Tokyo")
	p.visit("topics?name=orders&offset=0")
	p.awaitKeys("s1", "s0")
	p.setTime("2025-03-01T21:00:02")
	p.awaitKeys("s2", "s1", "s0")
	p.press("[name=order]", "O")
	p.awaitKeys("s2", "s3")
	p.screenshot("seek")

	// The link means the same instant in another time zone.
	p.setTimeZone("America/New_York")
	p.do(chromedp.Reload())
	p.awaitKeys("s2", "s3")
	require.Equal(t, "2025-03-01T07:00:02", eval[string](p, `document.querySelector("[name=time]").value`))
	p.fill("offset", "0")
	p.awaitKeys("s0", "s1", "s2", "s3")
	require.NotContains(t, eval[string](p, "location.hash"), "time")
	p.visit("topics?name=orders&time=yesterday")
	p.awaitKeys("s3", "s2", "s1", "s0")

	p.visit("groups?name=audit", "Lag\n4")
	p.click("Reset offsets")
	p.press(`[aria-label="Reset to"]`, "A t")
	p.setTime("2025-03-01T07:00:03")
	p.click("Reset")
	p.awaitText("Lag\n1")
}

func TestPageSearchWaitsForRecords(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	produce := func(key string) {
		b.post("topics/orders/records", `{"records":[{"partition":1,"key":"`+key+`","value":""}]}`)
	}
	p := open(t, b.pageURL+"/#/topics?name=orders&search=needle")
	p.awaitText("No records")
	produce("needle-1")
	p.awaitKeys("needle-1")

	// A record that does not match is checked, but does not repeat the search.
	eval[bool](p, `((original) => (window.reads = [], window.fetch = (url, options) => {
		if (url.includes("/records")) document.body.dataset.reads = reads.push(url);
		return original(url, options);
	}, true))(fetch)`)
	for i := range 2 {
		produce("hay")
		p.await("reads.length > %d", i)
	}
	require.Empty(t, eval[[]string](p, `reads.filter((url) => !url.includes("cursor="))`))

	produce("needle-2")
	p.awaitKeys("needle-2", "needle-1")
	p.press("[name=order]", "O")
	p.awaitKeys("needle-1", "needle-2")
	produce("needle-3")
	p.awaitKeys("needle-1", "needle-2", "needle-3")

	b.send(204, "DELETE", "topics/orders", "")
	b.post("topics", `{"name":"orders","partitions":2}`)
	produce("needle-4")
	p.awaitKeys("needle-4")
	b.send(204, "DELETE", "topics/orders/records", "")
	p.awaitText("No records")
}

func TestPageSearchesEscapedJSON(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	produce := func(key, value string) {
		b.post("topics/orders/records", `{"records":[{"key":`+quote(key)+`,"value":`+quote(value)+`}]}`)
	}
	const fromGo, fromPython = `{"team":"R\u0026D"}`, `{"name": "Zo\u00eb"}`
	produce("go", fromGo)
	produce("python", fromPython)
	produce("plain", "Zoë of R&D")
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.fill("search", "R&D")
	p.awaitKeys("plain", "go")
	produce("live-go", fromGo)
	p.awaitKeys("live-go", "plain", "go")

	p.visit("topics?name=orders&search=Zo%C3%AB")
	p.awaitKeys("plain", "python")
	produce("live-python", fromPython)
	p.awaitKeys("live-python", "plain", "python")
}
