package web

import (
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
)

// set replaces the value of a field in the open dialog.
func (p *tab) set(name, value string) {
	p.t.Helper()
	p.await(`[...document.querySelectorAll("dialog [name=%s]")].map((e) => (e.value = %s, e.dispatchEvent(new Event("change")))).length`, name, quote(value))
}

// value returns the value of a field in the open dialog.
func (p *tab) value(name string) string {
	p.t.Helper()
	p.await(`!!document.querySelector("dialog [name=%s]")`, name)
	return eval[string](p, `document.querySelector("dialog [name=%s]").value`, name)
}

// submit sends the form of the open dialog, and waits until it has succeeded.
func (p *tab) submit() {
	p.t.Helper()
	p.press("dialog .primary", kb.Enter)
	p.await(`!document.querySelector("dialog form")`)
}

// submitFails sends the form of the open dialog, and waits for an error.
func (p *tab) submitFails(message string) {
	p.t.Helper()
	p.press("dialog .primary", kb.Enter)
	p.await(`document.querySelector("dialog [role=alert]")?.textContent.includes(%s)`, quote(message))
}

func TestPageAddsPartitions(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.click("Add partitions")
	require.Equal(t, "3", p.value("count"))
	p.set("count", "1")
	p.submitFails("has 2 partitions")
	p.screenshot("add-partitions")
	p.set("count", "2")
	p.submitFails("already has 2 partitions")
	require.Equal(t, "2", b.get("topics/orders", "partition_count"))

	p.set("count", "5")
	b.produceOrders(1, 1)
	p.awaitKeys("order-1") // the view has refreshed
	p.submit()
	p.awaitText("\n4\t1\t0\t0")
	require.Equal(t, "5", b.get("topics/orders", "partition_count"))
	p.click("Add partitions")
	require.Equal(t, "6", p.value("count"))
}

func TestPageEditsAConfig(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.click("Set a config")
	p.set("config", "retention.ms")
	require.Equal(t, "604800000", p.value("value"))
	p.set("value", markup)
	p.submitFails("Invalid value " + markup + " for configuration retention.ms: Not a number of type LONG")
	p.requireOnlyText()
	p.screenshot("edit-config")
	require.Equal(t, markup, p.value("value"))
	require.Equal(t, `["604800000","default"]`, b.config("retention.ms"))

	// A refresh that changes this config keeps the text and the focus.
	p.set("value", "")
	p.fill("value", "36")
	b.post("topics/orders/configs", `{"name":"retention.ms","value":"5000"}`)
	p.awaitText("retention.ms\t5000\ttopic")
	p.do(chromedp.KeyEvent("00000" + kb.Enter))
	p.awaitText("retention.ms\t3600000\ttopic\t604800000")
	p.screenshot("edited-config")

	p.click("Edit retention.ms")
	require.Equal(t, "3600000", p.value("value"))
	p.press("dialog [name=reset]", " ")
	p.submit()
	p.await(`!document.querySelector("[title='Edit retention.ms']")`)
	require.Equal(t, `["604800000","default"]`, b.config("retention.ms"))
}

func TestPageOffersNoEditsOfAnInternalTopic(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.consume("billing", "a")
	b.awaitStable("billing", 1)
	p := open(t, b.pageURL+"/#/topics?name=__consumer_offsets")
	p.awaitText("cleanup.policy\tcompact")
	require.NotRegexp(t, "Add partitions|Set a config|Edit", eval[string](p, "document.body.innerText"))
}

func TestPageEditsPersistInADataDirectory(t *testing.T) {
	dir := t.TempDir()
	b := start(t, "-data-dir", dir)
	b.post("topics", `{"name":"orders","configs":{"retention.ms":"3600000"}}`)
	b.produceOrders(1, 1)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.click("Resend record 0/0")
	p.submit()
	p.click("Add partitions")
	p.submit()
	p.click("Edit retention.ms")
	p.press("dialog [name=reset]", " ")
	p.submit()
	p.click("Set a config")
	p.set("config", "max.message.bytes")
	p.set("value", "5000")
	p.submit()

	b.stop()
	b = start(t, "-data-dir", dir)
	require.Equal(t, "[2,2]", b.get("topics/orders", "[partition_count,records]"))
	require.Equal(t, `["604800000","default"]`, b.config("retention.ms"))
	require.Equal(t, `["5000","topic"]`, b.config("max.message.bytes"))
}
