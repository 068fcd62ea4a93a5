package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/fakekafka/fakekafka/internal/core"
)

// The wait/ routes call the Await methods of the Go API, and the check/ routes its Require methods.
// They pass a remoteTest, so the two APIs have the same results and messages. wait/records is an
// exception: it only reads records, and wait/matches stands for AwaitRecords.

const maxWait = 10 * time.Minute

// assertion calls an Await or Require method.
type assertion func(testing.TB)

// remoteTest stands for the test that sent a request. It has the methods that assertions call.
type remoteTest struct {
	testing.TB
	core.Remote
	notes []string
}

// failure is the panic with which a remoteTest ends its assertion.
type failure string

func (*remoteTest) Helper()                           {}
func (*remoteTest) Fatal(args ...any)                 { panic(failure(fmt.Sprint(args...))) }
func (*remoteTest) Fatalf(format string, args ...any) { panic(failure(fmt.Sprintf(format, args...))) }
func (t *remoteTest) Skip(args ...any)                { t.Fatal(args...) }

func (t *remoteTest) Log(args ...any) {
	t.notes = append(t.notes, strings.TrimPrefix(fmt.Sprint(args...), "fakekafka: "))
}

func (t *remoteTest) run(a assertion) (err error) {
	defer func() {
		switch p := recover().(type) {
		case nil:
		case failure:
			err = errors.New(string(p))
		default:
			panic(p)
		}
	}()
	a(t)
	return nil
}

// assert runs an assertion unless the query is invalid, and returns what it has logged. A failure
// has the status 409, because HTTP clients may retry 408 and 504 silently.
func (s *server) assert(r *http.Request, q *query, a assertion) (notes []string, _ error) {
	timeout, err := q.timeout()
	if err != nil {
		return nil, err
	}
	admissionOf(r).release() // the assertion may wait for another request
	ctx, cancel := context.WithTimeout(r.Context(), timeout)
	defer cancel()
	t := &remoteTest{Remote: core.Remote{Limit: ctx}, notes: []string{}}
	if q.Get("timeout") == "" {
		t.WithoutLimit = r.Context()
	}
	err = t.run(a)
	return t.notes, cmp.Or(s.checkOpen(), conflict(err))
}

// checkOpen rejects the result of an assertion whose cluster has closed, because the assertion may
// have seen no evidence.
func (s *server) checkOpen() error {
	if s.core.Backend.CheckOpen() != nil {
		return conflict(errors.New("cannot check: the broker was reset or closed"))
	}
	return nil
}

// timeout returns how long a wait may take, or the query's first error.
func (q *query) timeout() (time.Duration, error) {
	timeout, err := parseDuration("timeout", cmp.Or(q.Get("timeout"), core.DefaultWaitLimit.String()))
	if timeout > maxWait {
		err = fmt.Errorf("timeout must be at most %s", maxWait)
	}
	return timeout, cmp.Or(q.err, err)
}
