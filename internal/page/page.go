// Package page embeds the web page and writes saved charts.
package page

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"path"
	"regexp"
	"strings"

	"github.com/fakekafka/fakekafka/internal/page/chart"
)

//go:embed assets
var assets embed.FS

// contentTypes replaces package mime, which on Windows may map .js to a type that browsers reject.
var contentTypes = map[string]string{
	".html": "text/html; charset=utf-8",
	".css":  "text/css; charset=utf-8",
	".js":   "text/javascript; charset=utf-8",
	".svg":  "image/svg+xml",
}

// Serve serves the page at / and its files under /assets/.
func Serve(w http.ResponseWriter, r *http.Request) {
	name := strings.TrimPrefix(r.URL.Path, "/")
	if name == "" {
		name = "assets/index.html"
	}
	content, err := assets.ReadFile(name)
	if err != nil {
		http.NotFound(w, r)
		return
	}
	w.Header().Set("Content-Type", contentTypes[path.Ext(name)])
	_, _ = w.Write(content)
}

const report = `<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'; script-src 'sha256-%s'">
<title>%[2]s · fakekafka</title>
<style>%[3]s</style>
</head>
<body>
<header><span class="brand">fakekafka</span><span class="muted">%[2]s</span></header>
<main id="view" class="stack"><noscript>Download this file and open it in a browser with JavaScript.</noscript></main>
<script type="application/json" id="charts">%[4]s</script>
<script type="module">%[5]s</script>
</body>
</html>
`

// ChartTitle is the title of a saved chart that is not named after a test.
const ChartTitle = "Rebalance chart"

// WriteReport writes the charts as one HTML document that loads nothing else.
func WriteReport(w io.Writer, title string, charts []chart.Chart) error {
	data, err := json.Marshal(charts) // escapes "<", so that no name can end the script element
	if err != nil {
		return err
	}
	style, err := assets.ReadFile("assets/style.css")
	if err != nil {
		return err
	}
	script, err := bundle("format.js", "dom.js", "axis.js", "plot.js", "chart.js", "report.js")
	if err != nil {
		return err
	}
	hash := sha256.Sum256(script)
	_, err = fmt.Fprintf(w, report, base64.StdEncoding.EncodeToString(hash[:]), html.EscapeString(title), style, data, script)
	return err
}

// notBundled matches import lines, and the carriage returns of a Windows checkout, which a browser
// removes before it checks the script's hash.
var notBundled = regexp.MustCompile(`(?m)^import .*\n|\r`)

// bundle joins modules, given in dependency order, into one. Their top-level names must differ.
func bundle(names ...string) ([]byte, error) {
	var script []byte
	for _, name := range names {
		source, err := assets.ReadFile("assets/" + name)
		if err != nil {
			return nil, err
		}
		script = append(script, notBundled.ReplaceAll(source, nil)...)
	}
	return script, nil
}
