package web

import (
	"path/filepath"
	"testing"
)

// whilePaused changes the broker between two refreshes of the page.
func (p *tab) whilePaused(change func()) {
	p.t.Helper()
	p.press("#live", " ")
	p.awaitText("Updates are paused")
	change()
	p.press("#live", " ")
}

func TestPageShowsTheNewRecordsAfterAReset(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 1)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitKeys("order-1")

	// The new topic has the offsets and the size of the old one.
	p.whilePaused(func() { b.act("reset"); b.produceOrders(2, 2) })
	p.awaitKeys("order-2")

	b.produceOrders(3, 30)
	p.awaitText("order-30")
	p.click("Next records")
	p.awaitText("Page 2")
	p.whilePaused(func() { b.act("reset"); b.produceOrders(1, 1) })
	p.awaitKeys("order-1")
}

func TestPageShowsAReset(t *testing.T) {
	schema := writeFile(t, filepath.Join(t.TempDir(), "users.avsc"), `"long"`)
	b := start(t, "-schema-registry", "0", "-schema", schema)
	p := open(t, b.pageURL+"/#/schemas?name=users-value")
	p.awaitText(`"long"`)
	writeFile(t, schema, `"double"`) // it gets the same version and ID
	b.act("reset")
	p.awaitText(`"double"`, "The broker was reset")

	b.post("clock/fast-forward", `{"duration":"41s"}`)
	p.visit("timeline", "41s")
	b.act("reset")
	b.post("clock/fast-forward", `{"duration":"42s"}`)
	p.await(`document.querySelector("tbody")?.textContent.includes("42s") && document.querySelectorAll("tbody tr").length === 1`)
}
