package clienttests

import (
	"flag"
	"os"
	"testing"
)

// allClients reports whether the tests that need Java, Python or Node were requested.
func allClients() bool { return os.Getenv("FAKEKAFKA_ALL_CLIENTS") != "" }

// TestMain replaces the default of -parallel, which is the number of cores, because these tests
// mostly wait for the timers of their clients. A test that has to act within a heartbeat interval
// calls t.Parallel only in its subtests, so that it never runs beside tests that keep the cores busy.
func TestMain(m *testing.M) {
	if len(os.Args) == 5 && os.Args[1] == killedWorkerArg {
		runKilledWorker(os.Args[2], os.Args[3], os.Args[4])
		return
	}
	if !allClients() { // a starting JVM does not wait; it keeps a core busy
		if err := flag.Set("test.parallel", "12"); err != nil {
			panic(err)
		}
	}
	m.Run()
}
