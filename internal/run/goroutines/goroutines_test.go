package goroutines

import (
	"context"
	"fmt"
	"os/exec"
	"runtime"
	"runtime/pprof"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/fakekafka/fakekafka/internal/testkit/binary"
)

func TestUsersCode(t *testing.T) {
	for frame, want := range map[string]bool{
		"billing.Run /src/billing/run.go":                           true,
		"example.com/a.Run C:/Users/me@vendor.com/a/run.go":         true,
		"example.com/a.Run example.com/a@v0.0.0/run.go":             true,
		module + "examples/inbox.Run /src/examples/inbox/a.go":      true,
		module + "external.Call /src/external/call.go":              false,
		"example.com/a.Run /go/pkg/mod/example.com/a@v1.2.3/run.go": false,
		"example.com/a.Run /src/vendor/example.com/a/run.go":        false,
		"example.com/a._Cfunc_poll _cgo_gotypes.go":                 false,
		"net/http.Get net/http/client.go":                           false,
	} {
		function, file, _ := strings.Cut(frame, " ")
		require.Equal(t, want, isUsers(runtime.Frame{Function: function, File: file}), frame)
	}
	require.Equal(t, "pgx.(*Conn).Exec", shortName("github.com/jackc/pgx/v5.(*Conn).Exec"))
}

func TestLabelSurvivesTheApplicationsOwnLabels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		label := NewLabel()
		go func() {
			pprof.Do(label.Apply(t.Context()), pprof.Labels("a", "b"), func(context.Context) { time.Sleep(time.Second) })
		}()
		synctest.Wait()
		places := Places()[label]
		time.Sleep(time.Minute)
		require.Len(t, places, 1)
		require.Equal(t, "time.Sleep", places[0].Call)
	})
}

func TestEveryStandardPackageIsKnown(t *testing.T) {
	binary.UseGo(t)
	packages, err := exec.Command("go", "list", "std").Output()
	require.NoError(t, err)
	for name := range strings.FieldsSeq(string(packages)) {
		require.True(t, IsStandard(name+".F"), name)
	}
	require.False(t, IsStandard("go.uber.org/zap.New"))
}

func TestOriginsNameTheLinesThatStartGoroutines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		label, wait := NewLabel(), func() { time.Sleep(time.Second) }
		_, _, line, _ := runtime.Caller(0)
		go func() {
			label.Apply(t.Context())
			for range 2 {
				go wait()
			}
			new(sync.WaitGroup).Go(func() { time.Sleep(time.Second) })
		}()
		synctest.Wait()
		byCount := map[int]string{}
		for origin, n := range label.Origins() {
			byCount[n] = origin.Describe()
		}
		time.Sleep(time.Minute)
		require.Len(t, byCount, 2)
		require.Contains(t, byCount[2], fmt.Sprint("started at goroutines_test.go:", line+4))
		require.Contains(t, byCount[1], fmt.Sprint("goroutines_test.go:", line+6))
	})
}
