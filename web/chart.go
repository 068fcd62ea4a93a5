package web

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/page"
	"github.com/fakekafka/fakekafka/internal/page/chart"
)

// WriteChart writes the rebalance charts of the given groups, or of all groups if none is given, as
// one self-contained HTML document.
func WriteChart(w io.Writer, k *fakekafka.Cluster, groups ...string) error {
	return page.WriteReport(w, page.ChartTitle, chart.Of(k, groups...))
}

// SaveChartOnFailure saves the document of [WriteChart] when the test ends, if it has failed, and
// logs the path. The file is named after the test and never replaces another. If dir is empty,
// the file goes to $FAKEKAFKA_ARTIFACTS, or else to the system's temporary directory.
func SaveChartOnFailure(tb testing.TB, k *fakekafka.Cluster, dir string, groups ...string) {
	tb.Helper()
	tb.Cleanup(func() {
		tb.Helper()
		if !tb.Failed() || k.IsReal() { // a real cluster has no history
			return
		}
		f, err := createChartFile(cmp.Or(dir, os.Getenv("FAKEKAFKA_ARTIFACTS"), os.TempDir()), tb.Name())
		if err == nil {
			err = errors.Join(page.WriteReport(f, tb.Name(), chart.Of(k, groups...)), f.Close())
		}
		if err != nil {
			tb.Logf("fakekafka: cannot save the rebalance chart: %v", err)
			return
		}
		tb.Logf("fakekafka: rebalance chart: %s", f.Name())
	})
}

var notPortable = regexp.MustCompile(`[^A-Za-z0-9_-]+`)

func createChartFile(dir, test string) (*os.File, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return nil, err
	}
	base := filepath.Join(dir, fmt.Sprintf("%.120s", notPortable.ReplaceAllString(test, "_")))
	for n, name := 2, base; ; n, name = n+1, fmt.Sprintf("%s-%d", base, n) {
		f, err := os.OpenFile(name+".html", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
		if !errors.Is(err, fs.ErrExist) {
			return f, err
		}
	}
}
