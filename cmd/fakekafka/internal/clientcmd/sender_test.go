package clientcmd

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/fakekafka"
	"github.com/fakekafka/fakekafka/internal/core"
	"github.com/fakekafka/fakekafka/web"
)

// twoRequests is input whose lines 1 and 2 are sent in one request, and lines 4 to 6 in another.
func twoRequests() io.Reader {
	return io.MultiReader(strings.NewReader("a\nb\n\n"), strings.NewReader("c\nd\ne\n"))
}

func TestProduceOnAFullDisk(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		batchesThatFit int32
		stored         int
		outcome        string
	}{
		"before a request": {2, 2, `before that\)$`},
		"within a request": {3, 4, `before that; any of the next 3 records, on lines 4 to 6, may be stored too\)$`},
	} {
		var written atomic.Int32
		disk := core.Set(func(o *core.Options) {
			o.Broker.Storage.WriteAt = func(f *os.File, b []byte, at int64) (int, error) {
				if strings.HasSuffix(f.Name(), ".log") && written.Add(1) > c.batchesThatFit {
					return 0, syscall.ENOSPC
				}
				return f.WriteAt(b, at)
			}
		})
		f := start(t, fakekafka.Topic("t", 2), fakekafka.DataDir(t.TempDir()), disk)
		_, _, err := f.runWith(t, twoRequests(), "produce t")
		require.Regexp(t, `\(produced 2 records to t on \S+ `+c.outcome, err, name)
		require.Equal(t, http.StatusBadRequest, statusOf(err), "clients repeat a request after a 5xx status")
		require.Len(t, f.Topic("t").Records(), c.stored, name)
	}
}

func TestProduceWithoutAResponse(t *testing.T) {
	t.Parallel()
	f := start(t, fakekafka.Topic("t", 1))
	api, err := web.NewHandler(f.Cluster)
	require.NoError(t, err)
	var posts atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost && posts.Add(1) > 1 {
			api.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		api.ServeHTTP(w, r)
	}))
	defer server.Close()

	_, _, err = f.runWith(t, twoRequests(), "produce t -http "+server.URL)
	require.Regexp(t, `^lost the connection.*produced 2 records.*the next 3 records, on lines 4 to 6, may be stored`, err)
	require.Len(t, f.Topic("t").Records(), 5)
	_, _, err = f.run(t, "\nf", "produce t -http "+server.URL)
	require.Regexp(t, `produced 0 records.*the next record, on line 2, may be stored`, err)
}
