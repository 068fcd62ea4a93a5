package web

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kgo"
)

// copy presses a button with the keyboard, as browsers let only a user's action copy. It returns
// the clipboard's text.
func (p *tab) copy(title string) string {
	p.t.Helper()
	eval[string](p, `document.querySelector("#toast").textContent = ""`)
	p.press(fmt.Sprintf("[title^=%q]", title), kb.Enter)
	p.awaitText("Copied")
	require.Contains(p.t, p.focused(), title)
	return p.paste()
}

func TestPageCopiesRecordsThatLoadAgain(t *testing.T) {
	b := start(t, "-topic", "orders:2")
	records := []*kgo.Record{
		{Key: []byte(markup), Value: []byte("{ \"id\": 9007199254740993 }\r\n\u2028😀" + strings.Repeat("long ", 100))},
		{Key: []byte{0xff, 0}, Value: []byte{1, 2}, Headers: []kgo.RecordHeader{{Key: "h", Value: []byte{0xfe}}, {Key: "h"}, {Key: "", Value: []byte{}}, {Key: "\xff"}}},
		{Key: []byte{}},
		{Value: []byte("\ufffd")},
	}
	for _, r := range records {
		r.Topic, r.Partition = "orders", 1
	}
	require.NoError(t, b.client(kgo.RecordPartitioner(kgo.ManualPartitioner())).ProduceSync(t.Context(), records...).FirstErr())

	p := open(t, b.pageURL+"/#/topics?name=orders")
	lines := p.copy("Copy record 1/0") + p.copy("Copy record 1/1")
	p.click("View record 1/1")
	require.Equal(t, "/wA=", p.copy("Copy key as Base64"))
	p.screenshot("copy")
	p.click("Close")

	// Browsers have no clipboard API on plain HTTP beyond localhost.
	require.True(t, eval[bool](p, `delete Navigator.prototype.clipboard && !navigator.clipboard`))
	lines += p.copy("Copy record 1/2")
	p.click("View record 1/3")
	require.Equal(t, "\ufffd", p.copy("Copy value"))
	lines += p.copy("Copy record as")
	p.click("Close")

	file := filepath.Join(t.TempDir(), "orders.jsonl")
	require.NoError(t, os.WriteFile(file, []byte(lines), 0o600))
	require.JSONEq(t, b.get("topics/orders/records", "records"), start(t, "-load", file).get("topics/orders/records", "records"))

	eval[bool](p, `(document.execCommand = () => false, true)`)
	p.click("Copy record 1/0")
	p.awaitText("Press Ctrl+C")
	first, _, _ := strings.Cut(lines, "\n")
	require.Equal(t, first+"\n", eval[string](p, `(({value, selectionStart, selectionEnd}) => value.slice(selectionStart, selectionEnd))(document.activeElement)`))
	p.requireOnlyText()
	p.screenshot("copy-by-hand")
}

func TestPageCopiesRecordsOfTopicsWithSchemas(t *testing.T) {
	b := startWithSchemas(t)
	b.post("topics/orders/records", `{"records":[{"key":"ada","value":{"id":9007199254740993,"note":"a"}},{"value_base64":"bm90IEF2cm8="}]}`)
	p := open(t, b.pageURL+"/#/topics?name=orders")
	lines := p.copy("Copy record 0/0") + "," + p.copy("Copy record 0/1")
	p.click("View record 0/0")
	require.Equal(t, `{"id":9007199254740993,"note":"a"}`, p.copy("Copy value"))

	other := startWithSchemas(t)
	other.post("topics/orders/records", `{"records":[`+lines+`]}`)
	require.Equal(t, b.get("topics/orders/records", "records"), other.get("topics/orders/records", "records"))
}
