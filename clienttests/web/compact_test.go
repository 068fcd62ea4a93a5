package web

import (
	"testing"

	"github.com/stretchr/testify/require"
)

// createPrices creates a compacted topic whose first record is superseded.
func (b *broker) createPrices() {
	b.post("topics", `{"name":"prices","configs":{"cleanup.policy":"compact,delete"}}`)
	b.post("topics/prices/records", `{"records":[{"key":"tea","value":"1"},{"key":"jam","value":"2"},{"key":"tea","value":"3"}]}`)
}

func testCompact(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	b := start(t, "-data-dir", dir, "-topic", "orders:1")
	b.createPrices()
	b.act("topics/prices/compact")
	require.Equal(t, "[1,2]", b.get("topics/prices/records", "records.#.offset"))

	require.Contains(t, b.send(409, "POST", "topics/orders/compact", ""), "cleanup.policy")
	b.send(404, "POST", "topics/missing/compact", "")
	b.send(400, "POST", "topics/prices/compact", `{"partition":0}`)

	b.stop()
	require.Equal(t, "[1,2]", start(t, "-data-dir", dir).get("topics/prices/records", "records.#.offset"))
}

func TestPageCompactsATopic(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.createPrices()
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.awaitText("Empty topic")
	require.NotContains(t, eval[string](p, "document.body.innerText"), "Compact topic")

	p.visit("topics?name=prices", "Compact topic", "3 records")
	p.click("Compact topic prices")
	p.confirm()
	p.awaitText("Compacted topic prices", "2 records")
	p.awaitKeys("tea", "jam")
	p.screenshot("compact")
}
