//go:build long || e2e

package cli

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/fakekafka/fakekafka/internal/testkit/long"
)

const largeValue = 256 << 10

func startWithin(t *testing.T, limit string, args ...string) *process {
	return launch(t, command(t, []string{"GOMEMLIMIT=" + limit}, append(args, "-http", "off", "-port", "0")...))
}

// offer writes up to n numbered records to the topic big. It stops at the first error.
func offer(t *testing.T, cl *kgo.Client, n int64) (accepted int64, err error) {
	value := make([]byte, largeValue)
	_, _ = rand.Read(value)
	for ctx := limited(t); accepted < n; accepted++ {
		binary.BigEndian.PutUint64(value, uint64(accepted))
		if err := cl.ProduceSync(ctx, &kgo.Record{Topic: "big", Value: value}).FirstErr(); err != nil {
			return accepted, err
		}
	}
	return accepted, nil
}

// requireOffered reads the topic big up to an offset, and returns the first offset.
func requireOffered(t *testing.T, p *process, end int64) (start int64) {
	cl, next := p.client(kgo.ConsumeTopics("big")), int64(-1)
	for ctx := limited(t); next < end; {
		fetches := cl.PollFetches(ctx)
		require.NoError(t, fetches.Err())
		for r := range fetches.RecordsAll() {
			if next < 0 {
				start, next = r.Offset, r.Offset
			}
			require.EqualValues(t, next, binary.BigEndian.Uint64(r.Value))
			next++
		}
	}
	return start
}

func TestFullBrokerRejectsWritesAndStartsAgain(t *testing.T) {
	t.Parallel()
	args := []string{"-data-dir", t.TempDir(), "-topic", "big:1", "-topic", "small:1"}
	p := startWithin(t, "80MiB", args...)
	accepted, err := offer(t, p.client(), 80<<20/largeValue)
	require.ErrorIs(t, err, kerr.PolicyViolation)
	require.Greater(t, accepted*largeValue, int64(20<<20))
	p.await("memory is running low", "GOMEMLIMIT of 80 MiB", "big (")
	p.await("out of memory; writes are rejected", "big (", "-max-memory")
	var offsets kadm.Offsets
	offsets.AddOffset("big", 0, accepted, -1)
	require.NoError(t, p.admin().CommitAllOffsets(t.Context(), "g", offsets))
	p.kill()

	// GOMEMLIMIT is a soft limit, so the records open although they exceed it.
	p = startWithin(t, "20MiB", args...)
	p.await("out of memory; writes are rejected")
	require.Zero(t, requireOffered(t, p, accepted))
	require.ErrorIs(t, produce(t, p.client(), "small", "full"), kerr.PolicyViolation)
	p.kill()

	p = startWithin(t, "80MiB", args...)
	require.Zero(t, requireOffered(t, p, accepted))
	_, err = p.admin().DeleteTopic(t.Context(), "big")
	require.NoError(t, err)
	require.NoError(t, produce(t, p.client(), "small", "again"))
}

func TestLargeDirectoryOpensIfLittleIsToRemain(t *testing.T) {
	long.Only(t)
	t.Parallel()
	const records = 64 << 20 / largeValue
	for name, tt := range map[string]struct{ first, second []string }{
		"-max-memory": {[]string{"-topic", "big:1"}, []string{"-max-memory", "8m"}},
		"retention":   {first: []string{"-topic", "big:1:retention.bytes=8000000"}},
	} {
		dir := []string{"-data-dir", t.TempDir()}
		p := start(t, append(tt.first, dir...)...)
		_, err := offer(t, p.client(), records)
		require.NoError(t, err, name)
		p.kill()

		p = startWithin(t, "40MiB", append(tt.second, dir...)...)
		first := requireOffered(t, p, records)
		require.InDelta(t, 7<<20, (records-first)*largeValue, 1<<20, name)
		p.kill()
		require.Equal(t, first, requireOffered(t, start(t, dir...), records), name)
	}
}

// seedOf returns a file for the topic seed with about that many MiB of records.
func seedOf(t *testing.T, mib int) string {
	line := `{"value":"` + strings.Repeat("x", 64<<10) + "\"}\n"
	return writeFile(t, "seed.jsonl", strings.Repeat(line, 16*mib))
}

func requireSeeded(t *testing.T, p *process, mib int) {
	ends, err := p.admin().ListEndOffsets(t.Context(), "seed")
	require.NoError(t, err)
	end, _ := ends.Lookup("seed", 0)
	require.EqualValues(t, 16*mib, end.Offset)
}

func TestLoadThatDoesNotFitIsAnError(t *testing.T) {
	t.Parallel()
	out, err := command(t, []string{"GOMEMLIMIT=40MiB"}, "-load", seedOf(t, 48), "-http", "off", "-port", "0").CombinedOutput()
	require.Error(t, err)
	require.Regexp(t, `-load .*seed.jsonl: line \d+: the records do not fit in memory; the limit is GOMEMLIMIT of 40 MiB; load fewer`, string(out))
}

func TestLoadedDirectoryOpensUnderTheSameLimit(t *testing.T) {
	long.Only(t)
	t.Parallel()
	args := []string{"-data-dir", t.TempDir(), "-load", seedOf(t, 48)}
	startWithin(t, "120MiB", args...).kill()
	p := startWithin(t, "120MiB", append(args, "-load", writeFile(t, "new.jsonl", `{"value":"v"}`))...)
	requireSeeded(t, p, 48)
	p.await("records loaded", "new", "records=1")
}

func TestResetOfAFullBrokerLoadsItsRecords(t *testing.T) {
	long.Only(t)
	t.Parallel()
	page := fmt.Sprint("127.0.0.1:", unusedPorts(t, 1)[0])
	p := launch(t, command(t, []string{"GOMEMLIMIT=80MiB"}, "-load", seedOf(t, 24), "-topic", "big:1", "-http", page, "-port", "0"))
	post := func(path, body string) (status int, response string) {
		res, err := http.Post("http://"+page+"/api/v1/"+path, "application/json", strings.NewReader(body))
		require.NoError(t, err)
		defer res.Body.Close()
		text, err := io.ReadAll(res.Body)
		require.NoError(t, err)
		return res.StatusCode, string(text)
	}
	_, err := offer(t, p.client(), 80<<20/largeValue)
	require.ErrorIs(t, err, kerr.PolicyViolation)
	status, response := post("topics/big/records", `{"records":[{"value":"v"}]}`)
	require.Equal(t, http.StatusConflict, status, response)
	require.Contains(t, response, "out of memory")

	status, response = post("reset", "")
	require.Equal(t, http.StatusNoContent, status, response)
	requireSeeded(t, p, 24)
	require.NoError(t, produce(t, p.client(), "big", "again"))
}
