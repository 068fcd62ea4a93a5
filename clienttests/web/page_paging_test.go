package web

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// orders returns the keys of the orders from first to last, in either direction.
func orders(first, last int) (keys []string) {
	step := 1
	if last < first {
		step = -1
	}
	for i := first; i != last+step; i += step {
		keys = append(keys, fmt.Sprint("order-", i))
	}
	return keys
}

func TestPageGoesBackThroughNewRecords(t *testing.T) {
	for _, search := range []string{"", "order"} {
		b := start(t, "-topic", "orders:1")
		b.produceOrders(1, 60)
		p := open(t, b.pageURL+"/#/topics?name=orders&search="+search)
		p.awaitKeys(orders(60, 36)...)
		p.click("Next records")
		p.awaitKeys(orders(35, 11)...)
		b.produceOrders(61, 100)
		p.awaitText("100 records")
		p.awaitKeys(orders(35, 11)...)

		eval[bool](p, `(document.querySelector('[title="Previous records"]').scrollIntoView(), true)`)
		p.click("Previous records")
		p.awaitKeys(orders(60, 36)...)
		require.GreaterOrEqual(t, eval[float64](p, `document.querySelector(".records").getBoundingClientRect().top`), 0.0)
		p.click("Previous records")
		p.awaitKeys(orders(85, 61)...)
		p.click("Next records")
		p.awaitKeys(orders(60, 36)...)
		p.click("Previous records")
		p.awaitKeys(orders(85, 61)...)
		p.click("Previous records")
		p.awaitKeys(orders(100, 76)...)
		b.produceOrders(101, 101)
		p.awaitKeys(orders(101, 77)...)

		p.click("Next records")
		p.awaitText("Page 2")
		p.click("Previous records")
		p.await(`document.body.innerText.includes("Page 1") && document.querySelector('[title="Previous records"]').disabled`)
	}
}

func TestPageSearchListsEqualKeysFirst(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 5000)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.fill("search", "ORDER-1")
	p.awaitKeys(append(orders(1, 1), orders(1999, 1976)...)...)
	p.awaitText("Page 1 · 1,111 matches") // 1, 10 to 19, 100 to 199, and 1000 to 1999
	p.screenshot("search")
	p.click("Next records")
	p.awaitKeys(orders(1975, 1951)...)
	p.awaitText("Page 2 · 1,111 matches")

	// The key's records can fill more than a page, and none is listed twice.
	b.post("topics/orders/records", `{"records":[`+strings.Repeat(`{"key":"order-499","value":""},`, 25)+`{"key":"order-499","value":""}]}`)
	p.visit("topics?name=orders&order=oldest&search=order-499", "Page 1 · 37 matches")
	p.click("Next records")
	p.awaitKeys(append([]string{"order-499", "order-499"}, orders(4990, 4999)...)...)
	b.produceOrders(49900, 49900)
	p.awaitText("Page 2 · 38 matches", "order-49900")
}

func TestPageShowsWhatAnotherTabHasDeleted(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	b.produceOrders(1, 30)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.click("Next records")
	p.awaitKeys(orders(5, 1)...)
	b.send(204, "DELETE", "topics/orders/records", "")
	p.awaitText("All records of this topic have been deleted", "Page 1")
	p.awaitKeys()

	b.produceOrders(31, 31)
	p.awaitKeys("order-31")
	b.send(204, "DELETE", "topics/orders", "")
	p.await(`document.body.innerText.includes('no topic "orders"') && !document.body.innerText.includes("order-31")`)
	b.post("topics", `{"name":"orders"}`)
	b.produceOrders(1, 2)
	p.awaitText("order-2")
	p.awaitKeys("order-2", "order-1")
}

func TestPageSearchShowsACompaction(t *testing.T) {
	b := start(t, "-topic", "orders:1:compact")
	b.produceOrders(1, 3)
	b.produceOrders(1, 3)
	p := open(t, b.pageURL+"/#/topics?name=orders&search=order")
	p.awaitText("6 matches")
	b.act("topics/orders/compact")
	p.awaitText("3 matches")
	p.awaitKeys(orders(3, 1)...)
}

func TestPageKeepsADraftAcrossARestart(t *testing.T) {
	b := start(t, "-topic", "orders:1")
	p := open(t, b.pageURL+"/#/topics?name=orders")
	p.click("Produce")
	p.fill("key", "ada")
	p.fill("value", "half")
	b.stop()
	p.submitFails("Cannot reach fakekafka")
	b = launch(t, "-topic", "orders:1", "-http", strings.TrimPrefix(b.url, "http://"))
	p.awaitText("The broker was reset or restarted")
	p.press("dialog [name=value]", " done")
	p.submit()
	require.Equal(t, `["ada","half done"]`, b.get("topics/orders/records", "records.0.[key,value]"))

	p.visit("groups", "No groups")
	p.visit("topics?name=orders")
	p.click("Produce")
	require.Equal(t, "half done", p.value("value"))
}
